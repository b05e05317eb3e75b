import { z } from "zod";
import { getValueAt, isMapping, type KeyPath } from "../../../runtime/common/json";
import { findNearest, formatSuggestion } from "../../../runtime/common/nearest";
import { getFamily, toHostNetwork } from "../ip";
import type { Finding } from "./errors";

/** Messages for zod's issues; messages in a schema take precedence. */
export const formatIssue: z.core.$ZodErrorMap = (issue) => {
  switch (issue.code) {
    case "invalid_type":
      if (issue.input === undefined) return `is required${formatDescription(issue.inst)}`;
      return `must be ${formatTypeName(issue.expected)}${formatExpectedKeys(issue.inst)}`;
    case "unrecognized_keys":
      // Zod passes on `params`, but not the schema itself.
      Object.assign(issue, { params: { allowed: listAllowedKeys(issue.inst) } });
      return "unknown key";
    case "invalid_value":
      return `must be ${issue.values.length > 1 ? "one of " : ""}${issue.values.join(", ")}`;
    case "invalid_union":
      return describeUnionIssue(issue);
    case "too_small":
      return `must ${formatLimit(issue.origin, "at least", issue.minimum)}`;
    case "too_big":
      return `must ${formatLimit(issue.origin, "at most", issue.maximum)}`;
    case "invalid_key":
      return issue.issues[0]?.message;
    case "invalid_format":
      return `must be a valid ${issue.format}`;
    default:
      return undefined;
  }
};

/** Findings for an issue of the schema, one for each unknown key. */
export function explain(
  issue: z.core.$ZodIssue,
  raw: unknown,
  getNumberText: (path: KeyPath) => string | undefined = () => undefined,
): readonly Finding[] {
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  if (issue.code === "unrecognized_keys") {
    const { params } = issue as typeof issue & { readonly params: { readonly allowed: readonly string[] } };
    const { allowed } = params;
    return issue.keys.map((key) => ({
      path: [...path, key],
      message: `${issue.message} ${JSON.stringify(key)}${formatSuggestion(key, allowed) || ";"} allowed: ${allowed.join(", ")}`,
    }));
  }
  if (issue.code === "invalid_union") {
    // If only one alternative can be meant, its own errors are more helpful.
    const [intended, ...others] = issue.errors.filter((inner) => inner.every((one) => one.path.length > 0));
    if (intended !== undefined && others.length === 0) {
      return intended.flatMap((one) => explain({ ...one, path: [...issue.path, ...one.path] }, raw, getNumberText));
    }
  }
  // For an invalid key, the reported value is the key itself.
  const value = issue.code === "invalid_key" ? path.at(-1) : getValueAt(raw, path);
  if (value === undefined) return [{ path, message: issue.message }];
  // Patches and values for Helm may contain secrets, so messages show only the type of the value.
  const got =
    path.includes("patches") || path.includes("values")
      ? describeType(value)
      : typeof value === "number"
        ? (getNumberText(path) ?? formatValue(value))
        : formatValue(value);
  return [{ path, message: `${issue.message}; got ${got}${formatAdvice(issue, value)}` }];
}

function describeUnionIssue(issue: z.core.$ZodRawIssue<z.core.$ZodIssueInvalidUnion>): string {
  if (issue.discriminator !== undefined) {
    // Undefined is among the options if there is a default kind.
    const options = Array.isArray(issue.options) ? issue.options.filter(Boolean).join(", ") : "";
    return getValueAt(issue.input, [issue.discriminator]) === undefined
      ? `is required; allowed: ${options}${formatTypoHint(issue.input, issue.discriminator)}`
      : `must be one of ${options}`;
  }
  const expected = issue.errors.flat().flatMap((e) => (e.code === "invalid_type" ? [formatTypeName(e.expected)] : []));
  return expected.length > 0 ? `must be ${[...new Set(expected)].join(" or ")}` : "is not valid";
}

/** Hint at a key that is probably a misspelling of the missing one. */
function formatTypoHint(mapping: unknown, missing: string): string {
  const typo = isMapping(mapping) ? findNearest(missing, Object.keys(mapping)) : undefined;
  return typo === undefined ? "" : `; is ${JSON.stringify(typo)} meant to be ${JSON.stringify(missing)}?`;
}

/** Keys of an expected mapping, except those of the file itself. */
function formatExpectedKeys(schema: unknown): string {
  const keys = schema instanceof z.ZodDiscriminatedUnion ? [schema.def.discriminator] : listAllowedKeys(schema);
  return keys.length === 0 || keys.includes("$schema") ? "" : ` of ${keys.join(", ")}`;
}

const listAllowedKeys = (schema: unknown): readonly string[] =>
  schema instanceof z.ZodObject ? Object.keys(schema.shape) : [];

function formatAdvice(issue: z.core.$ZodIssue, value: unknown): string {
  if (value === null) return "; give it a value or remove the key";
  if (issue.code === "invalid_format" && issue.path[0] === "access" && typeof value === "string") {
    const network = toHostNetwork(value);
    // The lists of the nodes take IPv4 only.
    if (network !== undefined && issue.message.includes(`IPv${getFamily(value)}`))
      return `; for one address ${network}`;
  }
  if (issue.code === "invalid_type") {
    const { expected, message } = issue;
    if (expected === "record" && Array.isArray(value)) return formatMappingHint(value);
    const isScalar = typeof value === "number" || typeof value === "boolean";
    if (expected === "string" && isScalar && !message.includes("quotes")) return "; put it in quotes";
    const isQuoted = typeof value === "string" && /^(-?\d+(\.\d+)?|true|false)$/.test(value);
    if (["number", "int", "boolean"].includes(expected) && isQuoted) return "; write it without quotes";
  }
  if (issue.code === "invalid_value" && typeof value === "string")
    return formatSuggestion(value, issue.values.map(String));
  if (issue.code === "invalid_union" && typeof value === "string" && "options" in issue) {
    return formatSuggestion(value, (issue.options as readonly unknown[]).filter(Boolean).map(String));
  }
  return "";
}

/** Hint that shows a list of named items as a mapping; other tools use lists here. */
function formatMappingHint(list: readonly unknown[]): string {
  const [first] = list;
  const name = isMapping(first) ? first["name"] : undefined;
  if (!isMapping(first) || typeof name !== "string") return "";
  const keys = Object.keys(first).filter((key) => key !== "name");
  return `; write ${name}: { ${keys
    .slice(0, 2)
    .map((key) => `${key}: …`)
    .join(", ")} }, and the others below it`;
}

function formatDescription(schema: unknown): string {
  const description = schema instanceof z.ZodType ? schema.meta()?.description : undefined;
  return description === undefined ? "" : `: ${description.replace(/\.$/, "")}`;
}

function formatLimit(origin: string, words: string, limit: number | bigint): string {
  if (origin === "string") return `have ${words} ${limit} characters`;
  return origin === "array" ? `have ${words} ${limit} items` : `be ${words} ${limit}`;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: "text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  object: "a mapping",
  record: "a mapping",
  null: "nothing",
};
const formatTypeName = (type: string): string => TYPE_NAMES[type] ?? type;
/** Type of a value for messages. */
export const describeType = (value: unknown): string =>
  formatTypeName(value === null ? "null" : Array.isArray(value) ? "array" : typeof value);

/** Value for messages, shortened. */
export function formatValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.length > 60 ? `${value.slice(0, 57)}…` : value);
  return typeof value === "number" || typeof value === "boolean" ? String(value) : describeType(value);
}
