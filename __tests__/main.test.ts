import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateIncompressible } from "./support/clusters";
import { runCommand } from "./support/program";
import { ROOT } from "./support/root";
import { findAll, type StackJson } from "./support/synth";

interface Manifest {
  readonly stacks: Readonly<Record<string, { readonly synthesizedStackPath: string; readonly annotations: unknown[] }>>;
}

const FIXTURES = join(ROOT, "__tests__", "fixtures");
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "main-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** Each test begins with a copy of what is made in the first one's directory. */
function useCachedSetup(make: () => Promise<void>): void {
  const made = mkdtempSync(join(tmpdir(), "main-"));
  beforeEach(async () => {
    if (readdirSync(made).length > 0) {
      cpSync(made, directory, { recursive: true });
      return;
    }
    await make();
    cpSync(directory, made, { recursive: true });
  });
  afterAll(() => {
    rmSync(made, { recursive: true });
  });
}

/** Runs main.ts as npm run synth does, but from a directory of its own. */
function main(environment: Readonly<Record<string, string>> = {}, ...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(ROOT, "bin", "run.mjs"), "main.ts", ...args], {
    cwd: directory,
    encoding: "utf8",
    env: { PATH: process.env["PATH"], ...environment },
  });
  return { status, stdout, stderr };
}

/** The same in this process. */
const synth = (environment: Readonly<Record<string, string>> = {}, ...args: readonly string[]) =>
  runCommand(directory, "main.ts", args, environment);

test("a synth writes cluster.yaml as one stack at cdktf's path, without machine-specific paths", () => {
  cpSync(join(ROOT, "cluster.yaml"), join(directory, "cluster.yaml"));
  const { status, stdout, stderr } = main();
  expect([status, stderr]).toEqual([0, expect.stringMatching(/^warning: access: only documentation networks .*\n$/)]);
  expect(stdout).toMatch(/^cdktf\.out\/stacks\/demo\/cdk\.tf\.json is written from cluster\.yaml:$/m);
  expect(stdout).toMatch(/^Next: tofu -chdir=cdktf\.out\/stacks\/demo init && .* apply\nOr, .*: npm run apply\n$/m);
  const stacks = join(directory, "cdktf.out", "stacks");
  expect(readdirSync(stacks)).toEqual(["demo"]);
  const text = readFileSync(join(stacks, "demo", "cdk.tf.json"), "utf8");
  const json = JSON.parse(text) as StackJson;
  expect(Object.keys(findAll(json, "openstack_compute_instance_v2"))).toHaveLength(6);
  expect([ROOT, directory].filter((path) => text.includes(path))).toEqual([]);
});

test("CLUSTER_FILE selects the input of a synth, and CDKTF_OUTDIR its output directory", () => {
  const environment = { CLUSTER_FILE: join(FIXTURES, "minimal.yaml"), CDKTF_OUTDIR: "out" };
  expect(main(environment).stdout).toContain("Next: tofu -chdir=out/stacks/demo init");
  expect(readdirSync(directory)).toEqual(["out"]);
});

describe("a cluster file as argument", () => {
  const file = join(FIXTURES, "minimal.yaml");
  const name = /^ {2}cluster +(\S+)$/m;
  beforeEach(() => {
    mkdirSync(join(directory, "blue"));
    writeFileSync(
      join(directory, "blue", "cluster.yaml"),
      readFileSync(file, "utf8").replace("name: demo", "name: blue"),
    );
  });

  test.each([
    [["blue/cluster.yaml"]],
    [["blue"]],
    [["-f", "blue/cluster.yaml"]],
    [["--file=blue/cluster.yaml"]],
    [["blue/cluster.yaml", "--file", "blue/cluster.yaml"]],
  ])("the synth arguments %j take precedence over CLUSTER_FILE", async (args) => {
    const { stdout, stderr } = await synth({ CLUSTER_FILE: file }, ...args);
    expect([name.exec(stdout)?.[1], stderr]).toEqual(["blue", expect.not.stringContaining("error")]);
  });

  test.each([
    [["a.yaml", "-f", "b.yaml"], "takes one cluster file; got a.yaml and b.yaml"],
    [["a.yaml", "b.yaml"], "takes at most 1 argument; got a.yaml b.yaml"],
    [["-f"], "-f needs a value"],
    [["--fil", "a.yaml"], 'there is no option --fil; did you mean "--file"?'],
  ])("the synth arguments %j are refused with a usage message", (args, problem) => {
    const { status, stderr } = main({}, ...args);
    expect([status, stderr]).toEqual([
      2,
      `error: ${problem}\nusage: npm run synth [-- FILE]; for details: npm run synth -- --help\n`,
    ]);
  });

  test("the error for a missing cluster file suggests a similar name or the init command", async () => {
    expect((await synth({}, "blue/cluser.yaml")).stderr).toBe(
      'error: blue/cluser.yaml does not exist; did you mean "cluster.yaml"?\n',
    );
    expect((await synth()).stderr).toBe(
      "error: cluster.yaml does not exist; create a cluster file: npx talos-openstack init; or name yours: npm run synth -- FILE\n",
    );
  });

  // `npm run synth --file=blue.yaml`
  test("a synth fails when npm has consumed --file as its own option", async () => {
    const { status, stderr } = await synth({ CLUSTER_FILE: file, npm_config_file: "blue.yaml" });
    expect([status, stderr]).toEqual([
      1,
      "error: npm has taken --file=blue.yaml for its own option; write: npm run synth -- --file=blue.yaml\n",
    ]);
  });
});

