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

/**
 * An error that the operator can resolve; the message says how.
 *
 * A plain `Error` counts as one too. Subclasses of this class exist only where a caller must tell errors apart. Any other
 * subclass of `Error` is a bug and is printed with its stack trace.
 */
export class Failure extends Error {}

/**
 * Message of any thrown value. A connection attempt to several addresses fails with an AggregateError, which has no message of
 * its own. The parsers of JSON and YAML quote their input, which may be a machine config or a Secret, so their messages are replaced.
 */
export function messageOf(error: unknown): string {
  const { errors, message, name } = Object(error) as Partial<AggregateError>;
  if (name === "SyntaxError" && message?.includes("JSON")) return "a file or an answer is not valid JSON";
  if (name === "YAMLParseError" || message?.startsWith("Unresolved alias"))
    return "a file or an answer is not valid YAML";
  return errors?.map(messageOf).join(", ") ?? message ?? String(error);
}

/** Stack trace of an error without its message and properties, which may quote a secret. */
export const framesOf = (error: unknown): string =>
  (Object(error) as Partial<Error>).stack?.match(/^ {4}at .*/gm)?.join("\n") ?? "";

/** Wrong usage of a command: the message is followed by the usage, and the exit status is 2. */
export class UsageError extends Failure {}
