/** YAML reader with the position of every value and readable error messages. */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseAllDocuments,
  parseDocument,
  type Scalar,
  visit,
  YAMLMap,
} from "yaml";
import type { KeyPath } from "../../../runtime/common/json";
import { describeInvalidCharacter, locateInvalidCharacters } from "./characters";
import { createProblem, type Position, type Problem } from "./errors";
import { findInvalidText } from "./invalid-text";
import { isAmbiguous, isExact, Literal, type LiteralResolver, resolveLiterals } from "./literals";

/** Parsed YAML text. */
interface YamlSource {
  readonly name: string;
  /** Plain data; empty documents are left out. */
  readonly documents: readonly unknown[];
  readonly problems: readonly Problem[];
  /** True if the data is usable in spite of the problems. */
  readonly readable: boolean;
  /** Position of the key or item at a path, or of its nearest existing parent. */
  readonly locate: (path: KeyPath, document?: number) => Position;
  /** Number at a path of the first document, as written, for example 0o17. */
  readonly getNumberText: (path: KeyPath) => string | undefined;
}

/** Reads a YAML text with one or more documents; throws nothing. No message quotes a value, which may be a secret. */
export function readYaml(text: string, name: string, literalResolver?: LiteralResolver): YamlSource {
  const lines = new LineCounter();
  const toPosition = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  };
  const issues: YamlIssue[] = [];
  const isReadable = () => issues.every((issue) => issue.readable);
  const resolveLiteral: LiteralResolver = (literal, document, path) => {
    const resolved = literalResolver?.(literal, document, path);
    const value = resolved ?? literal.value;
    const message = checkNumber(value, resolved === undefined ? literal.text : "");
    if (message !== undefined && issues.length < MAX_ISSUES)
      issues.push({ offset: literal.offset, message, readable: true });
    return value;
  };
  const usage = { aliases: 0, size: 0 };
  const read = parse(text, lines, issues).flatMap((document) => {
    const syntax = findSyntaxIssues(document, text);
    issues.push(...syntax);
    // After a syntax error the data is unreliable, and may be too large.
    if (syntax.every((issue) => issue.readable)) issues.push(...findValueIssues(document, usage));
    const data: unknown = isReadable() ? toData(document, resolveLiteral) : undefined;
    return data === null || data === undefined ? [] : [{ data, placeOf: createPlaceFinder(document) }];
  });
  const invalidCharacters = locateInvalidCharacters(text);
  const reported = new Set(invalidCharacters.map(({ character }) => describeInvalidCharacter(character)));
  const problems = [
    ...issues.map(({ offset, message }) => createProblem(name, toPosition(offset), [], message)),
    ...invalidCharacters.map(({ character, offset, count }) =>
      createProblem(
        name,
        toPosition(offset),
        [],
        describeInvalidCharacter(character) + (count > 1 ? ` (in ${count} places)` : ""),
      ),
    ),
    // Unescaped characters are reported above, with their exact positions.
    ...read.flatMap(({ data, placeOf }) =>
      Array.from(findInvalidText(data))
        .filter(({ message }) => !reported.has(message))
        .map(({ path, message }) => createProblem(name, toPosition(placeOf(path).offset), path, message)),
    ),
  ];
  const findPlace = (path: KeyPath, index: number) => read[index]?.placeOf(path) ?? { offset: 0, node: undefined };
  return {
    name,
    documents: read.map(({ data }) => data),
    problems,
    readable: isReadable() && read.length > 0,
    locate: (path, index = 0) => {
      const { offset, node } = findPlace(path, index);
      // The parser gives only a key without a colon no node as its value.
      return { ...toPosition(offset), ...(node === null && path.length > 0 ? { isRest: true } : {}) };
    },
    getNumberText: (path) => {
      const { node } = findPlace(path, 0);
      return isScalar(node) && (typeof node.value === "number" || node.value instanceof Literal)
        ? node.source
        : undefined;
    },
  };
}

/** Parses a document that is written for another program, without the rules of this one. */
export const parseForeign = (text: string): Document.Parsed => parseDocument(text, { uniqueKeys: false, merge: true });

