import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

const hasProc = (): boolean => process.platform === "linux";

/** A field that ps prints of a process, the same in every language and time zone; empty if there is no such process. */
const readPsField = (pid: number, field: string): string =>
  spawnSync("/bin/ps", ["-ww", "-o", `${field}=`, "-p", String(pid)], {
    encoding: "utf8",
    env: { LC_ALL: "C", TZ: "UTC" },
  }).stdout.trim();

/** Start time of a process in the system's format; empty if there is none. It identifies the process, since PIDs are reused. */
export function getStartTime(pid: number): string {
  if (!hasProc()) return readPsField(pid, "lstart").replace(/\W/g, "");
  try {
    // The second field is a name in parentheses, which may contain spaces: see proc(5).
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
    // In a container without an init, an orphan that has ended stays as a zombie.
    return fields[0] === "Z" ? "" : (fields[19] ?? "");
  } catch {
    return "";
  }
}

/** Program of a running process: its executable, or on macOS the name that it was called by. */
export const getExecutable = (pid: number): string => (hasProc() ? `/proc/${pid}/exe` : readPsField(pid, "comm"));
