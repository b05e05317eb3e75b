import {
  isCollection,
  isMap,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseDocument,
  stringify,
  type YAMLMap,
} from "yaml";
import type { KeyPath } from "../../../runtime/common/json";
import type { Json } from "../tofu/stack";
import type { Change } from "./change";

/** Replacement of a range of characters. */
interface Splice {
  readonly from: number;
  readonly to: number;
  readonly by: string;
}

/**
 * Applies one change to the text of a YAML file, and keeps every other character.
 *
 * Undefined if the value is behind an alias, or missing in a list. Callers must parse the result and compare it, since unusual
 * notations may give another value.
 */
export function textWith(text: string, { path, value, as }: Change): string | undefined {
  let node: unknown = parseDocument(text).contents;
  let pair: Pair | undefined;
  for (const [depth, part] of path.entries()) {
    if (isSeq(node)) {
      [pair, node] = [undefined, node.items[Number(part)]];
      if (node === undefined) return undefined;
    } else if (isMap(node)) {
      const found = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
      if (found === undefined) return spliced(text, [added(text, node, path.slice(depth), value)]);
      [pair, node] = [found, found.value];
    } else if (isNothing(node) && pair !== undefined) {
      const { from, to } = rangeOf(pair.key);
      return spliced(text, [linesBehind(text, to, columnOf(text, from) + INDENT, path.slice(depth), value)]);
    } else return undefined;
  }
  const renamed = as === undefined || pair === undefined ? [] : [{ ...rangeOf(pair.key), by: as }];
  return spliced(text, [replaced(text, node, pair, value), ...renamed]);
}

/** Applies replacements from the end to the beginning, so that positions stay valid. */
const spliced = (text: string, splices: readonly Splice[]): string =>
  splices.reduce((now, { from, to, by }) => now.slice(0, from) + by + now.slice(to), text);

const INDENT = 2;

/** A key without a value. */
const isNothing = (node: unknown): boolean => node === null || (isScalar(node) && node.value === null);

function rangeOf(node: unknown): Omit<Splice, "by"> {
  const [from = 0, to = 0] = (node as Node).range ?? [];
  return { from, to };
}

/** End of a node, without the comments and empty lines after it. */
function endOf(node: unknown): number {
  if (isPair(node)) return isNothing(node.value) ? rangeOf(node.key).to : endOf(node.value);
  return isCollection(node) && node.flow !== true ? endOf(node.items.at(-1)) : rangeOf(node).to;
}

const columnOf = (text: string, place: number): number => place - (text.slice(0, place).lastIndexOf("\n") + 1);

const endOfLine = (text: string, from: number): number => from + text.slice(from).search(/\r?\n|$/);

function replaced(text: string, node: unknown, pair: Pair | undefined, value: Json): Splice {
  const hasLines = isCollection(node) && node.flow !== true;
  if (pair === undefined || !(hasLines || isNothing(node))) return { ...rangeOf(node), by: inline(value) };
  // The value goes between the key and a comment on the same line.
  const colon = text.indexOf(":", rangeOf(pair.key).to) + 1;
  if (!hasLines) return { from: colon, to: colon, by: ` ${inline(value)}` };
  const comment = text.slice(colon, endOfLine(text, colon)).trimEnd();
  return { from: colon, to: endOf(node), by: ` ${inline(value)}${comment}` };
}

/** Adds a key at the end of a mapping. */
function added(text: string, { items, flow, range }: YAMLMap, path: KeyPath, value: Json): Splice {
  const [first, last] = [items[0], items.at(-1)];
  if (first !== undefined && flow !== true) {
    return linesBehind(text, endOf(last), columnOf(text, rangeOf(first.key).from), path, value);
  }
  const pair = inline(path.reduceRight<Json>((inner, key) => ({ [key]: inner }), value)).slice(1, -1);
  const at = last === undefined ? (range?.[0] ?? 0) + 1 : endOf(last);
  return { from: at, to: at, by: last === undefined ? pair : `,${pair.trimEnd()}` };
}

/** New lines after the line of a position: one for each key, with the value on the last. */
function linesBehind(text: string, place: number, column: number, path: KeyPath, value: Json): Splice {
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  // The position of a multi-line string may be after its last newline.
  const at = endOfLine(text, text.slice(0, place).trimEnd().length);
  const keys = path.map((key, depth) => `${newline}${" ".repeat(column + INDENT * depth)}${inline(key)}:`);
  return { from: at, to: at, by: `${keys.join("")} ${inline(value)}` };
}

/** A value on one line of YAML, quoted if flow mappings or YAML 1.1 need it. */
export const inline = (value: Json): string =>
  typeof value === "string" && /[,[\]{}]|\p{Cc}/u.test(value)
    ? JSON.stringify(value)
    : stringify(value, { collectionStyle: "flow", lineWidth: 0, version: "1.1" }).trimEnd();
