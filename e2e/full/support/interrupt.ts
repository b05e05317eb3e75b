import { readdirSync, readFileSync, readlinkSync, realpathSync } from "node:fs";
import type { Checkout } from "../../lab/checkout";
import type { LabProject } from "../../lab/project";
import { apply, CREATED } from "./apply";
import { listSessionProcesses } from "./kill";

/** How an apply is interrupted: by Ctrl-C, which everything in the terminal's foreground gets, or OpenTofu is killed. */
export type Interruption = "Ctrl-C" | "SIGKILL";

/** What is left of an apply that was interrupted. */
export interface Interrupted {
  /** The line at which it was interrupted. */
  readonly line: string;
  /** How long after it the last process of the apply ended, in seconds. */
  readonly gone: number;
}

/** The step was complete before the signal was due, so none was sent. */
export class MissedStepError extends Error {}

/** OpenTofu's plugins stay when it is killed; they are its own, and what a script does has no hold on them. */
const isProvider = (pid: number): boolean => {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").startsWith("terraform-provi");
  } catch {
    return false; // it has just ended
  }
};

/** A step runs in a session of its own, so it and its programs are found by their working directory. */
function listApplyProcesses(session: number, { stack }: Checkout): number[] {
  const directory = realpathSync(stack);
  const inStack = readdirSync("/proc").filter((name) => {
    try {
      return /^\d+$/.test(name) && readlinkSync(`/proc/${name}/cwd`) === directory;
    } catch {
      return false; // it has just ended
    }
  });
  return [...new Set([...listSessionProcesses(session), ...inStack.map(Number)])];
}

/** The resource whose step printed a line; empty for a line of OpenTofu's own. */
const getAddress = (line: string): string => /^(\S+) \(local-exec\): /.exec(line)?.[1] ?? "";

const split = <T>(all: readonly T[], isFirst: (one: T) => boolean): [T[], T[]] => [
  all.filter(isFirst),
  all.filter((one) => !isFirst(one)),
];

/** How long what an apply has started may go on without it, in seconds: a step notices within a second, and ends its programs. */
const EXIT_TIMEOUT_SECONDS = 10;

/**
 * Applies, interrupts it so many milliseconds after the first line that looks like this, and waits until nothing runs that it has started.
 *
 * @throws MissedStepError if the step that printed the line completes before the signal.
 * @throws Error if the line never comes, the step completes despite the signal, or something still runs at the bound.
 */
export async function interruptApply(
  project: LabProject,
  checkout: Checkout,
  moment: RegExp,
  later: number,
  how: Interruption,
  options: readonly string[],
): Promise<Interrupted> {
  let line: string | undefined;
  let at = 0;
  let session = 0;
  let timer: NodeJS.Timeout | undefined;
  const { text } = await apply(project, checkout, options, (seen, { pid }) => {
    if (line !== undefined && seen.text.startsWith(getAddress(line) + CREATED)) clearTimeout(timer);
    if (line !== undefined || pid === undefined || !moment.test(seen.text)) return;
    line = seen.text;
    timer = setTimeout(() => {
      [at, session] = [Date.now(), pid];
      if (how === "Ctrl-C") process.kill(-session, "SIGINT");
      else process.kill(session, "SIGKILL");
    }, later);
  });
  clearTimeout(timer);
  if (line === undefined) throw new Error(`this apply ended before its moment:\n${text}`);
  // An interruption after the end of the step would prove nothing about it.
  const address = getAddress(line);
  if (address === "") throw new Error(`no step printed this line: ${line}`);
  if (at === 0) {
    const message = `${address} ended within ${later} ms:\n${text}`;
    throw text.includes(address + CREATED) ? new MissedStepError(message) : new Error(message);
  }
  if (text.includes(address + CREATED))
    throw new Error(`${address} completed despite ${how} after ${later} ms:\n${text}`);
  for (;;) {
    const [providers, left] = split(listApplyProcesses(session, checkout), isProvider);
    const gone = (Date.now() - at) / 1000;
    if (left.length === 0) {
      for (const pid of providers) process.kill(pid, "SIGKILL");
      return { line, gone };
    }
    if (gone > EXIT_TIMEOUT_SECONDS)
      throw new Error(`after ${gone}s there are still processes of the apply: ${left.join(" ")}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
