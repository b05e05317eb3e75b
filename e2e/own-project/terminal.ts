import { stripVTControlCharacters } from "node:util";

const ESCAPE = "\x1b";
/** How an apply erases its status: up a number of lines, then to the end of the screen. */
const ERASE = new RegExp(`\r${ESCAPE}\\[(\\d+)A${ESCAPE}\\[J`);

/** The text that a terminal shows after this output. */
export function replayTerminal(output: string): string {
  let lines: string[] = [];
  for (const [i, part] of output.split(ERASE).entries()) {
    if (i % 2 === 1) lines = lines.slice(0, -Number(part));
    else if (part !== "") lines.push(...part.replace(/\n$/, "").split("\n"));
  }
  // npx draws a spinner before and after a command.
  return lines
    .map((line) => stripVTControlCharacters(line).replace(/[\r\u2800-\u28ff]/g, ""))
    .join("\n")
    .trimEnd();
}
