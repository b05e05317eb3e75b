import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { TerraformLocal, TerraformStack, Testing } from "cdktf";
import { parse } from "yaml";
import { good } from "../__tests__/config/good";
import { resolveTestConfig, createClusterStack } from "../__tests__/support/synth";
import { getVersionContract, NEW_CLUSTERS } from "../constructs/config/releases";
import { escapeJson, escapeTemplate } from "../constructs/core/escape";
import { resolveTokens } from "../constructs/core/expression";
import { toNativeValue } from "../constructs/core/native";
import { buildCinderCsi, buildCloudController, buildVolumeClasses } from "../constructs/machine/cloud-provider";
import { buildEtcdBackup } from "../constructs/machine/etcd-backup";
import { parseList, parseTable } from "../constructs/talos/tables";
import { render } from "../runtime/node/render";
import { loadHostileFile } from "./hcl/hostile-files";

/** The stack of the file with all texts as values, or as keys, that are accepted there. */
function synthHostileStack(what: "values" | "keys") {
  const { accepted, loaded } = loadHostileFile(what);
  return { accepted, json: Testing.synth(createClusterStack(loaded)) };
}

/** What OpenTofu makes of a text without expressions. */
const unescapeTemplate = (text: string): string => text.replace(/([$%])\1\{/g, "$1{");

let directory: string;
let values: ReturnType<typeof synthHostileStack>;
let keys: typeof values;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "hostile-"));
  values = synthHostileStack("values");
  keys = synthHostileStack("keys");
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

