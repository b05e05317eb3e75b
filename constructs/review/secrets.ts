import { toMapping } from "./changes";
import type { Plan } from "./plan";

/**
 * Texts that are secrets anywhere: private keys, certificates in base64, bootstrap tokens, JSON web tokens, passwords.
 */
const SECRET =
  /-----BEGIN|PRIVATE KEY|LS0tLS1CRUdJTi|\b(?=[a-z.]*\d)[a-z0-9]{6}\.[a-z0-9]{16}\b|\beyJ[\w-]{10,}\.|password"\s*:|secret_key|application_credential/i;

/** Certificates of `talos.trustedCAs`, which are not secret: nodes get them, and pods that call other servers. */
const TRUSTED = /"kind":"TrustedRootsConfig".*|"ca\.pem"(:| = )"[^"]*"|"trustedCAs" = "[^"]*"/g;

/** Input of a step, in which documents are quoted twice: see `step` in constructs/core. */
const STEP_INPUT = /^\$\{base64gzip\(jsonencode\(/;

/** Place of a text that looks like a secret. */
export interface FoundSecret {
  /** Address of its resource in the state, otherwise the top-level key of the document. */
  readonly about: string;
  /** Path of the text, by its keys. */
  readonly place: string;
}

/** True if a text looks like a secret. */
export function isSecret(text: string): boolean {
  // Each patch gets its own line, since `TRUSTED` hides the rest of a line.
  const plain = STEP_INPUT.test(text)
    ? text.replace(/\\(.)/g, (_, sign: string) => (sign === "n" ? "\n" : sign)).replaceAll('}", "{', "}\n{")
    : text;
  return SECRET.test(plain.replace(TRUSTED, ""));
}

/** Places of texts in a document that look like secrets, without the texts. */
export const findSecrets = (document: unknown): readonly FoundSecret[] => [...search(document, "", [])];

function* search(value: unknown, about: string, path: readonly string[]): Iterable<FoundSecret> {
  if (typeof value === "string") {
    if (isSecret(value)) yield { about: about || (path[0] ?? ""), place: path.join(".") };
    return;
  }
  if (typeof value !== "object" || value === null) return;
  const { address } = value as { readonly address?: unknown };
  const isResource = typeof address === "string" && "type" in value;
  for (const [key, inner] of Object.entries(value)) {
    yield* search(inner, isResource ? address : about, isResource ? [key] : [...path, key]);
  }
}

/** Values that OpenTofu has marked as sensitive, but which are readable in the JSON of a plan. */
export function findSensitiveValues({ resource_changes = [], output_changes = {} }: Plan): readonly FoundSecret[] {
  const outputs = Object.entries(output_changes).map(([name, change]) => ({ address: `output.${name}`, change }));
  return [...resource_changes, ...outputs].flatMap(({ address, change }) =>
    [
      ...findSensitivePaths(change.before, change.before_sensitive, ["before"]),
      ...findSensitivePaths(change.after, change.after_sensitive, ["after"]),
    ].map((path) => ({ about: address, place: path.join(".") })),
  );
}

function findSensitivePaths(value: unknown, mark: unknown, path: readonly string[]): (readonly string[])[] {
  if (mark === true) return value === null || value === undefined || value === "" ? [] : [path];
  if (Array.isArray(mark))
    return mark.flatMap((inner, i) =>
      findSensitivePaths((value as unknown[] | null)?.[i], inner, [...path, String(i)]),
    );
  return Object.entries(toMapping(mark)).flatMap(([key, inner]) =>
    findSensitivePaths(toMapping(value)[key], inner, [...path, key]),
  );
}
