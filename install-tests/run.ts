import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { command } from "../bin/lib/cli/command";
import { checkFirstProject, checkPages, checkPipelineInstall } from "./first-project";
import { KINDS, NODES, PACKAGE_MANAGERS } from "./matrix";
import { PROGRAMS, Project, run, type Stacks, synthHere } from "./project";

const ROOT = join(__dirname, "..");
const REPORT = join(__dirname, "report.md");
/**
 * Maximum size of the package, in bytes. It catches a directory that is packed by mistake: `e2e`, the smallest of those that
 * users do not need, would add 250 kB. If the program outgrows it, pack less.
 */
const MAX_SIZE = 1_000_000;

/** The binary of a major version of Node: the one that runs this, or one from the registry. */
async function resolveNodeBinary(major: number, directory: string): Promise<string> {
  if (process.version.startsWith(`v${major}.`)) return process.execPath;
  const name = `node-${process.platform}-${process.arch}`;
  const place = join(directory, `node-${major}`);
  mkdirSync(place);
  await run(
    ["npm", "install", "--no-audit", "--no-fund", "--loglevel=error", "--prefix", place, `${name}@${major}`],
    place,
  );
  return join(place, "node_modules", name, "bin", "node");
}

/** Packs the package; its path, name and size. */
async function pack(directory: string): Promise<{ tarball: string; size: number }> {
  const output = await run(["npm", "pack", "--silent", "--pack-destination", directory], ROOT);
  const name = output.trim().split("\n").at(-1) ?? "";
  const tarball = join(directory, name);
  const { size } = statSync(tarball);
  if (size > MAX_SIZE) throw new Error(`${name} has ${size} bytes, at most ${MAX_SIZE} are allowed`);
  return { tarball, size };
}

/** Like `Promise.all`, but waits for all of them: after a failure their directory is deleted. */
async function finishAll<T>(tasks: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(tasks);
  return Promise.all(tasks);
}

/** Every row of the table: how it was installed, compiled, and with which Node it synthesized the examples. */
async function measure(directory: string): Promise<{ rows: string[][]; size: number }> {
  // Both compile the package, each on one processor.
  const packing = pack(directory);
  const fromGit = new Project(join(directory, "git"));
  await finishAll<unknown>([packing, fromGit.install("npm", `git+${pathToFileURL(ROOT).href}`)]);
  const { tarball, size } = await packing;
  const binaries = await finishAll(NODES.map((major) => resolveNodeBinary(major, directory)));
  const versions = await finishAll(binaries.map((binary) => run([binary, "--version"], directory)));
  const expected = await synthHere(directory);
  const managers = Object.keys(PACKAGE_MANAGERS) as (keyof typeof PACKAGE_MANAGERS)[];
  const install = (manager: (typeof managers)[number]) =>
    new Project(join(directory, manager)).install(manager, `file:${tarball}`);
  const installed = { npm: install("npm"), pnpm: install("pnpm") };
  // Each has a directory of its own, and keeps one processor busy.
  const rows = await finishAll([
    checkFirstProject(join(directory, "first"), tarball).then(() => []),
    ...managers.map(async (manager) => {
      const project = await installed[manager];
      return [
        await checkCommand(project, manager, binaries),
        ...(await checkExamples(project, manager, binaries, expected)),
      ];
    }),
    installed.npm.then(async (packed) => {
      await checkGitInstall(fromGit, packed);
      return [await checkCommand(fromGit, "npm, from Git", binaries)];
    }),
  ]);
  const head = [
    "Package manager",
    "Modules",
    "Compiled, strict",
    ...versions.map((version) => `Node ${version.trim()}`),
  ];
  return { rows: [head, ...rows.flat()], size };
}

/** The row of the installed command, which must work with every Node. */
async function checkCommand(project: Project, manager: string, binaries: readonly string[]): Promise<string[]> {
  if (!(await project.readHelp()).startsWith("usage: ")) throw new Error(`${manager} has put no command there`);
  for (const [i, binary] of binaries.entries()) await project.synthByCommand(binary, `node-${NODES[i] ?? ""}`);
  return [manager, "the command", "", ...binaries.map(() => "init, synth")];
}

/** A row for each kind of modules, in which the examples must compile, and give the expected stacks with every Node. */
async function checkExamples(
  project: Project,
  manager: string,
  binaries: readonly string[],
  expected: Stacks,
): Promise<string[][]> {
  const all = `${PROGRAMS.length} of ${PROGRAMS.length}`;
  const rows: string[][] = [];
  for (const kind of KINDS) {
    await project.compile(kind);
    for (const binary of binaries) {
      const synthesized = await project.synth(binary, kind);
      const other = [...expected].find(([name, json]) => synthesized.get(name) !== json);
      if (other !== undefined) throw new Error(`${other[0]} is another stack than in this repository, with ${binary}`);
    }
    rows.push([manager, kind.name, all, ...binaries.map(() => all)]);
    console.error(rows.at(-1)?.join(", "));
  }
  return rows;
}

/** The project has installed the last commit of this repository, which must match the packed package. */
async function checkGitInstall(project: Project, packed: Project): Promise<void> {
  for (const method of ["files", "exported"] as const) {
    const [expected, actual] = [await packed[method](), await project[method]()];
    const differing = [
      ...expected.filter((one) => !actual.includes(one)),
      ...actual.filter((one) => !expected.includes(one)),
    ];
    if (differing.length > 0) throw new Error(`from Git, ${method} of the package differ: ${differing.join(", ")}`);
  }
  checkPages(project.directory);
  await checkPipelineInstall(project.directory);
}

function renderReport(rows: readonly (readonly string[])[], size: number): string {
  const [head = [], ...body] = rows;
  const widths = head.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)));
  const formatRow = (cells: readonly string[]) =>
    `| ${cells.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(" | ")} |`;
  const table = [
    formatRow(head),
    `| ${widths.map((width) => "-".repeat(width)).join(" | ")} |`,
    ...body.map(formatRow),
  ];
  return `# The package in projects of others

Written by \`npm run test:install\`. It packs the package (${(size / 1000).toFixed(0)} kB; at most ${MAX_SIZE / 1000}), installs it into empty
projects, compiles the [examples](../examples) there with \`strict\`, \`exactOptionalPropertyTypes\` and without \`skipLibCheck\`,
and runs them. A number is how many of the examples passed: every combination has to synthesize the same JSON as this repository.
The command \`talos-openstack\` makes a cluster file without a cloud, and synthesizes it.

In an empty directory, it also runs \`npm install\`, \`init\`, \`npm run synth\` and \`npx cdktf synth\`, with and without \`--hcl\`. After the
installation from Git, the pipelines' \`install.sh\` must leave a program that runs. No link in the installed pages may lead nowhere:
\`prepack\` turns links to files that the package lacks into text, and \`postpack\` restores them.

${table.join("\n")}
`;
}

void command(
  {
    usage: "npm run test:install",
    does: `Installs the packed package into empty projects, with each package manager, kind of modules and version of Node, and
writes install-tests/report.md. Needs the npm registry, and a few minutes.`,
    example: "npm run test:install && git diff install-tests",
  },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "install-tests-"));
    try {
      const { rows, size } = await measure(directory);
      writeFileSync(REPORT, renderReport(rows, size));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
