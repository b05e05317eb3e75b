import type { Change } from "./change";

/** A problem that would make an apply fail. */
export interface Trouble {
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
export type Verdict = string | readonly Trouble[];

/** Returns the problems, or `successText` if there are none. */
export const verdict = (troubles: readonly Trouble[], well: string): Verdict => (troubles.length > 0 ? troubles : well);
