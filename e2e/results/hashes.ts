import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { preProcessFile } from "typescript";

/** What a cluster depends on. Any change in it, other than of a page, makes every result stale. */
const PROGRAM = ["main.ts", "startup.ts", "constructs", "steps", "runtime", "bin", "patches", "manifests"];

/** What the program runs with in every scenario. */
const DEPENDENCIES = [".gen/providers", "cdktf.json", "package-lock.json", "tools/cdktf/cdktf.mjs"];

/** The lock file marks these as tools for development, but the program imports one and is bundled by the other. */
const USED_DEV_PACKAGES = ["node_modules/@cdktf/provider-null", "node_modules/esbuild"];

/** These give a run its project and directory, or record it. They check nothing, so an edit leaves results valid. */
const HARNESS = ["e2e/lab/directory.ts", "e2e/lab/project.ts", "e2e/lab/runs.ts", "e2e/results"];

/** What a source file reads or runs without importing it: files, directories, or `DIRECTORY/*.EXTENSION`. */
export const INPUTS: Readonly<Record<string, readonly string[]>> = {
  "__tests__/support/patch-cases.ts": ["e2e/patches"],
  "e2e/full/ipv6.test.ts": ["docs/cloud-provider.md"],
  "e2e/full/names.test.ts": ["e2e/full/support/bind-records.sh"],
  "e2e/full/neighbours.test.ts": ["examples/two-clusters.ts"],
  "e2e/full/support/forge.ts": ["examples/pipelines", ".gitignore"],
  "e2e/full/velero.test.ts": ["docs/velero.md"],
  "e2e/hcl.test.ts": ["cluster.yaml", "examples/*.ts"],
  "e2e/lab/cluster.ts": ["cluster.yaml", "lab/talos/patch.yaml"],
  "e2e/lab/examples.ts": ["examples/*.yaml", "examples/ca.pem", "examples/dns"],
  "e2e/lab/factory/images.ts": ["e2e/lab/factory/disk.sh"],
  "e2e/own-project/project.ts": [
    "README.md",
    "examples/pipelines",
    "package.json",
    "tools/dist.ts",
    "tools/pack",
    "tools/prepare.mjs",
    "tsconfig.build.json",
    "tsconfig.json",
  ],
  "e2e/promises/pods.ts": ["e2e/promises/pods.yaml"],
};

/** Hash of the program as it is now. */
export const hashProgram = (root: string): string => hashFiles(root, PROGRAM);

/** Hash of what a scenario runs with besides the program: its sources, what they read, and the dependencies. */
export function hashScenario(root: string, scenario: string): string {
  const sources = listSources(root, [scenario]);
  return hashFiles(root, [...sources, ...sources.flatMap((file) => INPUTS[file] ?? []), ...DEPENDENCIES]);
}

/** The files of the scenarios and all that they import, without the program and the harness. */
export function listSources(root: string, scenarios: readonly string[]): string[] {
  const files = new Set(scenarios);
  for (const file of files) {
    const { importedFiles } = preProcessFile(readFileSync(join(root, file), "utf8"));
    for (const { fileName } of importedFiles.filter(({ fileName }) => fileName.startsWith("."))) {
      const path = posix.join(posix.dirname(file), fileName);
      if (isAmong(path, DEPENDENCIES)) continue;
      const imported = [`${path}.ts`, path].find((one) => isFile(root, one)) ?? `${path}/index.ts`;
      if (!isAmong(imported, PROGRAM)) files.add(imported);
    }
  }
  return [...files].filter((file) => !isAmong(file, HARNESS));
}

const isAmong = (file: string, paths: readonly string[]) => paths.some((path) => `${file}/`.startsWith(`${path}/`));

const isFile = (root: string, path: string) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile() === true;

/** By content and not by commit, so that a commit of pages, or of the record itself, leaves results valid. */
function hashFiles(root: string, paths: readonly string[]): string {
  const files = [...new Set(paths.flatMap((path) => listFiles(root, path)))].sort();
  const contents = files.map((file) => [file, extractRelevant(file, readFileSync(join(root, file), "utf8"))]);
  return createHash("sha256").update(JSON.stringify(contents)).digest("hex").slice(0, 12);
}

function listFiles(root: string, path: string): string[] {
  if (isFile(root, path)) return [path];
  const [directory = "", extension = ""] = path.split("/*");
  return readdirSync(join(root, directory))
    .filter((name) => name.endsWith(extension) && !name.startsWith(".") && !name.endsWith(".md"))
    .flatMap((name) => listFiles(root, `${directory}/${name}`));
}

/** Leaves out what no scenario runs: the prose of a page, the number of a release, and tools such as the linter. */
function extractRelevant(file: string, text: string): unknown {
  if (file.endsWith(".md")) return text.match(/^```\w*\n[^]*?^```$/gm);
  if (file === "package.json") return { ...(JSON.parse(text) as object), version: "", devDependencies: {} };
  if (file !== "package-lock.json") return text;
  const { packages } = JSON.parse(text) as { packages: Record<string, { version?: string; dev?: boolean }> };
  return Object.entries(packages)
    .filter(([path, { dev }]) => path !== "" && (dev !== true || USED_DEV_PACKAGES.includes(path)))
    .map(([path, { version }]) => [path, version]);
}
