import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getLabDirectory } from "./directory";

/** Directories of the test runs, by the name of their project. */
const getRunsDirectory = () => join(getLabDirectory(), "runs");

/** A name that no other run has, and a directory for its files. `lab.sh sweep` deletes it once this process is gone. */
export function createRun(): { readonly name: string; readonly directory: string } {
  const name = `e2e-${Date.now().toString(36)}`;
  const directory = join(getRunsDirectory(), name);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, "pid"), String(process.pid));
  return { name, directory };
}

/** Removes the files of a run. */
export const removeRun = (name: string): void => {
  rmSync(join(getRunsDirectory(), name), { recursive: true, force: true });
};
