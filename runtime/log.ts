/** Output for the operator, one line for each message. */
export const log = {
  info: (text: string): void => {
    process.stdout.write(`${toOneLine(text)}\n`);
  },
  /** An error, which is the last line of a failed step. */
  error: (text: string): void => {
    process.stderr.write(`error: ${toOneLine(text)}\n`);
  },
};

/** Without the carriage returns that ssh adds. */
const toOneLine = (text: string): string => text.replaceAll("\r", "").trimEnd().replaceAll("\n", " ");
