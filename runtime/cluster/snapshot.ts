import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { dirname, join } from "node:path";
import { getLastLine } from "../exec";
import { copyPrivate, hashFile } from "../files";
import { log } from "../log";
import { type Check, err, Failure, no, OK, ok, type Result, type Status, unwrap } from "../result";
import { listOrFail, waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { hasEnded, type Job, type KubernetesObject, type Pod } from "./kubernetes";

/** Namespace of the cluster's own backup, and name of the CronJob in it. */
export const BACKUP = "etcd-backup";
const NAMESPACE = ["--namespace", BACKUP];

/** etcd ends a snapshot with the SHA-256 of its content. */
const SUM_BYTES = 32;
/** Magic number of a bbolt database, at byte 16. */
const MAGIC = 0xed0cdaed;

/** Detects the kind of a file: a snapshot, or a database file copied from a control plane, which has no checksum. */
export async function detectSnapshotKind(path: string): Promise<Result<"snapshot" | "database">> {
  let size: number;
  const header = Buffer.alloc(20);
  const sum = Buffer.alloc(SUM_BYTES);
  try {
    const file = openSync(path, "r");
    ({ size } = fstatSync(file));
    readSync(file, header, 0, header.length, 0);
    readSync(file, sum, 0, sum.length, Math.max(0, size - SUM_BYTES));
    closeSync(file);
  } catch {
    return err(`${path} cannot be read on this machine`);
  }
  if (size > SUM_BYTES && size % 512 === 0 && header.readUInt32LE(16) === MAGIC) return ok("database");
  if (size <= SUM_BYTES || size % 512 !== SUM_BYTES) {
    return err(`${path} is not a snapshot of etcd, or an incomplete one (${size} bytes)`);
  }
  if ((await hashFile(path, size - SUM_BYTES)) === sum.toString("hex")) return ok("snapshot");
  return err(`${path} is damaged: its content does not match the SHA-256 at its end`);
}

/** Time limit of a call that transfers a snapshot: as long as its caller waits, but at least ten minutes. */
export const getTransferTimeout = (timeoutSeconds: number): number => Math.max(600, timeoutSeconds);

/** Takes a snapshot from the first healthy control plane, and checks it. */
async function takeSnapshot(
  { talos, controlPlanes }: Cluster,
  path: string,
  timeoutSeconds: number,
): Promise<Result<string>> {
  let reason = "no control plane has a healthy etcd";
  for (const { name, address } of controlPlanes) {
    const healthy = await talos.isHealthy(address, "etcd");
    if (!healthy.ok) {
      ({ reason } = healthy);
      continue;
    }
    const taken = await talos.call(address, ["etcd", "snapshot", path], getTransferTimeout(timeoutSeconds));
    if (!taken.ok) return taken;
    const kind = await detectSnapshotKind(path);
    return kind.ok ? ok(`${name}: ${getLastLine(taken.value)}`) : kind;
  }
  return err(reason);
}

/** Saves a snapshot with mode 0600. */
export async function saveSnapshot(cluster: Cluster, path: string, timeoutSeconds: number): Promise<void> {
  const taken = join(cluster.workDir, "etcd.snapshot");
  const summary = unwrap(
    await waitFor(timeoutSeconds, "a snapshot of etcd", () => takeSnapshot(cluster, taken, timeoutSeconds)),
    (reason) =>
      `there is no snapshot of etcd after ${timeoutSeconds}s: ${reason}. See 'talosctl etcd status'; timeouts.nodesReady sets the timeout`,
  );
  log.info(summary);
  copyPrivate(path, taken);
  log.info(`snapshot of etcd: ${path}`);
}

/** Result of a backup, with the last message of its pod. */
interface Backup {
  readonly hasFailed: boolean;
  readonly lastMessage: string;
}

async function getBackupResult({ kubernetes }: Cluster, name: string): Promise<Result<Backup>> {
  const job = await kubernetes.find<Job>(["job", name, ...NAMESPACE]);
  if (!job.ok) return job;
  const pods = await kubernetes.list<Pod>([
    "pods",
    ...NAMESPACE,
    "--selector",
    `batch.kubernetes.io/job-name=${name}`,
    "--sort-by=.metadata.creationTimestamp",
  ]);
  const lastMessage = pods.ok ? pods.value.flatMap(listPodMessages).at(-1) : pods.reason;
  if (!hasEnded(job.value)) return err(lastMessage ?? "its pod is running");
  return ok({ hasFailed: !hasEnded(job.value, ["Complete"]), lastMessage: lastMessage ?? "" });
}

/** Reasons why a pod is not scheduled, is waiting or has ended. */
const listPodMessages = ({ status }: Pod): readonly string[] => {
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  return [
    ...conditions.flatMap(({ reason, message }) => (reason === "Unschedulable" ? [message] : [])),
    ...[...initContainerStatuses, ...containerStatuses].flatMap(({ state }) => [
      state.waiting?.reason,
      state.terminated?.message,
    ]),
  ].flatMap((text) => (text === undefined || text === "" || text === "PodInitializing" ? [] : [getLastLine(text)]));
};

interface CronJob extends KubernetesObject {
  readonly spec: { readonly jobTemplate: { readonly spec: unknown } };
  readonly status?: { readonly lastScheduleTime?: string; readonly lastSuccessfulTime?: string };
}

/** CronJob of the cluster's own backup; undefined if there is none. */
export const findBackup = ({ kubernetes }: Cluster): Promise<Result<CronJob | undefined>> =>
  kubernetes.find<CronJob>(["cronjob", BACKUP, ...NAMESPACE]);

/** Starts a backup in the cluster, and waits until it is stored and read back. */
export async function backUp(cluster: Cluster, timeoutSeconds: number): Promise<void> {
  // In milliseconds, since an apply and `backup` may each start one in the same second.
  const name = `now-${Date.now()}`;
  unwrap(await startBackup(cluster, name), (reason) => `no backup can be started: ${reason}`);
  const { hasFailed, lastMessage } = unwrap(
    await waitFor(timeoutSeconds, "the backup of etcd", () => getBackupResult(cluster, name)),
    (reason) =>
      `the backup of etcd is not done after ${timeoutSeconds}s: ${reason}. See 'kubectl -n ${BACKUP} describe pods'`,
  );
  if (hasFailed) {
    throw new Failure(
      `the backup of etcd has failed: ${lastMessage}. See 'kubectl -n ${BACKUP} logs job/${name} --all-containers', and backup.etcd of the cluster file`,
    );
  }
  log.info(lastMessage);
}

/** A Job without an owner, since a CronJob deletes its older Jobs. */
async function startBackup(cluster: Cluster, name: string): Promise<Status> {
  const found = await findBackup(cluster);
  if (!found.ok) return found;
  if (found.value === undefined) return err(`the cluster has no CronJob ${BACKUP}`);
  const { spec } = found.value.spec.jobTemplate;
  const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace: BACKUP }, spec };
  return await cluster.kubernetes.do(["create", "-f", "-"], JSON.stringify(job));
}

