import { CONTROL_PLANES } from "../../lab/cluster";
import { type ClusterClient, getInternalAddress, isReady } from "../../support/kubernetes";

/** Expects exactly these nodes: Ready and schedulable in Kubernetes, and in etcd, which takes a write. */
export async function expectNodes(client: ClusterClient, names: readonly string[]): Promise<void> {
  const nodes = [...(await client.nodes()).values()];
  expect(nodes.map((node) => [node.metadata.name, isReady(node), node.spec.unschedulable ?? false])).toEqual(
    names.map((name) => [name, true, false]),
  );
  const table = await client.talosctl("-n", getInternalAddress(nodes[0]) ?? "", "etcd", "members");
  const members = table.trim().split("\n").slice(1);
  expect(members.map((line) => line.split(/\s+/)[2]).sort()).toEqual(
    names.filter((name) => CONTROL_PLANES.includes(name)),
  );
  await client.kubectl("annotate", "namespace", "default", `written=${Date.now()}`, "--overwrite");
}
