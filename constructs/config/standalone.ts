import type { z } from "zod";
import type { SectionName } from "./cluster";
import { findTemplates } from "./file-texts";
import { ConfigError, createProblem, type Finding, prefixPaths } from "./reader/errors";
import { findInvalidText } from "./reader/invalid-text";
import { explain, formatIssue } from "./reader/schema-problems";
import type { Context, Section } from "./section";

/** Context of a section without a cluster file: paths are relative to the working directory. */
export const createStandaloneContext = (fqdn: string): Context => {
  const [name = "", ...domain] = fqdn.split(".");
  return { name, domain: domain.join("."), fqdn, path: (path) => path, text: () => "", patches: () => [] };
};

/**
 * Checks a section that is used without a cluster, and applies its defaults.
 *
 * @throws ConfigError with every problem of the section.
 */
export function parseSection<S extends z.ZodType, R, C extends Context>(
  key: SectionName,
  section: Section<S, R, C>,
  raw: unknown,
  context: C,
): R {
  const file = { [key]: raw };
  const refuse = (findings: readonly Finding[]) => {
    const problems = findings.map(({ path, message }) => createProblem(context.fqdn, undefined, path, message));
    if (problems.length > 0) throw new ConfigError(context.fqdn, problems);
  };
  refuse([...findInvalidText(file), ...findTemplates(file)]);
  const { data, error } = section.schema.safeParse(raw, { error: formatIssue });
  const issues = (error?.issues ?? []).map((issue) => ({ ...issue, path: [key, ...issue.path] }));
  refuse(issues.flatMap((issue) => explain(issue, file)));
  const written = data as z.output<S>;
  const resolved = section.resolve(written, context);
  const found = (section.rules ?? []).flatMap((rule) => [...rule.check(resolved, written)]);
  refuse(prefixPaths([key], found));
  return resolved;
}
