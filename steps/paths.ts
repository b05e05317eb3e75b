/** A step runs in the directory of its stack, and its messages are read somewhere else. */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isMapping } from "../runtime/common/json";
import { shellQuote } from "../runtime/common/text";
import { readIfExists } from "../runtime/files";

/** Keys that hold a path, or a list of paths, in the input of any step. */
const PATH_KEYS = new Set([
  "cache",
  "credentials",
  "credentialsFile",
  "directory",
  "encryptionKey",
  "file",
  "keyFile",
  "knownHosts",
  "kubeconfig",
  "output",
  "secretPatches",
  "secrets",
  "talosconfig",
]);

/** Input of a step with absolute paths, so that every message has them. An empty text stands for no file, and stays. */
export function resolvePaths(value: unknown, key = ""): unknown {
  if (typeof value === "string") return PATH_KEYS.has(key) && value !== "" ? resolve(value) : value;
  // Paths in Kubernetes objects are those of a container.
  if (key === "objects") return value;
  if (Array.isArray(value)) return value.map((item: unknown) => resolvePaths(item, key));
  if (!isMapping(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, resolvePaths(item, name)]));
}

const PACKAGE = "talos-openstack";

/** Directory of this program: the nearest installed package or clone, from a directory upwards. */
function findPackage(directory: string): string | undefined {
  const installed = join(directory, "node_modules", PACKAGE);
  if (existsSync(installed)) return installed;
  if (isClone(directory)) return directory;
  return dirname(directory) === directory ? undefined : findPackage(dirname(directory));
}

const isClone = (directory: string): boolean => existsSync(join(directory, "bin", "run.mjs"));

/** The cluster file that the synth has recorded in the stack; a composed stack has none. */
function findClusterFile(): string | undefined {
  const recorded = readIfExists("cluster-file")?.trim();
  return recorded !== undefined && existsSync(recorded) ? resolve(recorded) : undefined;
}

const ADVICE = /(?<![\w/])(?:tofu (apply|destroy)\b|npm run ([a-z]+)(?: --(?= ))?|(docs\/[\w/-]+\.md))/g;

/** Gives the commands in a message their stack or cluster file, and the pages of the manual their directory. */
export function locateAdvice(text: string): string {
  return text.replace(ADVICE, (advice: string, action?: string, command?: string, page?: string) => {
    if (action !== undefined) return `tofu -chdir=${shellQuote(process.cwd())} ${action}`;
    const file = findClusterFile();
    // With CDKTF_OUTDIR, the stack may be outside the project.
    const root = findPackage(dirname(file ?? process.cwd())) ?? findPackage(process.cwd());
    if (page !== undefined) return root !== undefined && existsSync(join(root, page)) ? join(root, page) : advice;
    const option = file === undefined ? "" : ` -f ${shellQuote(file)}`;
    if (root !== undefined && !isClone(root)) return `npx ${PACKAGE} ${command ?? ""}${option}`;
    return file === undefined ? advice : `npm run ${command ?? ""} --${option}`;
  });
}
