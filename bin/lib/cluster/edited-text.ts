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
export function applyChangeToText(text: string, { path, value, as }: Change): string | undefined {
  let node: unknown = parseDocument(text).contents;
  let pair: Pair | undefined;
  for (const [depth, part] of path.entries()) {
    if (isSeq(node)) {
      [pair, node] = [undefined, node.items[Number(part)]];
      if (node === undefined) return undefined;
    } else if (isMap(node)) {
      const found = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
      if (found === undefined) return applySplices(text, [addKey(text, node, path.slice(depth), value)]);
      [pair, node] = [found, found.value];
    } else if (isEmptyValue(node) && pair !== undefined) {
      const { from, to } = getRange(pair.key);
      return applySplices(text, [insertLinesAfter(text, to, getColumn(text, from) + INDENT, path.slice(depth), value)]);
    } else return undefined;
  }
  const renamed = as === undefined || pair === undefined ? [] : [{ ...getRange(pair.key), by: as }];
  return applySplices(text, [replaceValue(text, node, pair, value), ...renamed]);
}

/** Applies replacements from the end to the beginning, so that positions stay valid. */
const applySplices = (text: string, splices: readonly Splice[]): string =>
  splices.reduce((now, { from, to, by }) => now.slice(0, from) + by + now.slice(to), text);

const INDENT = 2;

/** A key without a value. */
const isEmptyValue = (node: unknown): boolean => node === null || (isScalar(node) && node.value === null);

function getRange(node: unknown): Omit<Splice, "by"> {
  const [from = 0, to = 0] = (node as Node).range ?? [];
  return { from, to };
}

/** End of a node, without the comments and empty lines after it. */
function findEnd(node: unknown): number {
  if (isPair(node)) return isEmptyValue(node.value) ? getRange(node.key).to : findEnd(node.value);
  return isCollection(node) && node.flow !== true ? findEnd(node.items.at(-1)) : getRange(node).to;
}

const getColumn = (text: string, offset: number): number => offset - (text.slice(0, offset).lastIndexOf("\n") + 1);

const findLineEnd = (text: string, from: number): number => from + text.slice(from).search(/\r?\n|$/);

function replaceValue(text: string, node: unknown, pair: Pair | undefined, value: Json): Splice {
  const hasLines = isCollection(node) && node.flow !== true;
  if (pair === undefined || !(hasLines || isEmptyValue(node))) return { ...getRange(node), by: toInlineYaml(value) };
  // The value goes between the key and a comment on the same line.
  const colon = text.indexOf(":", getRange(pair.key).to) + 1;
  if (!hasLines) return { from: colon, to: colon, by: ` ${toInlineYaml(value)}` };
  const comment = text.slice(colon, findLineEnd(text, colon)).trimEnd();
  return { from: colon, to: findEnd(node), by: ` ${toInlineYaml(value)}${comment}` };
}

/** Adds a key at the end of a mapping. */
function addKey(text: string, { items, flow, range }: YAMLMap, path: KeyPath, value: Json): Splice {
  const [first, last] = [items[0], items.at(-1)];
  if (first !== undefined && flow !== true) {
    return insertLinesAfter(text, findEnd(last), getColumn(text, getRange(first.key).from), path, value);
  }
  const pair = toInlineYaml(path.reduceRight<Json>((inner, key) => ({ [key]: inner }), value)).slice(1, -1);
  const at = last === undefined ? (range?.[0] ?? 0) + 1 : findEnd(last);
  return { from: at, to: at, by: last === undefined ? pair : `,${pair.trimEnd()}` };
}

/** New lines after the line of a position: one for each key, with the value on the last. */
function insertLinesAfter(text: string, offset: number, column: number, path: KeyPath, value: Json): Splice {
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  // The position of a multi-line string may be after its last newline.
  const at = findLineEnd(text, text.slice(0, offset).trimEnd().length);
  const keys = path.map((key, depth) => `${newline}${" ".repeat(column + INDENT * depth)}${toInlineYaml(key)}:`);
  return { from: at, to: at, by: `${keys.join("")} ${toInlineYaml(value)}` };
}

/** A value on one line of YAML, quoted if flow mappings or YAML 1.1 need it. */
export const toInlineYaml = (value: Json): string =>
  typeof value === "string" && /[,[\]{}]|\p{Cc}/u.test(value)
    ? JSON.stringify(value)
    : stringify(value, { collectionStyle: "flow", lineWidth: 0, version: "1.1" }).trimEnd();
