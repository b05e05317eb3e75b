/** Parser of the cluster file, which also finds errors behind values that the schema refuses. */
import { z } from "zod";
import { isMapping, type KeyPath, updateAt } from "../../runtime/common/json";
import { findNearest } from "../../runtime/common/nearest";
import { fileSchema, type WrittenFile } from "./cluster";
import type { Finding } from "./reader/errors";
import { explain, formatIssue } from "./reader/schema-problems";
import { accepts, findUnionOption, unwrapOptional } from "./schema-tree";

/** The file with valid values in place of refused ones, and the errors found only then. */
export interface Reading {
  readonly written: WrittenFile;
  readonly findings: readonly Finding[];
}

/** Result of the schema. */
export interface ParsedFile {
  readonly findings: readonly Finding[];
  /**
   * One reading of a valid file. Otherwise two, with different replacements for refused values: an error in both does not depend
   * on them. None if the file is not a mapping.
   */
  readonly readings: readonly Reading[];
}

/** Number at a path, as written in the file. */
type GetNumberText = (path: KeyPath) => string | undefined;

/** Parses a cluster file, and reports all errors that do not depend on a refused value. */
export function parseWritten(raw: unknown, getNumberText?: GetNumberText): ParsedFile {
  const first = parse(raw);
  if (first === undefined) {
    return {
      findings: [{ path: [], message: "has too many errors to list; is it the right file?" }],
      readings: [],
    };
  }
  if (first.success) return { findings: [], readings: [{ written: first.data, findings: [] }] };
  const { issues } = first.error;
  return {
    findings: issues.flatMap((issue) => explain(issue, raw, getNumberText)),
    readings: isMapping(raw) ? VARIANTS.map((variant) => buildReading(raw, issues, variant, getNumberText)) : [],
  };
}

/** Undefined if there are more errors than zod can list, about a hundred thousand. */
function parse(data: unknown) {
  try {
    return fileSchema.safeParse(data, { error: formatIssue });
  } catch (error) {
    // Not `instanceof`, which fails across realms, as in tests.
    if ((error as Error).name === "RangeError") return undefined;
    throw error;
  }
}

/** Replacements with the fewest keys and the first valid values, and with all keys and the last valid values. */
const VARIANTS = ["least", "most"] as const;
type Variant = (typeof VARIANTS)[number];

const pick = <T>(list: readonly T[], variant: Variant): T | undefined => (variant === "least" ? list[0] : list.at(-1));

/** With more errors, their sections are replaced completely; otherwise the rules would take too long. */
const MAX_ISSUES = 200;

function buildReading(
  raw: unknown,
  issues: readonly z.core.$ZodIssue[],
  variant: Variant,
  getNumberText?: GetNumberText,
): Reading {
  // Zod checks a section with several kinds only if its kind is valid.
  const data = issues.reduce((current, issue) => {
    const { options } = issue as { readonly options?: readonly unknown[] };
    const isKind = issue.code === "invalid_union" && options !== undefined;
    return isKind ? updateAt(current, issue.path as KeyPath, () => pick(options.filter(Boolean), variant)) : current;
  }, raw);
  const later = data === raw ? undefined : parse(data)?.error;
  const sections = issues.length > MAX_ISSUES ? [...new Set(issues.flatMap(({ path }) => path.slice(0, 1)))] : [];
  const open = sections.reduce((current, section) => updateAt(current, [section as string], () => REFUSED), data);
  return {
    written: fileSchema.parse(repair(fileSchema, open, variant)),
    findings: (later?.issues ?? []).flatMap((issue) => explain(issue, data, getNumberText)),
  };
}

/** Replaces each refused value by a valid one, and adds those that are missing. */
function repair(schema: unknown, value: unknown, variant: Variant): unknown {
  const partial = repairParts(schema, value, variant);
  return partial === REFUSED ? buildSample(schema, variant) : partial;
}

/** Marker for a value without any valid part. */
const REFUSED = Symbol("refused");

