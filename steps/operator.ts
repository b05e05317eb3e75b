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

/** Prints text on one line, without the carriage returns that ssh adds. */
export const say = (text: string): void => {
  process.stdout.write(`${line(text)}\n`);
};

/** Prints an error, which is the last line of a failed step. */
export const complain = (text: string): void => {
  process.stderr.write(`error: ${line(text)}\n`);
};

const line = (text: string): string => text.replaceAll("\r", "").trimEnd().replaceAll("\n", " ");
