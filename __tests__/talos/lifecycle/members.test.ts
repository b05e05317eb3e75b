import { Resource } from "@cdktf/provider-null/lib/resource";
import { toRanges } from "../../../constructs/talos/lifecycle/leave";
import { Members } from "../../../constructs/talos/lifecycle/members";
import { expandRanges } from "../../../steps/leave";
import { createClusterApi, createTestNode } from "../../support/api";
import { type Body, getStepInput, getLocalExec, getBlockName, findOnly, synth } from "../../support/synth";

const json = synth((stack) => {
  const attachments = [new Resource(stack, "volume")];
  new Members(stack, "members", {
    api: createClusterApi(stack, [
      createTestNode("control-plane", 0),
      { ...createTestNode("general", 3), attachments },
      createTestNode("general", 6),
    ]),
    timeouts: { kubernetesApi: 1, drain: 2, nodesReady: 3 },
    maxUnavailable: { general: 2 },
    dependsOn: [new Resource(stack, "bootstrap")],
  });
});
const [controlPlanes, workers, server, clusterMarker] = ["members_89", "workers-3", "general_3", "whole"].map((name) =>
  findOnly(json, "terraform_data", name),
) as [Body, Body, Body, Body];
const getAddress = (name: string) => `terraform_data.${getBlockName(json, "terraform_data", name)}`;

test("each member is a for_each instance, so its leave step still runs when the node is removed", () => {
  expect(controlPlanes["for_each"]).toEqual({
    "demo-control-plane-0": expect.objectContaining({ machine_type: "controlplane" }) as object,
  });
  expect(workers["for_each"]).toEqual({
    "demo-general-3": {
      address: "demo-general-3-address",
      machine_type: "worker",
      endpoint: "demo.example.org",
      secrets: "talosconfig/secrets.yaml",
    },
  });
  for (const members of [controlPlanes, workers]) {
    expect([members["input"], members["triggers_replace"]]).toEqual(["${each.value}", undefined]);
    expect(getStepInput(members, "leave-cluster")).toMatchObject({
      node: "${each.key}",
      isReplaced: false,
      maxOthersDown: 0,
    });
  }
});

test("control planes are replaced first, then workers in four queues that never split a block", () => {
  const workers = Array.from({ length: 24 }, (_, index) => createTestNode("general", index));
  const queued = synth((stack) => {
    const controlPlanes = [0, 1].map((index) => createTestNode("control-plane", index));
    new Members(stack, "members", {
      api: createClusterApi(stack, [...controlPlanes, ...workers]),
      timeouts: { kubernetesApi: 1, drain: 2, nodesReady: 3 },
      maxUnavailable: {},
      dependsOn: [],
    });
  });
  const getDependencies = (name: string) =>
    (findOnly(queued, "terraform_data", `servers_${name}_`)["depends_on"] as string[]).map(
      (address) => /servers_(.*)_[0-9A-F]{8}$/.exec(address)?.[1] ?? "",
    );
  const from = (name: string): readonly string[] => [name, ...getDependencies(name).flatMap(from)];
  expect(getDependencies("control-plane_0")).toEqual(["control-plane_1"]);
  const queues = getDependencies("control-plane_1").map(from);
  expect(queues).toHaveLength(4);
  expect(queues.flat().sort()).toEqual(workers.map(({ index }) => `general_${index}`).sort());
  for (const queue of queues) {
    const places = queue.map((name) => Number(name.replace("general_", "")));
    expect(places).toEqual([...places].sort((one, other) => one - other));
  }
  const blocks = Array.from({ length: 8 }, (_, block) =>
    Object.keys(findOnly(queued, "terraform_data", `workers-${block}`)["for_each"] as object),
  );
  expect(blocks.flat()).toHaveLength(workers.length);
  for (const block of blocks.filter(({ length }) => length > 0)) {
    const nodes = block.map((name) => name.replace(/.*-(\d+)$/, "general_$1"));
    expect(queues.filter((queue) => queue.some((name) => nodes.includes(name)))).toHaveLength(1);
  }
});

test("a worker leaves when its server is replaced, before its volumes are detached", () => {
  expect([server["triggers_replace"], server["depends_on"]]).toEqual(["demo-general-3-id", ["null_resource.volume"]]);
});

test("the leave step for a replaced server gets the timeouts and the pool's limit of unavailable nodes", () => {
  expect(getStepInput(server, "leave-cluster")).toMatchObject({
    node: "demo-general-3",
    isReplaced: true,
    maxOthersDown: 1,
    volumes: [],
    kubernetesApiSeconds: 1,
    drainSeconds: 2,
    timeoutSeconds: 3,
  });
  const controlPlane = findOnly(json, "terraform_data", "control-plane_0");
  expect(getStepInput(controlPlane, "leave-cluster").maxOthersDown).toBe(0);
});

test("a removed control plane leaves before any replacement, and a removed worker before its block's", () => {
  const servers = ["control-plane_0", "general_3", "general_6"].map(getAddress);
  expect(controlPlanes["depends_on"]).toEqual(expect.arrayContaining(servers));
  expect(controlPlanes["depends_on"]).toHaveLength(servers.length);
  expect(workers["depends_on"]).toEqual([getAddress("general_3")]);
});

test("the cluster's marker resource depends on all member blocks, so it is destroyed first", () => {
  const blocks = ["members_89", ...Array.from({ length: 8 }, (_, block) => `workers-${block}`)];
  expect(clusterMarker["depends_on"]).toEqual(["null_resource.bootstrap", ...blocks.map(getAddress)]);
});

test("a worker's member instance from an earlier release is moved to its new block, not destroyed", () => {
  const instance = '["demo-general-3"]';
  expect(json.moved).toContainEqual({
    from: `${getAddress("members_89")}${instance}`,
    to: `${getAddress("workers-3")}${instance}`,
  });
});

test("destroy-time steps refer only to self and each.key, as OpenTofu requires", () => {
  for (const body of [controlPlanes, workers, server, clusterMarker]) {
    const { when, environment } = getLocalExec(body);
    const expressions = Object.values(environment).flatMap((value) => value.match(/\$\{(?!base64gzip)[^}]*\}/g) ?? []);
    expect(when).toBe("destroy");
    expect(expressions.filter((text) => !/^\$\{(self\.input\.|each\.key)/.test(text))).toEqual([]);
  }
  expect(getStepInput(server, "leave-cluster").clusterMarker).toBe(getAddress("whole"));
});

test("nodeNames compresses node names into ranges that a step expands again", () => {
  const nodes = [
    "demo-db-0",
    "demo-db-1",
    "demo-db-2",
    "demo-db-4",
    "demo-db-2-0",
    "odd",
    "demo-db-09",
    "demo-db-10",
  ].map((name) => ({ name, machineType: "worker" as const, pool: "db" }));
  expect(toRanges(nodes).slice(0, 2)).toMatchObject([
    { prefix: "demo-db-", indexes: [0, 2] },
    { prefix: "demo-db-", indexes: [4, 4] },
  ]);
  expect(expandRanges(toRanges(nodes))).toMatchObject(nodes);
});
