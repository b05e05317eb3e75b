/** The processes of a rotation, recorded beside secrets.yaml, so that no two of them work at once. */
import { mkdirSync, readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { type Command, type ExecResult, programs } from "../../../runtime/exec";
import { readIfExists } from "../../../runtime/files";
import { getStartTime } from "../../../runtime/process";
import { err, Failure, OK, unwrap } from "../../../runtime/result";
import { waitFor } from "../../../runtime/wait";

/** A directory with one file, which is named after the running command. */
const LOCK = "rotate.lock";
/** A file with the name of the running talosctl. */
const PID_FILE = "rotate-ca.pid";

const formatProcessName = (pid: number): string => `${pid}.${getStartTime(pid)}.${hostname()}`;

/** PID of the process with this name, read from `path`; undefined if it has ended. */
function findRunningPid(name: string, path: string): number | undefined {
  const [, pid, start, host = ""] = /^(\d+)\.(\w+)\.(.*)$/.exec(name) ?? [];
  if (pid === undefined) return undefined;
  if (host === hostname()) return getStartTime(Number(pid)) === start ? Number(pid) : undefined;
  throw new Failure(
    `a rotation may still be running on ${host}, as process ${pid}. Run this there, or, if that process has ended, delete ${path} and run this again`,
  );
}

/** Takes the lock of a directory, and returns the function that releases it. Fails if another command has it. */
export function lockRotation(directory: string, work: string): () => void {
  const [lock, draft, own] = [join(directory, LOCK), join(work, LOCK), formatProcessName(process.pid)];
  mkdirSync(draft, { recursive: true });
  writeFileSync(join(draft, own), "");
  // A rename is atomic, and replaces only an empty directory.
  while (isTaken(renameSync.bind(undefined, draft, lock))) {
    for (const name of readdirSync(lock)) {
      const pid = findRunningPid(name, join(lock, name));
      if (pid !== undefined) throw new Failure(`another rotation is running, as process ${pid}: let it finish`);
      rmSync(join(lock, name), { force: true });
    }
  }
  return () => {
    rmSync(join(lock, own));
    isTaken(rmdirSync.bind(undefined, lock));
  };
}

/** Tries a change of the lock's directory; true if it is refused because there is a file in it. */
function isTaken(change: () => void): boolean {
  try {
    change();
    return false;
  } catch (error) {
    if (["ENOTEMPTY", "EEXIST"].includes((error as NodeJS.ErrnoException).code ?? "")) return true;
    throw error;
  }
}

/** Runs a talosctl that may outlive this command, and records its PID for the next one. */
export async function runTracked(directory: string, call: Command): Promise<ExecResult> {
  const pidFile = join(directory, PID_FILE);
  const onStart = (pid: number) => {
    writeFileSync(pidFile, formatProcessName(pid));
  };
  const result = await programs.run({ ...call, onStart });
  rmSync(pidFile, { force: true });
  return result;
}

/** Waits for the talosctl of an interrupted command, if there is one. */
export async function awaitTracked(directory: string, timeoutSeconds: number): Promise<void> {
  const pidFile = join(directory, PID_FILE);
  const name = readIfExists(pidFile);
  if (name === undefined) return;
  unwrap(
    await waitFor(timeoutSeconds, "the talosctl of an interrupted rotation", () => {
      const pid = findRunningPid(name, pidFile);
      return Promise.resolve(pid === undefined ? OK : err(`process ${pid} is still running`));
    }),
    (reason) =>
      `the talosctl of an interrupted rotation has not ended after ${timeoutSeconds}s: ${reason}. End it, then run this again`,
  );
  rmSync(pidFile);
}
