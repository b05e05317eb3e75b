import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { INPUTS, listSources } from "../../e2e/results/hashes";
import { getPageCode, listPageScenarios, PAGE, renderPage } from "../../e2e/results/page";
import { getStatuses, listScenarios, readResults } from "../../e2e/results/record";
import { type FileResult, ResultReporter } from "../../e2e/results/reporter";
import packageJson from "../../package.json";
import { ROOT } from "../support/root";

const [SHORT, LONG] = ["e2e/cluster.test.ts", "e2e/full/cluster.test.ts"];
const SOURCES = ["constructs/a/b.ts", "steps/a.ts", "runtime/a.ts", "bin/a.ts", "patches/a.yaml", "manifests/a.yaml"];
const DEPENDENCIES = [".gen/providers/openstack/index.js", "cdktf.json", "tools/cdktf/cdktf.mjs"];
const PACKAGES = {
  "": { version: "1" },
  "node_modules/yaml": { version: "1" },
  "node_modules/@cdktf/provider-null": { version: "1", dev: true },
  "node_modules/esbuild": { version: "1", dev: true },
  "node_modules/eslint": { version: "1", dev: true },
};
let root: string;

function write(file: string, text = "edited") {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

function run(scenario: string, result: Partial<FileResult> = {}, editedMeanwhile?: string) {
  const [reporter, path] = [new ResultReporter({ rootDir: root }), join(root, scenario)];
  reporter.onTestFileStart({ path });
  if (editedMeanwhile !== undefined) write(editedMeanwhile);
  reporter.onTestFileResult({ path }, { numPassingTests: 3, numFailingTests: 0, numPendingTests: 0, ...result });
}

/** Runs the short scenario with Jest itself. */
function runJest(...args: string[]) {
  const config = { rootDir: root, transform: {}, reporters: [join(ROOT, "e2e/results/load-reporter.cjs")] };
  const options = ["--config", JSON.stringify(config), "--runInBand", "--runTestsByPath", SHORT, ...args];
  return spawnSync(process.execPath, [require.resolve("jest/bin/jest"), ...options], { cwd: root });
}

const listStatuses = () => [...getStatuses(root).values()];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "scenarios-"));
  for (const file of [SHORT, LONG, "main.ts", "startup.ts", ...SOURCES, ...DEPENDENCIES]) write(file, "");
  write("package-lock.json", JSON.stringify({ packages: PACKAGES }));
  write(PAGE, "");
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

test("a run records its own scenario, and keeps the results of the others", () => {
  run(LONG);
  expect(listStatuses()).toEqual(["not run", "passed"]);
  run(SHORT);
  expect(listStatuses()).toEqual(["passed", "passed"]);
});

test.each([
  ["a failed test", { numFailingTests: 1 }],
  ["an error outside of its tests", { testExecError: { message: "afterAll" } }],
  ["a failed test and a skipped one", { numFailingTests: 1, numPendingTests: 1 }],
  ["no test", { numPassingTests: 0 }],
])("a run with %s replaces an earlier pass by a failure", (_, result) => {
  run(SHORT);
  run(SHORT, result);
  expect(listStatuses()).toEqual(["failed", "not run"]);
});

test("a run of only some tests of a scenario is not recorded", () => {
  run(SHORT, { numPendingTests: 1 });
  expect(listStatuses()).toEqual(["not run", "not run"]);
});

test.each([
  ["passed", "keeps"],
  ["failed", "replaces"],
])("a run that is killed after a %s step %s an earlier pass", (status) => {
  write(
    SHORT,
    `test("step", () => expect("${status}").toBe("passed"));
    test("kill", () => new Promise(() => setImmediate(() => process.kill(process.pid, "SIGKILL"))));`,
  );
  run(SHORT);
  expect(runJest().signal).toBe("SIGKILL");
  expect(listStatuses()).toEqual([status, "not run"]);
});

test("the record names the first test that failed, also after a run of another scenario", () => {
  write(SHORT, 'test("a", () => {}); for (const title of ["b |\\n c", "d"]) test(title, () => expect(1).toBe(2));');
  runJest();
  run(LONG);
  expect(listStatuses()).toEqual(["failed", "passed"]);
  expect([...readResults(root).values()].map(({ failedTest }) => failedTest)).toEqual(["b c", undefined]);
});

