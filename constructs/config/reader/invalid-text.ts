import type { KeyPath } from "../../../runtime/common/json";
import { describeInvalidCharacter, findInvalidCharacters } from "./characters";
import type { Finding } from "./errors";

/** cdktf's markers for unresolved values: in texts, lists and mappings. */
const MARKER = /[$#&]\{TfToken\[/;
/** cdktf's placeholders for the values of an unresolved mapping. */
const MAP_TOKEN_VALUES = ["String Map Token Value", "Any Map Token Value"];
/** Parts of a text in which cdktf searches for unresolved numbers. */
const NUMBERS = /(?<![-|\d.+])[-|\d.+]+e[-|\d.eE+]+/g;

/**
 * Keys and values that are invalid anywhere: invisible characters, cdktf's markers, and a key that JavaScript drops. Each mapping
 * and list is checked once, however often it is used.
 */
export function* findInvalidText(data: unknown): Iterable<Finding> {
  const seen = new Set<unknown>();
  const pending: { readonly value: unknown; readonly path: KeyPath }[] = [{ value: data, path: [] }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { value, path } = next;
    yield* checkValue(value).map((message) => ({ path, message }));
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    const isList = Array.isArray(value);
    for (const [key, item] of Object.entries(value)) {
      const childPath = [...path, isList ? Number(key) : key];
      if (!isList) yield* checkKey(key).map((message) => ({ path: childPath, message }));
      pending.push({ value: item, path: childPath });
    }
  }
}

function checkValue(value: unknown): string[] {
  if (typeof value === "number") return isTokenNumber(value) ? [describeToken(String(value))] : [];
  if (typeof value !== "string") return [];
  return [...findInvalidCharacters(value).map(describeInvalidCharacter), ...findTokens(value).map(describeToken)];
}

function checkKey(key: string): string[] {
  if (key === "__proto__") return ["is not a valid key, since JavaScript drops it; rename it"];
  // YAML reads the space as part of the key, which then belongs to another mapping.
  if (/^(?! )\p{Zs}/u.test(key)) return ["is indented with no-break spaces; use ordinary spaces"];
  return checkValue(key);
}

/** Parts of a text that cdktf would replace, or that make it fail. */
function findTokens(text: string): string[] {
  const [marker] = MARKER.exec(text) ?? MAP_TOKEN_VALUES.filter((reserved) => reserved === text);
  const number = text.match(NUMBERS)?.find((found) => isTokenNumber(parseFloat(found)));
  return [marker, number].filter((found) => found !== undefined);
}

const describeToken = (found: string): string =>
  `must not contain ${JSON.stringify(found)}, which cdktf uses as a marker; write it differently`;

/** First bits of the doubles in which cdktf encodes number tokens and number list tokens. */
const TOKEN_BITS = [0xfdff, 0xfbff];

function isTokenNumber(value: number): boolean {
  const bits = new DataView(new ArrayBuffer(8));
  bits.setFloat64(0, value);
  return TOKEN_BITS.includes(bits.getUint16(0));
}
