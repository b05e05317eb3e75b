import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { askForPipeline } from "../../../bin/lib/init/project-pipeline";
import { runCommand } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";

// The program runs as if it were installed in the directory `project` of a test.
let mockInstalled: string | undefined;
jest.mock("../../../constructs/assets", () => ({
  getAssetPath: (path: string) => `${mockInstalled ?? `${__dirname}/../../..`}/${path}`,
}));

let shell: Shell;
beforeEach(() => {
  shell = new Shell();
  mockInstalled = shell.path("project", "node_modules", "talos-openstack");
  mkdirSync(mockInstalled, { recursive: true });
  for (const name of ["package.json", "examples", "constructs", "patches", "manifests"])
    symlinkSync(join(ROOT, name), join(mockInstalled, name));
  shell.write("project/package.json", '{ "dependencies": { "talos-openstack": "file:../t.tgz" } }');
});
afterEach(() => {
  shell.remove();
});

const ENVIRONMENT = { PATH: process.env["PATH"] ?? "" };
const initIn = (directory: string, args: readonly string[], environment = ENVIRONMENT) =>
  runCommand(shell.path(directory), "bin/init.ts", ["--yes", "--offline", ...args], environment);
const init = (...args: readonly string[]) => initIn("project", args);
const runGit = (...args: readonly string[]) =>
  execFileSync("git", args, { cwd: shell.path("project"), encoding: "utf8" });
const readPackageJson = (directory: string): unknown => JSON.parse(shell.read(`${directory}/package.json`));

test("init makes a repository with the cluster file, cdktf.json and npm scripts, and leads to apply", async () => {
  const { status, stdout } = await init();
  expect([status, stdout]).toEqual([0, expect.stringMatching(/\nNext: npx talos-openstack apply\n$/)]);
  expect(runGit("status", "--short", "--branch")).toBe(
    "## No commits yet on main\n?? .gitignore\n?? cdktf.json\n?? cluster.yaml\n?? package.json\n",
  );
  expect(readPackageJson("project")).toMatchObject({
    name: expect.any(String) as unknown,
    private: true,
    scripts: { synth: "talos-openstack synth" },
    bin: { cdktf: "node_modules/talos-openstack/tools/cdktf/cdktf.mjs" },
  });
});

test("init succeeds on a machine without git", async () => {
  const { status } = await initIn("project", [], { PATH: shell.path("bin") });
  expect([status, shell.exists("project/.git"), shell.exists("project/cluster.yaml")]).toEqual([0, false, true]);
});

test("init creates no repository inside another one, and refuses a pipeline there", async () => {
  runGit("init", "--quiet", "..");
  expect(await init("--pipeline", "github")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("at the top of its repository, which is ..") as string,
  });
  expect(readdirSync(shell.path("project"))).toEqual(["node_modules", "package.json"]);
  expect([(await init()).status, shell.exists("project/.git")]).toEqual([0, false]);
});

test("init refuses an unknown pipeline, and writes nothing", async () => {
  expect((await init("--pipeline", "jenkins")).status).toBe(2);
  expect(readdirSync(shell.path("project"))).toEqual(["node_modules", "package.json"]);
});

test.each([
  ["github", ".github/workflows/cluster.yaml"],
  ["gitlab", ".gitlab-ci.yml"],
])("init --pipeline %s writes %s, and the executable scripts that it calls", async (pipeline, workflow) => {
  await init("--pipeline", pipeline);
  const text = shell.read(`project/${workflow}`);
  expect(text).toContain("\n  SCRIPTS: pipelines\n");
  const scripts = text.match(/(?<=\$SCRIPTS\/)\w+\.sh/g) ?? [];
  expect(scripts).toContain("plan.sh");
  expect(scripts.filter((name) => !shell.mode(`project/pipelines/${name}`).startsWith("7"))).toEqual([]);
});

test("init warns that a pipeline cannot install a tarball from outside the repository", async () => {
  expect((await init("--pipeline", "github")).stderr).toContain("cp ../t.tgz . && npm install ./t.tgz");
});

test("init --pipeline completes an existing project, and overwrites no file", async () => {
  const files = ["cluster.yaml", "cdktf.json", ".gitlab-ci.yml", "pipelines/plan.sh"].map((name) => `project/${name}`);
  for (const file of files) shell.write(file, "mine");
  const { status, stdout } = await init("--pipeline", "gitlab");
  expect([status, shell.exists("project/pipelines/apply.sh")]).toEqual([0, true]);
  expect(files.map((file) => shell.read(file))).toEqual(files.map(() => "mine"));
  expect(stdout).toContain(".gitlab-ci.yml stays unchanged, though it differs from node_modules/");
});

test("init --pipeline fails for an existing cluster file if options describe a new cluster", async () => {
  shell.write("project/cluster.yaml", "mine");
  expect((await init("--pipeline", "none", "--name", "blue")).status).toBe(1);
});

test("init below the project that npm has installed into depends on the same tarball, and says so", async () => {
  mkdirSync(shell.path("project", "prod"));
  const { stdout, stderr } = await initIn("project/prod", []);
  expect(readPackageJson("project/prod")).toMatchObject({ dependencies: { "talos-openstack": "file:../../t.tgz" } });
  expect(stderr).toContain("npm has installed talos-openstack into the project in ..,");
  expect(stdout).toContain("\nNext: npm install && npx talos-openstack apply\n");
});

test.each([
  ["has the cdktf CLI", { devDependencies: { "cdktf-cli": "0.21.0" } }],
  ["can be published", { name: "mine", version: "1.0.0" }],
])("init adds no command cdktf to a project that %s", async (_, json) => {
  shell.write("project/package.json", JSON.stringify(json));
  expect((await init()).status).toBe(0);
  expect(readPackageJson("project")).not.toHaveProperty("bin");
});

test.each([
  ["", "none"],
  ["3", "gitlab"],
])("the answer %j to the question for a pipeline means %s", async (reply, pipeline) => {
  const terminal = { print: () => undefined, prompt: () => Promise.resolve(reply) };
  expect(await askForPipeline(terminal, shell.path("project"))).toBe(pipeline);
});
