import { buildInlinedSchema, type JsonSchema } from "../../tools/schema/json-schema";

/** Keys of the cluster file whose schema matches, for example `workers.<name>.patches`; a list counts as its items. */
export function listSchemaKeys(matches: (schema: JsonSchema) => boolean): readonly string[] {
  const walk = (schema: JsonSchema, key: string): readonly string[] => {
    const { properties = {}, anyOf = [], oneOf = [], items, additionalProperties: values } = schema;
    return [
      ...(matches(schema) ? [key.slice(1).replace(/\[]$/, "")] : []),
      ...Object.entries(properties).flatMap(([name, child]) => walk(child, `${key}.${name}`)),
      ...[...anyOf, ...oneOf].flatMap((option) => walk(option, key)),
      ...(items === undefined ? [] : walk(items, `${key}[]`)),
      ...(typeof values === "object" ? walk(values, `${key}.<name>`) : []),
    ];
  };
  return [...new Set(walk(buildInlinedSchema(), ""))];
}

/** True for the schema of a path. */
export const isPathSchema = ({ title = "" }: JsonSchema): boolean => title.startsWith("path");
