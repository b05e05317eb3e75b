import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readIfExists } from "../../runtime/files";
import { hashProgram, hashScenario } from "./hashes";

export { hashProgram };

/** The record, from the root of the repository. */
export const RECORD = "e2e/results.md";

/** The last run of a scenario that was complete or had a failure. */
export interface Result {
  readonly outcome: "passed" | "failed";
  /** Title of the first test that failed: the output of an unattended run may be gone when somebody reads its result. */
  readonly failedTest?: string | undefined;
  readonly minutes: number;
  /** Hash of the program. */
  readonly code: string;
  /** Hash of the scenario and all else that it runs with. */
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

/** The recorded results, by the scenario's file. */
export function readResults(root: string): ReadonlyMap<string, Result> {
  const rows = (readIfExists(join(root, RECORD)) ?? "").matchAll(
    /^\| `(\S+)` \| (passed|failed)(?:: ([^|]+))? \| ([\d.]+) \| (\w+) \| (\w+) \|\r?$/gm,
  );
  return new Map(
    Array.from(rows, ([, scenario = "", outcome, failedTest, minutes, code = "", test = ""]) => [
      scenario,
      { outcome: outcome === "passed" ? "passed" : "failed", failedTest, minutes: Number(minutes), code, test },
    ]),
  );
}

/** Replaces the result of a scenario. */
export function writeResult(root: string, scenario: string, result: Result): void {
  const results = new Map([...readResults(root), [scenario, result]]);
  const rows = listScenarios(root).map((file) => {
    const one = results.get(file);
    const cells =
      one === undefined ? ["not run", "", "", ""] : [formatOutcome(one), one.minutes.toFixed(1), one.code, one.test];
    return `| \`${file}\` | ${cells.join(" | ")} |`;
  });
  const file = join(root, RECORD);
  // A run may be killed at any time, and the record holds hours of results.
  writeFileSync(`${file}.new`, `${PREFACE}\n${rows.join("\n")}\n`);
  renameSync(`${file}.new`, file);
}

const formatOutcome = ({ outcome, failedTest }: Result): string =>
  failedTest === undefined ? outcome : `${outcome}: ${failedTest.replace(/[|\s]+/g, " ")}`;

/** What the record says of each scenario as it is now, for one hash of the program. */
export function getStatuses(root: string, code = hashProgram(root)): ReadonlyMap<string, Status> {
  const results = readResults(root);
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
scenario: its file, what it imports or reads, and the program's dependencies. Neither covers the lab. A row counts only for these hashes:
\`npm run scenarios\` lists what has not passed with the code as it is.

| Scenario | Result | Minutes | Code | Test |
| --- | --- | --- | --- | --- |`;
