/** The last phase of a rotation: most programs read the CA of the Kubernetes API only when they start. */
import type { Cluster } from "../../../runtime/cluster/cluster";
import { servesApi, watchHeartbeats } from "../../../runtime/cluster/health";
import { findCondition, type KubernetesObject, type Pod } from "../../../runtime/cluster/kubernetes";
import { formatSelector, isRolledOut, type RollingWorkload } from "../../../runtime/cluster/rolled-out";
import { sha256 } from "../../../runtime/common/text";
import { log } from "../../../runtime/log";
import { type Check, checkAll, no, OK, type Result, unwrap } from "../../../runtime/result";
import { checkTwice, waitFor } from "../../../runtime/wait";

/** Add-ons that a cluster file can do without; workloads with their names then belong to the user. */
export type Addon = "flannel" | "cilium" | "metrics-server" | "approver";

type Workload = readonly [kind: "daemonset" | "deployment", namespace: string, name: string, addon?: Addon];

/** These come first: until they work again, nodes do not learn the addresses of new pods. */
const NETWORK: readonly Workload[] = [
  ["daemonset", "kube-system", "kube-proxy"],
  ["daemonset", "kube-system", "kube-flannel", "flannel"],
  ["daemonset", "kube-system", "cilium", "cilium"],
  ["deployment", "kube-system", "cilium-operator", "cilium"],
];

const OTHERS: readonly Workload[] = [
  ["deployment", "kube-system", "coredns"],
  ["deployment", "kubelet-serving-cert-approver", "kubelet-serving-cert-approver", "approver"],
  ["deployment", "kube-system", "metrics-server", "metrics-server"],
  ["deployment", "kube-system", "hubble-ui", "cilium"],
  ["deployment", "kube-system", "clustermesh-apiserver", "cilium"],
  ["deployment", "cloud-controller", "cloud-controller"],
  ["deployment", "cinder-csi", "controller"],
  ["deployment", "cinder-csi", "snapshot-controller"],
  ["daemonset", "cinder-csi", "node"],
];

/** Annotation of pods with a hash of the CA. Unlike `kubectl rollout restart`, setting it again restarts nothing. */
const CA_ANNOTATION = "talos-openstack/ca";

/** Time limit in seconds of each wait, and how long a check must stay true. */
const [WAIT_TIMEOUT, STABLE_SECONDS] = [600, 15];

/** Certificates of the Kubernetes API's CA before and after the rotation, as PEM. */
interface Certificates {
  readonly old: string;
  readonly now: string;
}

const toKubectlArgs = ([kind, namespace, name]: Workload) => [kind, name, "--namespace", namespace];
const describeWorkload = ([kind, namespace, name]: Workload) => `${kind} ${namespace}/${name}`;

/** Restarts what this program has installed with the new CA, and waits until the cluster works. */
export async function restartInstalled(cluster: Cluster, ca: Certificates, without: readonly Addon[]): Promise<void> {
  const { kubernetes, controlPlanes, nodes } = cluster;
  const serves = () => servesApi(cluster, controlPlanes);
  await waitOrFail("the Kubernetes API", () => checkTwice(STABLE_SECONDS, serves));
  const patch = JSON.stringify({
    spec: { template: { metadata: { annotations: { [CA_ANNOTATION]: sha256(ca.now) } } } },
  });
  const restarted: Workload[] = [];
  const areRestarted = () => checkAll(...restarted.map((one) => () => isRestarted(cluster, one)));
  for (const stage of [NETWORK, OTHERS]) {
    const ours = stage.filter(([, , , addon]) => addon === undefined || !without.includes(addon));
    const due: Workload[] = [];
    for (const one of ours) if (await isRunning(cluster, one)) due.push(one);
    for (const namespace of new Set(due.map(([, name]) => name))) {
      await waitOrFail(`the new CA in the namespace ${namespace}`, () => hasNewCa(cluster, namespace, ca));
    }
    for (const one of due) {
      log.info(`restarting ${describeWorkload(one)}`);
      await waitOrFail(`the restart of ${describeWorkload(one)}`, () =>
        kubernetes.do(["patch", ...toKubectlArgs(one), "--type", "merge", "--patch", patch]),
      );
    }
    restarted.push(...due);
    // A DaemonSet replaces its pods one node after the other.
    await waitOrFail("the restarted pods", areRestarted, WAIT_TIMEOUT + 60 * nodes.length);
  }
  const areReady = await watchHeartbeats(cluster, nodes);
  await waitOrFail("the cluster to stay healthy", () =>
    checkTwice(STABLE_SECONDS, () => checkAll(serves, areReady, areRestarted)),
  );
}

const waitOrFail = async <T>(
  what: string,
  probe: () => Promise<Result<T>>,
  timeoutSeconds = WAIT_TIMEOUT,
): Promise<T> =>
  unwrap(
    await waitFor(timeoutSeconds, what, probe),
    (reason) =>
      `the CAs are rotated, but the wait for ${what} timed out after ${timeoutSeconds}s: ${reason}. Resolve that, then run this again: it resumes here, and does not rotate again`,
  );

/** False if the cluster does not have this workload, or no node takes any of its pods, as when every pool has a taint. */
async function isRunning({ kubernetes }: Cluster, one: Workload): Promise<boolean> {
  const found = await waitOrFail(describeWorkload(one), () => kubernetes.find<RollingWorkload>(toKubectlArgs(one)));
  if (found === undefined) return false;
  if (one[0] === "daemonset" || (found.status?.availableReplicas ?? 0) > 0) return true;
  const pods = await waitOrFail(`the pods of ${describeWorkload(one)}`, () =>
    kubernetes.list<Pod>(["pods", "--namespace", one[1], "--selector", formatSelector(found)]),
  );
  const isUnschedulable = ({ status }: Pod) => findCondition(status, "PodScheduled")?.reason === "Unschedulable";
  if (pods.length === 0 || !pods.every(isUnschedulable)) return true;
  log.info(`warning: no node takes the pods of ${describeWorkload(one)}; they get the new CA when they start`);
  return false;
}

type CaConfigMap = KubernetesObject & { readonly data?: { readonly "ca.crt"?: string } };

/** Check that new pods of a namespace trust the new CA, and not the old one. */
async function hasNewCa({ kubernetes }: Cluster, namespace: string, { old, now }: Certificates): Promise<Check> {
  const found = await kubernetes.find<CaConfigMap>(["configmap", "kube-root-ca.crt", "--namespace", namespace]);
  if (!found.ok) return found;
  const trusted = found.value?.data?.["ca.crt"] ?? "";
  return trusted.includes(now.trim()) && !trusted.includes(old.trim())
    ? OK
    : no("kube-controller-manager has not updated the ConfigMap kube-root-ca.crt");
}

async function isRestarted({ kubernetes }: Cluster, one: Workload): Promise<Check> {
  const found = await kubernetes.find<RollingWorkload>(toKubectlArgs(one));
  if (!found.ok) return found;
  if (found.value === undefined) return no(`${describeWorkload(one)} was deleted`);
  const rolled = isRolledOut(found.value);
  if (rolled.ok) return rolled;
  return no(
    `${describeWorkload(one)}: ${rolled.reason}; see kubectl -n ${one[1]} get pods -l ${formatSelector(found.value)}`,
  );
}
