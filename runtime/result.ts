/** Result of a query, or the reason for a missing one. A missing result never counts as "no". */
export type Result<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly reason: string };

/** Result with a value. */
export const ok = <T>(value: T): Result<T> => ({ ok: true, value });
/** Missing result, with the reason. */
export const err = (reason: string): Result<never> => ({ ok: false, reason });

/** Success of a check that returns nothing else. */
export const OK = ok(true as const);
/** Result of a call that returns nothing: success, or the reason of its failure. */
export type Status = Result<true>;

/**
 * Result of a check: yes, no, or no answer. A wait goes on after the last two alike. Whatever removes or skips something because of a
 * check must ask `isNo`.
 */
export type Check = Status | { readonly ok: false; readonly reason: string; readonly isNo: true };

/** A check that was answered with no. */
export const no = (reason: string): Check => ({ ok: false, reason, isNo: true });
/** True if a check was answered, and the answer is no. */
export const isNo = (check: Check): boolean => "isNo" in check;

/** Value of a result. Without one, the step fails with the message built from the reason. */
export function unwrap<T>(result: Result<T>, message: (reason: string) => string): T {
  if (!result.ok) throw new Failure(message(result.reason));
  return result.value;
}

/** Runs checks in order and stops at the first failure. */
export async function checkAll(...checks: readonly (() => Promise<Check>)[]): Promise<Check> {
  for (const check of checks) {
    const result = await check();
    if (!result.ok) return result;
  }
  return OK;
}

/**
 * An error that the operator can resolve; the message says how.
 *
 * Subclasses exist only where a caller must tell errors apart. Commands print a plain `Error`, as constructs and Node throw it, in the
 * same way. Any other error is printed as a bug.
 */
export class Failure extends Error {}

/**
 * Message of any thrown value. A connection attempt to several addresses fails with an AggregateError, which has no message of
 * its own. The parsers of JSON and YAML quote their input, which may be a machine config or a Secret, so their messages are replaced.
 */
export function getMessage(error: unknown): string {
  const { errors, message, name } = Object(error) as Partial<AggregateError>;
  if (name === "SyntaxError" && message?.includes("JSON")) return "a file or an answer is not valid JSON";
  if (name === "YAMLParseError" || message?.startsWith("Unresolved alias"))
    return "a file or an answer is not valid YAML";
  return errors?.map(getMessage).join(", ") ?? message ?? String(error);
}

/** Stack trace of an error without its message and properties, which may quote a secret. */
export const getStackFrames = (error: unknown): string =>
  (Object(error) as Partial<Error>).stack?.match(/^ {4}at .*/gm)?.join("\n") ?? "";

/** Wrong usage of a command: the message is followed by the usage, and the exit status is 2. */
export class UsageError extends Failure {}
