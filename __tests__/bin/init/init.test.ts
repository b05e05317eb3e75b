import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { ignoreSecrets } from "../../../bin/lib/init/project";
import { writePackage } from "../../../bin/lib/init/project-package";
import { runPreflight } from "../../../bin/lib/preflight/preflight";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { loadConfig, parseFile } from "../../../constructs/load";
import { CloudStub } from "../../support/cloud-stub";
import { runCommand, runProgram } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";

let shell: Shell;
let cloud: CloudStub;
beforeEach(async () => {
  shell = new Shell();
  cloud = await new CloudStub().start();
});
afterEach(() => {
  shell.remove();
  cloud.close();
});

/** The environment of init. The cloud is on loopback, so this machine's public address is unknown. */
const buildEnvironment = (environment: Readonly<Record<string, string>>) => {
  // The developer may have a clouds.yaml in their home directory, which is found regardless of HOME.
  shell.write("none.yaml", "clouds: {}");
  const file = shell.exists("clouds.yaml") ? "" : shell.path("none.yaml");
  return { HOME: shell.directory, OS_CLIENT_CONFIG_FILE: file, ...environment };
};
const init = (environment: Readonly<Record<string, string>>, ...args: readonly string[]) =>
  runCommand(shell.directory, "bin/init.ts", args, buildEnvironment(environment));

/** The same in a process of its own, with no input. */
const start = (environment: Readonly<Record<string, string>>, ...args: readonly string[]) =>
  runProgram(shell, "bin/talos-openstack.ts", ["init", ...args], buildEnvironment(environment));

test("the cluster file that init writes for a cloud passes the preflight's lookups in that cloud", async () => {
  const { status, stdout, stderr } = await start(cloud.environment, "blue", "--yes", "--access", "10.0.0.0/8");
  expect([status, stderr]).toEqual([0, ""]);
  expect(stdout).toContain("\nNext: npx talos-openstack apply blue/cluster.yaml\n");
  const before = process.env;
  process.env = { ...cloud.environment, PATH: shell.path("bin") };
  try {
    const file = parse(shell.read("blue/cluster.yaml")) as ClusterFile;
    const image = { factoryUrl: `${cloud.url}/factory`, allowHttp: true };
    const { checks } = await runPreflight(parseFile({ ...file, image }));
    const named = ["credentials", "flavors", "networks", "floating IP", "images", "DNS"];
    expect(checks.filter(({ name }) => named.includes(name)).map(({ name, status }) => [name, status])).toEqual(
      named.map((name) => [name, "well"]),
    );
    expect(checks.find(({ name }) => name === "key pair")).toMatchObject({ status: "note", troubles: [] });
  } finally {
    process.env = before;
  }
});

test("init writes the cloud's name from clouds.yaml, and requires a choice if there are several", async () => {
  const { OS_AUTH_URL, OS_PASSWORD, OS_USERNAME, OS_PROJECT_NAME } = cloud.environment;
  const auth = {
    auth_url: OS_AUTH_URL,
    username: OS_USERNAME,
    password: OS_PASSWORD,
    project_name: OS_PROJECT_NAME,
    domain_name: "Default",
  };
  const entry = { auth, region_name: "north" };
  shell.write("clouds.yaml", JSON.stringify({ clouds: { one: entry } }));
  const { stdout } = await init({}, "blue", "--yes", "--access", "10.0.0.0/8");
  expect(stdout).toContain('Next: export OS_CLIENT_CONFIG_FILE="$PWD"/clouds.yaml && npx talos-openstack apply ');
  expect(shell.read("blue/cluster.yaml")).toContain("openstack:\n  cloud: one #");
  shell.write("clouds.yaml", JSON.stringify({ clouds: { one: entry, two: entry } }));
  expect(await init({}, "green", "--yes")).toMatchObject({
    status: 1,
    stderr: "error: clouds.yaml has several clouds: one, two; select one with --cloud or OS_CLOUD\n",
  });
  expect(await init({}, "green", "--yes", "--cloud", "two", "--access", "10.0.0.0/8")).toMatchObject({ status: 0 });
});

test("init requires --region if the cloud has several regions, and writes it to the file", async () => {
  const buildService = (type: string) => ({
    type,
    endpoints: ["north", "south"].map((region_id) => ({ interface: "public", region_id, url: `${cloud.url}/${type}` })),
  });
  cloud.catalogue = ["compute", "network", "image", "identity"].map(buildService);
  const environment = { ...cloud.environment, OS_REGION_NAME: "" };
  expect(await init(environment, "blue", "--yes")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("the cloud has the regions north, south; select one with --region") as string,
  });
  expect(await init(environment, "blue", "--yes", "--region", "south", "--access", "10.0.0.0/8")).toMatchObject({
    status: 0,
  });
  expect(shell.read("blue/cluster.yaml")).toContain("openstack:\n  region: south\n");
});

test("init fails if the cloud cannot be queried, but succeeds with --offline", async () => {
  const environment = { ...cloud.environment, OS_AUTH_URL: `${cloud.url}/nowhere` };
  const { status, stderr } = await init(environment, "blue", "--yes");
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^error: the cloud cannot be queried: .*\n--offline/)]);
  expect(shell.exists("blue")).toBe(false);
  expect(await init(environment, "blue", "--yes", "--offline")).toMatchObject({ status: 0 });
});

