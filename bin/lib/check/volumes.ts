import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { listPools } from "../../../constructs/config/nodes";
import type { KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { err, ok, type Result } from "../../../runtime/result";
import { pollUntil, retryQuery } from "../../../runtime/wait";
import { formatList } from "../cli/format";
import { type CheckResult, createAttentionResult, createResult } from "../cluster/checks";
import type { TestNamespace } from "./namespace";
import { buildPodSpec, explainPodFailure, type TestPod } from "./pods";

const DEFAULT = "storageclass.kubernetes.io/is-default-class";

const REMEDY =
  "look for the pods of the storage driver, and read their logs; npm run preflight shows the quota of volumes";

const REAPPLY = "npm run apply -- -replace=null_resource.cloud_provider creates it";

const CINDER_REMEDY =
  "read the log of Cinder CSI: kubectl -n cinder-csi logs -l app=controller --all-containers; npm run preflight shows the quota of volumes";

/**
 * Claims a volume, writes to it, and reads that again on another node if one can have the volume. It does so for each StorageClass of the
 * cluster file, or else for the default one.
 */
export async function checkVolumes(namespace: TestNamespace, config: ResolvedClusterConfig): Promise<CheckResult> {
  const classes = await retryQuery(() => namespace.list<KubernetesObject>("storageclasses"));
  if (!classes.ok) return createResult("volumes", "unknown", classes.reason);
  const isDefault = ({ metadata }: KubernetesObject) => metadata.annotations?.[DEFAULT] === "true";
  const configured = config.cloudProvider.volumes?.classes ?? [];
  const problems = configured.flatMap(({ name, default: shouldBeDefault }) => {
    const found = classes.value.find(({ metadata }) => metadata.name === name);
    const what = `the StorageClass ${name} of cloudProvider.volumes`;
    if (found === undefined) return [{ text: `${what} is missing`, remedy: REAPPLY }];
    const remedy = `kubectl annotate storageclass ${name} ${DEFAULT}=true --overwrite`;
    return shouldBeDefault && !isDefault(found) ? [{ text: `${what} is not the default one`, remedy }] : [];
  });
  if (problems.length > 0) return createAttentionResult("volumes", problems);
  const own = configured.find((one) => one.default) ?? configured[0];
  const storage = own?.name ?? classes.value.find(isDefault)?.metadata.name;
  if (storage === undefined) {
    const names = formatList(classes.value.map(({ metadata }) => metadata.name));
    const none =
      "there is no StorageClass, and so no volumes on demand; cloudProvider.volumes brings one: docs/cloud-provider.md";
    const text = `no StorageClass is the default one; to choose from ${names}: kubectl annotate storageclass NAME ${DEFAULT}=true`;
    return createResult("volumes", "note", names === "" ? none : text);
  }
  const names = [storage, ...configured.map(({ name }) => name).filter((name) => name !== storage)];
  // Only tainted nodes may be able to use a class. Cinder CSI runs on all nodes, which another driver may not do.
  const taints = own === undefined ? [] : listPools(config).flatMap((pool) => pool.taints);
  const tolerations = [...new Set(taints.map(({ key }) => key))].map((key) => ({ key, operator: "Exists" }));
  const tried = await Promise.all(
    names.map((name, i) => tryClass(namespace, tolerations, name, i === 0 ? "" : `-${i}`)),
  );
  const remedy = own === undefined ? REMEDY : CINDER_REMEDY;
  const failed = tried.flatMap((one) => (one.ok ? [] : [{ text: one.reason, remedy }]));
  if (failed.length > 0) return createAttentionResult("volumes", failed);
  return createResult("volumes", "well", tried.flatMap((one) => (one.ok ? [one.value] : [])).join("; "));
}

/** Says where a volume of a class was written and read; `suffix` is that of the names of its claim and its pods. */
async function tryClass(
  namespace: TestNamespace,
  tolerations: readonly object[],
  storage: string,
  suffix: string,
): Promise<Result<string>> {
  const claim = `check${suffix}`;
  const spec = {
    storageClassName: storage,
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const claimed = await namespace.add([
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: claim }, spec },
  ]);
  const run = (name: string, script: string, except?: string) =>
    runPod(namespace, { tolerations, claim, name: `${name}${suffix}`, script }, except);
  const written = claimed.ok ? await run("write", 'echo "$ANSWER" >/data/check') : claimed;
  if (!written.ok) return err(`${storage}: no pod can write to a new volume: ${written.reason}`);
  const read = await run("read", 'busybox grep -x "$ANSWER" /data/check', written.value);
  return read.ok
    ? ok(`${storage}: written on ${written.value}, read on ${read.value}`)
    : err(`${storage}: what was written on ${written.value} cannot be read: ${read.reason}`);
}

type VolumePod = Readonly<Record<"claim" | "name" | "script", string> & { tolerations: readonly object[] }>;

/** Runs a pod with the volume to its end, if possible not on the node `except`; returns its node. */
async function runPod(
  namespace: TestNamespace,
  { tolerations, claim, name, script }: VolumePod,
  except?: string,
): Promise<Result<string>> {
  const preference = { matchFields: [{ key: "metadata.name", operator: "NotIn", values: [except] }] };
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] };
  const spec = {
    ...buildPodSpec(namespace, script, { persistentVolumeClaim: { claimName: claim } }),
    ...(except === undefined ? {} : { affinity: { nodeAffinity } }),
    tolerations,
    restartPolicy: "Never",
  };
  const added = await namespace.add([{ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }]);
  if (!added.ok) return added;
  let pod: TestPod | undefined;
  const ended = await pollUntil(namespace.end, async () => {
    const found = await namespace.find<TestPod>("pod", name);
    if (found.ok) pod = found.value;
    return found.ok && !["Succeeded", "Failed"].includes(pod?.status.phase ?? "") ? err("it has not ended") : found;
  });
  if (pod === undefined) return err(ended.ok ? "the pod was deleted" : ended.reason);
  if (pod.status.phase === "Succeeded") return ok(pod.spec.nodeName ?? "");
  // The claim's warning explains more than that of the pod, which only waits for the claim.
  const claimWarning =
    pod.spec.nodeName === undefined ? await namespace.findLastWarning(`persistentvolumeclaim/${claim}`) : undefined;
  return err(claimWarning ?? (await explainPodFailure(namespace, pod)));
}
