import { existsSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { getAssetPath } from "../../../constructs/assets";
import { readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { COMMANDS, isClone, PACKAGE, readVersion } from "../cli/commands";

/** Entries of .gitignore: secrets first, then generated files. */
const IGNORED = [
  "talosconfig/",
  "kubeconfigs/",
  "secrets.yaml",
  "clouds.yaml",
  "secure.yaml",
  "*.tfstate",
  "*.tfstate.*",
  "*.tfplan",
  ".terraform/",
  "cdktf.out/",
  "node_modules/",
];

/** npm scripts for the commands that need a cluster file; the manual and messages use these names. */
const SCRIPTS = Object.fromEntries(
  Object.keys(COMMANDS)
    .filter((name) => name !== "init" && name !== "completion")
    .map((name) => [name, `${PACKAGE} ${name}`]),
);

/** True if the package must be installed first. */
export const isNew = (): boolean => !isClone() && !existsSync(join("node_modules", PACKAGE));

/**
 * Directory in which a cluster's commands are run: the current one if the package is installed here, otherwise that of the cluster
 * file, which becomes a new npm project.
 */
export const resolveProjectDirectory = (file: string): string => (isNew() ? dirname(file) : ".");

/** Path of the package from a cluster file. */
export function resolvePackagePath(file: string): string {
  const root = isClone() ? getAssetPath("") : join(resolveProjectDirectory(file), "node_modules", PACKAGE);
  const path = relative(dirname(file), root) || ".";
  return path.startsWith(".") ? path : `./${path}`;
}

/** Writes package.json and .gitignore; returns a message for each changed file. */
export function prepareProject(file: string, name: string): readonly string[] {
  const project = resolveProjectDirectory(file);
  const isOutside = relative(project, file).startsWith("..");
  return [
    isClone() ? undefined : writePackage(project, name),
    ignoreSecrets(isOutside ? dirname(file) : project),
  ].filter((text) => text !== undefined);
}

/** Adds missing entries to a .gitignore; returns a message if it has changed. */
export function ignoreSecrets(directory: string): string | undefined {
  const file = join(directory, ".gitignore");
  const text = readIfExists(file) ?? "";
  const lines = text.split(/\r?\n/).map((line) => line.trim().replace(/^\//, ""));
  const missing = IGNORED.filter((line) => !lines.includes(line));
  if (missing.length === 0) return undefined;
  writeFileSync(file, `${text}${text === "" || text.endsWith("\n") ? "" : "\n"}${missing.join("\n")}\n`);
  return text === "" ? `${file} is written` : `added to ${file}: ${missing.join(", ")}`;
}

type Texts = Readonly<Record<string, string>>;
interface PackageJson {
  readonly name?: string;
  readonly private?: boolean;
  readonly scripts?: Texts;
  readonly dependencies?: Texts;
  readonly devDependencies?: Texts;
}

/** Creates a package.json, or adds what is missing to an existing one; returns a message if it has changed. */
export function writePackage(directory: string, name: string): string | undefined {
  const file = join(directory, "package.json");
  const text = readIfExists(file);
  const present: PackageJson = text === undefined ? { name, private: true } : parsePackageJson(text, file);
  const { scripts = {}, dependencies = {}, devDependencies = {} } = present;
  const missing = Object.entries(SCRIPTS).filter(([script]) => scripts[script] === undefined);
  const isDependency = PACKAGE in { ...dependencies, ...devDependencies };
  if (missing.length === 0 && isDependency) return undefined;
  const content = {
    ...present,
    scripts: { ...scripts, ...Object.fromEntries(missing) },
    ...(isDependency ? {} : { dependencies: { ...dependencies, [PACKAGE]: readVersion() } }),
  };
  writeFileSync(file, `${JSON.stringify(content, undefined, /^[ \t]+/m.exec(text ?? "")?.[0] ?? 2)}\n`);
  if (text === undefined) return `${file} is written`;
  return `added to ${file}: ${[...missing.map(([script]) => script), ...(isDependency ? [] : [PACKAGE])].join(", ")}`;
}

function parsePackageJson(text: string, file: string): PackageJson {
  try {
    return JSON.parse(text) as PackageJson;
  } catch {
    throw new Failure(`${file} is not valid JSON, so nothing is written: correct it first`);
  }
}
