/** Kinds, keys and types of Talos' machine config, so that mistakes in patches are found before the apply. */
import { readFileSync } from "node:fs";
import { isMapping, type KeyPath } from "../../runtime/common/json";
import { formatSuggestion } from "../../runtime/common/nearest";
import { getAssetPath } from "../assets";
import type { Finding } from "../config/reader/errors";
import { describeType } from "../config/reader/schema-problems";
import { isNewerThan, MACHINE_CONFIG_TALOS, toMinorVersion } from "../config/releases";

/** The part of JSON Schema that describes the Go types of Talos; an empty schema allows anything. */
interface Shape {
  readonly $ref?: string;
  readonly type?: readonly string[];
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: boolean | Shape;
  readonly items?: Shape;
  /** First minor of Talos that has this kind or key; undefined if every supported one has it. */
  readonly since?: string;
}

/** Output of `npm run talos-schema`: documents by kind, the main one without a name. */
interface TalosSchema {
  readonly documents: Readonly<Record<string, Shape>>;
  readonly $defs: Readonly<Record<string, Shape>>;
}

let cachedSchema: TalosSchema | undefined;

const loadSchema = (): TalosSchema =>
  (cachedSchema ??= JSON.parse(
    readFileSync(getAssetPath("constructs/machine/talos-schema.json"), "utf8"),
  ) as TalosSchema);

/** Kinds of documents that Talos has in addition to its main config. */
export const listTalosKinds = (): readonly string[] =>
  Object.keys(loadSchema().documents).filter((kind) => kind !== "");

/**
 * Problems that a version of Talos would find in a document of a kind, or in the main config for ""; a patch may be incomplete.
 */
export function* findDecodeProblems(document: unknown, kind: string, talos = MACHINE_CONFIG_TALOS): Iterable<Finding> {
  const shape = loadSchema().documents[kind] ?? {};
  if (isLater(shape, talos))
    yield { path: ["kind"], message: describeUnsupported("documents of this kind", shape, talos) };
  else yield* checkValue(document, shape, [], talos);
}

/** True if Talos expects text at a path of a document of a kind, or of the main config for "". */
export function isText(kind: string, path: KeyPath): boolean {
  let shape = resolveRef(loadSchema().documents[kind] ?? {});
  for (const [i, key] of path.entries()) {
    // These two decode themselves, so the schema does not have their types.
    if (shape.type === undefined)
      return path.slice(0, i).some((one) => one === "extraArgs" || one === "inlineManifests");
    const { items, properties, additionalProperties: others } = shape;
    const child = typeof key === "number" ? items : (properties?.[key] ?? others);
    if (typeof child !== "object") return false;
    shape = resolveRef(child);
  }
  return shape.type?.includes("string") ?? path.at(-2) === "extraArgs";
}

const resolveRef = (shape: Shape): Shape =>
  shape.$ref === undefined ? shape : (loadSchema().$defs[shape.$ref.replace("#/$defs/", "")] ?? {});

const isLater = ({ since }: Shape, talos: string): boolean => since !== undefined && isNewerThan(since, talos);

const describeUnsupported = (what: string, { since = "" }: Shape, talos: string): string =>
  `Talos ${toMinorVersion(talos)} has no ${what}, ${since} has; remove it, or upgrade talos.version first`;

function* checkValue(value: unknown, written: Shape, path: KeyPath, talos: string): Iterable<Finding> {
  const shape = resolveRef(written);
  // Talos removes deleted parts from the document before it decodes it.
  if (shape.type === undefined || (isMapping(value) && value["$patch"] === "delete")) return;
  if (!accepts(shape.type, value)) {
    const expected = shape.type.includes("string") ? "text" : formatTypeName(shape.type[0]);
    // Patches may contain secrets, so the message has only the type of the value.
    yield { path, message: `must be ${expected} for Talos; got ${describeType(value)}` };
  } else if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) yield* checkValue(item, shape.items ?? {}, [...path, i], talos);
  } else if (isMapping(value)) yield* checkMapping(value, shape, path, talos);
}

function* checkMapping(
  mapping: Readonly<Record<string, unknown>>,
  { properties = {}, additionalProperties: others = true }: Shape,
  path: KeyPath,
  talos: string,
): Iterable<Finding> {
  const known = Object.keys(properties).filter((key) => !isLater(properties[key] ?? {}, talos));
  for (const [key, value] of Object.entries(mapping)) {
    const place = [...path, key];
    const shape = Object.hasOwn(properties, key) ? (properties[key] ?? {}) : undefined;
    if (shape !== undefined && isLater(shape, talos)) {
      yield { path: place, message: describeUnsupported(`key ${JSON.stringify(key)} here`, shape, talos) };
    } else if (shape !== undefined) yield* checkValue(value, shape, place, talos);
    else if (typeof others === "object") yield* checkValue(value, others, place, talos);
    else if (!others && key !== "$patch") yield { path: place, message: describeUnknownKey(key, known) };
  }
}

const describeUnknownKey = (key: string, known: readonly string[]): string =>
  `Talos has no key ${JSON.stringify(key)} here${formatSuggestion(key, known) || ";"} known: ${known.join(", ")}`;

function accepts(types: readonly string[], value: unknown): boolean {
  if (value === null) return true;
  if (Array.isArray(value)) return types.includes("array");
  if (types.includes("integer")) return Number.isInteger(value);
  // Talos' decoder accepts the booleans of YAML 1.1, even in quotes.
  if (types[0] === "boolean" && typeof value === "string") return /^(y|yes|on|n|no|off)$/i.test(value);
  return types.includes(typeof value);
}

const formatTypeName = (type: string | undefined): string =>
  ({ object: "a mapping", array: "a list", boolean: "true or false", integer: "a whole number" })[type ?? ""] ?? "text";
