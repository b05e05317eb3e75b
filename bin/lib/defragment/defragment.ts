import { Cluster, type ClusterInput } from "../../../runtime/cluster/cluster";
import { areAllHealthyVoters, findEtcdMember, getEtcdAlarm, listEtcdMembers } from "../../../runtime/cluster/etcd";
import { type Database, formatSize, getDatabaseStatus, parseEtcdQuota } from "../../../runtime/cluster/etcd-database";
import { servesApi } from "../../../runtime/cluster/health";
import { Lock } from "../../../runtime/cluster/lock";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { isBackupIdle } from "../../../runtime/cluster/snapshot";
import { log } from "../../../runtime/log";
import { checkAll, err, Failure, OK, ok, type Result, type Status, unwrap } from "../../../runtime/result";
import { clock, waitFor } from "../../../runtime/wait";

/** Minimum unused share of a database that justifies blocking its member. */
const MIN_UNUSED_RATIO = 0.1;

/** Time limit in seconds for one member, which copies at most 8 GB. */
const DEFRAGMENT_TIMEOUT = 1800;

/** Seconds that all members may take to be healthy before the first one is touched. */
const START_TIMEOUT = 60;

/** Seconds in which Kubernetes writes something, so that an etcd without space raises its alarm again. */
const ALARM_SECONDS = 10;

/** While etcd refuses changes, Kubernetes cannot free the space of deleted objects: its compaction begins with a change. */
const MORE_SPACE = 'raise the quota: see "etcd is full" in docs/backup.md';

/**
 * Defragments the members of etcd one after the other, the leader last, and then ends the alarm of a full etcd.
 *
 * If this is killed, the member at work finishes by itself. The next run waits for it, and skips those that are done unless
 * etcd is full.
 *
 * @param timeoutSeconds - time limit for a member to become healthy again
 */
export async function defragmentEtcd(input: ClusterInput, timeoutSeconds: number): Promise<void> {
  const cluster = await Cluster.open(input);
  const alarm = unwrap(await getEtcdAlarm(cluster), (reason) => `nothing is defragmented: ${reason}`);
  // Talos ends all alarms together.
  if (alarm.includes("CORRUPT")) {
    throw new Failure(
      'nothing is defragmented: etcd has the alarm CORRUPT; see "The data of etcd is corrupt" in docs/backup.md',
    );
  }
  const isFull = alarm !== "";
  // A full etcd refuses the lock too, and with it every change of a node by an apply.
  const lock = isFull ? undefined : new Lock(cluster, timeoutSeconds);
  let databases = await requireDatabases(cluster, isFull, START_TIMEOUT);
  const remaining = [...cluster.controlPlanes];
  for (let node = takeNext(remaining, databases); node !== undefined; node = takeNext(remaining, databases)) {
    const { name, address } = node;
    if (lock !== undefined) {
      unwrap(await lock.acquireIfIdle(node), (reason) => `${name} is not defragmented: ${reason}`);
    }
    // Again under the lock, since another defragmentation may have begun.
    databases = await requireDatabases(cluster, isFull, START_TIMEOUT);
    const { size, inUse } = databases.get(node) as Database;
    const description = `${name}: the database has ${formatSize(size)}, ${formatSize(inUse)} of it in use`;
    // A full etcd needs every byte, and the sizes are rounded.
    if (!isFull && size - inUse < size * MIN_UNUSED_RATIO) log.info(`${description}; there is nothing to win`);
    else {
      await lock?.check(node);
      log.info(`${description}; defragmenting it, which blocks this member`);
      // After a failure the node stays in the lock, so that the next apply checks its health.
      unwrap(
        await cluster.talos.call(address, ["etcd", "defrag"], DEFRAGMENT_TIMEOUT),
        (reason) => `${name} may still be at work: ${reason}. Run this again`,
      );
      databases = await requireDatabases(cluster, isFull, timeoutSeconds);
      log.info(`${name}: the database has ${formatSize((databases.get(node) as Database).size)} now`);
    }
    await lock?.release(node);
  }
  if (isFull) await disarmAlarm(cluster);
}