test("OpenTofu reads hostile strings from the cluster file literally, and evaluates none of them", () => {
  const written = new Set<string>();
  for (const { accepted, json } of [values, keys]) {
    for (const text of accepted.values()) written.add(escapeTemplate(text));
    JSON.parse(json, (key, value: unknown) => {
      for (const text of [key, value]) if (typeof text === "string") written.add(text);
      return value;
    });
  }
  // Texts with expressions of the program need its resources; the rest is what the file has said.
  const plain = [...written].filter((text) => !/(?<!\$)\$\{|(?<!%)%\{/.test(text));
  const numbers = Object.fromEntries(plain.map((text) => [text, 1]));
  const module = {
    output: {
      values: { value: plain },
      keys: { value: numbers },
      // The inputs of steps are written in OpenTofu's own language.
      native: { value: `\${${toNativeValue([plain, numbers])}}` },
    },
  };
  writeFileSync(join(directory, "main.tf.json"), JSON.stringify(module));
  const tofu = (...args: string[]) =>
    execFileSync("tofu", args, { cwd: directory, encoding: "utf8", maxBuffer: 2 ** 28 });
  tofu("init", "-input=false");
  tofu("apply", "-input=false", "-auto-approve");
  const read = JSON.parse(tofu("output", "-json")) as {
    values: { value: string[] };
    keys: { value: Record<string, number> };
    native: { value: [string[], Record<string, number>] };
  };
  const desired = plain.map(unescapeTemplate);
  expect(read.values.value).toEqual(desired);
  expect(Object.keys(read.keys.value).sort()).toEqual([...new Set(desired)].sort());
  expect(read.native.value).toEqual([read.values.value, read.keys.value]);
  expect(desired.filter((text) => /[$%]\{/.test(text)).length).toBeGreaterThan(10);
  expect(read.values.value.filter((text) => text.trim() === hostname())).toEqual([]);
});

/** What OpenTofu makes of a value of a stack, written as the input of a step is. */
function evaluate(build: (stack: TerraformStack) => unknown): unknown {
  const stack = new TerraformStack(Testing.app(), "test");
  const value = `\${jsonencode(${toNativeValue(resolveTokens(stack, build(stack)))})}`;
  const { locals } = JSON.parse(Testing.synth(stack)) as { readonly locals?: object };
  const cwd = mkdtempSync(join(directory, "value-"));
  writeFileSync(join(cwd, "main.tf.json"), JSON.stringify({ locals, output: { value: { value } } }));
  execFileSync("tofu", ["apply", "-input=false", "-auto-approve"], { cwd, stdio: "ignore" });
  return JSON.parse(execFileSync("tofu", ["output", "-raw", "value"], { cwd, encoding: "utf8" }));
}

test("OpenTofu passes the Kubernetes objects of the cloud provider and the backup to their steps unchanged", () => {
  const s3 = { bucket: "backups", credentialsFile: "backup.ini" };
  const access = { ...good.access, nodePorts: ["10.0.0.0/24"] };
  const cluster = resolveTestConfig({
    access,
    cloudProvider: { loadBalancers: {}, volumes: {} },
    backup: { etcd: { s3 } },
  });
  const objects = [buildCloudController, buildCinderCsi, buildVolumeClasses, buildEtcdBackup].flatMap((build) =>
    build(cluster),
  );
  expect(objects.length).toBeGreaterThan(20);
  expect(evaluate(() => objects.map(escapeJson))).toEqual(objects);
});

test("OpenTofu parses the tables of deprecated constructs when they hold tokens, and evaluates none of their text", () => {
  const parsed = evaluate((stack) => {
    const toToken = (id: string, text: string) => new TerraformLocal(stack, id, text).asString;
    return [
      parseTable("interfaces", toToken("a", "address 10.0.0.5\nfurther fa:16:01\nshared fa:16:02 10.0.0.9")),
      parseTable("volumes", `data xfs ${toToken("b", "6f0f")}\ncache ext4 77`),
      parseTable("zones", toToken("c", "w-2 Rack 7")),
      parseList("\n", toToken("d", '{"a":"x\\ny $${z}"}\n{"b":1}')),
      parseList(" ", toToken("e", "")),
    ];
  });
  expect(parsed).toEqual([
    [
      { kind: "address", macAddress: null, address: "10.0.0.5" },
      { kind: "further", macAddress: "fa:16:01", address: null },
      { kind: "shared", macAddress: "fa:16:02", address: "10.0.0.9" },
    ],
    [
      { name: "data", filesystem: "xfs", id: "6f0f" },
      { name: "cache", filesystem: "ext4", id: "77" },
    ],
    [{ name: "w-2", zone: "Rack 7" }],
    ['{"a":"x\\ny ${z}"}', '{"b":1}'],
    [],
  ]);
});

test("talosctl copies hostile strings from a patch into the machine config unchanged", async () => {
  const secrets = join(directory, "secrets.yaml");
  execFileSync("talosctl", ["gen", "secrets", "--output-file", secrets]);
  const { locals } = JSON.parse(values.json) as { readonly locals: Readonly<Record<string, readonly string[]>> };
  const patches = Object.entries(locals).find(([name]) => name.includes("role-patches-worker"))?.[1] ?? [];
  const rendered = await render({
    node: "full-storage-0",
    machineType: "worker",
    cluster: "full",
    endpoint: "full.example.org",
    endpointAddresses: [],
    sans: ["full.example.org"],
    kubernetesVersion: NEW_CLUSTERS.kubernetes,
    contract: getVersionContract(NEW_CLUSTERS.talos),
    secrets,
    rolePatches: patches.map(unescapeTemplate),
    nodePatches: [],
    secretPatches: [],
    pinnedManifests: [],
    volumes: [],
    ownAddresses: [],
    interfaces: [],
    images: [],
    registryCredentials: [],
    encryptsDisks: false,

    blocksMetadata: false,
    maxBytes: 1000000,
  });
  const { machine } = parse(rendered.split("\n---\n")[0] ?? "") as {
    machine: { env: Record<string, string> };
  };
  // Talos writes YAML 1.1, where a line separator breaks lines; what reads it here knows 1.2 only.
  const dropLineSeparators = (all: readonly string[]) => all.filter((text) => !/^a\s*b$/.test(text)).sort();
  const written = [...values.accepted].flatMap(([{ name }, text]) => (name.startsWith("patches.") ? [text] : []));
  expect(written.length).toBeGreaterThan(30);
  expect(dropLineSeparators(Object.values(machine.env).filter((text) => text !== "as before"))).toEqual(
    dropLineSeparators(written),
  );
  expect(existsSync(join(directory, "canary"))).toBe(false);
});