test("init without a cloud warns, and writes a valid file with example values", async () => {
  const { status, stderr } = await init({}, "blue", "--yes", "--flavor", "b2-7");
  expect(status).toBe(0);
  expect(stderr).toMatch(/^There is no clouds\.yaml, and neither OS_CLOUD nor OS_AUTH_URL is set\.\nNames/);
  const { config } = loadConfig(shell.path("blue", "cluster.yaml"));
  expect([config.name, config.controlPlane.flavor]).toEqual(["blue", "b2-7"]);
});

test("init --offline needs no clouds.yaml, and accepts a file name as its argument", async () => {
  const environment = { OS_CLIENT_CONFIG_FILE: "nowhere.yaml" };
  expect(await init(environment, "blue.yaml", "--yes", "--offline")).toMatchObject({ status: 0 });
  expect(loadConfig(shell.path("blue.yaml")).config.name).toBe("blue");
});

test("init refuses to overwrite an existing cluster file", async () => {
  shell.write("cluster.yaml", "name: mine");
  const { status, stderr } = await init({}, "--yes");
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^error: cluster\.yaml exists already and stays/)]);
  expect(shell.read("cluster.yaml")).toBe("name: mine");
});

test("init without a load balancer warns, and writes one control plane instead of three", async () => {
  const { status, stderr } = await init({}, "blue", "--yes", "--load-balancer", "none", "--control-planes", "3");
  expect([status, stderr]).toEqual([0, expect.stringContaining("one control plane, not 3")]);
  expect(shell.read("blue/cluster.yaml")).toContain("count: 1");
});

test("init writes nothing if answers are invalid or missing", async () => {
  const refused = await init({}, "blue", "--yes", "--control-planes", "2");
  expect(refused).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("controlPlane.count: must be odd") as string,
  });
  expect(await init(cloud.environment, "blue", "--yes", "--flavor", "m1.larg")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('--flavor: there is no m1.larg; did you mean "m1.large"?') as string,
  });
  expect(await start({}, "blue")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("--yes accepts") as string,
  });
  expect(shell.exists("blue")).toBe(false);
});

test("init writes nothing if Ctrl-C is pressed at a prompt", async () => {
  const program = [join(ROOT, "bin", "run.mjs"), "bin/init.ts", "blue"];
  const child = spawn(process.execPath, program, { cwd: shell.directory, env: { HOME: shell.directory } });
  child.stderr.on("data", (output: Buffer) => {
    if (output.toString().includes("]: ")) child.kill("SIGINT");
  });
  expect(await new Promise((resolve) => child.on("close", resolve))).toBe(130);
  expect(shell.exists("blue")).toBe(false);
});

test("init without a key pair says how to create one, and chooses Octavia", async () => {
  cloud.answers.set("/compute/os-keypairs", { keypairs: [] });
  const { stderr } = await init(cloud.environment, "blue", "--yes", "--access", "10.0.0.0/8");
  expect(stderr).toContain("the cloud does not have yet: a key pair: openstack keypair create");
  expect(shell.read("blue/cluster.yaml")).toContain("kind: octavia");
});

describe("the files beside the cluster file", () => {
  test("init adds secrets and the state to .gitignore, and keeps existing lines", () => {
    shell.write(".gitignore", "/node_modules/\n*.bak");
    expect(ignoreSecrets(shell.directory)).toMatch(
      /^added to \S+\.gitignore: talosconfig\/, kubeconfigs\/, secrets\.yaml,/,
    );
    expect(shell.read(".gitignore")).toMatch(/^\/node_modules\/\n\*\.bak\ntalosconfig\/\n[^]*cdktf\.out\/\n$/);
    expect(ignoreSecrets(shell.directory)).toBeUndefined();
  });

  test("the repository's .gitignore already has every line that init would add", () => {
    const lines = readFileSync(join(ROOT, ".gitignore"), "utf8");
    shell.write(".gitignore", lines);
    expect(ignoreSecrets(shell.directory)).toBeUndefined();
  });

  test("init adds the commands to package.json as scripts, and keeps existing scripts", () => {
    writePackage(shell.directory, "blue");
    expect(JSON.parse(shell.read("package.json"))).toMatchObject({
      name: "blue",
      private: true,
      scripts: { synth: "talos-openstack synth", access: "talos-openstack access" },
      dependencies: { "talos-openstack": expect.stringMatching(/^\d/) as string },
    });
    shell.write("package.json", '{\n    "name": "mine", "scripts": { "synth": "make" } }');
    expect(writePackage(shell.directory, "blue")).toMatch(/package\.json: .*preflight, .*status, .* talos-openstack$/);
    expect(shell.read("package.json")).toMatch(/^{\n {4}"name"/);
    expect(writePackage(shell.directory, "blue")).toBeUndefined();
    expect(JSON.parse(shell.read("package.json"))).toMatchObject({ name: "mine", scripts: { synth: "make" } });
  });
});
