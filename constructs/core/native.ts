/**
 * Value in OpenTofu's native syntax, as an argument of a function; cdktf's own functions do not accept escaped text.
 * Texts are templates, as everywhere in a stack: literal parts are escaped, and values that only the apply knows are
 * expressions.
 */
export function toNativeValue(value: unknown): string {
  if (typeof value === "string") return `"${renderTemplate(value)}"`;
  if (Array.isArray(value)) return `[${value.map(toNativeValue).join(", ")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return `{${entries.map(([key, item]) => `${toNativeValue(key)} = ${toNativeValue(item)}`).join(", ")}}`;
}

/** Content of a quoted template: literal parts are escaped, expressions stay unchanged. */
const renderTemplate = (text: string): string =>
  splitTemplate(text)
    .map((part, at) => (at % 2 === 0 ? escapeLiteral(part) : part))
    .join("");

/** Parts of a template in turn: literal text, which may be empty, then `${…}` or `%{…}`. The last part is literal. */
export function splitTemplate(text: string): string[] {
  const starts = /(?<!\$)\$\{|(?<!%)%\{/g;
  const parts = [];
  let end = 0;
  for (let start = starts.exec(text); start !== null; start = starts.exec(text)) {
    parts.push(text.slice(end, start.index));
    end = starts.lastIndex = findExpressionEnd(text, start.index);
    parts.push(text.slice(start.index, end));
  }
  return [...parts, text.slice(end)];
}

/** A comment or a heredoc, whose braces and quotes do not count. */
const OPAQUE = /(?:#|\/\/)[^\n]*|\/\*[^]*?\*\/|<<-?([\w-]+)\r?\n(?:[^\n]*\n)*?[ \t]*\1(?=\s*\n)/y;

/** Offset after the closing brace of an expression, which may contain other braces and quoted templates. */
function findExpressionEnd(source: string, start: number): number {
  let depth = 0;
  for (let at = start + 1; at < source.length;) {
    if (source[at] === "{") depth += 1;
    if (source[at] === "}") depth -= 1;
    OPAQUE.lastIndex = at;
    at = source[at] === '"' ? findStringEnd(source, at) : at + (OPAQUE.exec(source)?.[0].length ?? 1);
    if (depth === 0) return at;
  }
  return source.length;
}

function findStringEnd(source: string, start: number): number {
  let at = start + 1;
  while (at < source.length && source[at] !== '"') {
    const [escape] = /^(\\.|\$\$\{|%%\{)/.exec(source.slice(at, at + 3)) ?? [];
    at = /^[$%]\{/.test(source.slice(at, at + 2)) ? findExpressionEnd(source, at) : at + (escape?.length ?? 1);
  }
  return at + 1;
}

/** Escapes literal text; two escapes of JSON are replaced, which OpenTofu does not support. */
const escapeLiteral = (text: string): string =>
  JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\./g, (escape) => ({ "\\b": "\\u0008", "\\f": "\\u000c" })[escape] ?? escape);
