import { type TerraformStack, TerraformVariable } from "cdktf";
import type { MachineConfigProps } from "../../constructs/talos/machine-config";
import { createDeprecatedMachineConfig } from "../support/api";
import { getStepInput, findOnly, resolve, type StackJson, synth } from "../support/synth";

function synthMachineConfig(
  changes: Partial<MachineConfigProps> = {},
  getDirectory: (stack: TerraformStack) => string = () => "talosconfig/demo",
): { json: StackJson; userData: string } {
  let userData: unknown;
  const json = synth((stack) => {
    const directory = getDirectory(stack);
    const made = createDeprecatedMachineConfig(stack, { directory, ...changes });
    userData = resolve(stack, made.userData);
  });
  return { json, userData: userData as string };
}

const synthResource = (changes: Partial<MachineConfigProps> = {}) =>
  findOnly(synthMachineConfig(changes).json, "null_resource", "config");
const synthTriggers = (changes: Partial<MachineConfigProps> = {}) => synthResource(changes)["triggers"];
const synthStepInput = (changes: Partial<MachineConfigProps> = {}) =>
  getStepInput(synthResource(changes), "render-machine-config");

test("secret patch files change a machine config's triggers, which do not show their names", () => {
  expect(synthTriggers({ secretPatches: ["../keys.yaml"] })).not.toEqual(synthTriggers());
  expect(JSON.stringify(synthResource({ secretPatches: ["../keys.yaml"] })["triggers"])).not.toContain("keys.yaml");
});

// A new default must not change the plan of an existing cluster.
test("the metadata service key triggers a new machine config only when it is set explicitly", () => {
  expect(synthTriggers({ blocksMetadata: false })).toEqual(synthTriggers({ blocksMetadata: true }));
  expect(synthTriggers({ metadataService: "blocked" })).not.toEqual(synthTriggers());
  expect(synthTriggers({ metadataService: "open" })).not.toEqual(synthTriggers({ metadataService: "blocked" }));
});

test("interfaces are a machine config trigger only for a node in several networks", () => {
  const interfaces = "address 10.0.0.5\nfurther fa:16:3e:00:00:01";
  expect(synthTriggers({ interfaces })).toMatchObject({ interfaces });
  expect(synthStepInput({ interfaces }).interfaces).toEqual([
    { kind: "address", address: "10.0.0.5" },
    { kind: "further", macAddress: "fa:16:3e:00:00:01" },
  ]);
  expect(synthTriggers()).not.toHaveProperty("interfaces");
  expect(synthStepInput().interfaces).toEqual([]);
});

// Adding this input must not render the configs of an existing cluster again.
test("a machine config is rendered again when the node's port is replaced, not when ownAddress changes", () => {
  const own = { ownAddress: "kubelet 10.0.0.20", portId: "${openstack_networking_port_v2.port.id}" };
  expect(synthTriggers(own)).toEqual(synthTriggers());
  expect(synthStepInput(own).ownAddresses).toEqual([{ component: "kubelet", address: "10.0.0.20" }]);
  expect(synthResource(own)["lifecycle"]).toEqual({ replace_triggered_by: ["openstack_networking_port_v2.port.id"] });
});

test("custom Kubernetes images trigger a new machine config and are passed to the step", () => {
  const kubernetesImages = "kubelet registry.example.org/kubelet";
  expect(synthTriggers({ kubernetesImages })).not.toEqual(synthTriggers());
  expect(synthStepInput({ kubernetesImages }).images).toEqual([
    { component: "kubelet", image: "registry.example.org/kubelet" },
  ]);
  expect(synthStepInput().images).toEqual([]);
});

test("mounted data volumes are a machine config trigger only when there are any", () => {
  expect(synthTriggers()).not.toHaveProperty("volumes");
  expect(synthTriggers({ volumes: "data xfs 6f0f" })).toMatchObject({ volumes: "data xfs 6f0f" });
});

test("a pinned manifest's SHA-256 is a machine config trigger", () => {
  const pinned = (sum: string) => synthTriggers({ pinnedManifests: `${sum} https://example.org/a.yaml` });
  expect(pinned("1")).not.toEqual(synthTriggers());
  expect(pinned("1")).not.toEqual(pinned("2"));
});

