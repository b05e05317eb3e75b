import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { Rollout } from "../../../constructs/talos/lifecycle/rollout";
import { createClusterApi, createMachineConfigs, createTestNode } from "../../support/api";
import { buildPool } from "../../support/clusters";
import { resolveTestConfig, getStepInput, findOnly, synth, getTriggers } from "../../support/synth";

const CONTROL_PLANES = [0, 1, 2].map((index) => createTestNode("control-plane", index));
const NODES = [...CONTROL_PLANES, createTestNode("general", 0), createTestNode("general", 1)];
const NAMES = NODES.map(({ name }) => name);

function synthRollout(changes: Partial<ClusterFile> = {}) {
  const cluster = resolveTestConfig({ workers: { general: buildPool() }, ...changes });
  const json = synth((stack) => {
    new Rollout(stack, "rollout", {
      config: cluster,
      api: createClusterApi(stack, NODES),
      configs: createMachineConfigs(stack, cluster),
      dependsOn: [new Resource(stack, "ready")],
    });
  });
  const body = findOnly(json, "null_resource", "rollout");
  return { json, body, triggers: getTriggers(json, body), input: getStepInput(body, "roll-out", json) };
}
const unchanged = synthRollout();

/** Names of the nodes that a plan says to change when the file is edited. */
const listChangedTriggers = (changes: Partial<ClusterFile>) => {
  const { triggers } = synthRollout(changes);
  return Object.keys(triggers).filter((name) => triggers[name] !== unchanged.triggers[name]);
};

test("the rollout is one resource with a hash trigger per node, and runs after the nodes are ready", () => {
  expect(Object.keys(unchanged.triggers)).toEqual(NAMES);
  expect(unchanged.body["depends_on"]).toEqual(["null_resource.ready"]);
  const marks = Object.values(unchanged.json.locals ?? {}).filter((text) => /sha256\(/.test(text));
  expect(marks).toEqual([expect.stringMatching(/^\$\{\{for name, state in local\.\S+ : name => substr\(sha256\(/)]);
});

test("a worker patch changes the rollout triggers of workers only", () => {
  const patches = { worker: [{ machine: { env: { A: "b" } } }] };
  expect(listChangedTriggers({ patches })).toEqual(["demo-general-0", "demo-general-1"]);
});

test.each<[string, ClusterFile["manifests"]]>([
  ["another version in a URL", { extra: ["https://example.org/v1.4.1/crds.yaml"] }],
  ["another checksum", { pinned: [{ url: "https://example.org/a.yaml", sha256: "0a".repeat(32) }] }],
  ["a disabled manifest", { metricsServer: false }],
])("a manifest change triggers the rollout for control planes only: %s", (_, manifests) => {
  expect(listChangedTriggers({ manifests })).toEqual(NAMES.slice(0, 3));
});

test("the rollout upgrades Talos when the cluster file sets a version, not when the default changes", () => {
  expect(unchanged.input.roles.worker).toMatchObject({ version: "", schematic: "" });
  const versions = { talos: { version: "v1.13.8" }, image: { schematic: {} } };
  expect(listChangedTriggers(versions)).toEqual(NAMES);
  const schematic = expect.stringMatching(/^[0-9a-f]{64}$/) as string;
  expect(synthRollout(versions).input.roles.worker).toMatchObject({ version: "v1.13.8", schematic });
});

// Nodes keep what they have of it, until all of them are upgraded together.
test("a new Kubernetes version changes only the rollout's kubernetes trigger, not those of nodes", () => {
  expect(listChangedTriggers({ kubernetes: { version: "v1.36.2" } })).toEqual(["kubernetes"]);
  expect(synthRollout({ kubernetes: { version: "v1.36.2" } }).input.kubernetes).toBe("v1.36.2");
  expect(unchanged.input.kubernetes).toBe("");
});

test("a node's rollout trigger includes its server ID, so a replaced server is checked again", () => {
  expect(unchanged.triggers["demo-general-0"]).toContain("demo-general-0-id");
});

test("the rollout step gets each node's hash, and the values shared by a role only once", () => {
  const { changes, roles, endpoint } = unchanged.input;
  expect(changes.map(({ node, mark }) => [node, mark])).toEqual(
    NAMES.map((name) => [name, expect.stringMatching(new RegExp(`^\\$\\{local\\..*\\["${name}"\\]\\}$`)) as string]),
  );
  // The config is rendered for the nodes' way to the API, the step takes the operator's.
  expect([endpoint, roles.worker?.endpoint]).toEqual(["demo.example.org", "api.example.org"]);
  expect(changes.filter((change) => "endpoint" in change || "rolePatches" in change)).toEqual([]);
});

test("the rollout step gets allowReboots, the timeouts and each pool's maxUnavailable", () => {
  expect(unchanged.input).toMatchObject({ allowReboots: false, maxUnavailable: { general: 1 } });
  const workers = { general: buildPool({ count: 4, maxUnavailable: "50%" }) };
  const { input: stepInput } = synthRollout({
    workers,
    talos: { allowReboots: true },
    timeouts: { nodesReady: 5, drain: 7 },
  });
  expect(stepInput).toMatchObject({
    allowReboots: true,
    maxUnavailable: { general: 2 },
    timeoutSeconds: 5,
    drainSeconds: 7,
  });
});

test("the per-node and Kubernetes resources of earlier releases leave the state without a destroy", () => {
  const { removed = [] } = unchanged.json;
  expect(removed.map(({ from }) => from.replace(/_[0-9A-F]{8}$/, ""))).toEqual([
    ...["control-plane_0", "control-plane_1", "control-plane_2", "general_0", "general_1"].map(
      (id) => `null_resource.configs_${id}_applied`,
    ),
    "null_resource.kubernetes",
  ]);
  expect(new Set(removed.map(({ lifecycle }) => lifecycle["destroy"]))).toEqual(new Set([false]));
});
