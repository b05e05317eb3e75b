/** Output for the operator, one line for each message. */
export const log = {
  /** Adapts the advice in a message to where it is read; a step sets it. */
  adapt: (text: string): string => text,
  info: (text: string): void => {
    process.stdout.write(`${toOneLine(log.adapt(text))}\n`);
  },
  /** What to do next. `talos-openstack apply` knows these lines by their beginning, and prints its own. */
  next: (text: string): void => {
    process.stdout.write(`Next: ${toOneLine(text)}\n`);
  },
  /** An error, which is the last line of a failed step. */
  error: (text: string): void => {
    process.stderr.write(`error: ${toOneLine(log.adapt(text))}\n`);
  },
};

/** Without the carriage returns that ssh adds. */
const toOneLine = (text: string): string => text.replaceAll("\r", "").trimEnd().replaceAll("\n", " ");
