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
import { shellQuote } from "./common/text";
import { log } from "./log";
import { getStartTime } from "./process";

/** Unique suffix of this process: host, PID and start time. */
const PROCESS_SUFFIX = `${hostname()}.${process.pid}.${getStartTime(process.pid)}`;
const DAY = 86_400_000;

/** Files and directories that an apply writes beside secrets.yaml, and the file that macOS adds to a directory that was looked at. */
const WRITTEN = /^(\.DS_Store|secrets\.yaml|talosconfig|nodes|snapshots|known_hosts|\.work|kubeconfig-.*)$/;

/**
 * Creates a directory with mode 0700 and a .gitignore for all its files. An existing directory gets the .gitignore only if it
 * holds nothing but files of an apply.
 */
function createPrivateDirectory(directory: string): void {
  if (!existsSync(directory)) mkdirSync(directory, { recursive: true, mode: 0o700 });
  else if (!readdirSync(directory).every((name) => WRITTEN.test(name))) return;
  writeFileSync(join(directory, ".gitignore"), "*\n");
}

/** Removes files of killed processes: names with this prefix, followed by the suffix of a process. */
function removeStale(directory: string, prefix: string): void {
  for (const name of listDirectory(directory)) {
    if (!name.startsWith(prefix)) continue;
    const path = join(directory, name);
    const rest = name.slice(prefix.length);
    const isLocal = rest.startsWith(`${hostname()}.`);
    const [pid, start] = rest.slice(hostname().length + 1).split(".");
    // Processes of other machines cannot be checked, so only their old files are removed.
    const isStale = isLocal ? getStartTime(Number(pid)) !== start : Date.now() - statSync(path).mtimeMs > DAY;
    if (isStale) rmSync(path, { recursive: true, force: true });
  }
}

/** New directory with mode 0700 in one that all users share. The caller removes it; after a kill, the next call does. */
export function createScratchDir(shared: string, name: string): string {
  const prefix = `${name}.${process.getuid?.() ?? 0}.`;
  removeStale(shared, prefix);
  return mkdtempSync(join(shared, `${prefix}${PROCESS_SUFFIX}.`));
}

let workDir: string | undefined;

/** Working directory of this process, below the directory of the cluster's files; removed when the process ends. */
export function ensureWorkDir(file: string): string {
  if (workDir !== undefined) return workDir;
  const directory = dirname(file);
  createPrivateDirectory(directory);
  removeStale(join(directory, ".work"), "");
  workDir = join(directory, ".work", PROCESS_SUFFIX);
  mkdirSync(workDir, { recursive: true, mode: 0o700 });
  process.on("exit", removeWorkDir);
  return workDir;
}

/** Removes the working directory of this process, if there is one. */
export function removeWorkDir(): void {
  if (workDir !== undefined) rmSync(workDir, { recursive: true, force: true });
  workDir = undefined;
  process.off("exit", removeWorkDir);
}

/** Writes a file atomically, with mode 0600. */
export const writePrivate = (path: string, text: string): void => {
  writeAtomically(path, (tempFile) => {
    writeFileSync(tempFile, text, { mode: 0o600, flag: "wx" });
  });
};

/** Copies a file atomically, with mode 0600. */
export const copyPrivate = (path: string, from: string): void => {
  writeAtomically(path, (tempFile) => {
    writeFileSync(tempFile, "", { mode: 0o600, flag: "wx" });
    // copyFile keeps the permissions of the source, which another program has written.
    chmodSync(from, 0o600);
    copyFileSync(from, tempFile);
  });
};

function writeAtomically(path: string, write: (tempFile: string) => void): void {
  const [directory, name] = [dirname(path), basename(path)];
  createPrivateDirectory(directory);
  removeStale(directory, `.${name}.new.`);
  const tempFile = join(directory, `.${name}.new.${PROCESS_SUFFIX}.${randomBytes(4).toString("hex")}`);
  write(tempFile);
  // Without fsync, a power cut can leave a truncated file under the final name.
  const file = openSync(tempFile, "r+");
  fsyncSync(file);
  closeSync(file);
  if (!existsSync(path)) warnIfExposed(path);
  renameSync(tempFile, path);
}

/** Warns if other users, or a commit, could reach a file that holds keys. */
export function warnIfExposed(path: string): void {
  const directory = dirname(path);
  if ((statSync(directory).mode & 0o002) !== 0) {
    log.info(
      `warning: every user of this machine can write to ${directory}, which holds keys; chmod 700 ${shellQuote(directory)}`,
    );
  }
  const { status } = spawnSync("git", ["-C", directory, "check-ignore", "--quiet", basename(path)]);
  // 1: not ignored; more: not a repository.
  if (status === 1) log.info(`warning: git does not ignore ${path}, which holds keys; add it to a .gitignore`);
}

/** SHA-256 of a file, or of its first `length` bytes, in lower-case hex. */
export async function hashFile(path: string, length?: number): Promise<string> {
  const hash = createHash("sha256");
  if (length === 0) return hash.digest("hex");
  for await (const part of createReadStream(path, length === undefined ? {} : { end: length - 1 })) {
    hash.update(part as Buffer);
  }
  return hash.digest("hex");
}

/** Output directory of all clusters, the same as that of the cdktf CLI. */
export const getOutputDirectory = (): string => process.env["CDKTF_OUTDIR"] ?? "cdktf.out";

/** Directory of the stacks, one for each cluster. */
export const getStacksDirectory = (): string => join(getOutputDirectory(), "stacks");

/** Text of a file; undefined if it does not exist. */
export const readIfExists = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, "utf8") : undefined;

/** Names in a directory; none if it does not exist. */
export const listDirectory = (path: string): readonly string[] => (existsSync(path) ? readdirSync(path) : []);