describe("a synth of another cluster", () => {
  const CLI = { CDKTF_CONTINUE_SYNTH_ON_ERROR_ANNOTATIONS: "true" };

  useCachedSetup(async () => {
    const shipped = readFileSync(join(ROOT, "cluster.yaml"), "utf8");
    for (const name of ["blue", "green"]) {
      writeFileSync(join(directory, `${name}.yaml`), shipped.replace("name: demo", `name: ${name}`));
    }
    await synth({ CLUSTER_FILE: "blue.yaml" });
    writeFileSync(join(directory, "cdktf.out", "stacks", "blue", "errored.tfstate"), "the only copy");
    mkdirSync(join(directory, "cdktf.out", "stacks", "notes"));
  });

  test("a synth of a second cluster keeps the first cluster's directory and reports it as unchanged", async () => {
    const { stdout } = await synth({ CLUSTER_FILE: "green.yaml" });
    expect(stdout).toContain("unchanged: cdktf.out/stacks/blue cdktf.out/stacks/notes\n");
    expect(readdirSync(join(directory, "cdktf.out", "stacks", "blue"))).toContain("errored.tfstate");
  });

  // What the CLI does once the program has ended; .ci/run asks the CLI itself.
  test("the cdktf manifest lists every stack directory, so the cdktf CLI deletes none of them", () => {
    const { stderr } = main({ ...CLI, CLUSTER_FILE: "green.yaml" });
    expect(stderr).toBe("");
    const outdir = join(directory, "cdktf.out");
    const { stacks } = JSON.parse(readFileSync(join(outdir, "manifest.json"), "utf8")) as Manifest;
    expect(Object.keys(stacks).sort()).toEqual(readdirSync(join(outdir, "stacks")));
    for (const { synthesizedStackPath } of Object.values(stacks)) {
      const json: unknown = JSON.parse(readFileSync(join(outdir, synthesizedStackPath), "utf8"));
      expect(json).toMatchObject({ "//": { metadata: {} }, terraform: { required_providers: {} } });
    }
    expect(stacks["green"]?.annotations).toHaveLength(1);
    expect(stacks["blue"]).toMatchObject({ workingDirectory: "stacks/blue", annotations: [] });
  });
});

