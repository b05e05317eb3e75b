/** Unquoted values whose meaning depends on the program that reads them, such as 1.10, 0644 and off. */
import { isMapping, type KeyPath } from "../../../runtime/common/json";

/** Unquoted value as it is written, with its meaning in YAML 1.2. */
export class Literal {
  public constructor(
    public readonly text: string,
    public readonly value: unknown,
    public readonly offset: number,
  ) {}
}

/** Value of a literal for the program that a place of a document is written for; undefined if that is this program. */
export type LiteralResolver = (literal: Literal, document: unknown, path: KeyPath) => unknown;

/** Booleans of YAML 1.1, which are text in YAML 1.2. */
export const YAML_1_1_BOOLEAN = /^(y|Y|yes|Yes|YES|on|On|ON|n|N|no|No|NO|off|Off|OFF)$/;

/** True if programs differ in how they read an unquoted value, or in how they write it. */
export const isAmbiguous = (value: unknown, text: string): boolean =>
  typeof value === "string"
    ? YAML_1_1_BOOLEAN.test(text) || parseGoNumber(text) !== undefined
    : (typeof value === "number" || typeof value === "boolean") && (String(value) !== text || !isExact(value));

/** Data in which `read` has given each literal its value; a literal with an anchor is read at each of its aliases. */
export function resolveLiterals(data: unknown, read: LiteralResolver): unknown {
  const resolveValue = (value: unknown, path: KeyPath): unknown => {
    if (value instanceof Literal) return read(value, data, path);
    if (!Array.isArray(value) && !isMapping(value)) return value;
    const before = Object.entries(value);
    const after = before.map(([key, item]) => resolveValue(item, [...path, Array.isArray(value) ? Number(key) : key]));
    // Aliases of an unchanged value stay the same object, whose mistakes are reported once.
    if (before.every(([, item], i) => item === after[i])) return value;
    return Array.isArray(value) ? after : Object.fromEntries(before.map(([key], i) => [key, after[i]]));
  };
  return resolveValue(data, []);
}

/** False for a number that JSON would not carry unchanged. */
export const isExact = (value: unknown): boolean =>
  typeof value !== "number" || (Number.isInteger(value) ? Number.isSafeInteger(value) : Number.isFinite(value));

/** Number that Talos and Helm read in a text, with Go's prefixes and underscores: https://github.com/yaml/go-yaml */
export function parseGoNumber(text: string): number | undefined {
  const [, sign, digits = ""] = /^([-+]?)(.*)$/.exec(/^[-+\d]/.test(text) ? text.replaceAll("_", "") : text) ?? [];
  if (!/^(0x[\da-f]+|0o[0-7]+|0b[01]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i.test(digits)) return undefined;
  const number = Number(digits.replace(/^0(?=[0-7]+$)/, "0o"));
  return sign === "-" ? 0 - number : number;
}

/** Value of a literal at a place where Talos or Helm does not expect text. */
export const toGoValue = ({ text, value }: Literal): unknown => parseGoNumber(text) ?? value;
