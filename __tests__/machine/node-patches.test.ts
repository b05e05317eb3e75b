import type { ClusterFile } from "../../constructs/config/cluster";
import { nodePatches } from "../../constructs/machine/node-patches";
import { pool } from "../support/clusters";
import { config } from "../support/synth";

type Pool = NonNullable<ClusterFile["workers"]>[string];

/** The patches of a pool's node, without its name's. */
function own(changes: Partial<Pool>, index = 0, rest: Partial<ClusterFile> = {}) {
  const cluster = config({ workers: { general: pool(changes) }, ...rest });
  const [general] = cluster.workers;
  const node = general?.nodes[index];
  if (general === undefined || node === undefined) throw new Error("no node");
  return nodePatches(cluster, general, node).slice(1);
}

test("a node is called like its server, by the document that does not conflict with gen config's own", () => {
  const cluster = config({ workers: { general: pool() } });
  const [general] = cluster.workers;
  const [, second] = general?.nodes ?? [];
  expect(general && second && nodePatches(cluster, general, second)[0]).toEqual({
    apiVersion: "v1alpha1",
    kind: "HostnameConfig",
    hostname: "demo-general-1",
    auto: "off",
  });
});

test("a plain pool adds nothing", () => {
  expect(own({})).toEqual([]);
});

test("labels and annotations are the file's", () => {
  expect(own({ labels: { "example.org/disk": "fast" }, annotations: { "example.org/owner": "team" } })).toEqual([
    {
      machine: { nodeLabels: { "example.org/disk": "fast" }, nodeAnnotations: { "example.org/owner": "team" } },
    },
  ]);
});

test("taints come with the kubelet, since a worker may not change them afterwards", () => {
  const taints = [
    { key: "example.org/gpu", value: "yes", effect: "NoSchedule" },
    { key: "example.org/gpu", effect: "NoExecute" },
  ] as const;
  expect(own({ taints: [...taints] })).toEqual([
    { machine: { kubelet: { extraConfig: { registerWithTaints: taints } } } },
  ]);
});

test("patches come in the order pool, node", () => {
  const [first, second] = [{ machine: { env: { A: "pool" } } }, { machine: { env: { A: "node" } } }];
  const patches = { nodes: { "demo-general-1": [second] } };
  expect(own({ patches: [first] }, 1, { patches })).toEqual([first, second]);
  expect(own({ patches: [first] }, 0, { patches })).toEqual([first]);
});

test("control planes take what workers take, and labels that a worker may not give itself", () => {
  const cluster = config({
    controlPlane: {
      flavor: "m1.large",
      labels: { "node-role.kubernetes.io/infra": "" },
      taints: [{ key: "example.org/infra", effect: "NoSchedule" }],
    },
  });
  const { controlPlane } = cluster;
  const [node] = controlPlane.nodes;
  expect(node && nodePatches(cluster, controlPlane, node).slice(1)).toEqual([
    {
      machine: {
        nodeLabels: { "node-role.kubernetes.io/infra": "" },
        kubelet: { extraConfig: { registerWithTaints: [{ key: "example.org/infra", effect: "NoSchedule" }] } },
      },
    },
  ]);
});

describe("the taints of a KubeNodeConfig", () => {
  const document = (taints: object) => ({ apiVersion: "v1alpha1", kind: "KubeNodeConfig", taints: { ...taints } });
  const registered = (...registerWithTaints: Record<string, string>[]) => ({
    machine: { kubelet: { extraConfig: { registerWithTaints } } },
  });
  const gone = { $patch: "delete" };
  const talos = { version: "v1.14.1" };

  test("override and delete by key, in the order role, pool's key, pool, node", () => {
    const patches = {
      global: [document({ a: "global:NoSchedule", b: "global:NoSchedule", c: "NoSchedule", d: "global:NoExecute" })],
      worker: [document({ d: "NoSchedule" })],
      nodes: { "demo-general-1": [document({ a: "node:NoExecute", b: gone, d: gone })] },
    };
    const general = { taints: [{ key: "a", effect: "NoSchedule" as const }], patches: [document({ c: gone })] };
    expect(own(general, 0, { talos, patches })).toEqual([
      registered(
        { key: "b", value: "global", effect: "NoSchedule" },
        { key: "d", effect: "NoSchedule" },
        { key: "a", effect: "NoSchedule" },
      ),
    ]);
    expect(own(general, 1, { talos, patches })).toEqual([registered({ key: "a", value: "node", effect: "NoExecute" })]);
  });

  test("can all be deleted for a pool", () => {
    const patches = { global: [document({ a: "NoSchedule" })] };
    expect(own({ patches: [document(gone)] }, 0, { talos, patches })).toEqual([]);
  });

  test("leave out a key that a patch gives to the kubelet", () => {
    const patches = { worker: [registered({ key: "a", effect: "NoSchedule" }), document({ a: "NoSchedule" })] };
    expect(own({}, 0, { talos, patches })).toEqual([]);
  });
});
