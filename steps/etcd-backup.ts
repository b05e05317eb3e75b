import { readFileSync } from "node:fs";
import { applyJson, applyObjects } from "../runtime/cluster/apply";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import type { KubernetesObject } from "../runtime/cluster/kubernetes";
import { BACKUP, backUp } from "../runtime/cluster/snapshot";
import type { Json } from "../runtime/common/json";
import { log } from "../runtime/log";
import { err, Failure, OK, type Status, unwrap } from "../runtime/result";
import { listOrFail, waitFor } from "../runtime/wait";

export interface EtcdBackupInput extends ClusterInput {
  /** Kubernetes objects of the backup; none if the cluster takes no backups. */
  readonly objects: readonly Json[];
  /** Paths of the store's credentials and of the snapshots' password; the second may be empty. */
  readonly credentials: string;
  readonly encryptionKey: string;
  readonly timeoutSeconds: number;
}

/** Name of the Secret with the keys. */
const KEYS = "store";

/** Creates, updates or removes the cluster's own backup, and takes one at once. */
export async function configureEtcdBackup(input: EtcdBackupInput): Promise<void> {
  const { objects, timeoutSeconds } = input;
  const cluster = await Cluster.open(input);
  const { kubernetes } = cluster;
  await cluster.requireKubeconfig(120);
  if (objects.length === 0) {
    if (await isForeign(cluster)) {
      log.info(
        `the cluster file has no backup.etcd; the namespace ${BACKUP} stays, since it has no backup of this program`,
      );
      return;
    }
    unwrap(
      await kubernetes.do(["delete", "namespace", BACKUP, "--ignore-not-found", "--wait=false"]),
      (reason) => `the namespace ${BACKUP} cannot be deleted: ${reason}. Apply again`,
    );
    log.info("the cluster file has no backup.etcd: the cluster takes no backups");
    return;
  }
  const keys = buildSecret(input);
  const formatFailure = (reason: string) => `the objects of the backup cannot be applied: ${reason}. Apply again`;
  await applyObjects(cluster, "the objects of the backup", objects);
  unwrap(await waitFor(60, "the keys of the backup", () => applyJson(cluster, keys)), formatFailure);
  unwrap(
    await waitFor(timeoutSeconds, "Talos to let the backup read etcd", () => mayReadEtcd(cluster)),
    (reason) =>
      `Talos does not let the backup read etcd after ${timeoutSeconds}s: ${reason}. See machine.features.kubernetesTalosAPIAccess of the control planes' machine configs, then apply again`,
  );
  // A first backup finds wrong credentials before a restore depends on them.
  await backUp(cluster, timeoutSeconds);
}

/** Arguments of kubectl for the backup's object of a kind. */
const select = (kind: string): readonly string[] => [kind, BACKUP, "--namespace", BACKUP];

type CronJob = KubernetesObject & { readonly spec: object };
type ServiceAccount = KubernetesObject & { readonly status?: { readonly failureReason?: string } };

/** True if the namespace exists without the CronJob of an apply, which mounts the Secret with the keys. */
async function isForeign({ kubernetes }: Cluster): Promise<boolean> {
  if ((await listOrFail("the namespaces", () => kubernetes.find(["namespace", BACKUP]))) === undefined) return false;
  const job = await listOrFail("the CronJobs", () => kubernetes.find<CronJob>(select("cronjob")));
  return !JSON.stringify(job?.spec ?? {}).includes(`"secretName":"${KEYS}"`);
}

/** Secret with the keys, read from files so that no command line, log or annotation holds them. */
function buildSecret({ credentials, encryptionKey }: EtcdBackupInput): string {
  const readBase64 = (path: string): string => {
    try {
      return readFileSync(path, "base64");
    } catch {
      throw new Failure(
        `${path} cannot be read on this machine; backup.etcd names it, and the cluster needs it to store its backups`,
      );
    }
  };
  const data = {
    credentials: readBase64(credentials),
    ...(encryptionKey === "" ? {} : { key: readBase64(encryptionKey) }),
  };
  return JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: KEYS, namespace: BACKUP }, data });
}

/** Check that Talos has made the pod's credentials, which a control plane's machine config must allow. */
async function mayReadEtcd({ kubernetes }: Cluster): Promise<Status> {
  const secret = await kubernetes.find(select("secret"));
  if (!secret.ok) return secret;
  if (secret.value !== undefined) return OK;
  const account = await kubernetes.find<ServiceAccount>(select("serviceaccounts.talos.dev"));
  if (!account.ok) return account;
  return err(account.value?.status?.failureReason ?? "Talos has not answered yet");
}
