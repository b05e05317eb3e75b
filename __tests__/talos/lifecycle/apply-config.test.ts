import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { buildRolePatches } from "../../../constructs/machine/role-patches";
import { resolveTalosRelease } from "../../../constructs/machine/talos-release";
import { ApplyConfig } from "../../../constructs/talos/lifecycle/apply-config";
import { fingerprint } from "../../../runtime/common/text";
import { createClusterApi, createDeprecatedMachineConfig, createTestNode } from "../../support/api";
import { buildPool } from "../../support/clusters";
import { resolveTestConfig, getStepInput, findOnly, synth } from "../../support/synth";

function synthApplyConfig(changes: Partial<ClusterFile> = {}, allowReboots = false) {
  const cluster = resolveTestConfig({ workers: { general: buildPool() }, ...changes });
  const json = synth((stack) => {
    const worker = createTestNode("general", 0);
    const machineConfig = createDeprecatedMachineConfig(stack, {
      endpointHost: "api.example.org",
      endpointAddress: "",
      kubernetesVersion: cluster.kubernetes.version,
      rolePatchesHash: fingerprint(JSON.stringify(buildRolePatches(cluster, "worker"))),
    });
    new ApplyConfig(machineConfig, "applied", {
      api: createClusterApi(stack, [createTestNode("control-plane", 0), worker]),
      node: worker,
      machineConfig,
      release: resolveTalosRelease(cluster, cluster.image),
      allowReboots,
      drainSeconds: 7,
      timeoutSeconds: 5,
      dependsOn: [new Resource(stack, "ready")],
    });
  });
  return findOnly(json, "null_resource", "config_applied");
}

test("ApplyConfig's resource sits beside the machine config and has the given dependencies", () => {
  expect(synthApplyConfig()["depends_on"]).toEqual(["null_resource.ready"]);
});

test("ApplyConfig runs again only when a patch for its own node changes", () => {
  const patch = [{ machine: { env: { A: "b" } } }];
  expect(synthApplyConfig({ patches: { worker: patch } })["triggers"]).not.toEqual(synthApplyConfig()["triggers"]);
  expect(synthApplyConfig({ patches: { controlPlane: patch } })["triggers"]).toEqual(synthApplyConfig()["triggers"]);
});

test("ApplyConfig upgrades Talos when the cluster file sets a version, not when the default changes", () => {
  expect(Object.keys(synthApplyConfig()["triggers"] as object)).toEqual(["inputs", "sans", "server"]);
  expect(synthApplyConfig({ talos: { version: "v1.13.8" }, image: { schematic: {} } })["triggers"]).toMatchObject({
    talos: "v1.13.8",
    schematic: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
  });
});

test("ApplyConfig does not run again when the Kubernetes version changes", () => {
  const triggers = (version: string) => synthApplyConfig({ kubernetes: { version } })["triggers"];
  expect(triggers("v1.36.2")).toEqual(triggers("v1.36.3"));
});

test("ApplyConfig runs again when the node's server is replaced", () => {
  expect(synthApplyConfig()["triggers"]).toMatchObject({ server: "demo-general-0-id" });
});

test("ApplyConfig's step gets one node to change, the node table, allowReboots and the timeouts", () => {
  expect(getStepInput(synthApplyConfig(), "roll-out")).toMatchObject({
    // The config is rendered for the nodes' way to the API, the step takes the operator's.
    changes: [{ node: "demo-general-0", machineType: "worker", endpoint: "api.example.org", mark: "" }],
    endpoint: "demo.example.org",
    nodes: expect.stringContaining("local.nodes_") as string,
    allowReboots: false,
    timeoutSeconds: 5,
    drainSeconds: 7,
  });
  expect(getStepInput(synthApplyConfig({}, true), "roll-out").allowReboots).toBe(true);
});
