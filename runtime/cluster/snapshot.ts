import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { dirname, join } from "node:path";
import { lastLine } from "../exec";
import { keepCopy, sha256Of } from "../files";
import { say } from "../log";
import { type Answer, type Check, Failure, known, no, orFail, unknown, YES, type Yes } from "../result";
import { listed, waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { conditionOf, type KubernetesObject, type Pod } from "./kubernetes";

/** Namespace of the cluster's own backup, and name of the CronJob in it. */
export const BACKUP = "etcd-backup";
const NAMESPACE = ["--namespace", BACKUP];

/** etcd ends a snapshot with the SHA-256 of its content. */
const SUM_BYTES = 32;
/** Magic number of a bbolt database, at byte 16. */
const MAGIC = 0xed0cdaed;

/** Detects the kind of a file: a snapshot, or a database file copied from a control plane, which has no checksum. */
export async function snapshotKind(path: string): Promise<Answer<"snapshot" | "database">> {
  let size: number;
  const begin = Buffer.alloc(20);
  const sum = Buffer.alloc(SUM_BYTES);
  try {
    const file = openSync(path, "r");
    ({ size } = fstatSync(file));
    readSync(file, begin, 0, begin.length, 0);
    readSync(file, sum, 0, sum.length, Math.max(0, size - SUM_BYTES));
    closeSync(file);
  } catch {
    return unknown(`${path} cannot be read on this machine`);
  }
  if (size > SUM_BYTES && size % 512 === 0 && begin.readUInt32LE(16) === MAGIC) return known("database");
  if (size <= SUM_BYTES || size % 512 !== SUM_BYTES) {
    return unknown(`${path} is not a snapshot of etcd, or an incomplete one (${size} bytes)`);
  }
  if ((await sha256Of(path, size - SUM_BYTES)) === sum.toString("hex")) return known("snapshot");
  return unknown(`${path} is damaged: its content does not match the SHA-256 at its end`);
}

/** Time limit of a call that transfers a snapshot: as long as its caller waits, but at least ten minutes. */
export const transferLimit = (seconds: number): number => Math.max(600, seconds);

/** Takes a snapshot from the first healthy control plane, and checks it. */
async function takeSnapshot({ talos, controlPlanes }: Cluster, path: string, seconds: number): Promise<Answer<string>> {
  let reason = "no control plane has a healthy etcd";
  for (const { name, address } of controlPlanes) {
    const healthy = await talos.isHealthy(address, "etcd");
    if (!healthy.known) {
      ({ reason } = healthy);
      continue;
    }
    const taken = await talos.call(address, ["etcd", "snapshot", path], transferLimit(seconds));
    if (!taken.known) return taken;
    const kind = await snapshotKind(path);
    return kind.known ? known(`${name}: ${lastLine(taken.value)}`) : kind;
  }
  return unknown(reason);
}

/** Saves a snapshot with mode 0600. */
export async function saveSnapshot(cluster: Cluster, path: string, seconds: number): Promise<void> {
  const taken = join(cluster.work, "etcd.snapshot");
  const said = await waitFor(seconds, "a snapshot of etcd", () => takeSnapshot(cluster, taken, seconds));
  say(
    orFail(
      said,
      (reason) =>
        `there is no snapshot of etcd after ${seconds}s: ${reason}. See 'talosctl etcd status'; timeouts.nodesReady sets the timeout`,
    ),
  );
  keepCopy(path, taken);
  say(`snapshot of etcd: ${path}`);
}

interface Job extends KubernetesObject {
  readonly status: Pick<Pod["status"], "conditions">;
}

/** Result of a backup, with the last message of its pod. */
interface Backup {
  readonly hasFailed: boolean;
  readonly said: string;
}

async function endOfBackup({ kubernetes }: Cluster, name: string): Promise<Answer<Backup>> {
  const job = await kubernetes.find<Job>(["job", name, ...NAMESPACE]);
  if (!job.known) return job;
  const pods = await kubernetes.list<Pod>([
    ...["pods", ...NAMESPACE],
    ...["--selector", `batch.kubernetes.io/job-name=${name}`, "--sort-by=.metadata.creationTimestamp"],
  ]);
  const said = pods.known ? pods.value.flatMap(wordsOf).at(-1) : pods.reason;
  const is = (type: string) => conditionOf(job.value?.status ?? {}, type) !== undefined;
  if (is("Complete") || is("Failed")) return known({ hasFailed: !is("Complete"), said: said ?? "" });
  return unknown(said ?? "its pod is running");
}

/** Reasons why a pod is not scheduled, is waiting or has ended. */
const wordsOf = ({ status }: Pod): readonly string[] => {
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  return [
    ...conditions.flatMap(({ reason, message }) => (reason === "Unschedulable" ? [message] : [])),
    ...[...initContainerStatuses, ...containerStatuses].flatMap(({ state }) => [
      state.waiting?.reason,
      state.terminated?.message,
    ]),
  ].flatMap((text) => (text === undefined || text === "" || text === "PodInitializing" ? [] : [lastLine(text)]));
};

interface CronJob extends KubernetesObject {
  readonly spec: { readonly jobTemplate: { readonly spec: unknown } };
  readonly status?: { readonly lastScheduleTime?: string; readonly lastSuccessfulTime?: string };
}

/** CronJob of the cluster's own backup; undefined if there is none. */
export const findBackup = ({ kubernetes }: Cluster): Promise<Answer<CronJob | undefined>> =>
  kubernetes.find<CronJob>(["cronjob", BACKUP, ...NAMESPACE]);

/** Starts a backup in the cluster, and waits until it is stored and read back. */
export async function backUp(cluster: Cluster, seconds: number): Promise<void> {
  const name = `now-${Math.floor(Date.now() / 1000)}`;
  const started = await startBackup(cluster, name);
  orFail(started, (reason) => `no backup can be started: ${reason}`);
  const { hasFailed, said } = orFail(
    await waitFor(seconds, "the backup of etcd", () => endOfBackup(cluster, name)),
    (reason) => `the backup of etcd is not done after ${seconds}s: ${reason}. See 'kubectl -n ${BACKUP} describe pods'`,
  );
  if (hasFailed) {
    throw new Failure(
      `the backup of etcd has failed: ${said}. See 'kubectl -n ${BACKUP} logs job/${name} --all-containers', and backup.etcd of the cluster file`,
    );
  }
  say(said);
}

/** A Job without an owner, since a CronJob deletes its older Jobs. */
async function startBackup(cluster: Cluster, name: string): Promise<Yes> {
  const found = await findBackup(cluster);
  if (!found.known) return found;
  if (found.value === undefined) return unknown(`the cluster has no CronJob ${BACKUP}`);
  const { spec } = found.value.spec.jobTemplate;
  const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace: BACKUP }, spec };
  return await cluster.kubernetes.do(["create", "-f", "-"], JSON.stringify(job));
}

