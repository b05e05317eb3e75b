/** Access to the parts of a schema. */
import { z } from "zod";
import { getValueAt, type KeyPath } from "../../runtime/common/json";

/** Schema inside an optional wrapper; undefined for any other schema. */
export const unwrapOptional = (schema: unknown): unknown =>
  schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault
    ? schema.unwrap()
    : undefined;

/** Schema of the value at a key; undefined for an unknown key. */
export function getChildSchema(schema: unknown, data: unknown, key: KeyPath[number]): unknown {
  const inner = unwrapOptional(schema);
  if (inner !== undefined) return getChildSchema(inner, data, key);
  if (schema instanceof z.ZodObject) return schema.shape[key];
  if (schema instanceof z.ZodRecord) return schema.valueType;
  if (schema instanceof z.ZodArray) return schema.element;
  return schema instanceof z.ZodDiscriminatedUnion
    ? getChildSchema(findUnionOption(schema, data), data, key)
    : undefined;
}

/** Option of a union that the data selects, for example by `kind`; undefined if there is none. */
export function findUnionOption({ def, options }: z.ZodDiscriminatedUnion, data: unknown): unknown {
  const chosen = getValueAt(data, [def.discriminator]);
  return options.find((option) => accepts(getChildSchema(option, data, def.discriminator), chosen));
}

/** True if a schema accepts a value. */
export const accepts = (schema: unknown, value: unknown): boolean =>
  schema instanceof z.ZodType && schema.safeParse(value).success;