describe("user data", () => {
  test("user data is the gzipped machine config, read during the apply so that no plan contains it", () => {
    expect(synthMachineConfig().userData).toMatch(
      /^\$\{base64gzip\(file\(.*format\("%s\/nodes\/demo-general-0\.yaml%s", "talosconfig\/demo", substr\(timestamp\(\), 0, 0\)\)/,
    );
  });

  test("the directory in the user data expression can be a variable", () => {
    const { userData } = synthMachineConfig({}, (stack) => new TerraformVariable(stack, "dir", {}).stringValue);
    expect(userData).toContain('format("%s/nodes/demo-general-0.yaml%s", var.dir, substr(timestamp(), 0, 0))');
  });

  test("the user data expression has advice for a missing machine config file", () => {
    expect(synthMachineConfig().userData).toContain("is missing on this machine: restore secrets.yaml");
  });

  test("every read of the machine config file is deferred to the apply", () => {
    const { userData } = synthMachineConfig();
    const paths = userData.match(/demo-general-0\.yaml%s"[^)]*timestamp\(\)/g) ?? [];
    expect(paths).toHaveLength((userData.match(/demo-general-0\.yaml%s/g) ?? []).length);
  });
});

describe("the triggers of a machine config", () => {
  test.each<[string, Partial<MachineConfigProps>]>([
    ["the cluster's name", { cluster: "other" }],
    ["the endpoint", { endpointHost: "other.example.org" }],
    ["a name in the certificates", { additionalSans: ["192.0.2.11"] }],
    ["the Kubernetes version", { kubernetesVersion: "v1.36.4" }],
    ["the contract", { contract: "v1.12" }],
    ["a patch of the role", { rolePatchesHash: "def" }],
    ["a patch of the node", { patches: [{ machine: { env: { A: "c" } } }] }],
    ["the number of patches", { patches: [] }],
    ["the replace number of the server", { generation: { node: 1 } }],
  ])("a machine config is rendered again after a change to %s", (_name, changes) => {
    expect(synthTriggers(changes)).not.toEqual(synthTriggers());
  });

  test("a machine config's triggers are identical for the same input", () => {
    expect(synthTriggers()).toEqual(synthTriggers());
  });

  // A machine without the files, such as a fresh runner, must see no difference.
  test("a machine config's triggers do not depend on local files", () => {
    expect(JSON.stringify(synthTriggers())).not.toMatch(/file|sha|md5|timestamp|exists|nodes\//);
  });

  test("a machine config is rendered again when the endpoint's address changes", () => {
    expect(synthTriggers()).toMatchObject({ endpoint: "10.0.0.10" });
    expect(synthTriggers({ endpointAddress: "10.0.0.11" })).toMatchObject({ endpoint: "10.0.0.11" });
  });

  test("a machine config's triggers do not contain the text of its patches", () => {
    expect(JSON.stringify(synthTriggers())).not.toContain("machine");
  });
});

describe("the step", () => {
  test("the render step writes the file that the user data reads", () => {
    expect(synthStepInput().output).toBe("talosconfig/demo/nodes/demo-general-0.yaml");
  });

  test("the render step gets all inputs of the machine config", () => {
    expect(synthStepInput()).toMatchObject({
      node: "demo-general-0",
      cluster: "demo",
      endpoint: "demo.example.org",
      endpointAddresses: ["10.0.0.10"],
      sans: ["192.0.2.10", "demo.example.org"],
      kubernetesVersion: "v1.36.3",
      contract: "v1.13",
      machineType: "worker",
      secrets: "talosconfig/demo/secrets.yaml",
      rolePatches: ['{"machine":{"type":"worker"}}'],
      nodePatches: ['{"machine":{"env":{"A":"b"}}}'],
      secretPatches: [],
      pinnedManifests: [],
      volumes: [],
      registryCredentials: [],
      encryptsDisks: false,
      blocksMetadata: true,
      maxBytes: 65535,
    });
  });

  test("the render step depends on the secrets", () => {
    expect(synthResource()["depends_on"]).toEqual([expect.stringMatching(/^null_resource\.secrets_/)]);
  });
});

test("each patch reaches the step as one line of JSON, with template sequences escaped", () => {
  expect(synthStepInput({ patches: [{ a: "one\ntwo" }, { b: "${c}" }] }).nodePatches).toEqual([
    '{"a":"one\\ntwo"}',
    '{"b":"$${c}"}',
  ]);
});
