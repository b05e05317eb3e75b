import { MachineConfigs } from "../../constructs/talos/machine-configs";
import { TalosSecrets } from "../../constructs/talos/talos-secrets";
import { buildPool } from "../support/clusters";
import { findAll, resolveTestConfig, getStepInput, findOnly, readLocal, type StackJson, synth } from "../support/synth";

function synthMachineConfigs(node?: string) {
  const cluster = resolveTestConfig({
    workers: { controlplane: buildPool(), general: buildPool({ labels: { "example.org/a": "b" } }) },
  });
  return synth((stack) => {
    const directory = "talosconfig";
    const secrets = new TalosSecrets(stack, "secrets", { cluster: "demo", directory, contract: "v1.13" });
    const made = new MachineConfigs(stack, "configs", {
      config: cluster,
      secrets,
      endpointHost: "demo.k8s.example.org",
      endpointAddresses: [],
      certificateNames: ["192.0.2.10", "demo.k8s.example.org"],
      listNodes: () => [],
      directory,
    });
    if (node !== undefined) made.getConfig(node);
  });
}

/** The input of the step that renders a node's config. */
const getRenderInput = (json: StackJson, node: string) =>
  getStepInput(findOnly(json, "null_resource", `configs_${node}`), "render-machine-config");

test("each node gets a machine config, even in a pool named controlplane", () => {
  const names = Object.keys(findAll(synthMachineConfigs(), "null_resource")).filter((name) =>
    name.startsWith("configs_"),
  );
  expect(names).toHaveLength(7);
});

test("certificateNames become the SANs of a machine config", () => {
  const json = synthMachineConfigs();
  expect(readLocal(json, getRenderInput(json, "general_0").sans)).toEqual(["192.0.2.10", "demo.k8s.example.org"]);
});

test("the patches of a role appear in the JSON once, as a local that its nodes share", () => {
  const json = synthMachineConfigs();
  const shared = Object.keys(json.locals ?? {}).filter((name) => name.includes("role-patches"));
  expect(shared).toHaveLength(2);
  for (const node of ["general_0", "general_1", "controlplane_0"]) {
    const worker = shared.find((name) => name.includes("worker")) ?? "";
    expect(getRenderInput(json, node).rolePatches).toBe(`\${local.${worker}}`);
  }
});

test("a pool's labels appear only in the patches of its own nodes", () => {
  const json = synthMachineConfigs();
  expect(getRenderInput(json, "general_1").nodePatches.join()).toContain('"nodeLabels":{"example.org/a":"b"}');
  expect(getRenderInput(json, "controlplane_1").nodePatches.join()).not.toContain("nodeLabels");
});

test("MachineConfigs.of throws for an unknown node", () => {
  expect(() => synthMachineConfigs("demo-general-2")).toThrow("the cluster has no node demo-general-2");
});