function toData(document: Document.Parsed, read: LiteralResolver): unknown {
  let count = 0;
  visit(document, {
    Scalar: (key, node) => {
      const { value, source = "", type, tag, range } = node;
      const isText = typeof value === "string" && (type !== "PLAIN" || tag !== undefined);
      if (key === "key" || isText || !isAmbiguous(value, source)) return;
      node.value = new Literal(source, value, range?.[0] ?? 0);
      count++;
    },
  });
  const data: unknown = document.toJS({ maxAliasCount: -1 });
  return count === 0 ? data : resolveLiterals(data, read);
}

/** Maximum depth of a configuration. */
const MAX_DEPTH = 100;
const TOO_DEEP = `is nested more than ${MAX_DEPTH} levels deep; is it the right file?`;

/** Report at most this many mistakes: later ones are usually caused by earlier ones. */
const MAX_ISSUES = 100;

/** Mistake in a YAML text, with its offset in characters. */
interface YamlIssue {
  readonly offset: number;
  readonly message: string;
  /** True if the data is usable in spite of the mistake. */
  readonly readable: boolean;
}

function parse(text: string, lineCounter: LineCounter, issues: YamlIssue[]) {
  try {
    // uniqueKeys and prettyErrors take quadratic time, so findValueIssues finds duplicate keys instead.
    const options = { lineCounter, merge: true, stringKeys: true, uniqueKeys: false, prettyErrors: false } as const;
    return Array.from(parseAllDocuments(text, options));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    issues.push({ offset: 0, message: TOO_DEEP, readable: false });
    return [];
  }
}

/** Readable messages for the parser's errors, without errors caused by others. */
function findSyntaxIssues(document: Document.Parsed, text: string): readonly YamlIssue[] {
  const { errors, warnings, directives } = document;
  const { version, explicit } = directives.yaml;
  if (explicit === true && version !== "1.2") {
    const message = `"%YAML ${version}" changes the meaning of dates, "yes" and "no"; remove that line`;
    return [{ offset: 0, message, readable: false }];
  }
  const found = [...errors, ...warnings].slice(0, MAX_ISSUES);
  const pasted = found.length > 0 ? findPasteIssue(text) : undefined;
  if (pasted !== undefined) return [pasted];
  const tabs = errors.filter(({ code }) => code === "TAB_AS_INDENT");
  if (tabs[0] !== undefined) return [createTabIssue(tabs[0].pos[0], countLines(tabs, text))];
  const offsets = new Set<number>();
  const first = found.filter(({ pos: [offset] }) => !offsets.has(offset) && offsets.add(offset));
  return first.map(({ pos: [offset], code, name, message }) => ({
    offset: message.startsWith("Missing closing") ? findLastQuote(document.contents, offset) : offset,
    message: describeSyntaxError(code, message, text, offset),
    readable: name === "YAMLWarning",
  }));
}

/** Marks that chats, wikis and web pages add to copied YAML; the parser's errors do not name them. */
function findPasteIssue(text: string): YamlIssue | undefined {
  const fence = /^```/m.exec(text);
  if (fence !== null) {
    const message = "``` marks code in Markdown and is not YAML; remove the lines that begin with it";
    return { offset: fence.index, message, readable: false };
  }
  const blank = /^ *(?:[\w-]+:)?(?! )\p{Zs}/mu.exec(text);
  if (blank === null) return undefined;
  const message = "there is a no-break space where YAML needs an ordinary one; type it again";
  return { offset: blank.index + blank[0].length - 1, message, readable: false };
}

/** A single message, since an editor that indents with tabs does so in every line. */
const createTabIssue = (offset: number, lines: number): YamlIssue => ({
  offset,
  message: `YAML cannot be indented with tabs${lines > 1 ? `, here and in ${lines - 1} more line${lines > 2 ? "s" : ""}` : ""}; use spaces`,
  readable: false,
});

const countLines = (errors: Document.Parsed["errors"], text: string): number =>
  new Set(errors.map(({ pos: [offset] }) => text.lastIndexOf("\n", offset - 1))).size;

/** Start of the last text in quotes, since the parser reports only the place of the missing quote. */
function findLastQuote(node: unknown, fallback: number): number {
  if (isMap(node)) return findLastQuote(node.items.at(-1)?.value, fallback);
  if (isSeq(node)) return findLastQuote(node.items.at(-1), fallback);
  return isScalar(node) ? (node.range?.[0] ?? fallback) : fallback;
}

