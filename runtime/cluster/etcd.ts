import { err, OK, ok, type Result, type Status } from "../result";
import type { Cluster } from "./cluster";
import type { ClusterNode } from "./nodes";
import { describeService, type Service } from "./talos";

/** A member of etcd. */
export interface Member {
  readonly id: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The member on a node; undefined if there is none. A member may have several peer URLs. */
export const findEtcdMember = ({ address }: ClusterNode, members: readonly Member[]): Member | undefined =>
  members.find(({ peerUrls }) => peerUrls.includes(`https://${address}:2380`));

/**
 * Members of etcd, from the first control plane that answers. A list has at least one member, so an empty one is ignored.
 *
 * @param last - a control plane that is asked after the others, since it may be down
 */
export async function listEtcdMembers(
  { talos, controlPlanes }: Cluster,
  last?: ClusterNode,
): Promise<Result<readonly Member[]>> {
  let reason = "no control plane could be asked";
  const isLast = ({ name }: ClusterNode) => Number(name === last?.name);
  for (const { address } of [...controlPlanes].sort((a, b) => isLast(a) - isLast(b))) {
    const result = await talos.call(address, ["etcd", "members"]);
    if (!result.ok) {
      if (address !== last?.address || controlPlanes.length === 1) ({ reason } = result);
      continue;
    }
    const members = parseTalosctlTable(result.value).flatMap((row) => {
      const peerUrls = row["PEER URLS"] ?? "";
      if (peerUrls === "") return [];
      return [{ id: row["ID"] ?? "", peerUrls: peerUrls.split(","), isLearner: row["LEARNER"] === "true" }];
    });
    if (members.length > 0) return ok(members);
  }
  return err(reason);
}

/** Parses a table of talosctl: cells begin below the heads of their columns. */
export function parseTalosctlTable(text: string): readonly Readonly<Record<string, string>>[] {
  const [head = "", ...rows] = text.split("\n").filter((line) => line.trim() !== "");
  const columns = [...head.matchAll(/\S+(?: \S+)*/g)];
  return rows.map((row) =>
    Object.fromEntries(
      columns.map(({ 0: name, index }, i) => [name, row.slice(index, columns[i + 1]?.index).trim()] as const),
    ),
  );
}

/** Active alarm of etcd: NOSPACE, CORRUPT or an empty string. Every member reports the alarms of all. */
export async function getEtcdAlarm({ talos, controlPlanes }: Cluster): Promise<Result<string>> {
  let result: Result<string> = err("no control plane could be asked");
  for (const { address } of controlPlanes) {
    // Short time limit, since this runs inside other waits.
    result = await talos.call(address, ["etcd", "alarm", "list"], 5);
    if (result.ok) return ok([...new Set(parseTalosctlTable(result.value).map((row) => row["ALARM"] ?? ""))].join(" "));
  }
  return result;
}

/**
 * Check that every control plane is a healthy voter of etcd. Learners become voters one after the other, which takes a while; the
 * reason shows the progress of each.
 */
export async function areAllHealthyVoters(cluster: Cluster): Promise<Status> {
  const { talos, controlPlanes } = cluster;
  const states = await Promise.all(
    controlPlanes.map(async (node) => ({ node, etcd: await talos.getService(node.address, "etcd") })),
  );
  const waiting = states.filter(({ etcd }) => !etcd.ok || etcd.value.state !== "Running" || etcd.value.health !== "OK");
  if (waiting.length === 0) return OK;
  const result = await listEtcdMembers(cluster);
  const members = result.ok ? result.value : [];
  const progress = waiting.map(({ node, etcd }) => describeProgress(node, etcd, members));
  const healthy = controlPlanes.length - waiting.length;
  // etcd takes no new member while one is unreachable.
  const own = controlPlanes.map((node) => findEtcdMember(node, members));
  for (const { id, peerUrls } of members.filter((member) => !own.includes(member))) {
    progress.push(
      `the member on ${peerUrls.join(",")} is no control plane of the cluster file (if its server is gone for good: talosctl etcd remove-member ${id})`,
    );
  }
  return err(`${healthy} of ${controlPlanes.length} are healthy voters; ${progress.join(", ")}`);
}

/**
 * Progress of a control plane towards a healthy voter. Up to Talos 1.13, an attempt to promote a learner fails after 30 s if one
 * address does not answer, and the next one starts 15 s later; health is checked every 20 s.
 * https://github.com/siderolabs/talos/blob/v1.13.9/internal/app/machined/pkg/system/services/etcd.go
 */
function describeProgress(node: ClusterNode, etcd: Result<Service>, members: readonly Member[]): string {
  const state = etcd.ok ? etcd.value.state : "";
  const member = findEtcdMember(node, members);
  if (member?.isLearner === true) {
    return `${node.name} is a learner, which Talos tries to promote every 15 to 45 s`;
  }
  if (member !== undefined && state === "Running") {
    return `${node.name} has become a voter, and Talos checks its health every 20 s`;
  }
  if (member === undefined && members.length > 0 && state === "Preparing") {
    const hasLearner = members.some(({ isLearner }) => isLearner);
    return hasLearner
      ? `${node.name} waits to join, since etcd accepts one learner at a time`
      : `${node.name} is about to join`;
  }
  return `${node.name}: ${etcd.ok ? describeService("etcd", node.address, etcd.value) : etcd.reason}`;
}

/** True if a node runs etcd, or has data of a member on its disk. */
export async function isEtcdMember({ talos }: Cluster, { address }: ClusterNode): Promise<Result<boolean>> {
  const service = await talos.getService(address, "etcd");
  if (!service.ok) return service;
  const { state } = service.value;
  if (state === "Running") return ok(true);
  // In earlier states the disk may not be mounted. A node that waits for the bootstrap is in state Preparing, or Failed between
  // attempts.
  if (state !== "Preparing" && state !== "Failed") return err(describeService("etcd", address, service.value));
  const names = await talos.listDirectory(address, "/var/lib/etcd");
  if (!names.ok) return names;
  if (names.value.includes("member")) return ok(true);
  if (state === "Preparing") return ok(false);
  // Talos unmounts a separate etcd volume when etcd has failed, which leaves an empty directory.
  const volume = await talos.get<{ readonly type: string }>(address, "volumestatus", "ETCD");
  if (!volume.ok) return volume;
  if (volume.value.type === "directory") return ok(false);
  return err(
    `etcd on ${address} has failed, and the volume with its data is not mounted; to have it mounted: talosctl -n ${address} reboot`,
  );
}
