import { ALL_SECTIONS, type ResolvedFile, type SectionName, type WrittenFile } from "./cluster";
import type { Finding } from "./reader/errors";
import type { Rule, Violation } from "./rules/rule";

/** Violations of rules within a section, then of rules across sections. */
export function findViolations(
  { config, settings }: ResolvedFile,
  written: WrittenFile,
  rules: readonly Rule[],
): readonly Violation[] {
  const resolved: Readonly<Record<SectionName, unknown>> = { ...config, ...settings };
  const sectionViolations = ALL_SECTIONS.flatMap(([key, { rules: own = [] }]) =>
    own.flatMap((rule) => [...rule.check(resolved[key], written[key])]).map(prefixSection(key)),
  );
  return [...sectionViolations, ...rules.flatMap((rule) => [...rule.check(config, written)])];
}

/** Finding with its path from the top of the file. */
export const prefixSection =
  (section: SectionName) =>
  ({ path, message }: Finding): Finding => ({ path: [section, ...path], message });