function describeSyntaxError(code: string, parserMessage: string, text: string, offset: number): string {
  const rest = getRestOfLine(text, offset);
  switch (code) {
    case "MULTILINE_IMPLICIT_KEY":
      return describeMissingColon(rest);
    case "MISSING_CHAR":
      return parserMessage.startsWith("Missing closing")
        ? `a text that begins with ${parserMessage.includes('"') ? '"' : "'"} has no closing quote; add it`
        : describeMissingColon(rest);
    case "BLOCK_AS_IMPLICIT_KEY":
      return /:(\s|$)/.test(rest)
        ? "the value contains a colon, like a key; put it in quotes, or on its own line if it is a key"
        : "the key has a value and also indented lines below it; indent those less, or remove the value";
    case "BAD_INDENT":
      return describeBadIndent(parserMessage);
    case "BAD_SCALAR_START":
      return "text that begins with this character must be in quotes; add them";
    case "UNEXPECTED_TOKEN":
      return "there is more text after the end of the value; put all of it in quotes, or remove the rest";
    case "BAD_DQ_ESCAPE":
      return "this is not a valid escape in double quotes; use single quotes, or \\\\ for a backslash";
    case "NON_STRING_KEY":
      return text.charAt(offset - 1) === "{" || rest.startsWith("{{")
        ? 'looks like a template placeholder, "{{ … }}"; render the template first, or put the text in quotes'
        : "keys must be text, not mappings or lists";
    case "TAG_RESOLVE_FAILED":
      return '"!" begins a tag, and this one is not supported; remove it, or put the text in quotes';
    default:
      if (parserMessage.includes("call stack")) return TOO_DEEP;
      // The parser's own messages quote the text.
      return `not valid YAML (${code.toLowerCase().replaceAll("_", " ")}); if this is text, put it in quotes`;
  }
}

const describeMissingColon = (line: string): string =>
  /^[A-Za-z][\w.-]*:/.test(line)
    ? 'the key needs a space after its colon; write "key: value"'
    : 'this line has no colon; write "key: value", or "key:" above the lines that belong to it';

function describeBadIndent(parserMessage: string): string {
  if (parserMessage.startsWith("Flow sequence")) return 'a list that begins with "[" has no closing "]"; add it';
  if (parserMessage.startsWith("Flow map")) return 'a mapping that begins with "{" has no closing "}"; add it';
  return "is indented differently from the lines beside it; start them in the same column";
}

const getRestOfLine = (text: string, offset: number): string =>
  /^[^\r\n]*/.exec(text.slice(offset, offset + 1000))?.[0].trimEnd() ?? "";

/** Limits for all documents of a file together, since aliases and values take more than linear time. */
const MAX_ALIASES = 1_000;
const MAX_VALUES = 100_000;
/** Length of a text that counts as one more value. */
const CHARACTERS_PER_VALUE = 20;

/** What the documents of a file have used of the limits. */
interface Usage {
  aliases: number;
  size: number;
}

/** Node with an anchor, and its number of values; undefined while they are counted. */
interface Anchored {
  readonly node: Node;
  size?: number;
}

/**
 * Mistakes that the parser does not find, or not in bounded time: duplicate keys, aliases without an anchor, and aliases that
 * expand to too many values.
 */
