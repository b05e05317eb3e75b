import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";

/** Absolute paths of a directory and of all those above it, the nearest first. */
export function listAncestors(directory: string): readonly string[] {
  const path = resolve(directory);
  return dirname(path) === path ? [path] : [path, ...listAncestors(dirname(path))];
}

/** Top of the Git repository that contains a directory, which need not exist yet. */
export const findRepository = (directory: string): string | undefined =>
  listAncestors(directory).find((path) => existsSync(join(path, ".git")));

/** Runs `git init`, unless git is missing or the directory is in a repository; returns a message if it has done so. */
export function createRepository(directory: string): string | undefined {
  // A repository in the home directory would contain every other project.
  if (findRepository(directory) !== undefined || resolve(directory) === homedir()) return undefined;
  // The workflow for GitHub applies the branch main.
  const { status } = spawnSync("git", ["init", "--quiet", "--initial-branch=main"], {
    cwd: directory,
    env: process.env,
  });
  return status === 0 ? `${join(directory, ".git")} is a new Git repository` : undefined;
}

/** Writes a file unless it exists; true if it was written. */
export function createFile(file: string, text: string, mode = 0o666): boolean {
  if (existsSync(file)) return false;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text, { flag: "wx", mode });
  return true;
}
