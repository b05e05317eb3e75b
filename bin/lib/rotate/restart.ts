/** The last phase of a rotation: most programs read the CA of the Kubernetes API only when they start. */
import type { Cluster } from "../../../runtime/cluster/cluster";
import { areReady, servesApi } from "../../../runtime/cluster/health";
import { conditionOf, type KubernetesObject, type Pod } from "../../../runtime/cluster/kubernetes";
import { isRolledOut, type RollingWorkload, selectorOf } from "../../../runtime/cluster/rolled-out";
import { sha256 } from "../../../runtime/common/text";
import { say } from "../../../runtime/log";
import { all, type Answer, type Check, no, orFail, YES } from "../../../runtime/result";
import { clock, waitFor } from "../../../runtime/wait";

/** Add-ons that a cluster file can do without; workloads with their names then belong to the user. */
export type Addon = "flannel" | "cilium" | "metrics-server" | "approver";

type Installed = readonly [kind: "daemonset" | "deployment", namespace: string, name: string, addon?: Addon];

/** These come first: until they work again, nodes do not learn the addresses of new pods. */
const NETWORK: readonly Installed[] = [
  ["daemonset", "kube-system", "kube-proxy"],
  ["daemonset", "kube-system", "kube-flannel", "flannel"],
  ["daemonset", "kube-system", "cilium", "cilium"],
  ["deployment", "kube-system", "cilium-operator", "cilium"],
];

const OTHERS: readonly Installed[] = [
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
const STARTED_WITH = "talos-openstack/ca";

/** Time limit in seconds of each wait, and how long a check must stay true: a crashing pod is Ready for a moment after each start. */
const [SECONDS, STAYS] = [600, 15];

/** Certificates of the Kubernetes API's CA before and after the rotation, as PEM. */
interface Certificates {
  readonly old: string;
  readonly now: string;
}

const argsOf = ([kind, namespace, name]: Installed) => [kind, name, "--namespace", namespace];
const inWords = ([kind, namespace, name]: Installed) => `${kind} ${namespace}/${name}`;

/** Restarts what this program has installed with the new CA, and waits until the cluster works. */
export async function restartInstalled(cluster: Cluster, ca: Certificates, without: readonly Addon[]): Promise<void> {
  const { kubernetes, controlPlanes, nodes } = cluster;
  const serves = () => servesApi(cluster, controlPlanes);
  await need("the Kubernetes API", () => stays(serves));
  const patch = JSON.stringify({
    spec: { template: { metadata: { annotations: { [STARTED_WITH]: sha256(ca.now) } } } },
  });
  const restarted: Installed[] = [];
  const areRestarted = () => all(...restarted.map((one) => () => isRestarted(cluster, one)));
  for (const stage of [NETWORK, OTHERS]) {
    const ours = stage.filter(([, , , addon]) => addon === undefined || !without.includes(addon));
    const due: Installed[] = [];
    for (const one of ours) if (await isRunning(cluster, one)) due.push(one);
    for (const namespace of new Set(due.map(([, name]) => name))) {
      await need(`the new CA in the namespace ${namespace}`, () => hasNewCa(cluster, namespace, ca));
    }
    for (const one of due) {
      say(`restarting ${inWords(one)}`);
      await need(`the restart of ${inWords(one)}`, () =>
        kubernetes.do(["patch", ...argsOf(one), "--type", "merge", "--patch", patch]),
      );
    }
    restarted.push(...due);
    // A DaemonSet replaces its pods one node after the other.
    await need("the restarted pods", areRestarted, SECONDS + 60 * nodes.length);
  }
  await need("the cluster to stay healthy", () =>
    stays(() => all(serves, () => areReady(cluster, nodes), areRestarted)),
  );
}

const need = async <T>(what: string, probe: () => Promise<Answer<T>>, seconds = SECONDS): Promise<T> =>
  orFail(
    await waitFor(seconds, what, probe),
    (reason) =>
      `the CAs are rotated, but the wait for ${what} timed out after ${seconds}s: ${reason}. Resolve that, then run this again: it resumes here, and does not rotate again`,
  );

const stays = (check: () => Promise<Check>): Promise<Check> =>
  all(check, async () => {
    await clock.sleep(STAYS);
    return await check();
  });

/** False if the cluster does not have this workload, or no node takes any of its pods, as when every pool has a taint. */
async function isRunning({ kubernetes }: Cluster, one: Installed): Promise<boolean> {
  const found = await need(inWords(one), () => kubernetes.find<RollingWorkload>(argsOf(one)));
  if (found === undefined) return false;
  if (one[0] === "daemonset" || (found.status?.availableReplicas ?? 0) > 0) return true;
  const pods = await need(`the pods of ${inWords(one)}`, () =>
    kubernetes.list<Pod>(["pods", "--namespace", one[1], "--selector", selectorOf(found)]),
  );
  const waits = ({ status }: Pod) => conditionOf(status, "PodScheduled")?.reason === "Unschedulable";
  if (pods.length === 0 || !pods.every(waits)) return true;
  say(`warning: no node takes the pods of ${inWords(one)}; they get the new CA when they start`);
  return false;
}

/** Check that new pods of a namespace trust the new CA, and not the old one. */
async function hasNewCa({ kubernetes }: Cluster, namespace: string, { old, now }: Certificates): Promise<Check> {
  const found = await kubernetes.find<KubernetesObject & { readonly data?: { readonly "ca.crt"?: string } }>([
    ...["configmap", "kube-root-ca.crt", "--namespace", namespace],
  ]);
  if (!found.known) return found;
  const trusted = found.value?.data?.["ca.crt"] ?? "";
  return trusted.includes(now.trim()) && !trusted.includes(old.trim())
    ? YES
    : no("kube-controller-manager has not updated the ConfigMap kube-root-ca.crt");
}

async function isRestarted({ kubernetes }: Cluster, one: Installed): Promise<Check> {
  const found = await kubernetes.find<RollingWorkload>(argsOf(one));
  if (!found.known) return found;
  if (found.value === undefined) return no(`${inWords(one)} was deleted`);
  const rolled = isRolledOut(found.value);
  if (rolled.known) return rolled;
  return no(`${inWords(one)}: ${rolled.reason}; see kubectl -n ${one[1]} get pods -l ${selectorOf(found.value)}`);
}
