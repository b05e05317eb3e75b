import { writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { getAssetPath } from "../../../constructs/assets";
import { shellQuote } from "../../../runtime/common/text";
import { readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { COMMANDS, PACKAGE, readVersion } from "../cli/commands";
import { listAncestors } from "./project-files";

/** npm scripts for the commands that need a cluster file; the manual and messages use these names. */
const SCRIPTS = Object.fromEntries(
  Object.keys(COMMANDS)
    .filter((name) => name !== "init" && name !== "completion")
    .map((name) => [name, `${PACKAGE} ${name}`]),
);

/**
 * Makes `npx cdktf` work. It is a command of the project, since one of this package would take the place of the real CLI in
 * node_modules/.bin, and of a global one.
 */
const BIN = { cdktf: `node_modules/${PACKAGE}/tools/cdktf/cdktf.mjs` };

type Texts = Readonly<Record<string, string>>;
interface PackageJson {
  readonly name?: string;
  readonly version?: string;
  readonly private?: boolean;
  readonly bin?: unknown;
  readonly scripts?: Texts;
  readonly dependencies?: Texts;
  readonly devDependencies?: Texts;
}

function readPackageJson(directory: string): PackageJson | undefined {
  const file = join(directory, "package.json");
  const text = readIfExists(file);
  try {
    return text === undefined ? undefined : (JSON.parse(text) as PackageJson);
  } catch {
    throw new Failure(`${file} is not valid JSON, so nothing is written: correct it first`);
  }
}

const listDependencies = (json: PackageJson | undefined): Texts => ({
  ...json?.devDependencies,
  ...json?.dependencies,
});

/** The project in whose node_modules this program is. */
function findInstallation(): string | undefined {
  const modules = listAncestors(getAssetPath("")).filter((path) => basename(path) === "node_modules");
  return modules.map((path) => dirname(path)).find((path) => PACKAGE in listDependencies(readPackageJson(path)));
}

/** Dependency of a project on this program: the tarball or Git URL that it was installed from, or else its version. */
function resolveSource(project: string): string {
  const installation = findInstallation();
  if (installation === undefined) return readVersion();
  const source = listDependencies(readPackageJson(installation))[PACKAGE] ?? readVersion();
  const [, path] = /^file:(.*)/.exec(source) ?? [];
  return path === undefined ? source : `file:${relative(project, resolve(installation, path))}`;
}

/** Creates a package.json, or adds what is missing to an existing one; returns a message if it has changed. */
export function writePackage(directory: string, name: string): string | undefined {
  const file = join(directory, "package.json");
  const text = readIfExists(file);
  const present = readPackageJson(directory) ?? { name, private: true };
  const { scripts = {}, dependencies = {} } = present;
  const installed = listDependencies(present);
  const missing = Object.entries(SCRIPTS).filter(([script]) => scripts[script] === undefined);
  // A package that is published would give its command to everybody who installs it.
  const isPublished = present.private !== true && present.version !== undefined;
  const needsBin = present.bin === undefined && !isPublished && !("cdktf-cli" in installed);
  const needsDependency = !(PACKAGE in installed);
  const added = [
    ...missing.map(([script]) => script),
    ...(needsBin ? ["cdktf"] : []),
    ...(needsDependency ? [PACKAGE] : []),
  ];
  if (added.length === 0) return undefined;
  const content = {
    // The package.json of a first `npm install` has no name, and npx fails on a command of such a package.
    ...(needsBin && present.name === undefined ? { name, private: true } : {}),
    ...present,
    scripts: { ...scripts, ...Object.fromEntries(missing) },
    ...(needsBin ? { bin: BIN } : {}),
    ...(needsDependency ? { dependencies: { ...dependencies, [PACKAGE]: resolveSource(directory) } } : {}),
  };
  writeFileSync(file, `${JSON.stringify(content, undefined, /^[ \t]+/m.exec(text ?? "")?.[0] ?? 2)}\n`);
  return text === undefined ? `${file} is written` : `added to ${file}: ${added.join(", ")}`;
}

/** Warns if npm has installed the package above the current directory, as it does in an empty directory below another project. */
export function warnOfOuterInstallation(): string | undefined {
  const installation = findInstallation();
  if (installation === undefined || !listAncestors("").slice(1).includes(installation)) return undefined;
  const path = relative("", installation);
  return `npm has installed ${PACKAGE} into the project in ${path}, so the new project needs its own npm install. If the other one does not use it, run afterwards: npm uninstall --prefix ${shellQuote(path)} ${PACKAGE}`;
}

/** Warns if the package comes from a tarball that a fresh clone of the project lacks. */
export function warnOfOutsideTarball(project: string): string | undefined {
  const [, path] = /^file:(.*\.tgz)$/.exec(listDependencies(readPackageJson(project))[PACKAGE] ?? "") ?? [];
  if (path === undefined || !relative(project, resolve(project, path)).startsWith("..")) return undefined;
  const copy = `cp ${shellQuote(path)} . && npm install ${shellQuote(`./${basename(path)}`)}`;
  return `a pipeline cannot install ${path}, which is outside the repository. Beside package.json, run: ${copy}`;
}
