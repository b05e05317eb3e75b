import { Resource } from "@cdktf/provider-null/lib/resource";
import { NodesReady, type NodesReadyProps } from "../../constructs/talos/nodes-ready";
import { clusterApi, node } from "../support/api";
import { fileWith, inputOf, nameOf, only, synth, synthCluster } from "../support/synth";

const json = (changes: Partial<NodesReadyProps> = {}) =>
  synth((stack) => {
    new NodesReady(stack, "ready", {
      api: clusterApi(stack, [node("control-plane"), node("general", 0), node("general", 1)]),
      servers: "a b c",
      talosconfigPath: "talos/talosconfig",
      cni: "cilium",
      timeoutSeconds: 5,
      dependsOn: [new Resource(stack, "bootstrap")],
      ...changes,
    });
  });
const nodesReady = (changes?: Partial<NodesReadyProps>) => only(json(changes), "null_resource", "ready");

test("the nodes-ready step gets the node table, the CNI and its timeout", () => {
  expect(inputOf(nodesReady(), "nodes-ready")).toMatchObject({
    nodes: expect.stringContaining("local.nodes_") as string,
    podNetwork: true,
    cni: "cilium",
    seconds: 5,
  });
});

test("the nodes-ready step runs again only when the nodes or their servers change", () => {
  expect(nodesReady()["triggers"]).toEqual({
    nodes: "demo-control-plane-0 demo-general-0 demo-general-1",
    servers: "a b c",
  });
  expect(nodesReady({ timeoutSeconds: 9 })["triggers"]).toEqual(nodesReady()["triggers"]);
});

test("the nodes-ready step gets the nodes' zones, with a trigger that labels existing nodes once", () => {
  const nodeZones = [{ name: "demo-general-0", zone: "az1" }];
  const made = json({ nodeZones });
  expect(Object.values(made.locals ?? {})).toContainEqual(nodeZones);
  expect(only(made, "null_resource", "ready")["triggers"]).toMatchObject({ labels: "zone" });
  expect(inputOf(only(made, "null_resource", "ready"), "nodes-ready").zones).toContain("local.ready_zones");
  expect(inputOf(nodesReady(), "nodes-ready").zones).toEqual([]);
});

test("zones in the released form, as text, reach the step as objects", () => {
  const { zones } = inputOf(nodesReady({ zones: ["demo-general-0 Rack 7"] }), "nodes-ready");
  expect(zones).toEqual([{ name: "demo-general-0", zone: "Rack 7" }]);
});

test("the nodes-ready step runs after the bootstrap", () => {
  expect(nodesReady()["depends_on"]).toEqual([`null_resource.${nameOf(json(), "null_resource", "bootstrap")}`]);
});

test("rolloutFollows is false for a standalone NodesReady and true in a full cluster", () => {
  expect(inputOf(nodesReady(), "nodes-ready").rolloutFollows).toBe(false);
  const ofCluster = only(synthCluster(fileWith()), "null_resource", "nodes_ready");
  expect(inputOf(ofCluster, "nodes-ready").rolloutFollows).toBe(true);
});