test("a step that fails when -t runs it alone leaves an earlier pass in the record", () => {
  write(SHORT, 'let a; test("first", () => { a = 1; }); test("second", () => expect(a).toBe(1));');
  run(SHORT);
  const { stdout } = runJest("--json", "-t", "second");
  expect(JSON.parse(String(stdout))).toMatchObject({ numFailedTests: 1, numPendingTests: 1 });
  expect(listStatuses()).toEqual(["passed", "not run"]);
});

test("a run during which the program was edited is not recorded", () => {
  run(SHORT, {}, "steps/a.ts");
  expect(listStatuses()).toEqual(["not run", "not run"]);
});

test.each([...SOURCES, ...DEPENDENCIES, "main.ts", "steps/new.ts", SHORT])(
  "an edit of %s makes a result stale",
  (file) => {
    run(SHORT);
    write(file);
    expect(listStatuses()).toEqual(["stale", "not run"]);
  },
);

test("an edit of a scenario's part makes its result stale, and no other", () => {
  write(LONG, 'import { register } from "./parts/a";');
  write("e2e/full/parts/a.ts", "");
  run(SHORT);
  run(LONG);
  write("e2e/full/parts/a.ts");
  expect(listStatuses()).toEqual(["passed", "stale"]);
});

test.each([
  ["e2e/full/support/a.ts", "stale"],
  ["e2e/support/b.ts", "stale"],
  ["e2e/lab/checkout.ts", "stale"],
  ["e2e/promises/index.ts", "stale"],
  ["e2e/lab/project.ts", "passed"],
  ["e2e/support/unused.ts", "passed"],
])("after an edit of the shared file %s, a scenario's result is %s", (file, status) => {
  write(LONG, 'import { join } from "node:path";\nimport {\n  a,\n} from "./support/a";');
  write("e2e/full/support/a.ts", 'export { b } from "../../support/b";\nimport "../../lab/project";');
  write("e2e/support/b.ts", 'import { a } from "../full/support/a";\nimport { c } from "../lab/checkout";');
  write("e2e/lab/checkout.ts", 'import { d } from "../promises";');
  for (const empty of ["e2e/promises/index.ts", "e2e/lab/project.ts", "e2e/support/unused.ts"]) write(empty, "");
  run(LONG);
  write(file);
  expect(listStatuses()).toEqual(["not run", status]);
});

test.each([
  ["cluster.yaml", "stale"],
  ["examples/edge.yaml", "stale"],
  ["examples/new.yaml", "stale"],
  ["examples/dns/a.mjs", "stale"],
  ["e2e/patches/a.yaml", "stale"],
  ["__tests__/support/patch-cases.ts", "stale"],
  ["examples/fleet.ts", "passed"],
  ["examples/lab/talosconfig/secrets.yaml", "passed"],
])("after an edit of %s, the result of a scenario that reads cluster files and patches is %s", (file, status) => {
  const sources = ["e2e/lab/cluster", "e2e/lab/examples", "__tests__/support/patch-cases"];
  write(SHORT, sources.map((source) => `import "../${source}";`).join("\n"));
  for (const source of sources) write(`${source}.ts`, "");
  for (const name of ["edge.yaml", "ca.pem", "dns/a.mjs"]) write(`examples/${name}`, "");
  for (const input of ["cluster.yaml", "lab/talos/patch.yaml", "e2e/patches/a.yaml"]) write(input, "");
  run(SHORT);
  run(LONG);
  write(file);
  expect(listStatuses()).toEqual([status, "passed"]);
});

test.each([
  ["node_modules/yaml", "stale"],
  ["node_modules/@cdktf/provider-null", "stale"],
  ["node_modules/esbuild", "stale"],
  ["node_modules/eslint", "passed"],
  ["", "passed"],
] as const)("after a new version of the lock file's entry %j, a result is %s", (path, status) => {
  run(SHORT);
  write(
    "package-lock.json",
    JSON.stringify({ packages: { ...PACKAGES, [path]: { ...PACKAGES[path], version: "2" } } }),
  );
  expect(listStatuses()).toEqual([status, "not run"]);
});

test.each([
  ["files", "stale"],
  ["version", "passed"],
  ["devDependencies", "passed"],
])("after an edit of %s in package.json, the result of a scenario that uses the file is %s", (key, status) => {
  const original = { version: "1", files: [], devDependencies: {} };
  write(SHORT, 'import "../package.json";');
  write("package.json", JSON.stringify(original));
  run(SHORT);
  write("package.json", JSON.stringify({ ...original, [key]: "edited" }));
  expect(listStatuses()).toEqual([status, "not run"]);
});