type Databases = ReadonlyMap<ClusterNode, Database>;

/** Takes the next member from the list. The leader comes last, and may be another one each time. */
function takeNext(remaining: ClusterNode[], databases: Databases): ClusterNode | undefined {
  const follower = remaining.findIndex((node) => databases.get(node)?.isLeader === false);
  return remaining.splice(Math.max(follower, 0), 1)[0];
}

/** Waits until every member is healthy, and nothing else keeps one busy. */
const requireDatabases = async (cluster: Cluster, isFull: boolean, timeoutSeconds: number): Promise<Databases> =>
  unwrap(
    await waitFor(timeoutSeconds, "healthy members of etcd", () => readHealthyDatabases(cluster, isFull)),
    (reason) => `no further member is defragmented: ${reason}. Resolve that, then run this again`,
  );

async function readHealthyDatabases(cluster: Cluster, isFull: boolean): Promise<Result<Databases>> {
  const healthy = await checkAll(
    () => areAllHealthyVoters(cluster),
    () => hasNoOtherMember(cluster),
    // While etcd refuses changes, Kubernetes cannot note how pods and Jobs are.
    ...(isFull ? [] : [() => servesApi(cluster, cluster.controlPlanes), () => isBackupIdle(cluster)]),
  );
  if (!healthy.ok) return healthy;
  const databases = new Map<ClusterNode, Database>();
  for (const node of cluster.controlPlanes) {
    const database = await getDatabaseStatus(cluster, node);
    if (!database.ok) return err(`etcd on ${node.name} does not answer: ${database.reason}`);
    databases.set(node, database.value);
  }
  return ok(databases);
}

/** Check that etcd has the control planes as members, and no others that may be down. */
async function hasNoOtherMember(cluster: Cluster): Promise<Status> {
  const members = await listEtcdMembers(cluster);
  if (!members.ok) return members;
  const own = cluster.controlPlanes.map((node) => findEtcdMember(node, members.value));
  const other = members.value.find((member) => member.isLearner || !own.includes(member));
  return other === undefined
    ? OK
    : err(
        `the member ${other.id} of etcd (${other.peerUrls.join(", ")}) is ${other.isLearner ? "a learner" : "no control plane of the state"}`,
      );
}

/** Disarms the alarm so that etcd accepts changes again, if all databases are smaller than their quotas. */
async function disarmAlarm(cluster: Cluster): Promise<void> {
  const { talos, controlPlanes } = cluster;
  const formatFailure = (reason: string) => `etcd keeps the alarm NOSPACE and refuses changes: ${reason}`;
  for (const node of controlPlanes) {
    const { size } = unwrap(await getDatabaseStatus(cluster, node), formatFailure);
    const quota = parseEtcdQuota(
      unwrap(await talos.get<string>(node.address, "machineconfig", "v1alpha1"), formatFailure),
    );
    if (size >= quota) {
      const usage = `the database of ${node.name} has ${formatSize(size)}, and its quota is ${formatSize(quota)}`;
      throw new Failure(formatFailure(`${usage}; ${MORE_SPACE}`));
    }
  }
  const [first] = controlPlanes as readonly [ClusterNode];
  unwrap(await talos.call(first.address, ["etcd", "alarm", "disarm"]), formatFailure);
  // Sizes are rounded, so only etcd knows whether there is enough space.
  await clock.sleep(ALARM_SECONDS);
  if (unwrap(await getEtcdAlarm(cluster), formatFailure) !== "")
    throw new Failure(formatFailure(`it is full again; ${MORE_SPACE}`));
  log.info(
    "etcd accepts changes again. Kubernetes frees the space of deleted objects within ten minutes; run this again then",
  );
}