describe("a synth of HCL", () => {
  const HCL = { SYNTH_HCL_OUTPUT: "true" };
  const outdir = () => join(directory, "cdktf.out");
  const writeFile = (file: string, name: string) => {
    const text = readFileSync(join(ROOT, "cluster.yaml"), "utf8");
    writeFileSync(join(directory, file), text.replace("name: demo", `name: ${name}`));
  };
  beforeEach(() => {
    writeFile("cluster.yaml", "demo");
    expect(main(HCL).stdout).toMatch(/^cdktf\.out\/stacks\/demo\/cdk\.tf is written/);
  });

  test("renaming a cluster that is still in its state is refused after a synth of HCL", async () => {
    writeFileSync(join(directory, "terraform.demo.tfstate"), JSON.stringify({ resources: [{}] }));
    writeFile("cluster.yaml", "other");
    expect((await synth()).stderr).toMatch(/^error: cluster.yaml belongs to cluster demo/);
  });

  test("the manifest names only HCL that exists, since the cdktf CLI formats it, and would damage JSON", async () => {
    for (const name of ["blue", "green"]) writeFile(`${name}.yaml`, name);
    await synth({ CLUSTER_FILE: "blue.yaml" });
    main({ ...HCL, CLUSTER_FILE: "green.yaml" });
    const { stacks } = JSON.parse(readFileSync(join(outdir(), "manifest.json"), "utf8")) as Manifest;
    const toFiles = (name: string) => ({
      synthesizedStackPath: `stacks/${name}/cdk.tf`,
      stackMetadataPath: `stacks/${name}/metadata.json`,
    });
    expect(stacks).toMatchObject({ demo: toFiles("demo"), blue: toFiles("green"), green: toFiles("green") });
    expect(readFileSync(join(outdir(), "stacks", "demo", "cdk.tf"), "utf8")).toMatch(/^terraform \{\n/);
  });
});

describe("renaming the cluster in the same file", () => {
  const stack = () => join(directory, "cdktf.out", "stacks", "demo");
  const rename = () => {
    const text = readFileSync(join(directory, "cluster.yaml"), "utf8");
    writeFileSync(join(directory, "cluster.yaml"), text.replace("name: demo", "name: other"));
  };
  useCachedSetup(async () => {
    cpSync(join(ROOT, "cluster.yaml"), join(directory, "cluster.yaml"));
    await synth();
  });

  test("renaming a cluster that is still in its state is refused with advice, and no stack is written", async () => {
    writeFileSync(join(directory, "terraform.demo.tfstate"), JSON.stringify({ resources: [{}] }));
    rename();
    const { status, stderr } = await synth();
    expect([status, stderr]).toEqual([
      1,
      "error: cluster.yaml belongs to cluster demo, which still exists in its state, but its name is now other: set name to demo again. For another cluster, write another file. If demo is not managed from here any more, remove cdktf.out/stacks/demo\n",
    ]);
    expect(readdirSync(join(directory, "cdktf.out", "stacks"))).toEqual(["demo"]);
  });

  test("renaming a cluster is refused when its state is encrypted", async () => {
    writeFileSync(join(directory, "terraform.demo.tfstate"), JSON.stringify({ encrypted_data: "…" }));
    rename();
    expect((await synth()).status).toBe(1);
  });

  test("renaming a cluster with a remote state is refused once the stack is initialized", async () => {
    const json = JSON.parse(readFileSync(join(stack(), "cdk.tf.json"), "utf8")) as { terraform: { backend: object } };
    json.terraform.backend = { s3: { bucket: "states" } };
    writeFileSync(join(stack(), "cdk.tf.json"), JSON.stringify(json));
    rename();
    expect((await synth()).status).toBe(0);
    mkdirSync(join(stack(), ".terraform"));
    expect((await synth()).status).toBe(1);
  });

  test.each([
    ["was never applied", undefined],
    ["is destroyed", { resources: [] }],
  ])("renaming a cluster is allowed if it %s", async (_name, state) => {
    if (state !== undefined) writeFileSync(join(directory, "terraform.demo.tfstate"), JSON.stringify(state));
    rename();
    expect((await synth()).status).toBe(0);
  });

  test("a copy of the cluster file may have a different cluster name", async () => {
    writeFileSync(join(directory, "terraform.demo.tfstate"), JSON.stringify({ resources: [{}] }));
    cpSync(join(directory, "cluster.yaml"), join(directory, "copy.yaml"));
    rename();
    cpSync(join(directory, "cluster.yaml"), join(directory, "other.yaml"));
    cpSync(join(directory, "copy.yaml"), join(directory, "cluster.yaml"));
    expect((await synth({ CLUSTER_FILE: "other.yaml" })).status).toBe(0);
  });
});

test("synth --help prints the help and writes no files", () => {
  const { status, stdout, stderr } = main({}, "--help");
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout).toContain("CLUSTER_FILE");
  expect(readdirSync(directory)).toEqual([]);
});

test("a synth of an invalid file prints each problem once, exits with 1 and writes nothing", () => {
  cpSync(FIXTURES, join(directory, "files"), { recursive: true });
  const { status, stdout, stderr } = main({ CLUSTER_FILE: "files/many-problems.yaml" });
  expect(status).toBe(1);
  expect(stdout).toBe("");
  expect(stderr.split("\n")[0]).toBe("files/many-problems.yaml: 13 problems");
  expect(stderr.trimEnd().split("\n")).toHaveLength(14);
  expect(readdirSync(directory)).toEqual(["files"]);
});

test("a synth fails and writes nothing when the machine configs do not fit into user data", async () => {
  const text = readFileSync(join(FIXTURES, "minimal.yaml"), "utf8");
  const patch = `patches: { controlPlane: [{ machine: { env: { BIG: ${generateIncompressible(85_000)} } } }] }`;
  writeFileSync(join(directory, "big.yaml"), `${text}${patch}\n`);
  const { status, stderr } = await synth({ CLUSTER_FILE: "big.yaml" });
  expect([status, stderr.split("\n")[1]]).toEqual([
    1,
    expect.stringMatching(/^big\.yaml:15:1 {2}controlPlane: .*65535/),
  ]);
  expect(readdirSync(directory)).toEqual(["big.yaml"]);
});