/** Check that the cluster's own backup is not running. */
export async function takesNoBackup({ kubernetes }: Cluster): Promise<Yes> {
  const jobs = await kubernetes.list<KubernetesObject & { readonly status?: { readonly active?: number } }>([
    ...["jobs", ...NAMESPACE],
  ]);
  if (!jobs.known) return jobs;
  const running = jobs.value.find(({ status }) => (status?.active ?? 0) > 0);
  return running === undefined ? YES : unknown(`the backup ${running.metadata.name} is running`);
}

/** Check that the cluster takes its own backups. */
export async function hasBackup(cluster: Cluster): Promise<Check> {
  const found = await findBackup(cluster);
  if (!found.known) return found;
  return found.value === undefined ? no(`it has no CronJob ${BACKUP}`) : YES;
}

/**
 * Snapshot before a change that cannot be undone: by the cluster's own backup if it has one, otherwise into a file beside
 * secrets.yaml.
 */
export async function backUpBefore(cluster: Cluster, what: string, seconds: number): Promise<void> {
  say(`taking a snapshot of etcd before ${what}`);
  if ((await listed(`the CronJob ${BACKUP}`, () => findBackup(cluster))) !== undefined) {
    await backUp(cluster, seconds);
    return;
  }
  const time = new Date().toISOString().replace(/\..*/, "Z").replaceAll(":", "-");
  const directory = join(dirname(cluster.secrets.file), "snapshots");
  await saveSnapshot(cluster, join(directory, `before-${what}-${time}.snapshot`), seconds);
}
