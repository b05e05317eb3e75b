import type { z } from "zod";
import type { KeyPath } from "../../runtime/common/json";
import type { Finding } from "./reader/errors";
import type { ResolvedPatch, WrittenPatch } from "./reader/patches";

/** Values from outside a section, for its defaults. */
export interface Context {
  /** Name of the cluster. */
  readonly name: string;
  /** Empty in a cluster without a domain. */
  readonly domain: string;
  /** `<name>.<domain>`. */
  readonly fqdn: string;
  /** Converts a path of the cluster file for the working directory of the synth. */
  readonly path: (path: string) => string;
  /** Reads a file for a place in the cluster file; a file that cannot be read is reported, and empty. */
  readonly text: (path: string, place: KeyPath) => string;
  /** Reads the patches at a place in the cluster file, where paths and inline patches are allowed. */
  readonly patches: (patches: readonly WrittenPatch[], place: KeyPath) => ResolvedPatch[];
}

/** Rule about a single section that its schema cannot express. */
export interface SectionRule<W, R> {
  /** Kebab-case; names the rule's fixture. */
  readonly id: string;
  /** Violations in the resolved section, or in the section as written, with paths below the section. */
  check(resolved: R, written: W): Iterable<Finding>;
}

/**
 * Everything about one top-level key of the cluster file.
 *
 * A new key is added to the schema only: its types follow, and `resolve` passes on values that it does not change.
 */
export interface Section<S extends z.ZodType, R, C = Context> {
  readonly schema: S;
  /** Applies the defaults that depend on other values; checks nothing. */
  resolve(written: z.output<S>, context: C): R;
  /** Rules about this section only; rules across sections are in `rules/`. */
  readonly rules?: readonly SectionRule<z.output<S>, NoInfer<R>>[];
  /** Warnings about valid values that are probably mistakes, with paths below the section. */
  warnings?(resolved: NoInfer<R>): Iterable<Finding>;
}

/** Section with inferred types. */
export const section = <S extends z.ZodType, R, C = Context>(definition: Section<S, R, C>): Section<S, R, C> =>
  definition;
