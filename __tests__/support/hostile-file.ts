import { ConfigError } from "../../constructs/config/reader/errors";
import type { JsonSchema } from "../../tools/schema/json-schema";

/** Where a file holds a value, or a key that is free to choose. */
export interface Place {
  /** For example `workers.*.labels.*` for the value of a label, and `workers.*.labels key` for its key. */
  readonly name: string;
  readonly isKey: boolean;
  readonly original: unknown;
  readonly line: number;
}

/** A YAML file that can hold another text at each of its places, whose lines stay the same. */
export interface Form {
  readonly places: readonly Place[];
  readonly write: (texts: ReadonlyMap<Place, string>) => string;
}

/** Data as a file: JSON, which is YAML, with a line for each value. */
export function createForm(data: unknown, schema: JsonSchema = {}): Form {
  const found: Omit<Place, "line">[] = [];
  const marked = (
    value: unknown,
    { items = {}, properties, additionalProperties }: JsonSchema,
    name: string,
  ): unknown => {
    const mark = (original: unknown, isKey: boolean) =>
      `§${found.push({ name: isKey ? `${name} key` : name, isKey, original }) - 1}§`;
    if (Array.isArray(value)) return value.map((item) => marked(item, items, `${name}[]`));
    if (typeof value !== "object" || value === null) return mark(value, false);
    const others = typeof additionalProperties === "object" ? additionalProperties : {};
    return Object.fromEntries(
      Object.entries(value).map(([key, item]: [string, unknown]) => {
        const known = properties?.[key];
        return known === undefined
          ? [mark(key, true), marked(item, others, `${name}.*`)]
          : [key, marked(item, selectKindSchema(known, item), name === "" ? key : `${name}.${key}`)];
      }),
    );
  };
  const text = JSON.stringify(marked(data, schema, ""), null, 1);
  const lines = text.split("\n");
  const places = found.map((place, i) => ({ ...place, line: lines.findIndex((line) => line.includes(`§${i}§`)) + 1 }));
  const write: Form["write"] = (texts) =>
    text.replace(/"§(\d+)§"/g, (_, i) => {
      const place = places[Number(i)] as Place;
      return JSON.stringify(texts.get(place) ?? place.original);
    });
  return { places, write };
}

/** The schema of the kind that a section has; the schema itself where there are no kinds. */
function selectKindSchema(schema: JsonSchema, section: unknown): JsonSchema {
  const kinds = schema.oneOf?.map((one) => [one, one.properties?.["kind"]] as const);
  const written = (section as { readonly kind?: unknown }).kind;
  return kinds?.find(([, kind]) => (written ?? kind?.default) === kind?.const)?.[0] ?? schema;
}

/** Keys of the schema that none of these files has; what several kinds have is one key. */
export function findUncoveredKeys(schema: JsonSchema, files: readonly unknown[], name = "the file"): readonly string[] {
  const given = files.filter((value) => value !== undefined);
  if (given.length === 0) return [name];
  const properties = new Map((schema.oneOf ?? [schema]).flatMap((kind) => Object.entries(kind.properties ?? {})));
  const inner = schema.items ?? schema.additionalProperties;
  if (properties.size === 0 && typeof inner === "object") {
    const values = given.flatMap((value) => Object.values(value as Readonly<Record<string, unknown>>));
    return findUncoveredKeys(inner, values, `${name}[]`);
  }
  return [...properties].flatMap(([key, child]) =>
    findUncoveredKeys(
      child,
      given.map((value) => (value as Readonly<Record<string, unknown>>)[key]),
      key,
    ),
  );
}

/**
 * Loads a file with these texts at its places, again and again without those that are refused, until nothing is.
 *
 * @throws ConfigError if a refusal is at the line of none of them
 */
export function loadAccepted<T>(form: Form, texts: ReadonlyMap<Place, string>, load: (text: string) => T) {
  const accepted = new Map(texts);
  for (;;) {
    try {
      return { accepted, loaded: load(form.write(accepted)) };
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const refused = findRefusedPlaces(accepted, new Set(error.problems.map(({ line }) => line)));
      if (refused.length === 0) throw error;
      for (const place of refused) accepted.delete(place);
    }
  }
}

/** Places of the texts that are wrong in these lines. */
function findRefusedPlaces(
  texts: ReadonlyMap<Place, string>,
  lines: ReadonlySet<number | undefined>,
): readonly Place[] {
  const there = [...texts.keys()].filter(({ line }) => lines.has(line));
  // A key stands in the line of its value, which may be right.
  const keys = new Set(there.flatMap(({ isKey, line }) => (isKey ? [line] : [])));
  if (there.length > 0) return there.filter(({ isKey, line }) => isKey || !keys.has(line));
  // A renamed key is missed where its mapping begins: for the first key, that is the line before.
  const renamed = [...texts.keys()].filter(({ isKey, line }) => isKey && lines.has(line - 1));
  if (renamed.length > 0) return renamed;
  // A word may be a valid name; what is wrong then is what has the old one.
  return [...texts].flatMap(([place, text]) => (/^[a-z]+$/.test(text) ? [place] : [])).slice(0, 1);
}
