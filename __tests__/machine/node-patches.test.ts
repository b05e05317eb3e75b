import type { ClusterFile } from "../../constructs/config/cluster";
import { buildNodePatches } from "../../constructs/machine/node-patches";
import { buildPool } from "../support/clusters";
import { resolveTestConfig } from "../support/synth";

type Pool = NonNullable<ClusterFile["workers"]>[string];

/** The patches of a pool's node, without its name's. */
function buildOwnPatches(changes: Partial<Pool>, index = 0, rest: Partial<ClusterFile> = {}) {
  const cluster = resolveTestConfig({ workers: { general: buildPool(changes) }, ...rest });
  const [general] = cluster.workers;
  const node = general?.nodes[index];
  if (general === undefined || node === undefined) throw new Error("no node");
  return buildNodePatches(cluster, general, node).slice(1);
}

test("a HostnameConfig document gives a node the name of its server", () => {
  const cluster = resolveTestConfig({ workers: { general: buildPool() } });
  const [general] = cluster.workers;
  const [, second] = general?.nodes ?? [];
  expect(general && second && buildNodePatches(cluster, general, second)[0]).toEqual({
    apiVersion: "v1alpha1",
    kind: "HostnameConfig",
    hostname: "demo-general-1",
    auto: "off",
  });
});

test("a pool with default keys adds no node patch except the hostname", () => {
  expect(buildOwnPatches({})).toEqual([]);
});

test("a pool's labels and annotations become a node patch", () => {
  expect(
    buildOwnPatches({ labels: { "example.org/disk": "fast" }, annotations: { "example.org/owner": "team" } }),
  ).toEqual([
    {
      machine: { nodeLabels: { "example.org/disk": "fast" }, nodeAnnotations: { "example.org/owner": "team" } },
    },
  ]);
});

test("a pool's taints are set by registerWithTaints, since a worker may not change them later", () => {
  const taints = [
    { key: "example.org/gpu", value: "yes", effect: "NoSchedule" },
    { key: "example.org/gpu", effect: "NoExecute" },
  ] as const;
  expect(buildOwnPatches({ taints: [...taints] })).toEqual([
    { machine: { kubelet: { extraConfig: { registerWithTaints: taints } } } },
  ]);
});

test("a node's own patches are applied after those of its pool", () => {
  const [first, second] = [{ machine: { env: { A: "pool" } } }, { machine: { env: { A: "node" } } }];
  const patches = { nodes: { "demo-general-1": [second] } };
  expect(buildOwnPatches({ patches: [first] }, 1, { patches })).toEqual([first, second]);
  expect(buildOwnPatches({ patches: [first] }, 0, { patches })).toEqual([first]);
});

test("control planes accept taints, and labels that a worker may not set on itself", () => {
  const cluster = resolveTestConfig({
    controlPlane: {
      flavor: "m1.large",
      labels: { "node-role.kubernetes.io/infra": "" },
      taints: [{ key: "example.org/infra", effect: "NoSchedule" }],
    },
  });
  const { controlPlane } = cluster;
  const [node] = controlPlane.nodes;
  expect(node && buildNodePatches(cluster, controlPlane, node).slice(1)).toEqual([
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

  test("KubeNodeConfig taints override and delete by key: role, pool taints, pool patches, then node", () => {
    const patches = {
      global: [document({ a: "global:NoSchedule", b: "global:NoSchedule", c: "NoSchedule", d: "global:NoExecute" })],
      worker: [document({ d: "NoSchedule" })],
      nodes: { "demo-general-1": [document({ a: "node:NoExecute", b: gone, d: gone })] },
    };
    const general = { taints: [{ key: "a", effect: "NoSchedule" as const }], patches: [document({ c: gone })] };
    expect(buildOwnPatches(general, 0, { talos, patches })).toEqual([
      registered(
        { key: "b", value: "global", effect: "NoSchedule" },
        { key: "d", effect: "NoSchedule" },
        { key: "a", effect: "NoSchedule" },
      ),
    ]);
    expect(buildOwnPatches(general, 1, { talos, patches })).toEqual([
      registered({ key: "a", value: "node", effect: "NoExecute" }),
    ]);
  });

  test("a pool's patch can delete all KubeNodeConfig taints", () => {
    const patches = { global: [document({ a: "NoSchedule" })] };
    expect(buildOwnPatches({ patches: [document(gone)] }, 0, { talos, patches })).toEqual([]);
  });

  test("a KubeNodeConfig taint is skipped if a patch sets the same key in registerWithTaints", () => {
    const patches = { worker: [registered({ key: "a", effect: "NoSchedule" }), document({ a: "NoSchedule" })] };
    expect(buildOwnPatches({}, 0, { talos, patches })).toEqual([]);
  });
});