test.each([
  ["command", "stale"],
  ["prose", "passed"],
])("after an edit of a page's %s, the result of the scenario that follows the page is %s", (part, status) => {
  const [scenario, page] = ["e2e/full/velero.test.ts", "```\noutput\n```\nprose\n```sh\ncommand\n```\n"];
  write(scenario, "");
  write("docs/velero.md", page);
  run(scenario);
  write("docs/velero.md", page.replace(part, "edited"));
  expect(getStatuses(root).get(scenario)).toBe(status);
});

test("INPUTS has an entry for every source of a scenario that reads other files of the repository", () => {
  // These only write reports, or read the program, an earlier commit, or what another entry names.
  const exempt = [
    "__tests__/support/root.ts",
    "__tests__/support/synth.ts",
    "e2e/edits/report.ts",
    "e2e/full/daily-use.test.ts",
    "e2e/full/manifests.test.ts",
    "e2e/full/released-plans.test.ts",
    "e2e/full/support/example.ts",
    "e2e/full/support/manual.ts",
    "e2e/full/support/releases.ts",
    "e2e/full/support/report.ts",
    "e2e/lab/checkout.ts",
    "e2e/own-project.test.ts",
    "install-tests/project.ts",
  ];
  const readers = listSources(ROOT, listScenarios(ROOT)).filter((file) =>
    /\b(__dirname|ROOT|REPOSITORY|runExample)\b|"docs\/\S+\.md"/.test(readFileSync(join(ROOT, file), "utf8")),
  );
  expect(readers.sort()).toEqual([...Object.keys(INPUTS), ...exempt].sort());
});

// Most results do not depend on package.json, so its scripts must add nothing to the program.
test("each npm script that has the name of a command runs that command and nothing else", () => {
  const withoutScript = ["completion", "init", "talos-openstack"];
  const commands = readdirSync(join(ROOT, "bin"))
    .filter((file) => file.endsWith(".ts"))
    .map((file) => basename(file, ".ts"))
    .filter((name) => !withoutScript.includes(name));
  const scripts = Object.entries(packageJson.scripts).filter(([script]) =>
    commands.some((name) => [name, `pre${name}`, `post${name}`].includes(script)),
  );
  expect(Object.fromEntries(scripts)).toEqual({
    ...Object.fromEntries(commands.map((name) => [name, `node bin/run.mjs bin/${name}.ts`])),
    synth: "node bin/run.mjs main.ts",
  });
});

test("a row of docs/tested.md says yes only while all of its scenarios have passed with the newest code", () => {
  write("e2e/other.test.ts", "");
  write(PAGE, "has passed with the code `0`\n| no | one | `cluster` |\n| no | both | `cluster`, `other` |\n");
  const readRows = () => readFileSync(join(root, PAGE), "utf8").match(/yes|no/g);
  run(SHORT);
  expect(readRows()).toEqual(["yes", "no"]);
  run("e2e/other.test.ts");
  expect(readRows()).toEqual(["yes", "yes"]);
  run("e2e/other.test.ts", { numFailingTests: 1 });
  expect(readRows()).toEqual(["yes", "no"]);
  write("steps/a.ts");
  run("e2e/other.test.ts");
  expect(readRows()).toEqual(["no", "no"]);
});

test("a row of docs/tested.md says no when its scenario was edited after it passed", () => {
  write(PAGE, "has passed with the code `0`\n| no | one | `cluster` |\n");
  run(SHORT);
  const page = readFileSync(join(root, PAGE), "utf8");
  expect(page).toContain("| yes |");
  write(SHORT);
  expect(renderPage(root, getPageCode(page))).toContain("| no |");
});

test("docs/tested.md names every scenario once, and agrees with the results (npm run scenarios -- --write)", () => {
  const page = readFileSync(join(ROOT, PAGE), "utf8");
  const names = listScenarios(ROOT).map((file) => basename(file, ".test.ts"));
  expect(listPageScenarios(page).sort()).toEqual(names.sort());
  expect(page).toBe(renderPage(ROOT, getPageCode(page)));
});

test("a renamed file of the program makes a result stale", () => {
  run(SHORT);
  renameSync(join(root, "steps/a.ts"), join(root, "steps/b.ts"));
  expect(listStatuses()).toEqual(["stale", "not run"]);
});

test.each(["constructs/README.md", "docs/start.md", "bin/.DS_Store", LONG])(
  "an edit of %s leaves a result valid",
  (file) => {
    run(SHORT);
    write(file);
    expect(listStatuses()).toEqual(["passed", "not run"]);
  },
);
