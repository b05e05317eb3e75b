import { dirname, resolve } from "node:path";
import { formatPath, getValueAt, type KeyPath } from "../runtime/common/json";
import { findViolations } from "./config/check";
import {
  type ClusterConfig,
  type ClusterFile,
  resolveCluster,
  type ResolvedClusterConfig,
  type ResolvedFile,
  resolveStack,
  STACK_KEYS,
} from "./config/cluster";
import { findPastedCharacters, findTemplates } from "./config/file-texts";
import { parseWritten, type Reading } from "./config/parse";
import { toPrintable } from "./config/reader/characters";
import { ConfigError, createProblem, type Finding, intersectProblems, type Problem } from "./config/reader/errors";
import { readText, resolveFilePath } from "./config/reader/files";
import { findInvalidText } from "./config/reader/invalid-text";
import { type Origin, PatchReader } from "./config/reader/patches";
import { readYaml } from "./config/reader/yaml";
import { FILE_RULES, RULES } from "./config/rules";
import { fitPatches } from "./config/rules/patch-fitting";
import type { Rule } from "./config/rules/rule";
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
    problems.push(
      createProblem(
        path,
        yaml.locate([], 1),
        [],
        'contains several documents, but a file describes one cluster; remove "---"',
      ),
    );
  }
  if (!yaml.readable) throw new ConfigError(path, problems);
  const origin: Origin = { ...yaml, locate: (p) => yaml.locate(p) };
  return check(yaml.documents[0], dirname(path), origin, FILE_RULES, problems, remarks);
}

/**
 * Checks the data of a complete cluster file, and applies the defaults.
 *
 * @throws ConfigError with every problem of the cluster and of its patches.
 */
export function parseFile(raw: ClusterFile, { directory = ".", source = "config" }: ParseOptions = {}): ResolvedFile {
  return check(
    raw,
    directory,
    { name: source, locate: () => undefined },
    FILE_RULES,
    findInvalidTextProblems(raw, source),
  );
}

/**
 * Checks a cluster for your own stack, and applies the defaults.
 *
 * @throws ConfigError with every problem of the cluster and of its patches.
 */
export function parseConfig(raw: ClusterConfig, options: ParseOptions = {}): ResolvedClusterConfig {
  const { directory = ".", source = "config" } = options;
  const stackKeyProblems = STACK_KEYS.filter((key) => getValueAt(raw, key) !== undefined).map((key) =>
    createProblem(source, undefined, key, "belongs to your own stack, not to the cluster in it; remove it"),
  );
  // The construct may get a network instead.
  return check(
    { ...raw, network: raw.network ?? {} },
    directory,
    { name: source, locate: () => undefined },
    [],
    [...findInvalidTextProblems(raw, source), ...stackKeyProblems],
  ).config;
}

/** Problems that the YAML reader finds in a file, for a cluster that was composed in TypeScript. */
const findInvalidTextProblems = (raw: unknown, source: string): Problem[] =>
  Array.from(findInvalidText(raw), ({ path, message }) => createProblem(source, undefined, path, message));

function check(
  raw: unknown,
  directory: string,
  origin: Origin,
  rules: readonly Rule[],
  earlier: readonly Problem[],
  earlierRemarks: readonly Finding[] = [],
): ResolvedFile {
  const toProblem = ({ path, message }: Finding) => createProblem(origin.name, origin.locate(path), path, message);
  const { findings, readings } = parseWritten(raw, origin.getNumberText);
  const checked = readings.map((reading) => checkReading(reading, directory, origin, [...CLUSTER_RULES, ...rules]));
  const found = [
    ...earlier,
    ...findings.map(toProblem),
    ...checked.slice(0, 1).flatMap(({ resolved }) => findOverwriteProblems(resolved, origin)),
    ...intersectProblems(checked.map((one, i) => [...(readings[i]?.findings ?? []).map(toProblem), ...one.problems])),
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

/** Problems with paths at which the apply would overwrite the cluster file itself. */
function findOverwriteProblems(
  { config, settings: { state } }: ResolvedFile,
  { name, locate }: Origin,
): readonly Problem[] {
  const places: readonly (readonly [string, KeyPath])[] = [
    ...(state.kind === "local" ? [[state.path, ["state", "path"]] as const] : []),
    [config.directories.talosconfig, ["directories", "talosconfig"]],
    [config.directories.kubeconfigs, ["directories", "kubeconfigs"]],
  ];
  return places
    .filter(([path]) => resolve(path) === resolve(name))
    .map(([path, key]) => createProblem(name, locate(key), key, `is this file itself; got ${path}; use another path`));
}

/** Resolved cluster from one reading of its file, with the violations of the cluster and its patches. */
function checkReading({ written }: Reading, directory: string, origin: Origin, rules: readonly Rule[]) {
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
  const violations = findViolations(resolved, written, rules).map(({ path, message, inPatch }) =>
    inPatch === undefined
      ? createProblem(origin.name, origin.locate(path), path, message)
      : reader.createPatchProblem(inPatch.patch, inPatch.document, path, message),
  );
  return { resolved, problems: [...reader.problems, ...violations] };
}
