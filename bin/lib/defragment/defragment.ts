import { Cluster, type ClusterInput } from "../../../runtime/cluster/cluster";
import { etcdAlarm, etcdMembers, everyControlPlaneVotes, memberOn } from "../../../runtime/cluster/etcd";
import { type Database, databaseOn, quotaIn, sizeInWords } from "../../../runtime/cluster/etcd-database";
import { servesApi } from "../../../runtime/cluster/health";
import { Lock } from "../../../runtime/cluster/lock";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { takesNoBackup } from "../../../runtime/cluster/snapshot";
import { say } from "../../../runtime/log";
import { all, type Answer, Failure, known, orFail, unknown, YES, type Yes } from "../../../runtime/result";
import { clock, waitFor } from "../../../runtime/wait";

/** Minimum unused share of a database that justifies blocking its member. */
const WORTH = 0.1;

/** Time limit in seconds for one member, which copies at most 8 GB. */
const DEFRAGMENT_SECONDS = 1800;

/** Seconds that all members may take to be healthy before the first one is touched. */
const START_SECONDS = 60;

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
export async function defragmentEtcd(input: ClusterInput, seconds: number): Promise<void> {
  const cluster = await Cluster.open(input);
  const alarm = orFail(await etcdAlarm(cluster), (reason) => `nothing is defragmented: ${reason}`);
  // Talos ends all alarms together.
  if (alarm.includes("CORRUPT")) {
    throw new Failure(
      'nothing is defragmented: etcd has the alarm CORRUPT; see "The data of etcd is corrupt" in docs/backup.md',
    );
  }
  const isFull = alarm !== "";
  // A full etcd refuses the lock too, and with it every change of a node by an apply.
  const lock = isFull ? undefined : new Lock(cluster, seconds);
  let databases = await needDatabases(cluster, isFull, START_SECONDS);
  const left = [...cluster.controlPlanes];
  for (let node = takeNext(left, databases); node !== undefined; node = takeNext(left, databases)) {
    const { name, address } = node;
    if (lock !== undefined) {
      orFail(await lock.takeIdle(node), (reason) => `${name} is not defragmented: ${reason}`);
    }
    // Again under the lock, since another defragmentation may have begun.
    databases = await needDatabases(cluster, isFull, START_SECONDS);
    const { size, inUse } = databases.get(node) as Database;
    const words = `${name}: the database has ${sizeInWords(size)}, ${sizeInWords(inUse)} of it in use`;
    // A full etcd needs every byte, and the sizes are rounded.
    if (!isFull && size - inUse < size * WORTH) say(`${words}; there is nothing to win`);
    else {
      await lock?.check(node);
      say(`${words}; defragmenting it, which blocks this member`);
      // After a failure the node stays in the lock, so that the next apply checks its health.
      orFail(
        await cluster.talos.call(address, ["etcd", "defrag"], DEFRAGMENT_SECONDS),
        (reason) => `${name} may still be at work: ${reason}. Run this again`,
      );
      databases = await needDatabases(cluster, isFull, seconds);
      say(`${name}: the database has ${sizeInWords((databases.get(node) as Database).size)} now`);
    }
    await lock?.release(node);
  }
  if (isFull) await endAlarm(cluster);
}

type Databases = ReadonlyMap<ClusterNode, Database>;

/** Takes the next member from the list. The leader comes last, and may be another one each time. */
function takeNext(left: ClusterNode[], databases: Databases): ClusterNode | undefined {
  const follower = left.findIndex((node) => databases.get(node)?.isLeader === false);
  return left.splice(Math.max(follower, 0), 1)[0];
}

/** Waits until every member is healthy, and nothing else keeps one busy. */
const needDatabases = async (cluster: Cluster, isFull: boolean, seconds: number): Promise<Databases> =>
  orFail(
    await waitFor(seconds, "healthy members of etcd", () => healthyDatabases(cluster, isFull)),
    (reason) => `no further member is defragmented: ${reason}. Resolve that, then run this again`,
  );

async function healthyDatabases(cluster: Cluster, isFull: boolean): Promise<Answer<Databases>> {
  const healthy = await all(
    () => everyControlPlaneVotes(cluster),
    () => hasNoOtherMember(cluster),
    // While etcd refuses changes, Kubernetes cannot note how pods and Jobs are.
    ...(isFull ? [] : [() => servesApi(cluster, cluster.controlPlanes), () => takesNoBackup(cluster)]),
  );
  if (!healthy.known) return healthy;
  const databases = new Map<ClusterNode, Database>();
  for (const node of cluster.controlPlanes) {
    const database = await databaseOn(cluster, node);
    if (!database.known) return unknown(`etcd on ${node.name} does not answer: ${database.reason}`);
    databases.set(node, database.value);
  }
  return known(databases);
}

/** Check that etcd has the control planes as members, and no others that may be down. */
async function hasNoOtherMember(cluster: Cluster): Promise<Yes> {
  const members = await etcdMembers(cluster);
  if (!members.known) return members;
  const own = cluster.controlPlanes.map((node) => memberOn(node, members.value));
  const other = members.value.find((member) => member.isLearner || !own.includes(member));
  return other === undefined
    ? YES
    : unknown(
        `the member ${other.id} of etcd (${other.peerUrls.join(", ")}) is ${other.isLearner ? "a learner" : "no control plane of the state"}`,
      );
}

/** Disarms the alarm so that etcd accepts changes again, if all databases are smaller than their quotas. */
async function endAlarm(cluster: Cluster): Promise<void> {
  const { talos, controlPlanes } = cluster;
  const stays = (reason: string) => `etcd keeps the alarm NOSPACE and refuses changes: ${reason}`;
  for (const node of controlPlanes) {
    const { size } = orFail(await databaseOn(cluster, node), stays);
    const quota = quotaIn(orFail(await talos.get<string>(node.address, "machineconfig", "v1alpha1"), stays));
    if (size >= quota) {
      const has = `the database of ${node.name} has ${sizeInWords(size)}, and its quota is ${sizeInWords(quota)}`;
      throw new Failure(stays(`${has}; ${MORE_SPACE}`));
    }
  }
  const [first] = controlPlanes as readonly [ClusterNode];
  orFail(await talos.call(first.address, ["etcd", "alarm", "disarm"]), stays);
  // Sizes are rounded, so only etcd knows whether there is enough space.
  await clock.sleep(ALARM_SECONDS);
  if (orFail(await etcdAlarm(cluster), stays) !== "") throw new Failure(stays(`it is full again; ${MORE_SPACE}`));
  say(
    "etcd accepts changes again. Kubernetes frees the space of deleted objects within ten minutes; run this again then",
  );
}
