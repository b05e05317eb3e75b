import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { preProcessFile } from "typescript";
import { readIfExists } from "../../runtime/files";

/** The record, from the root of the repository. */
export const RECORD = "e2e/results.md";

/** What a cluster depends on. Any change in it, other than of a page, makes every result stale. */
const PROGRAM = ["main.ts", "startup.ts", "constructs", "steps", "runtime", "bin", "patches", "manifests"];

/** These give a run its project and directory, or record it. They check nothing, so an edit leaves results valid. */
const HARNESS = ["e2e/lab/directory.ts", "e2e/lab/project.ts", "e2e/lab/runs.ts", "e2e/results/record.ts"];

/** The last whole run of a scenario. */
export interface Result {
  readonly outcome: "passed" | "failed";
  readonly minutes: number;
  /** Hash of the program. */
  readonly code: string;
  /** Hash of the scenario's file and its imports. */
  readonly test: string;
}

export type Status = Result["outcome"] | "stale" | "not run";

/** The files of all scenarios, from the root; the short ones come first. */
export const listScenarios = (root: string): readonly string[] =>
  ["e2e", "e2e/full"].flatMap((directory) =>
    readdirSync(join(root, directory))
      .filter((name) => name.endsWith(".test.ts"))
      .sort()
      .map((name) => `${directory}/${name}`),
  );

/** By content and not by commit, so that a commit of pages, or of the record itself, leaves results valid. */
function hashFiles(root: string, paths: readonly string[]): string {
  const list = (path: string): string[] => {
    if (basename(path).startsWith(".") || path.endsWith(".md")) return [];
    if (!statSync(join(root, path)).isDirectory()) return [path];
    return readdirSync(join(root, path)).flatMap((name) => list(`${path}/${name}`));
  };
  const files = paths.flatMap(list).sort();
  const contents = files.map((file) => [file, readFileSync(join(root, file), "utf8")]);
  return createHash("sha256").update(JSON.stringify(contents)).digest("hex").slice(0, 12);
}

/** Hash of the program as it is now. */
export const hashProgram = (root: string): string => hashFiles(root, PROGRAM);

/** Hash of a scenario's file and of all that it imports from `e2e`, since many of its checks stand in shared files. */
export function hashScenario(root: string, scenario: string): string {
  const files = new Set([scenario]);
  for (const file of files) {
    const { importedFiles } = preProcessFile(readFileSync(join(root, file), "utf8"));
    for (const { fileName } of importedFiles) {
      const path = posix.join(posix.dirname(file), fileName);
      if (!fileName.startsWith(".") || !path.startsWith("e2e/")) continue;
      files.add(existsSync(join(root, `${path}.ts`)) ? `${path}.ts` : `${path}/index.ts`);
    }
  }
  return hashFiles(
    root,
    [...files].filter((file) => !HARNESS.includes(file)),
  );
}

/** The recorded results, by the scenario's file. */
export function readResults(root: string): ReadonlyMap<string, Result> {
  const rows = (readIfExists(join(root, RECORD)) ?? "").matchAll(
    /^\| `(\S+)` \| (passed|failed) \| ([\d.]+) \| (\w+) \| (\w+) \|\r?$/gm,
  );
  return new Map(
    Array.from(rows, ([, scenario = "", outcome, minutes, code = "", test = ""]) => [
      scenario,
      { outcome: outcome === "passed" ? "passed" : "failed", minutes: Number(minutes), code, test },
    ]),
  );
}

/** Replaces the result of a scenario. */
export function writeResult(root: string, scenario: string, result: Result): void {
  const results = new Map([...readResults(root), [scenario, result]]);
  const rows = listScenarios(root).map((file) => {
    const one = results.get(file);
    const cells =
      one === undefined ? ["not run", "", "", ""] : [one.outcome, one.minutes.toFixed(1), one.code, one.test];
    return `| \`${file}\` | ${cells.join(" | ")} |`;
  });
  const file = join(root, RECORD);
  // A run may be killed at any time, and the record holds hours of results.
  writeFileSync(`${file}.new`, `${PREFACE}\n${rows.join("\n")}\n`);
  renameSync(`${file}.new`, file);
}

/** What the record says of each scenario, for the code as it is. */
export function getStatuses(root: string): ReadonlyMap<string, Status> {
  const [results, code] = [readResults(root), hashProgram(root)];
  return new Map(
    listScenarios(root).map((scenario): [string, Status] => {
      const result = results.get(scenario);
      if (result === undefined) return [scenario, "not run"];
      const isCurrent = result.code === code && result.test === hashScenario(root, scenario);
      return [scenario, isCurrent ? result.outcome : "stale"];
    }),
  );
}

const PREFACE = `# Results of the scenarios

Each run of a scenario on the [lab](../lab/README.md) writes its row. "Code" is a hash of the program that ran, and "Test" one of the
scenario's file and what it imports from \`e2e\`, apart from the setup of the lab's project. A row counts only for these:
\`npm run scenarios\` lists what has not passed with the code as it is.

| Scenario | Result | Minutes | Code | Test |
| --- | --- | --- | --- | --- |`;