/** Check that the cluster's own backup is not running. */
export async function isBackupIdle({ kubernetes }: Cluster): Promise<Status> {
  const jobs = await kubernetes.list<Job>(["jobs", ...NAMESPACE]);
  if (!jobs.ok) return jobs;
  const running = jobs.value.find(({ status }) => (status?.active ?? 0) > 0);
  return running === undefined ? OK : err(`the backup ${running.metadata.name} is running`);
}

/** Check that the cluster takes its own backups. */
export async function hasBackup(cluster: Cluster): Promise<Check> {
  const found = await findBackup(cluster);
  if (!found.ok) return found;
  return found.value === undefined ? no(`it has no CronJob ${BACKUP}`) : OK;
}

/**
 * Snapshot before a change that cannot be undone: by the cluster's own backup if it has one, otherwise into a file beside
 * secrets.yaml.
 */
export async function backUpBefore(cluster: Cluster, what: string, timeoutSeconds: number): Promise<void> {
  log.info(`taking a snapshot of etcd before ${what}`);
  if ((await listOrFail(`the CronJob ${BACKUP}`, () => findBackup(cluster))) !== undefined) {
    await backUp(cluster, timeoutSeconds);
    return;
  }
  const time = new Date().toISOString().replace(/\..*/, "Z").replaceAll(":", "-");
  const directory = join(dirname(cluster.secrets.file), "snapshots");
  await saveSnapshot(cluster, join(directory, `before-${what}-${time}.snapshot`), timeoutSeconds);
}
