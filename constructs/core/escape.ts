import type { Json } from "../../runtime/common/json";

/**
 * Makes literal text safe inside the JSON that OpenTofu reads: `${` and `%{` start templates there.
 *
 * cdktf does not escape plain strings. https://opentofu.org/docs/language/syntax/json/
 */
export const escapeTemplate = (text: string): string => text.replace(/[$%]\{/g, (start) => start.charAt(0) + start);

/** JSON in one line, which is also valid YAML, with escaped keys and values. The value must not contain tokens. */
export const renderJson = (value: Json): string => JSON.stringify(escapeJson(value));

/** A value with escaped keys and texts. It must not contain tokens. */
export function escapeJson(value: Json): Json {
  if (typeof value === "string") return escapeTemplate(value);
  if (Array.isArray(value)) return value.map(escapeJson);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [escapeTemplate(key), escapeJson(item)]));
}
