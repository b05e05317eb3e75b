/** The processes of a rotation, recorded beside secrets.yaml, so that no two of them work at once. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { type Call, type Ended, programs } from "../../../runtime/exec";
import { startOf } from "../../../runtime/process";
import { Failure, orFail, unknown, YES } from "../../../runtime/result";
import { waitFor } from "../../../runtime/wait";

/** A directory with one file, which is named after the running command. */
const LOCK = "rotate.lock";
/** A file with the name of the running talosctl. */
const NOTE = "rotate-ca.pid";

const nameOf = (pid: number): string => `${pid}.${startOf(pid)}.${hostname()}`;

/** PID of the process with this name, read from `path`; undefined if it has ended. */
function runningAs(name: string, path: string): number | undefined {
  const [, pid, start, host = ""] = /^(\d+)\.(\w+)\.(.*)$/.exec(name) ?? [];
  if (pid === undefined) return undefined;
  if (host === hostname()) return startOf(Number(pid)) === start ? Number(pid) : undefined;
  throw new Failure(
    `a rotation may still be running on ${host}, as process ${pid}. Run this there, or, if that process has ended, delete ${path} and run this again`,
  );
}

/** Takes the lock of a directory, and returns the function that releases it. Fails if another command has it. */
export function lockRotation(directory: string, work: string): () => void {
  const [lock, draft, own] = [join(directory, LOCK), join(work, LOCK), nameOf(process.pid)];
  mkdirSync(draft, { recursive: true });
  writeFileSync(join(draft, own), "");
  // A rename is atomic, and replaces only an empty directory.
  while (isTaken(renameSync.bind(undefined, draft, lock))) {
    for (const name of readdirSync(lock)) {
      const pid = runningAs(name, join(lock, name));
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
export async function runNoted(directory: string, call: Call): Promise<Ended> {
  const note = join(directory, NOTE);
  const onStart = (pid: number) => {
    writeFileSync(note, nameOf(pid));
  };
  const ended = await programs.run({ ...call, onStart });
  rmSync(note, { force: true });
  return ended;
}

/** Waits for the talosctl of an interrupted command, if there is one. */
export async function awaitNoted(directory: string, seconds: number): Promise<void> {
  const note = join(directory, NOTE);
  if (!existsSync(note)) return;
  const name = readFileSync(note, "utf8");
  orFail(
    await waitFor(seconds, "the talosctl of an interrupted rotation", () => {
      const pid = runningAs(name, note);
      return Promise.resolve(pid === undefined ? YES : unknown(`process ${pid} is still running`));
    }),
    (reason) =>
      `the talosctl of an interrupted rotation has not ended after ${seconds}s: ${reason}. End it, then run this again`,
  );
  rmSync(note);
}
