/** JSON value, as in patches. */
export type Json = string | number | boolean | null | Json[] | { [key: string]: Json };

/** Deeply read-only data; JSON values keep their type. */
export type Immutable<T> = [Json] extends [T] ? T : T extends object ? { readonly [K in keyof T]: Immutable<T[K]> } : T;

/** Path in a YAML document: keys of mappings and indexes of lists. */
export type KeyPath = readonly (string | number)[];

const PLAIN_KEY = /^[\w-]+$/;

/** Longest key, in characters, that messages do not shorten. */
const MAX_KEY_LENGTH = 80;
const truncateKey = (key: string): string =>
  key.length > MAX_KEY_LENGTH ? `${key.slice(0, MAX_KEY_LENGTH - 1)}…` : key;

/** Path as shown in messages, for example `workers.general.labels["example.org/disk"]` or `patches.global[0]`. */
export const formatPath = (path: KeyPath): string =>
  path
    .map((part, i) => {
      if (typeof part === "number") return `[${part}]`;
      if (!PLAIN_KEY.test(part) || part.length > MAX_KEY_LENGTH) return `[${JSON.stringify(truncateKey(part))}]`;
      return i === 0 ? part : `.${part}`;
    })
    .join("");

/** Value at a path of plain data; undefined if there is none. */
export function getValueAt(data: unknown, path: KeyPath): unknown {
  let value = data;
  for (const part of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, part)) return undefined;
    value = (value as Readonly<Record<string | number, unknown>>)[part];
  }
  return value;
}

/** True for a mapping, but not for a list or null. */
export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Copy with a changed value at a path; a value of undefined removes the key. */
export function updateAt(data: unknown, [key, ...rest]: KeyPath, change: (value: unknown) => unknown): unknown {
  if (key === undefined) return change(data);
  if (Array.isArray(data)) {
    return data.map((item: unknown, i) => (i === key ? updateAt(item, rest, change) : item));
  }
  const mapping = isMapping(data) ? data : {};
  const value = updateAt(Object.hasOwn(mapping, key) ? mapping[key] : undefined, rest, change);
  return Object.fromEntries([
    ...Object.entries(mapping).filter(([other]) => other !== key),
    ...(value === undefined ? [] : [[key, value]]),
  ]);
}
