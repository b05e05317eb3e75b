import { MachineConfigs } from "../../constructs/talos/machine-configs";
import { TalosSecrets } from "../../constructs/talos/talos-secrets";
import { pool } from "../support/clusters";
import { all, config, inputOf, only, readLocal, type StackJson, synth } from "../support/synth";

function machineConfigs(node?: string) {
  const cluster = config({ workers: { controlplane: pool(), general: pool({ labels: { "example.org/a": "b" } }) } });
  return synth((stack) => {
    const directory = "talosconfig";
    const secrets = new TalosSecrets(stack, "secrets", { cluster: "demo", directory, contract: "v1.13" });
    const made = new MachineConfigs(stack, "configs", {
      config: cluster,
      secrets,
      endpointHost: "demo.k8s.example.org",
      endpointAddresses: [],
      certificateNames: ["192.0.2.10", "demo.k8s.example.org"],
      nodes: () => [],
      directory,
    });
    if (node !== undefined) made.of(node);
  });
}

/** What the apply is told to render the config of a node. */
const told = (json: StackJson, node: string) =>
  inputOf(only(json, "null_resource", `configs_${node}`), "render-machine-config");

test("there is one for each node, also of a pool that is called like a role", () => {
  const names = Object.keys(all(machineConfigs(), "null_resource")).filter((name) => name.startsWith("configs_"));
  expect(names).toHaveLength(7);
});

test("certificates carry the names and addresses that were given", () => {
  const json = machineConfigs();
  expect(readLocal(json, told(json, "general_0").sans)).toEqual(["192.0.2.10", "demo.k8s.example.org"]);
});

test("what the nodes of a role share stands in the JSON once", () => {
  const json = machineConfigs();
  const shared = Object.keys(json.locals ?? {}).filter((name) => name.includes("role-patches"));
  expect(shared).toHaveLength(2);
  for (const node of ["general_0", "general_1", "controlplane_0"]) {
    const worker = shared.find((name) => name.includes("worker")) ?? "";
    expect(told(json, node).rolePatches).toBe(`\${local.${worker}}`);
  }
});

test("what is a pool's own reaches its nodes only", () => {
  const json = machineConfigs();
  expect(told(json, "general_1").nodePatches.join()).toContain('"nodeLabels":{"example.org/a":"b"}');
  expect(told(json, "controlplane_1").nodePatches.join()).not.toContain("nodeLabels");
});

test("fails when asked for a node that the cluster has not", () => {
  expect(() => machineConfigs("demo-general-2")).toThrow("the cluster has no node demo-general-2");
});
