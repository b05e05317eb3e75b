import { Failure } from "./operator";

/** Result of a query, or the reason for a missing one. A missing result never counts as "no". */
export type Answer<T> =
  { readonly known: true; readonly value: T } | { readonly known: false; readonly reason: string };

/** Result with a value. */
export const known = <T>(value: T): Answer<T> => ({ known: true, value });
/** Missing result, with the reason. */
export const unknown = (reason: string): Answer<never> => ({ known: false, reason });

/** Success of a check that returns nothing else. */
export const YES = known(true as const);
/** Result of a call that returns nothing: success, or the reason of its failure. */
export type Yes = Answer<true>;

/**
 * Result of a check: yes, no, or no answer. A wait goes on after the last two alike. Whatever removes or skips something because of a
 * check must ask `isNo`.
 */
export type Check = Yes | { readonly known: false; readonly reason: string; readonly isNo: true };

/** A check that was answered with no. */
export const no = (reason: string): Check => ({ known: false, reason, isNo: true });
/** True if a check was answered, and the answer is no. */
export const isNo = (check: Check): boolean => "isNo" in check;

/** Value of a result. Without one, the step fails with the message built from the reason. */
export function orFail<T>(answer: Answer<T>, message: (reason: string) => string): T {
  if (!answer.known) throw new Failure(message(answer.reason));
  return answer.value;
}

/** Runs checks in order and stops at the first failure. */
export async function all(...questions: readonly (() => Promise<Check>)[]): Promise<Check> {
  for (const question of questions) {
    const answer = await question();
    if (!answer.known) return answer;
  }
  return YES;
}
