import { OK, type Status } from "../result";
import type { Cluster } from "./cluster";
import { isReady } from "./health";
import type { KubernetesNode } from "./kubernetes";
import type { ClusterNode } from "./nodes";

const ZONE = "topology.kubernetes.io/zone";
const WORKER = "node-role.kubernetes.io/worker";

/** Label of control planes, which Talos sets. */
export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

/** Pattern of a valid label value; zones with other names get no label. */
const VALUE = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/;

/** Labels workers with their role, which kubelets may not set themselves: https://github.com/siderolabs/talos/issues/6750 */
export const labelWorkers = ({ kubernetes }: Cluster, workers: readonly ClusterNode[]): Promise<Status> =>
  kubernetes.label(workers, WORKER, "");

/** Labels nodes with the availability zone of their servers. */
export const labelZone = async (
  { kubernetes }: Cluster,
  nodes: readonly ClusterNode[],
  zone: string,
): Promise<Status> => (VALUE.test(zone) ? await kubernetes.label(nodes, ZONE, zone) : OK);

/** Labels workers of the cluster file that have returned with a new server, since pods that must spread over zones wait for that. */
export async function labelReturned(
  cluster: Cluster,
  seen: ReadonlyMap<string, KubernetesNode>,
  leaving: ClusterNode,
): Promise<Status> {
  const hasZones = [...seen.values()].some(({ metadata }) => metadata.labels?.[ZONE] !== undefined);
  for (const node of cluster.workers) {
    const one = node.name === leaving.name ? undefined : seen.get(node.name);
    if (one === undefined || one.metadata.labels?.[WORKER] !== undefined || !isReady(one, cluster.podNetwork)) continue;
    const labelled = await labelWorker(cluster, node, hasZones);
    if (!labelled.ok) return labelled;
  }
  return OK;
}

/**
 * Labels a worker with its role, and with the zone that Talos has from the metadata of the server. It gets no zone if other nodes have
 * none, since the cluster file then chooses none, or if its machine config has one.
 */
async function labelWorker(cluster: Cluster, node: ClusterNode, hasZones: boolean): Promise<Status> {
  const { talos } = cluster;
  if (!hasZones) return await labelWorkers(cluster, [node]);
  const own = await talos.find(node.address, "nodelabelspecs", ZONE);
  if (!own.ok) return own;
  const platform = await talos.find<{ readonly zone?: string }>(node.address, "platformmetadata", "platformmetadata");
  if (!platform.ok) return platform;
  const labelled = own.value === undefined ? await labelZone(cluster, [node], platform.value?.zone ?? "") : OK;
  return labelled.ok ? await labelWorkers(cluster, [node]) : labelled;
}
