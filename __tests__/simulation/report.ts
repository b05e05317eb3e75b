import type { Breach } from "./promises";
import { type Result, shrink, simulate } from "./run";
import { describeScenario } from "./scenario";
import type { Steps } from "./steps";

/** A broken promise without the names of nodes and other numbers, so that equal ones can be counted. */
export const classifyBreach = ({ promise, what }: Breach): string =>
  `${promise}: ${
    what
      .split("\n")[0]
      ?.replace(/\b(w|db)-\d+/g, "a worker")
      .replace(/\bcp-\d+/g, "a control plane")
      .replace(/[\d.]*\d/g, "N")
      .slice(0, 110) ?? ""
  }`;

/** Lines of a log that say what was changed, and what went wrong. */
const RELEVANT_LINE =
  /^\S*\s*[\d.]+s (?!apply-\d+ \S+ (kubectl (get|replace|create)|talosctl -n \S* (get|service|read|version|list|kubeconfig|etcd (members|alarm))|tofu|GET))|\]$/;

/** The seed of a broken promise, the shortest scenario that shows it, and the last changes in its run. */
export async function report(steps: Steps, result: Result, isComplete = false): Promise<string> {
  const { scenario } = await shrink(steps, result);
  const { breach, log } = await simulate(steps, scenario, true);
  const lines = isComplete
    ? log
    : log.filter((line) => RELEVANT_LINE.test(line) && !line.includes("--dry-run")).slice(-8);
  const head = `seed ${scenario.seed} breaks the promise "${breach?.promise ?? ""}": ${breach?.what ?? ""}`;
  return [
    head,
    ...describeScenario(scenario).map((line) => `  ${line}`),
    ...lines.map((line) => `  ${line.replaceAll("\n", "; ").slice(0, 400)}`),
  ].join("\n");
}