function findValueIssues({ contents }: Document.Parsed, usage: Usage): readonly YamlIssue[] {
  if (usage.aliases > MAX_ALIASES || usage.size > MAX_VALUES) return [];
  const issues: YamlIssue[] = [];
  const anchors = new Map<string, Anchored>();
  const addIssue = (node: Node | null, message: string, readable = false) =>
    issues.push({ offset: node?.range?.[0] ?? 0, message, readable });

  /** Number of values of a node, with aliases expanded. */
  const measureNode = (node: unknown, depth: number): number => {
    if (isAlias(node)) {
      usage.aliases++;
      const target = anchors.get(node.source);
      if (target === undefined)
        addIssue(node, '"*" begins an alias, and this one has no anchor above; define it, or put the text in quotes');
      else if (target.size === undefined)
        addIssue(node, "this alias refers to a value that contains the alias itself; remove it");
      return target?.size ?? 1;
    }
    if (!isNode(node)) return 1;
    const counted: Anchored = { node };
    if (node.anchor !== undefined) anchors.set(node.anchor, counted);
    if (depth > MAX_DEPTH) addIssue(node, TOO_DEEP);
    counted.size = 1 + (depth > MAX_DEPTH ? 0 : measureChildren(node, depth + 1));
    return counted.size;
  };

  const measureChildren = (node: Node, depth: number): number => {
    if (isSeq(node)) return node.items.reduce<number>((sum, item) => sum + measureNode(item, depth), 0);
    if (isMap(node)) {
      const keys = new Set<string>();
      return node.items.reduce((sum, { key, value }) => {
        if (isScalar(key)) checkKey(key, value, keys);
        return sum + measureScalar(key) + measureNode(value, depth);
      }, 0);
    }
    return measureScalar(node);
  };

  const measureScalar = (node: unknown): number =>
    isScalar(node) ? (node.source?.length ?? 0) / CHARACTERS_PER_VALUE : 0;

  const checkKey = (key: Scalar, value: unknown, keys: Set<string>) => {
    const name = String(key.value);
    if (name === "<<" && key.type === "PLAIN") {
      if (!isMergeable(value))
        addIssue(
          key,
          '"<<" merges mappings into this one; its value must be a mapping, an alias of one, or a list of these',
        );
    } else if (keys.has(name)) addIssue(key, `key ${JSON.stringify(name)} is given twice; keep one of them`, true);
    else keys.add(name);
  };

  const isMergeable = (value: unknown): boolean => {
    const target = resolveAlias(value);
    return isSeq(target) ? target.items.map(resolveAlias).every(isMap) : isMap(target);
  };

  /** Target of an alias, or the value itself; an alias without an anchor is reported separately. */
  const resolveAlias = (value: unknown): unknown =>
    isAlias(value) ? (anchors.get(value.source)?.node ?? new YAMLMap()) : value;

  usage.size += measureNode(contents, 0);
  if (usage.aliases > MAX_ALIASES) addIssue(contents, `has more than ${MAX_ALIASES} aliases; write out their values`);
  else if (usage.size > MAX_VALUES) {
    const limits = `${MAX_VALUES} values or ${(MAX_VALUES * CHARACTERS_PER_VALUE) / 1e6} MB of text`;
    addIssue(contents, `expands to more than ${limits}; use fewer aliases, or make it shorter`);
  }
  // The limit must be among the mistakes, or the data would be expanded.
  return [...issues.filter(({ readable }) => !readable), ...issues.filter(({ readable }) => readable)].slice(
    0,
    MAX_ISSUES,
  );
}

/** Error message for a number as it was written; undefined for a valid one, and for other values. */
function checkNumber(value: unknown, source: string): string | undefined {
  if (typeof value !== "number") return undefined;
  if (!Number.isFinite(value))
    return "is not a number that a configuration can contain; put it in quotes if it is text";
  if (/^[-+]?0\d/.test(source)) {
    return "a number that begins with 0 may be decimal or octal; remove the 0, write 0o for octal, or put it in quotes";
  }
  return isExact(value) ? undefined : "has too many digits for a number; put it in quotes if it is text";
}

/** Node at a path, with the offset of its key or item; the offset is that of the nearest parent if it does not exist. */
interface Place {
  readonly offset: number;
  /** Undefined if it does not exist. */
  readonly node: unknown;
}

/** Finds places in a document; each mapping is indexed only once. */
function createPlaceFinder(document: Document.Parsed): (path: KeyPath) => Place {
  const indexes = new WeakMap<YAMLMap, ReadonlyMap<string, Pair>>();
  const getIndex = (map: YAMLMap): ReadonlyMap<string, Pair> => {
    const known = indexes.get(map) ?? new Map(map.items.flatMap(toEntries));
    indexes.set(map, known);
    return known;
  };
  return (path) => {
    let node: unknown = document.contents;
    let offset = document.contents?.range[0] ?? 0;
    for (const part of path) {
      if (isAlias(node)) node = node.resolve(document);
      if (isMap(node)) {
        const pair = getIndex(node).get(String(part));
        if (pair === undefined) return { offset, node: undefined };
        offset = (pair.key as Node).range?.[0] ?? offset;
        node = pair.value;
      } else if (isSeq(node)) {
        node = node.items[Number(part)];
        offset = (node as Node | undefined)?.range?.[0] ?? offset;
      } else {
        return { offset, node: undefined };
      }
    }
    return { offset, node };
  };
}

const toEntries = (pair: Pair): [string, Pair][] => (isScalar(pair.key) ? [[String(pair.key.value), pair]] : []);
