import { type Check, err, isNo, no, OK, type Result } from "../result";
import type { Cluster } from "./cluster";
import { findEtcdMember, listEtcdMembers, type Member } from "./etcd";
import type { ClusterNode } from "./nodes";

/** Why a member stops: it returns after a reboot, or it leaves etcd before. */
export type Stop = "reboot" | "leave";

/**
 * Check that the member on a control plane may stop now, by etcd's own list: the cluster file and Kubernetes may both lack members.
 *
 * A healthy member stops only while all others are healthy voters. One that is down or broken needs no more than a majority of the
 * others, or two broken members would wait for each other.
 *
 * @param isDown - true if the node is known to be down, so that it cannot be asked
 */
export async function mayStop(cluster: Cluster, node: ClusterNode, stop: Stop, isDown = false): Promise<Check> {
  const members = await listEtcdMembers(cluster, node);
  const isBroken = async () => isDown || isNo(await cluster.talos.isHealthy(node.address, "etcd"));
  if (!members.ok) {
    const isLost = stop === "reboot" && (await hasNoHealthyMember(cluster));
    return isLost ? OK : err(`the members of etcd cannot be listed: ${members.reason}`);
  }
  const own = findEtcdMember(node, members.value);
  if (own === undefined || own.isLearner) return OK;
  const others = members.value.filter((member) => member !== own);
  const voters = others.filter(({ isLearner }) => !isLearner).length;
  // The only member has no majority to keep during its reboot.
  if (others.length === 0 && stop === "reboot") return OK;
  const checks: Check[] = [];
  for (const member of others) checks.push(await isHealthyVoter(cluster, member));
  const healthy = checks.filter(({ ok }) => ok).length;
  const size = stop === "reboot" ? voters + 1 : voters;
  const unhealthy = checks.find(({ ok }) => !ok);
  if (healthy <= size / 2) return unhealthy ?? no(`etcd has ${voters + 1} members, and no majority without this one`);
  return unhealthy === undefined || (await isBroken()) ? OK : unhealthy;
}

/** True if every control plane says that its etcd is not healthy: there is no majority to lose, and a reboot may repair one. */
async function hasNoHealthyMember({ talos, controlPlanes }: Cluster): Promise<boolean> {
  for (const { address } of controlPlanes) if (!isNo(await talos.isHealthy(address, "etcd"))) return false;
  return true;
}

async function isHealthyVoter({ talos, nodes }: Cluster, member: Member): Promise<Check> {
  const node = nodes.find((one) => findEtcdMember(one, [member]) !== undefined);
  const address = node?.address ?? /\/\/\[?(.*?)]?:\d+$/.exec(member.peerUrls[0] ?? "")?.[1] ?? "";
  if (member.isLearner) return no(`the member of etcd on ${node?.name ?? address} is still a learner`);
  const healthy = await talos.isHealthy(address, "etcd");
  if (healthy.ok || node !== undefined) return healthy;
  const reason = `the member of etcd on ${address} is no control plane of the cluster file, and is not healthy (${healthy.reason}); if its server is gone for good: talosctl etcd remove-member ${member.id}`;
  return { ...healthy, reason };
}

/** True if the node has the only vote in etcd, so that the cluster ends with its server. */
export async function isOnlyVoter(cluster: Cluster, node: ClusterNode): Promise<Result<boolean>> {
  const members = await listEtcdMembers(cluster, node);
  if (!members.ok) return members;
  const own = findEtcdMember(node, members.value);
  return { ok: true, value: members.value.every((member) => member === own || member.isLearner) };
}
