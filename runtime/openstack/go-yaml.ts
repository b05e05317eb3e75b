import { visit } from "yaml";
import { parseSecretYaml } from "../secret-yaml";

/** An unquoted scalar, which is read as a string, a boolean or null, depending on the expected type. */
class Plain {
  public readonly text: string;
  /** Line of a value that YAML takes for a tag, an anchor or a comment, which leaves it empty. */
  public readonly lostAt: number | undefined;

  public constructor(text: string, lostAt: number | undefined) {
    this.text = text;
    this.lostAt = lostAt;
  }
}

/** A mapping with unchecked values. */
export type Mapping = Readonly<Record<string, unknown>>;

/**
 * Parses the first document of a YAML file for the functions below, and keeps numbers, dates and the like as written.
 *
 * The provider reads clouds.yaml with https://github.com/go-yaml/yaml, version 3, where the expected type decides how a value is
 * read: a password of digits keeps its leading zeros.
 *
 * @throws for invalid YAML, without quoting the line, which may contain a password
 */
export const readYaml = (bytes: Buffer, file: string): unknown =>
  parseSecretYaml(decode(bytes), file, { schema: "failsafe", merge: true }, (document, getLine) => {
    visit(document, {
      Scalar: (key, node) => {
        if (key === "key" || node.type !== "PLAIN") return;
        const { source = "", tag, anchor, comment, range } = node;
        const isLost = source === "" && ((tag ?? anchor) !== undefined || /^\S/.test(comment ?? ""));
        node.value = new Plain(source, isLost ? getLine(range?.[0]) : undefined);
      },
    });
  });

/** Go also reads UTF-16, which PowerShell writes, and takes a carriage return alone for a line end. */
const decode = (bytes: Buffer): string =>
  bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8").replace(/\r(?!\n)/g, "\n");

/** Line of a value that is empty only because it begins with !, & or # and has no quotes. */
export const findLostAt = (value: unknown): number | undefined => (value instanceof Plain ? value.lostAt : undefined);

const isNull = (value: unknown): boolean =>
  value === undefined || value === null || (value instanceof Plain && /^(~|null|Null|NULL)?$/.test(value.text));

/** A string; undefined for a missing or empty one. */
export function parseString(value: unknown, name: string): string | undefined {
  if (isNull(value)) return undefined;
  const text = value instanceof Plain ? value.text : value;
  if (typeof text !== "string") throw new Error(`${name} must be a string; put it in quotes`);
  return text === "" ? undefined : text;
}

/** A boolean, also in the notation of YAML 1.1, such as "yes"; `true` and `false` must not be quoted. */
export function parseBoolean(value: unknown, name: string): boolean | undefined {
  if (isNull(value)) return undefined;
  const text = value instanceof Plain ? value.text : value;
  if (typeof text === "string") {
    if (value instanceof Plain && /^(true|True|TRUE|false|False|FALSE)$/.test(text)) return /^t/i.test(text);
    if (/^(y|Y|yes|Yes|YES|on|On|ON)$/.test(text)) return true;
    if (/^(n|N|no|No|NO|off|Off|OFF)$/.test(text)) return false;
  }
  throw new Error(`${name} must be true or false, without quotes`);
}

/** True for a mapping, false for strings and lists. */
export const isMapping = (value: unknown): value is Mapping =>
  typeof value === "object" && value !== null && !(value instanceof Plain) && !Array.isArray(value);

/** A mapping; empty if it is missing. */
export function parseMapping(value: unknown, name: string): Mapping {
  if (isNull(value)) return {};
  if (!isMapping(value)) throw new Error(`${name} must be a mapping`);
  return value;
}

/** A list; empty if it is missing. */
export function parseList(value: unknown, name: string): readonly unknown[] {
  if (isNull(value)) return [];
  if (!Array.isArray(value)) throw new Error(`${name} must be a list`);
  return value;
}
