/** Access to the parts of a schema. */
import { z } from "zod";
import { type KeyPath, valueAt } from "../../runtime/common/json";

/** Schema inside an optional wrapper; undefined for any other schema. */
export const ifGiven = (schema: unknown): unknown =>
  schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault
    ? schema.unwrap()
    : undefined;

/** Schema of the value at a key; undefined for an unknown key. */
export function schemaAt(schema: unknown, data: unknown, key: KeyPath[number]): unknown {
  const inner = ifGiven(schema);
  if (inner !== undefined) return schemaAt(inner, data, key);
  if (schema instanceof z.ZodObject) return schema.shape[key];
  if (schema instanceof z.ZodRecord) return schema.valueType;
  if (schema instanceof z.ZodArray) return schema.element;
  return schema instanceof z.ZodDiscriminatedUnion ? schemaAt(kindOf(schema, data), data, key) : undefined;
}

/** Option of a union that the data selects, for example by `kind`; undefined if there is none. */
export function kindOf({ def, options }: z.ZodDiscriminatedUnion, data: unknown): unknown {
  const chosen = valueAt(data, [def.discriminator]);
  return options.find((option) => accepts(schemaAt(option, data, def.discriminator), chosen));
}

/** True if a schema accepts a value. */
export const accepts = (schema: unknown, value: unknown): boolean =>
  schema instanceof z.ZodType && schema.safeParse(value).success;
