/** Texts that the schema accepts although they are probably mistakes: templates and pasted characters. */
import { z } from "zod";
import { isMapping, type KeyPath } from "../../runtime/common/json";
import { fileSchema } from "./cluster";
import type { Finding } from "./reader/errors";
import { formatValue } from "./reader/schema-problems";
import { getChildSchema, unwrapOptional } from "./schema-tree";
import { CLOUD_NAMES, ESCAPED } from "./texts";

/** A key or a value of a cluster file. */
interface FileText {
  readonly text: string;
  readonly path: KeyPath;
  /** Undefined for keys, and for values of unknown keys. */
  readonly schema?: unknown;
}

/** Keys and values of a cluster file, without documents that are escaped. */
function* walkTexts(value: unknown, schema: unknown, path: KeyPath = []): Iterable<FileText> {
  if (isRegistered(ESCAPED, schema)) return;
  if (typeof value === "string") yield { text: value, path, schema };
  if (typeof value !== "object" || value === null) return;
  for (const [name, item] of Object.entries(value)) {
    const key = isMapping(value) ? name : Number(name);
    if (typeof key === "string") yield { text: key, path: [...path, key] };
    yield* walkTexts(item, getChildSchema(schema, value, key), [...path, key]);
  }
}

/** True if a schema, or the schema inside its optional wrapper, is in a registry. */
const isRegistered = (registry: { get(schema: z.ZodType): unknown }, schema: unknown): boolean =>
  schema instanceof z.ZodType && (registry.get(schema) !== undefined || isRegistered(registry, unwrapOptional(schema)));

/** Start of an OpenTofu template, except cdktf's own markers, which have their own error. */
const TEMPLATE_START = /[$%]\{(?!TfToken\[)/;

/** Keys and values that OpenTofu would evaluate. */
export function* findTemplates(raw: unknown): Iterable<Finding> {
  for (const { text, path } of walkTexts(raw, fileSchema)) {
    if (!TEMPLATE_START.test(text)) continue;
    const message = `must not contain "\${" or "%{", which OpenTofu evaluates as an expression; got ${formatValue(text)}`;
    yield { path, message };
  }
}

/** Characters that web pages and word processors add to a copied name. */
const PASTED_CHARACTERS: readonly (readonly [sign: RegExp, words: string])[] = [
  [/^[“”„‟«»‹›‘’‚‛]|[“”„‟«»‹›‘’‚‛]$/, "has typographic quotes, which are part of the name; remove them"],
  [/(?! )\p{Zs}/u, "contains a special space; type the name instead of pasting it"],
  [/^ | $/, "begins or ends with a space; remove it"],
  [/[\u2010-\u2015\u2212]/, "contains a special dash; type the name instead of pasting it"],
];

/** Names of cloud resources with pasted characters: valid, but hardly any cloud has such names. */
export function* findPastedCharacters(raw: unknown): Iterable<Finding> {
  for (const { text, path, schema } of walkTexts(raw, fileSchema)) {
    const found = isRegistered(CLOUD_NAMES, schema)
      ? PASTED_CHARACTERS.find(([pattern]) => pattern.test(text))
      : undefined;
    if (found !== undefined) yield { path, message: `${escapeSpaces(text)} ${found[1]}` };
  }
}

/** Name with special spaces replaced by their codes. */
const escapeSpaces = (name: string): string =>
  JSON.stringify(name).replace(/(?! )\p{Zs}/gu, (blank) => `\\u${blank.charCodeAt(0).toString(16).padStart(4, "0")}`);
