import { dirname, resolve } from "node:path";
import { formatPath, getValueAt, type KeyPath } from "../runtime/common/json";
import {
  ALL_SECTIONS,
  type ClusterConfig,
  type ClusterFile,
  resolveCluster,
  type ResolvedClusterConfig,
  type ResolvedFile,
  resolveStack,
  type SectionName,
  STACK_KEYS,
  type WrittenFile,
} from "./config/cluster";
import { findPastedCharacters, findTemplates } from "./config/file-texts";
import { parseWritten, type Reading } from "./config/parse";
import { toPrintable } from "./config/reader/characters";
import {
  ConfigError,
  createProblem,
  type Finding,
  intersectProblems,
  prefixPaths,
  type Problem,
} from "./config/reader/errors";
import { readText, resolveFilePath } from "./config/reader/files";
import { findInvalidText } from "./config/reader/invalid-text";
import { createPatchProblem, locateFinding, type Origin, PatchReader } from "./config/reader/patches";
import { readYaml } from "./config/reader/yaml";
import { FILE_RULES, RULES } from "./config/rules";
import { fitPatches } from "./config/rules/patch-fitting";
import type { Rule, Violation } from "./config/rules/rule";
import { manifestNames } from "./machine/manifest-names";
import { createClusterLiteralResolver, patchSchema, resolvePatchLiteral } from "./machine/patch-schema";
import { userDataSize } from "./machine/user-data";

/** Options for a cluster that is not read from a file. */
export interface ParseOptions {
  /**
   * Directory that relative paths start from.
   *
   * @default "."
   */
  readonly directory?: string;
  /**
   * Name of the cluster in messages.
   *
   * @default "config"
   */
  readonly source?: string;
}

/** Rules that need several sections of a cluster, including its patches and machine configs. */
const CLUSTER_RULES = [...RULES, patchSchema, manifestNames, userDataSize];

/**
 * Reads a cluster file and its patches; writes nothing.
 *
 * @throws ConfigError with every problem of the file and of its patches.
 */
export function loadConfig(path: string): ResolvedFile {
  const file = readText(path);
  if ("problem" in file) throw new ConfigError(path, [createProblem(path, undefined, [], file.problem)]);
  return loadText(file.text, path);
}

/**
 * Reads the text of a cluster file as if it were at this path.
 *
 * @throws ConfigError with every problem of the text and of its patches.
 */
export function loadText(text: string, path: string): ResolvedFile {
  const remarks: Finding[] = [];
  const yaml = readYaml(
    text,
    path,
    createClusterLiteralResolver((remark) => remarks.push(remark)),
  );
  const problems = [...yaml.problems];
  if (yaml.documents.length === 0 && problems.length === 0) {
    problems.push(createProblem(path, { line: 1, column: 1 }, [], "is empty; a cluster needs at least a name"));
  }
  if (yaml.documents.length > 1) {
    const message = 'contains several documents, but a file describes one cluster; remove "---"';
    problems.push(createProblem(path, yaml.locate([], 1), [], message));
  }
  if (!yaml.readable) throw new ConfigError(path, problems);
  return check(yaml.documents[0], dirname(path), yaml, FILE_RULES, problems, remarks);
}

/**
 * Checks the data of a complete cluster file, and applies the defaults.
 *
 * @throws ConfigError with every problem of the cluster and of its patches.
 */
export function parseFile(raw: ClusterFile, options: ParseOptions = {}): ResolvedFile {
  return checkComposed(raw, options, FILE_RULES, [...findInvalidText(raw)]);
}

/**
 * Checks a cluster for your own stack, and applies the defaults.
 *
 * @throws ConfigError with every problem of the cluster and of its patches.
 */
export function parseConfig(raw: ClusterConfig, options: ParseOptions = {}): ResolvedClusterConfig {
  const message = "belongs to your own stack, not to the cluster in it; remove it";
  const stackKeys = STACK_KEYS.filter((path) => getValueAt(raw, path) !== undefined).map((path) => ({ path, message }));
  // The construct may get a network instead.
  const file = { ...raw, network: raw.network ?? {} };
  return checkComposed(file, options, [], [...findInvalidText(raw), ...stackKeys]).config;
}

