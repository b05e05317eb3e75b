/** Patches in the shapes of Talos' manuals, through the steps of an apply and the real talosctl. Needs no cluster. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadCase, PATCH_CASES, type Patched } from "../__tests__/support/patch-cases";
import { listPatchedNodes } from "../constructs/config/rules/patch-order";
import { buildNodeInput, type NodeValues } from "../constructs/machine/node-input";
import { buildSamples } from "../constructs/machine/samples";
import { removeWorkDir } from "../runtime/files";
import { parseConfigDocuments } from "../runtime/node/differences";
import { validatePatches } from "../runtime/node/validate-patches";
import { renderMachineConfig } from "../steps/machine-config";

const directory = mkdtempSync(join(tmpdir(), "patches-"));
const secrets = join(directory, "secrets.yaml");

beforeAll(() => {
  execFileSync("talosctl", ["gen", "secrets", "--talos-version", "v1.13", "--output-file", secrets]);
  writeFileSync(join(directory, "login"), "ops:example\n");
  // The step reports each config that it renders.
  jest.spyOn(process.stdout, "write").mockReturnValue(true);
});
afterAll(() => {
  jest.restoreAllMocks();
  removeWorkDir();
  rmSync(directory, { recursive: true });
});

/** Validated configs of a control plane and a worker; the step fails if talosctl refuses one. */
async function renderConfigs(patched: Patched): Promise<readonly string[]> {
  const config = loadCase(patched, directory);
  const output = join(directory, "node.yaml");
  const configs: string[] = [];
  const addresses = { address: "192.0.2.1", endpointAddresses: ["192.0.2.1"], macAddress: "fa:16:3e:00:00:01" };
  const values: NodeValues = {
    ...addresses,
    endpoint: config.fqdn,
    sans: [config.fqdn],
    secrets,
    getMacAddress: () => addresses.macAddress,
    getVolumeId: () => "00000000-0000-4000-8000-000000000000",
  };
  for (const { pool, node } of listPatchedNodes(config)) {
    await renderMachineConfig({ ...buildNodeInput(config, [pool, node], values), output });
    configs.push(readFileSync(output, "utf8"));
  }
  return configs;
}

async function listPatchErrors(patched: Patched): Promise<readonly string[]> {
  const found = await validatePatches(buildSamples(loadCase(patched, directory)));
  return found.map(({ text, remedy }) => `${text}; ${remedy}`.replace(`${directory}/`, ""));
}

test.each(PATCH_CASES.filter(([, { then }]) => then === undefined))(
  "the rendered machine configs are as expected for %s",
  async (_, patched) => {
    expect.hasAssertions();
    const configs = await renderConfigs(patched);
    for (const [i, role] of (["control plane", "worker"] as const).entries()) {
      const config = configs[i] ?? "";
      const [holds, lacks] = [patched[`${role} holds`], patched[`${role} lacks`]];
      for (const part of [patched[`${role} has`] ?? []].flat()) {
        expect(parseConfigDocuments(config)[[part["kind"], part["name"]].filter(Boolean).join(" ")]).toMatchObject(
          part,
        );
      }
      if (holds !== undefined) expect(config.includes(holds)).toBe(true);
      if (lacks !== undefined) expect(config.includes(lacks)).toBe(false);
    }
  },
);

test.each(PATCH_CASES.filter(([, { invalid }]) => invalid !== undefined))(
  "talosctl refuses %s, and the error names the line in cluster.yaml",
  async (_, patched) => {
    const found = await listPatchErrors(patched);
    expect(found.join("\n")).toContain(patched.invalid);
    for (const text of found)
      expect(text).toMatch(/^cluster\.yaml:\d+ \(patches\.\w+\[\d\]\): talosctl refuses this patch for demo-/);
  },
);

const advised = PATCH_CASES.flatMap(([title, { then }]) => (then === undefined ? [] : [[title, then] as const]));

// Many pieces of advice end in the same file.
test.each(
  advised.filter(
    ([, then], i) => advised.findIndex(([, other]) => JSON.stringify(other) === JSON.stringify(then)) === i,
  ),
)("following the error's advice for %s gives valid machine configs", async (_, then) => {
  expect(await renderConfigs(then)).toHaveLength(2);
});

test("each error in a patch file is reported with its line, and a secret patch's content is not printed", async () => {
  const documents = [
    "machine: { sysctls: { vm.swappiness: '10' } }",
    "machine: { nodeLabels: { example.org/card: Model 40 } }",
    "{ apiVersion: v1alpha1, kind: KubeletConfig, config: { port: 1 } }",
    "{ apiVersion: v1alpha1, kind: FilesystemTrimConfig, interval: 7d }",
  ];
  writeFileSync(join(directory, "four.yaml"), documents.join("\n---\n"));
  writeFileSync(join(directory, "secret.yaml"), "machine: { nodeLabels: { token: hunter 2 } }\n");
  const found = await listPatchErrors({ file: { patches: { global: ["four.yaml"], secret: ["secret.yaml"] } } });
  expect(found.map((text) => text.split(": ")[0]).sort()).toEqual([
    "four.yaml:3",
    "four.yaml:5",
    "four.yaml:7",
    "secret.yaml",
  ]);
  expect(found.join()).not.toContain("hunter");
});

test("talosctl accepts partial patches that complete each other or a volume from the cluster file", async () => {
  const cases = PATCH_CASES.filter(([title]) => /later patch completes|a volume of the file/.test(title));
  expect(await Promise.all(cases.map(([, patched]) => listPatchErrors(patched)))).toEqual([[], []]);
});

test("a secret patch adds a passphrase to a data volume, and the volume keeps its disk selector", async () => {
  const encryption = { provider: "luks2", keys: [{ slot: 0, static: { passphrase: "0123: yes" } }] };
  const patch = { apiVersion: "v1alpha1", kind: "UserVolumeConfig", name: "data", encryption };
  writeFileSync(join(directory, "passphrase.yaml"), JSON.stringify(patch));
  const pool = { count: 1, flavor: "m1.large", volumes: [{ name: "data", sizeGiB: 10, filesystem: "xfs" }] };
  const file = { controlPlane: pool, workers: { general: pool }, patches: { secret: ["passphrase.yaml"] } };
  const configs = await renderConfigs({ file });
  const provisioning = { diskSelector: { match: expect.stringContaining("disk.serial") as unknown } };
  expect(configs.map((config) => parseConfigDocuments(config)["UserVolumeConfig data"])).toMatchObject([
    { encryption, provisioning },
    { encryption, provisioning },
  ]);
  expect(await listPatchErrors({ file })).toEqual([]);
});
