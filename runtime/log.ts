/** Prints text on one line, without the carriage returns that ssh adds. */
export const say = (text: string): void => {
  process.stdout.write(`${line(text)}\n`);
};

/** Prints an error, which is the last line of a failed step. */
export const complain = (text: string): void => {
  process.stderr.write(`error: ${line(text)}\n`);
};

const line = (text: string): string => text.replaceAll("\r", "").trimEnd().replaceAll("\n", " ");