/** Checks a cluster that was composed in TypeScript: no YAML reader has found its invalid texts, or its positions. */
function checkComposed(
  raw: unknown,
  options: ParseOptions,
  rules: readonly Rule[],
  earlier: readonly Finding[],
): ResolvedFile {
  const { directory = ".", source = "config" } = options;
  const origin: Origin = { name: source, locate: () => undefined };
  const problems = earlier.map((finding) => locateFinding(origin, finding));
  return check(raw, directory, origin, rules, problems);
}

function check(
  raw: unknown,
  directory: string,
  origin: Origin,
  rules: readonly Rule[],
  earlier: readonly Problem[],
  earlierRemarks: readonly Finding[] = [],
): ResolvedFile {
  const toProblem = (finding: Finding) => locateFinding(origin, finding);
  const { findings, readings } = parseWritten(raw, origin.getNumberText);
  const checked = readings.map((reading) => checkReading(reading, directory, origin, [...CLUSTER_RULES, ...rules]));
  const found = [
    ...earlier,
    ...findings.map(toProblem),
    ...checked.slice(0, 1).flatMap(({ resolved }) => findOverwrites(resolved, origin.name).map(toProblem)),
    ...intersectProblems(checked.map(({ problems }) => problems)),
  ];
  // One problem for each text is enough.
  const paths = new Set(found.map(({ path }) => path));
  const problems = [...found, ...Array.from(findTemplates(raw), toProblem).filter(({ path }) => !paths.has(path))];
  const [first] = checked;
  if (problems.length > 0 || first === undefined) throw new ConfigError(origin.name, problems);
  const remarks = [...earlierRemarks, ...findPastedCharacters(raw)].map(({ path, message }) =>
    toPrintable(`${formatPath(path)}: ${message}`),
  );
  return remarks.length === 0 ? first.resolved : { ...first.resolved, remarks };
}

/** Paths at which the apply would overwrite the cluster file itself. */
function findOverwrites({ config, settings: { state } }: ResolvedFile, clusterFile: string): readonly Finding[] {
  const places: readonly (readonly [string, KeyPath])[] = [
    ...(state.kind === "local" ? [[state.path, ["state", "path"]] as const] : []),
    [config.directories.talosconfig, ["directories", "talosconfig"]],
    [config.directories.kubeconfigs, ["directories", "kubeconfigs"]],
  ];
  return places
    .filter(([target]) => resolve(target) === resolve(clusterFile))
    .map(([target, path]) => ({ path, message: `is this file itself; got ${target}; use another path` }));
}

/** Resolved cluster from one reading of its file, with the violations of the cluster and its patches. */
function checkReading({ written, findings }: Reading, directory: string, origin: Origin, rules: readonly Rule[]) {
  const reader = new PatchReader(directory, origin, resolvePatchLiteral);
  const fileAccess = {
    path: (path: string) => resolveFilePath(directory, path),
    patches: reader.readAll.bind(reader),
    text: reader.readText.bind(reader),
  };
  const resolved: ResolvedFile = {
    config: resolveCluster(written, fileAccess),
    settings: resolveStack(written, fileAccess),
  };
  // Pools and nodes share these objects, and how a patch fits depends on all others.
  for (const [patch, fitted] of fitPatches(resolved.config)) Object.assign(patch, { fitted });
  const toProblem = ({ inPatch, ...finding }: Violation) =>
    inPatch === undefined
      ? locateFinding(origin, finding)
      : createPatchProblem(inPatch.patch, inPatch.document, finding.path, finding.message);
  const violations = findViolations(resolved, written, rules);
  return { resolved, problems: [...findings.map(toProblem), ...reader.problems, ...violations.map(toProblem)] };
}

/** Violations of rules within a section, then of rules across sections. */
function findViolations({ config, settings }: ResolvedFile, written: WrittenFile, rules: readonly Rule[]): Violation[] {
  const resolved: Readonly<Record<SectionName, unknown>> = { ...config, ...settings };
  const sectionViolations = ALL_SECTIONS.flatMap(([key, { rules: own = [] }]) =>
    own.flatMap((rule) => prefixPaths([key], rule.check(resolved[key], written[key]))),
  );
  return [...sectionViolations, ...rules.flatMap((rule) => [...rule.check(config, written)])];
}
