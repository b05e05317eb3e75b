import { formatTable } from "../cli/format";
import type { Change } from "./change";

/** A problem that would make an apply fail. */
export interface Problem {
  /** The problem, with the current value. */
  readonly text: string;
  /** What to do, with the possible values. */
  readonly remedy: string;
  /**
   * Changes of the cluster file that solve the problem, if only one value can be right.
   *
   * @default - the operator has to decide
   */
  readonly changes?: readonly Change[];
}

/** Result of a check: a short text if there is no problem, otherwise all problems. */
export type CheckOutcome = string | readonly Problem[];

/** Returns the problems, or `successText` if there are none. */
export const toOutcome = (problems: readonly Problem[], successText: string): CheckOutcome =>
  problems.length > 0 ? problems : successText;

/** Result of one check. */
export interface CheckResult {
  readonly name: string;
  /** `note`: a warning, something that this cluster does not have, or that was not checked. The screen calls `well` "ok". */
  readonly status: "well" | "note" | "unknown" | "attention";
  /** A short result, or the reason why it is unknown; empty if something needs attention. */
  readonly text: string;
  /** Everything that needs attention, with remedies. */
  readonly troubles: readonly Problem[];
}

/** Result without a problem to solve. */
export const createResult = (name: string, status: "well" | "note" | "unknown", text: string): CheckResult => ({
  name,
  status,
  text,
  troubles: [],
});

/** Result with problems to solve. */
export const createAttentionResult = (name: string, troubles: readonly Problem[]): CheckResult => ({
  name,
  status: "attention",
  text: "",
  troubles: troubles.map((problem) => ({ changes: [], ...problem })),
});

/** Worst status of several checks; notes do not count. */
export const findWorstStatus = (checks: readonly Pick<CheckResult, "status">[]): "well" | "unknown" | "attention" =>
  (["attention", "unknown"] as const).find((status) => checks.some((check) => check.status === status)) ?? "well";

/** Formats checks for the screen: problems with their remedies, unknown results once for each reason, then the rest. */
export function formatCheckTable(checks: readonly CheckResult[]): string {
  const filterByStatus = (selected: CheckResult["status"]) => checks.filter((check) => check.status === selected);
  const unknown = filterByStatus("unknown");
  return formatTable([
    ...filterByStatus("attention").flatMap(({ name, troubles }) =>
      troubles.flatMap(({ text, remedy }) => [
        ["attention", name, text],
        ["", "", `-> ${remedy}`],
      ]),
    ),
    ...[...new Set(unknown.map(({ text }) => text))].map((text) => {
      const names = unknown.filter((check) => check.text === text).map(({ name }) => name);
      return names.length === 1
        ? ["unknown", ...names, text]
        : ["unknown", `${names.length} checks`, `${text}: ${names.join(", ")}`];
    }),
    ...filterByStatus("note").map(({ name, text }) => ["note", name, text]),
    ...filterByStatus("well").map(({ name, text }) => ["ok", name, text]),
  ]);
}
