import { spawnSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import {
  chmodSync,
  closeSync,
  copyFileSync,
  createReadStream,
  existsSync,
  fsyncSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";
import { say } from "./log";
import { startOf } from "./process";

/** Unique suffix of this process: host, PID and start time. */
const OWN = `${hostname()}.${process.pid}.${startOf(process.pid)}`;
const DAY = 86_400_000;

/** Files and directories that an apply writes beside secrets.yaml, and the file that macOS adds to a directory that was looked at. */
const WRITTEN = /^(\.DS_Store|secrets\.yaml|talosconfig|nodes|snapshots|known_hosts|\.work|kubeconfig-.*)$/;

/**
 * Creates a directory with mode 0700 and a .gitignore for all its files. An existing directory gets the .gitignore only if it
 * holds nothing but files of an apply.
 */
function privateDirectory(directory: string): void {
  if (!existsSync(directory)) mkdirSync(directory, { recursive: true, mode: 0o700 });
  else if (!readdirSync(directory).every((name) => WRITTEN.test(name))) return;
  writeFileSync(join(directory, ".gitignore"), "*\n");
}

/** Removes files of killed processes: names with this prefix, followed by the suffix of a process. */
function removeLeft(directory: string, beginning: string): void {
  for (const name of existsSync(directory) ? readdirSync(directory) : []) {
    if (!name.startsWith(beginning)) continue;
    const path = join(directory, name);
    const rest = name.slice(beginning.length);
    const isOfHere = rest.startsWith(`${hostname()}.`);
    const [pid, start] = rest.slice(hostname().length + 1).split(".");
    // Processes of other machines cannot be checked, so only their old files are removed.
    const isLeft = isOfHere ? startOf(Number(pid)) !== start : Date.now() - statSync(path).mtimeMs > DAY;
    if (isLeft) rmSync(path, { recursive: true, force: true });
  }
}

/** New directory with mode 0700 in one that all users share. The caller removes it; after a kill, the next call does. */
export function scratchIn(shared: string, name: string): string {
  const beginning = `${name}.${process.getuid?.() ?? 0}.`;
  removeLeft(shared, beginning);
  return mkdtempSync(join(shared, `${beginning}${OWN}.`));
}

let work: string | undefined;

/** Working directory of this process, below the directory of the cluster's files; removed when the process ends. */
export function workBeside(file: string): string {
  if (work !== undefined) return work;
  const directory = dirname(file);
  privateDirectory(directory);
  removeLeft(join(directory, ".work"), "");
  work = join(directory, ".work", OWN);
  mkdirSync(work, { recursive: true, mode: 0o700 });
  process.on("exit", removeWork);
  return work;
}

/** Removes the working directory of this process, if there is one. */
export function removeWork(): void {
  if (work !== undefined) rmSync(work, { recursive: true, force: true });
  work = undefined;
  process.off("exit", removeWork);
}

/** Writes a file atomically, with mode 0600. */
export const keep = (path: string, text: string): void => {
  place(path, (draft) => {
    writeFileSync(draft, text, { mode: 0o600, flag: "wx" });
  });
};

/** Copies a file atomically, with mode 0600. */
export const keepCopy = (path: string, from: string): void => {
  place(path, (draft) => {
    writeFileSync(draft, "", { mode: 0o600, flag: "wx" });
    // copyFile keeps the permissions of the source, which another program has written.
    chmodSync(from, 0o600);
    copyFileSync(from, draft);
  });
};

function place(path: string, write: (draft: string) => void): void {
  const [directory, name] = [dirname(path), basename(path)];
  privateDirectory(directory);
  removeLeft(directory, `.${name}.new.`);
  const draft = join(directory, `.${name}.new.${OWN}.${randomBytes(4).toString("hex")}`);
  write(draft);
  // Without fsync, a power cut can leave a truncated file under the final name.
  const file = openSync(draft, "r+");
  fsyncSync(file);
  closeSync(file);
  if (!existsSync(path)) warnOf(path);
  renameSync(draft, path);
}

/** Warns if other users, or a commit, could reach a file that holds keys. */
export function warnOf(path: string): void {
  const directory = dirname(path);
  if ((statSync(directory).mode & 0o002) !== 0) {
    say(`warning: every user of this machine can write to ${directory}, which holds keys; chmod 700 ${directory}`);
  }
  const { status } = spawnSync("git", ["-C", directory, "check-ignore", "--quiet", basename(path)]);
  // 1: not ignored; more: not a repository.
  if (status === 1) say(`warning: git does not ignore ${path}, which holds keys; add it to a .gitignore`);
}

/** SHA-256 of a file, or of its first `length` bytes, in lower-case hex. */
export async function sha256Of(path: string, length?: number): Promise<string> {
  const hash = createHash("sha256");
  if (length === 0) return hash.digest("hex");
  for await (const part of createReadStream(path, length === undefined ? {} : { end: length - 1 })) {
    hash.update(part as Buffer);
  }
  return hash.digest("hex");
}

/** Output directory of all clusters, the same as that of the cdktf CLI. */
export const outputDirectory = (): string => process.env["CDKTF_OUTDIR"] ?? "cdktf.out";

/** Directory of the stacks, one for each cluster. */
export const stacksDirectory = (): string => join(outputDirectory(), "stacks");

/** Text of a file; undefined if it does not exist. */
export const readIfExists = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, "utf8") : undefined;
