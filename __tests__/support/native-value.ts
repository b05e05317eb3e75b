/**
 * Data that stands in a stack as a value of OpenTofu's own language, as `nativeValue` writes it. Texts are as everywhere in a stack: what
 * only the apply knows is an expression in them, and literal ones have its escapes.
 */
export function readNative(source: string): unknown {
  let json = "";
  for (let at = 0; at < source.length;) {
    const end = source[at] === '"' ? findStringEnd(source, at) : at + 1;
    json += source[at] === '"' ? toJsonString(source.slice(at + 1, end - 1)) : source.slice(at, end).replace("=", ":");
    at = end;
  }
  return JSON.parse(json);
}

/** JSON has the same escapes, but expressions in a text are not escaped. */
function toJsonString(text: string): string {
  let json = "";
  for (let at = 0; at < text.length;) {
    const end = findPartEnd(text, at);
    const part = text.slice(at, end);
    json += part.startsWith("${") ? JSON.stringify(part).slice(1, -1) : part;
    at = end;
  }
  return `"${json}"`;
}

/** Behind the sign, the escape or the expression that begins at a place of a text. */
function findPartEnd(source: string, at: number): number {
  if (source[at] === "\\") return at + 2;
  if (source.startsWith("$${", at)) return at + 3;
  return source.startsWith("${", at) ? findExpressionEnd(source, at) : at + 1;
}

function findStringEnd(source: string, start: number): number {
  let at = start + 1;
  while (at < source.length && source[at] !== '"') at = findPartEnd(source, at);
  return at + 1;
}

function findExpressionEnd(source: string, start: number): number {
  let depth = 0;
  for (let at = start + 1; at < source.length;) {
    if (source[at] === "{") depth += 1;
    if (source[at] === "}") depth -= 1;
    at = source[at] === '"' ? findStringEnd(source, at) : at + 1;
    if (depth === 0) return at;
  }
  return source.length;
}
