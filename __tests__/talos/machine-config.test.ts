import { type TerraformStack, TerraformVariable } from "cdktf";
import type { MachineConfigProps } from "../../constructs/talos/machine-config";
import { deprecatedMachineConfig } from "../support/api";
import { inputOf, only, resolve, type StackJson, synth } from "../support/synth";

function machineConfig(
  changes: Partial<MachineConfigProps> = {},
  directoryOf: (stack: TerraformStack) => string = () => "talosconfig/demo",
): { json: StackJson; userData: string } {
  let userData: unknown;
  const json = synth((stack) => {
    const directory = directoryOf(stack);
    const made = deprecatedMachineConfig(stack, { directory, ...changes });
    userData = resolve(stack, made.userData);
  });
  return { json, userData: userData as string };
}

const rendered = (changes: Partial<MachineConfigProps> = {}) =>
  only(machineConfig(changes).json, "null_resource", "config");
const triggers = (changes: Partial<MachineConfigProps> = {}) => rendered(changes)["triggers"];
const told = (changes: Partial<MachineConfigProps> = {}) => inputOf(rendered(changes), "render-machine-config");

test("files with passwords are a trigger by their names, and only when there are some", () => {
  expect(triggers({ secretPatches: ["../keys.yaml"] })).not.toEqual(triggers());
  expect(JSON.stringify(rendered({ secretPatches: ["../keys.yaml"] })["triggers"])).not.toContain("keys.yaml");
});

// Of a cluster that lives, a default that is new changes no plan.
test("what becomes of the metadata service is a trigger only when the file says it", () => {
  expect(triggers({ blocksMetadata: false })).toEqual(triggers({ blocksMetadata: true }));
  expect(triggers({ metadataService: "blocked" })).not.toEqual(triggers());
  expect(triggers({ metadataService: "open" })).not.toEqual(triggers({ metadataService: "blocked" }));
});

test("what Talos is told of a node in several networks is a trigger, and only there", () => {
  const interfaces = "address 10.0.0.5\nfurther fa:16:3e:00:00:01";
  expect(triggers({ interfaces })).toMatchObject({ interfaces });
  expect(told({ interfaces }).interfaces).toEqual([{ kind: "address", address: "10.0.0.5" }, { kind: "further", macAddress: "fa:16:3e:00:00:01" }]);
  expect(triggers()).not.toHaveProperty("interfaces");
  expect(told().interfaces).toEqual([]);
});

// Of a cluster that lives, no node is rendered anew because this program has learned to tell it.
test("a node's own address is no trigger, and a config goes with the port that the address belongs to", () => {
  const own = { ownAddress: "kubelet 10.0.0.20", portId: "${openstack_networking_port_v2.port.id}" };
  expect(triggers(own)).toEqual(triggers());
  expect(told(own).ownAddresses).toEqual([{ component: "kubelet", address: "10.0.0.20" }]);
  expect(rendered(own)["lifecycle"]).toEqual({ replace_triggered_by: ["openstack_networking_port_v2.port.id"] });
});

test("images of Kubernetes are a trigger only when the file names them", () => {
  const kubernetesImages = "kubelet registry.example.org/kubelet";
  expect(triggers({ kubernetesImages })).not.toEqual(triggers());
  expect(told({ kubernetesImages }).images).toEqual([{ component: "kubelet", image: "registry.example.org/kubelet" }]);
  expect(told().images).toEqual([]);
});

test("data volumes that Talos mounts are a trigger only when there are some", () => {
  expect(triggers()).not.toHaveProperty("volumes");
  expect(triggers({ volumes: "data xfs 6f0f" })).toMatchObject({ volumes: "data xfs 6f0f" });
});

test("a manifest that is pinned is a trigger, by its SHA-256", () => {
  const pinned = (sum: string) => triggers({ pinnedManifests: `${sum} https://example.org/a.yaml` });
  expect(pinned("1")).not.toEqual(triggers());
  expect(pinned("1")).not.toEqual(pinned("2"));
});

describe("user data", () => {
  test("is the file, compressed, unknown while planning so that no plan holds it", () => {
    expect(machineConfig().userData).toMatch(
      /^\$\{base64gzip\(file\(.*format\("%s\/nodes\/demo-general-0\.yaml%s", "talosconfig\/demo", substr\(timestamp\(\), 0, 0\)\)/,
    );
  });

  test("takes a directory that is a variable", () => {
    const { userData } = machineConfig({}, (stack) => new TerraformVariable(stack, "dir", {}).stringValue);
    expect(userData).toContain('format("%s/nodes/demo-general-0.yaml%s", var.dir, substr(timestamp(), 0, 0))');
  });

  test("says what to do when the file is missing", () => {
    expect(machineConfig().userData).toContain("is missing on this machine: restore secrets.yaml");
  });

  test("every read of the file is deferred", () => {
    const { userData } = machineConfig();
    const paths = userData.match(/demo-general-0\.yaml%s"[^)]*timestamp\(\)/g) ?? [];
    expect(paths).toHaveLength((userData.match(/demo-general-0\.yaml%s/g) ?? []).length);
  });
});

describe("the config is rendered again", () => {
  test.each<[string, Partial<MachineConfigProps>]>([
    ["the cluster's name", { cluster: "other" }],
    ["the endpoint", { endpointHost: "other.example.org" }],
    ["a name in the certificates", { additionalSans: ["192.0.2.11"] }],
    ["the Kubernetes version", { kubernetesVersion: "v1.36.4" }],
    ["the contract", { contract: "v1.12" }],
    ["a patch of the role", { rolePatchesHash: "def" }],
    ["a patch of the node", { patches: [{ machine: { env: { A: "c" } } }] }],
    ["number of patches", { patches: [] }],
    ["the number of its server", { generation: { node: 1 } }],
  ])("for another %s", (_name, changes) => {
    expect(triggers(changes)).not.toEqual(triggers());
  });

  test("not for the same", () => {
    expect(triggers()).toEqual(triggers());
  });

  // A machine without the files, such as a fresh runner, must see no difference.
  test("not for what is on this machine's disk", () => {
    expect(JSON.stringify(triggers())).not.toMatch(/file|sha|md5|timestamp|exists|nodes\//);
  });

  test("for another address of the API, by which nodes reach it", () => {
    expect(triggers()).toMatchObject({ endpoint: "10.0.0.10" });
    expect(triggers({ endpointAddress: "10.0.0.11" })).toMatchObject({ endpoint: "10.0.0.11" });
  });

  test("and a plan shows a hash of the patches, not their text", () => {
    expect(JSON.stringify(triggers())).not.toContain("machine");
  });
});

describe("the step", () => {
  test("writes the file that the user data reads", () => {
    expect(told().output).toBe("talosconfig/demo/nodes/demo-general-0.yaml");
  });

  test("knows what the config is made of", () => {
    expect(told()).toMatchObject({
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

  test("waits for the secrets", () => {
    expect(rendered()["depends_on"]).toEqual([expect.stringMatching(/^null_resource\.secrets_/)]);
  });
});

test("patches are lines of JSON, one each, literal text escaped", () => {
  expect(told({ patches: [{ a: "one\ntwo" }, { b: "${c}" }] }).nodePatches).toEqual(['{"a":"one\\ntwo"}', '{"b":"$${c}"}']);
});
