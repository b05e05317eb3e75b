import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { command } from "../bin/lib/cli/command";
import { checkFirstProject, checkPages, checkPipelineInstall } from "./first-project";
import { KINDS, NODES, PACKAGE_MANAGERS } from "./matrix";
import { PROGRAMS, Project, run, synthHere } from "./project";

const ROOT = join(__dirname, "..");
const REPORT = join(__dirname, "report.md");
/**
 * Maximum size of the package, in bytes. It catches a directory that is packed by mistake: `e2e`, the smallest of those that
 * users do not need, would add 250 kB. If the program outgrows it, pack less.
 */
const MAX_SIZE = 1_000_000;

/** The binary of a major version of Node: the one that runs this, or one from the registry. */
function resolveNodeBinary(major: number, directory: string): string {
  if (process.version.startsWith(`v${major}.`)) return process.execPath;
  const name = `node-${process.platform}-${process.arch}`;
  const place = join(directory, `node-${major}`);
  mkdirSync(place);
  run(["npm", "install", "--no-audit", "--no-fund", "--loglevel=error", "--prefix", place, `${name}@${major}`], place);
  return join(place, "node_modules", name, "bin", "node");
}

/** Packs the package; its path, name and size. */
function pack(directory: string): { tarball: string; size: number } {
  const name = run(["npm", "pack", "--silent", "--pack-destination", directory], ROOT).trim().split("\n").at(-1) ?? "";
  const tarball = join(directory, name);
  const { size } = statSync(tarball);
  if (size > MAX_SIZE) throw new Error(`${name} has ${size} bytes, at most ${MAX_SIZE} are allowed`);
  return { tarball, size };
}

/** Every row of the table: how it was installed, compiled, and with which Node it synthesized the examples. */
function measure(directory: string): { rows: string[][]; size: number } {
  const { tarball, size } = pack(directory);
  checkFirstProject(join(directory, "first"), tarball);
  const binaries = NODES.map((major) => resolveNodeBinary(major, directory));
  const versions = binaries.map((binary) => run([binary, "--version"], directory).trim());
  const expected = synthHere(directory);
  const all = `${PROGRAMS.length} of ${PROGRAMS.length}`;
  const rows: string[][] = [["Package manager", "Modules", "Compiled, strict", ...versions.map((v) => `Node ${v}`)]];
  for (const manager of Object.keys(PACKAGE_MANAGERS) as (keyof typeof PACKAGE_MANAGERS)[]) {
    const project = new Project(join(directory, manager), manager, `file:${tarball}`);
    if (!project.readHelp().startsWith("usage: ")) throw new Error(`${manager} has put no command there`);
    const synthesized = binaries.map((binary, i) => {
      project.synthByCommand(binary, `node-${NODES[i] ?? ""}`);
      return "init, synth";
    });
    rows.push([manager, "the command", "", ...synthesized]);
    for (const kind of KINDS) {
      project.compile(kind);
      const results = binaries.map((binary) => {
        const synthesized = project.synth(binary, kind);
        const other = [...expected].find(([name, json]) => synthesized.get(name) !== json);
        if (other !== undefined)
          throw new Error(`${other[0]} is another stack than in this repository, with ${binary}`);
        return all;
      });
      rows.push([manager, kind.name, all, ...results]);
      console.error(rows.at(-1)?.join(", "));
    }
  }
  rows.push(["npm, from Git", "the command", "", ...installFromGit(directory, tarball, binaries)]);
  return { rows, size };
}

/** Installs the last commit of this repository, which must match the packed package. */
function installFromGit(directory: string, tarball: string, binaries: readonly string[]): readonly string[] {
  const packed = new Project(join(directory, "packed"), "npm", `file:${tarball}`);
  const project = new Project(join(directory, "git"), "npm", `git+${pathToFileURL(ROOT).href}`);
  for (const method of ["files", "exported"] as const) {
    const [expected, actual] = [packed[method](), project[method]()];
    const differing = [
      ...expected.filter((one) => !actual.includes(one)),
      ...actual.filter((one) => !expected.includes(one)),
    ];
    if (differing.length > 0) throw new Error(`from Git, ${method} of the package differ: ${differing.join(", ")}`);
  }
  if (!project.readHelp().startsWith("usage: ")) throw new Error("npm has put no command there from Git");
  checkPages(project.directory);
  checkPipelineInstall(project.directory);
  return binaries.map((binary, i) => {
    project.synthByCommand(binary, `git-${NODES[i] ?? ""}`);
    return "init, synth";
  });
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
  () => {
    const directory = mkdtempSync(join(tmpdir(), "install-tests-"));
    try {
      const { rows, size } = measure(directory);
      writeFileSync(REPORT, renderReport(rows, size));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
);
