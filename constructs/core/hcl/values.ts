import { isMapping } from "../../../runtime/common/json";
import { escapeTemplate } from "../escape";
import { splitTemplate, toNativeValue } from "../native";
import type { Syntax } from "./language";

/** Thrown for JSON that has no certain equivalent in HCL. */
export class Untranslatable extends Error {}

/** Lists that are longer than this get a line for each item. */
const MAX_LIST_LENGTH = 80;

/** A name that needs no quotes. */
export const IDENTIFIER = /^[A-Za-z_][\w-]*$/;

/** Lines of `key = value`, aligned as by `tofu fmt`. */
export function formatArguments(entries: readonly (readonly [key: string, value: string])[], indent: string): string {
  const isLong = (at: number) => /^[^<][^]*\n/.test(entries[at]?.[1] ?? "");
  let width = 0;
  const lines = entries.map(([key, value], at) => {
    if (at === 0 || isLong(at - 1)) {
      const end = entries.findIndex((_, other) => other >= at && isLong(other));
      width = Math.max(0, ...entries.slice(at, end === -1 ? undefined : end).map(([name]) => name.length));
    }
    return `${indent}${key.padEnd(isLong(at) ? 0 : width)} = ${value}\n`;
  });
  return lines.join("");
}

/** Value of an argument in HCL, with the meaning that it has in JSON. */
export function renderArgument(value: unknown, syntax: Syntax, indent: string): string {
  return syntax === "template" && typeof value === "string" && fitsHeredoc(value)
    ? `<<EOT\n${value}EOT`
    : renderValue(value, syntax, indent);
}

/** True for whole lines of printable text. HCL's scanner misses the end of a line that closely follows `$` or `%`. */
const fitsHeredoc = (text: string): boolean => /.\n$/.test(text) && !/EOT|[$%].?\n|[^\P{C}\n\t]/u.test(text);

function renderValue(value: unknown, syntax: Syntax, indent: string): string {
  if (typeof value === "string") return renderText(value, syntax);
  const inner = `${indent}  `;
  if (Array.isArray(value)) {
    const items = value.map((item) => renderValue(item, syntax, inner));
    const line = items.join(", ");
    if (line.length <= MAX_LIST_LENGTH && !line.includes("\n")) return `[${line}]`;
    return `[\n${items.map((item) => `${inner}${item},\n`).join("")}${indent}]`;
  }
  if (!isMapping(value)) return String(value);
  const entries = Object.entries(value).map(([key, item]) => {
    const isAliases = syntax === "requirement" && key === "configuration_aliases";
    return [renderKey(key, syntax), renderValue(item, isAliases ? "reference" : syntax, inner)] as const;
  });
  return entries.length === 0 ? "{}" : `{\n${formatArguments(entries, inner)}${indent}}`;
}

function renderKey(key: string, syntax: Syntax): string {
  if (syntax === "reference" || (IDENTIFIER.test(key) && !/^(for|null|true|false)$/.test(key))) return key;
  return syntax === "template" ? quoteTemplate(key) : quoteLiteral(key);
}

function renderText(text: string, syntax: Syntax): string {
  if (syntax === "literal" || syntax === "requirement") return quoteLiteral(text);
  const [before, expression = "", ...after] = splitTemplate(text);
  const isExpression = before === "" && after.join("") === "" && /^\$\{(?!~)[^\r\n]*[^~\n]\}$/.test(expression);
  if (isExpression) return expression.slice(2, -1).trim();
  return syntax === "reference" ? text : quoteTemplate(text);
}

/** Text in quotes, of which OpenTofu evaluates nothing. */
export const quoteLiteral = (text: string): string => quote(escapeTemplate(text));

function quoteTemplate(text: string): string {
  const parts = splitTemplate(text);
  const isTrimming = parts.some((part, at) => at % 2 === 1 && /^.\{~|~\}$/.test(part));
  // In JSON `~` removes white space up to the next line, and in quotes all of it.
  if (isTrimming && text.includes("\n")) throw new Untranslatable();
  // OpenTofu drops a byte order mark at the start of a template in JSON.
  return quote(text.replace(/^\ufeff/, ""));
}

/** Half of a character is an error in HCL, and the replacement character in JSON. */
const quote = (template: string): string => toNativeValue(template.replace(/\p{Surrogate}/gu, "\ufffd"));