/** Value with invalid parts replaced; `REFUSED` if it has the wrong type, or is an invalid text or number. */
function repairParts(schema: unknown, value: unknown, variant: Variant): unknown {
  const inner = unwrapOptional(schema);
  if (inner !== undefined) return value === undefined ? undefined : repairParts(inner, value, variant);
  if (schema instanceof z.ZodArray && Array.isArray(value)) {
    const items = value.map((item) => repair(schema.element, item, variant));
    return accepts(schema, items) ? items : REFUSED;
  }
  if (schema instanceof z.ZodRecord && isMapping(value)) {
    const entries = Object.entries(value).filter(([key]) => accepts(schema.keyType, key));
    return Object.fromEntries(entries.map(([key, item]) => [key, repair(schema.valueType, item, variant)]));
  }
  if (schema instanceof z.ZodObject && isMapping(value)) {
    const named = variant === "least" ? value : correctTypos(value, Object.keys(schema.shape));
    return mapShape(schema.shape, (child, key) =>
      repair(child, Object.hasOwn(named, key) ? named[key] : undefined, variant),
    );
  }
  if (schema instanceof z.ZodDiscriminatedUnion) {
    const kind = findUnionOption(schema, value);
    return kind === undefined ? REFUSED : repairParts(kind, value, variant);
  }
  return accepts(schema, value) ? value : REFUSED;
}

/** Mapping with misspelled keys corrected, at most 20 of them. */
function correctTypos(mapping: Readonly<Record<string, unknown>>, allowed: readonly string[]): typeof mapping {
  const unknown = Object.keys(mapping).filter((key) => !allowed.includes(key));
  const corrected = unknown.slice(0, 20).map((key) => [findNearest(key, allowed) ?? key, mapping[key]] as const);
  return { ...Object.fromEntries(corrected), ...mapping };
}

const mapShape = (shape: z.core.$ZodShape, getValue: (child: unknown, key: string) => unknown) =>
  Object.fromEntries(
    Object.entries(shape).flatMap(([key, child]) => {
      const value = getValue(child, key);
      return value === undefined ? [] : [[key, value]];
    }),
  );

/** Valid value for a schema; undefined if it is optional, or if none is known. */
export function buildSample(schema: unknown, variant: Variant): unknown {
  const inner = unwrapOptional(schema);
  if (inner !== undefined) return variant === "least" ? undefined : buildSample(inner, variant);
  if (schema instanceof z.ZodObject) return mapShape(schema.shape, (child) => buildSample(child, variant));
  if (schema instanceof z.ZodRecord) return variant === "least" ? {} : { x: buildSample(schema.valueType, variant) };
  if (schema instanceof z.ZodArray)
    return variant === "least" && accepts(schema, []) ? [] : [buildSample(schema.element, variant)];
  if (schema instanceof z.ZodUnion) return buildSample(pick(schema.options, variant), variant);
  if (schema instanceof z.ZodEnum) return pick(schema.options, variant);
  if (schema instanceof z.ZodLiteral) return pick([...schema.values], variant);
  return schema instanceof z.ZodType ? pick(listAcceptedSamples(schema), variant) : undefined;
}

const buildSampleTexts = (name: string, digit: string): readonly string[] => [
  name,
  `${name}.example.org`,
  `https://${name}.example.org`,
  `oci://${name}.example.org/${name}`,
  `${name}/${name}`,
  `00000000-0000-4000-8000-00000000000${digit}`,
  digit.repeat(64),
  `sha256:${digit.repeat(64)}`,
];

/** Samples for all other schemas; a test fails if a schema accepts none of them. */
const SAMPLE_VALUES: readonly unknown[] = [
  ...buildSampleTexts("x", "0"),
  "2001:db8::/32",
  "192.0.2.0/24",
  "192.0.2.1",
  "v1.13.0",
  1,
  10,
  1500,
  30000,
  false,
  ...buildSampleTexts("y", "1"),
  "2001:db8:1::/48",
  "198.51.100.0/24",
  "192.0.2.2",
  "v1.14.0",
  3,
  20,
  9000,
  32000,
  true,
];

const accepted = new WeakMap<z.ZodType, readonly unknown[]>();

function listAcceptedSamples(schema: z.ZodType): readonly unknown[] {
  const known = accepted.get(schema) ?? SAMPLE_VALUES.filter((value) => accepts(schema, value));
  accepted.set(schema, known);
  return known;
}
