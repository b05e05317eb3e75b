import { readFileSync } from "node:fs";
import { applyJson, applyObjects } from "../runtime/cluster/apply";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import type { KubernetesObject } from "../runtime/cluster/kubernetes";
import { BACKUP, backUp } from "../runtime/cluster/snapshot";
import type { Json } from "../runtime/common/json";
import { say } from "../runtime/log";
import { Failure, orFail, unknown, YES, type Yes } from "../runtime/result";
import { listed, waitFor } from "../runtime/wait";

export interface EtcdBackupInput extends ClusterInput {
  /** Kubernetes objects of the backup; none if the cluster takes no backups. */
  readonly objects: readonly Json[];
  /** Paths of the store's credentials and of the snapshots' password; the second may be empty. */
  readonly credentials: string;
  readonly encryptionKey: string;
  readonly seconds: number;
}

/** Name of the Secret with the keys. */
const KEYS = "store";

/** Creates, updates or removes the cluster's own backup, and takes one at once. */
export async function etcdBackup(input: EtcdBackupInput): Promise<void> {
  const { objects, seconds } = input;
  const cluster = await Cluster.open(input);
  const { kubernetes } = cluster;
  await cluster.needKubeconfig(120);
  if (objects.length === 0) {
    if (await isForeign(cluster)) {
      say(`the cluster file has no backup.etcd; the namespace ${BACKUP} stays, since it has no backup of this program`);
      return;
    }
    orFail(
      await kubernetes.do(["delete", "namespace", BACKUP, "--ignore-not-found", "--wait=false"]),
      (reason) => `the namespace ${BACKUP} cannot be deleted: ${reason}. Apply again`,
    );
    say("the cluster file has no backup.etcd: the cluster takes no backups");
    return;
  }
  const keys = secretOf(input);
  const cannot = (reason: string) => `the objects of the backup cannot be applied: ${reason}. Apply again`;
  await applyObjects(cluster, "the objects of the backup", objects);
  orFail(await waitFor(60, "the keys of the backup", () => applyJson(cluster, keys)), cannot);
  orFail(
    await waitFor(seconds, "Talos to let the backup read etcd", () => mayReadEtcd(cluster)),
    (reason) =>
      `Talos does not let the backup read etcd after ${seconds}s: ${reason}. See machine.features.kubernetesTalosAPIAccess of the control planes' machine configs, then apply again`,
  );
  // A first backup finds wrong credentials before a restore depends on them.
  await backUp(cluster, seconds);
}

interface CronJob extends KubernetesObject {
  readonly spec: object;
}

/** True if the namespace exists without the CronJob of an apply, which mounts the Secret with the keys. */
async function isForeign({ kubernetes }: Cluster): Promise<boolean> {
  if ((await listed("the namespaces", () => kubernetes.find(["namespace", BACKUP]))) === undefined) return false;
  const job = await listed("the CronJobs", () => kubernetes.find<CronJob>(["cronjob", BACKUP, "--namespace", BACKUP]));
  return !JSON.stringify(job?.spec ?? {}).includes(`"secretName":"${KEYS}"`);
}

/** Secret with the keys, read from files so that no command line, log or annotation holds them. */
function secretOf({ credentials, encryptionKey }: EtcdBackupInput): string {
  const contentOf = (path: string): string => {
    try {
      return readFileSync(path, "base64");
    } catch {
      throw new Failure(
        `${path} cannot be read on this machine; backup.etcd names it, and the cluster needs it to store its backups`,
      );
    }
  };
  const data = {
    credentials: contentOf(credentials),
    ...(encryptionKey === "" ? {} : { key: contentOf(encryptionKey) }),
  };
  return JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: KEYS, namespace: BACKUP }, data });
}

/** Check that Talos has made the pod's credentials, which a control plane's machine config must allow. */
async function mayReadEtcd({ kubernetes }: Cluster): Promise<Yes> {
  const secret = await kubernetes.find(["secret", BACKUP, "--namespace", BACKUP]);
  if (!secret.known) return secret;
  if (secret.value !== undefined) return YES;
  const account = await kubernetes.find<KubernetesObject & { readonly status?: { readonly failureReason?: string } }>([
    ...["serviceaccounts.talos.dev", BACKUP, "--namespace", BACKUP],
  ]);
  if (!account.known) return account;
  return unknown(account.value?.status?.failureReason ?? "Talos has not answered yet");
}
