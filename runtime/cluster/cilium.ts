import { say } from "../log";
import { all, type Answer, type Check, Failure, isNo, known, no, orFail, unknown, YES, type Yes } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { conditionOf, type KubernetesNode, type KubernetesObject, type Pod } from "./kubernetes";
import { minor } from "./versions";

const INSTALL = "cilium-install";
const IN_SYSTEM = ["--namespace", "kube-system"];

interface Job extends KubernetesObject {
  readonly spec: { readonly template: Pick<Pod, "spec"> };
  readonly status: Pick<Pod["status"], "conditions">;
}

interface ConfigMap extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly managedFields?: readonly { readonly time?: string }[] };
}

interface DaemonSet extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly generation: number };
  readonly spec?: { readonly updateStrategy?: { readonly type?: string } };
  readonly status: {
    readonly observedGeneration?: number;
    readonly desiredNumberScheduled: number;
    readonly updatedNumberScheduled?: number;
    readonly numberUnavailable?: number;
  };
}

/** Check that all Jobs that install Cilium have ended. Gives a running one its rights back. */
async function isInstalled({ kubernetes }: Cluster, jobs: readonly Job[]): Promise<Check> {
  const open = jobs.find(
    ({ status }) => !["Complete", "Failed"].some((type) => conditionOf(status, type) !== undefined),
  );
  if (open === undefined) return YES;
  const binding = await kubernetes.find(["clusterrolebinding", INSTALL]);
  if (!binding.known) return binding;
  if (binding.value === undefined) {
    const rights = ["--clusterrole=cluster-admin", `--serviceaccount=kube-system:${INSTALL}`];
    const given = await kubernetes.do(["create", "clusterrolebinding", INSTALL, ...rights]);
    if (!given.known) return given;
  }
  return no(`the Job ${open.metadata.name} is still running`);
}

/**
 * Deletes the cluster-admin binding of the Jobs that install Cilium, once they have ended. A Job that is still running only
 * causes a message, since the cluster works either way.
 *
 * A Job needs all rights, since the Helm chart grants rights of its own. Talos creates the binding with the first Job, and from
 * 1.13 on not again, so a Job for changed values may find none. It retries for two hours and gets the binding here. `talosctl
 * upgrade-k8s` also restores the binding, until the next apply.
 */
export async function endCiliumRights(cluster: Cluster, seconds: number): Promise<void> {
  const { kubernetes } = cluster;
  const ended: Check = await waitFor(Math.min(seconds, 120), "Cilium to be installed", async () => {
    const listed = await kubernetes.list<Job>(["jobs", ...IN_SYSTEM]);
    if (!listed.known) return listed;
    const jobs = listed.value.filter(({ metadata }) => metadata.name.startsWith(INSTALL));
    if (jobs.length === 0) return YES;
    return await all(
      () => isInstalled(cluster, jobs),
      () => kubernetes.do(["delete", "clusterrolebinding", INSTALL, "--ignore-not-found"]),
    );
  });
  if (ended.known) return;
  if (!isNo(ended)) throw new Failure(`${INSTALL} may still have cluster-admin rights: ${ended.reason}. Apply again`);
  say(`${INSTALL} keeps its cluster-admin rights until the next apply: ${ended.reason}`);
}

/**
 * Waits until a Job has installed Cilium with its new version or values, and lets agents that are older than their options read them.
 * They restart a few at a time, and the network of their pods stays up. The reason of a failure ends with advice.
 */
export async function needCilium(cluster: Cluster, name: string, seconds: number): Promise<Yes> {
  const { kubernetes } = cluster;
  const job = await waitFor(seconds, `${name} to end`, async (): Promise<Answer<Job>> => {
    const found = await kubernetes.find<Job>(["job", name, ...IN_SYSTEM]);
    if (!found.known) return found;
    if (found.value === undefined) return unknown("Talos has not created it yet");
    const hasEnded = ["Complete", "Failed"].some((type) => conditionOf(found.value?.status ?? {}, type) !== undefined);
    return hasEnded ? known(found.value) : unknown(await lastWords(cluster, name));
  });
  if (!job.known) return unknown(`${job.reason}. Resolve that, or correct cni.cilium, then apply again`);
  if (conditionOf(job.value.status, "Failed") !== undefined) {
    return unknown(`${await lastWords(cluster, name)}. Correct cni.cilium, then apply again`);
  }
  await endCiliumRights(cluster, seconds);
  // Agents are replaced two at a time.
  const limit = seconds + 30 * cluster.nodes.length;
  const replaced = () => waitFor(limit, "the agents of Cilium to be replaced", () => areReplaced(cluster));
  const restarted = () => waitFor(60, "the options of Cilium's agents", () => restartOldAgents(cluster));
  const runs = await all(replaced, restarted, replaced);
  if (runs.known) return YES;
  return unknown(
    `${runs.reason}. See 'kubectl -n kube-system get pods -l k8s-app=cilium' and their logs; resolve that, or correct cni.cilium, then apply again`,
  );
}

/** Restarts the agents if any of them is older than its options. */
async function restartOldAgents({ kubernetes }: Cluster): Promise<Yes> {
  const options = await kubernetes.find<ConfigMap>([
    "configmap",
    "cilium-config",
    ...IN_SYSTEM,
    "--show-managed-fields",
  ]);
  if (!options.known) return options;
  const times = options.value?.metadata.managedFields?.map(({ time = "" }) => time) ?? [];
  const changed = times.sort().at(-1) ?? "";
  const agents = await kubernetes.list<Pod>(["pods", ...IN_SYSTEM, "--selector", "k8s-app=cilium"]);
  if (!agents.known) return agents;
  if (!agents.value.some(({ status }) => (status.startTime ?? changed) < changed)) return YES;
  say("the agents of Cilium restart for their new options, a few at a time");
  return await kubernetes.do(["rollout", "restart", "daemonset/cilium", "deployment/cilium-operator", ...IN_SYSTEM]);
}

/** Last line in the log of a Job. */
async function lastWords({ kubernetes }: Cluster, job: string): Promise<string> {
  const said = await kubernetes.call(["logs", `job/${job}`, ...IN_SYSTEM, "--tail=1"]);
  return (said.known && said.value.trim()) || `see kubectl describe job/${job} --namespace kube-system`;
}

/** Check that the DaemonSet has replaced its agents by ready ones. A node that is down gets its agent later. */
async function areReplaced({ kubernetes }: Cluster): Promise<Yes> {
  const found = await kubernetes.find<DaemonSet>(["daemonset", "cilium", ...IN_SYSTEM]);
  if (!found.known || found.value === undefined) return found.known ? YES : found;
  const { metadata, spec, status } = found.value;
  const { observedGeneration = 0, desiredNumberScheduled: wanted, updatedNumberScheduled = 0 } = status;
  if (observedGeneration < metadata.generation) return unknown("Kubernetes has not seen the new agents of Cilium");
  // With OnDelete, the values ask that agents stay until they are deleted by hand.
  const updated = spec?.updateStrategy?.type === "OnDelete" ? wanted : updatedNumberScheduled;
  const done = Math.min(updated, wanted - (status.numberUnavailable ?? 0));
  if (done >= wanted) return YES;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.known) return nodes;
  // Not those that report NotReady, which a broken agent may cause.
  const down = nodes.value.filter((node) => conditionOf(node.status, "Ready")?.status === "Unknown").length;
  return done >= wanted - down ? YES : unknown(`${done} of ${wanted} agents of Cilium are new and ready`);
}

const VERSION = "CILIUM_VERSION";
/** Matches the version in the Job, which a machine config holds as text. */
const VERSION_LINE = new RegExp(`(name: ${VERSION}\\n\\s*value: *)(\\S+)`, "g");

/** Versions in Kubernetes: that of the agents, and that of a Job. Each is undefined if there is none. */
async function versionsOf(
  { kubernetes }: Cluster,
  name: string,
): Promise<Answer<Readonly<Record<"agents" | "job", string | undefined>>>> {
  const agents = await kubernetes.find<Job>(["daemonset", "cilium", ...IN_SYSTEM]);
  if (!agents.known) return agents;
  const job = await kubernetes.find<Job>(["job", name, ...IN_SYSTEM]);
  if (!job.known) return job;
  // Image: quay.io/cilium/cilium:v1.20.2@sha256:…
  const image = agents.value?.spec.template.spec.containers.find((one) => one.name === "cilium-agent")?.image ?? "";
  const variables = job.value?.spec.template.spec.containers.flatMap(({ env = [] }) => env);
  return known({
    agents: /:v?(\d+\.\d+\.\d+)(@|$)/.exec(image)?.[1],
    job: variables?.find((one) => one.name === VERSION)?.value,
  });
}

/**
 * Keeps the installed version of Cilium in a control plane's new config, unless the cluster file sets one; returns the config.
 *
 * Fails, before the node is changed, if the cluster file skips a minor version: Cilium supports one minor at a time, up or down.
 *
 * @param version - `cni.cilium.version` without "v"; empty if it is not set
 */
export async function keepCilium(cluster: Cluster, version: string, running: string, wanted: string): Promise<string> {
  const job = [...wanted.matchAll(/^ *name: (cilium-install-[0-9a-f]+)$/gm)].at(-1)?.[1];
  if (job === undefined) return wanted;
  const configured = [...running.matchAll(VERSION_LINE)].at(-1)?.[2];
  const seen = await waitFor(10, "the installed version of Cilium", () => versionsOf(cluster, job));
  // The new config may be what repairs Kubernetes. The old one will do if its Job stays, or if no other node can have installed one.
  const isEnough = configured !== undefined && (running.includes(job) || cluster.controlPlanes.length === 1);
  const installed =
    !seen.known && isEnough
      ? undefined
      : orFail(
          seen,
          (reason) =>
            `the installed version of Cilium is unknown: ${reason}. Apply again; to repair Kubernetes, first apply without the change of cni.cilium`,
        );
  const runs = installed?.agents ?? configured;
  if (version === "") {
    // An existing Job is immutable, so a changed one would fail an upgrade of Kubernetes.
    const kept = installed?.job ?? runs;
    return kept === undefined ? wanted : wanted.replace(VERSION_LINE, (_, before: string) => before + kept);
  }
  const step = runs === undefined ? 0 : minor(version) - minor(runs);
  if (runs === undefined || Math.abs(step) <= 1) return wanted;
  throw new Failure(
    `the cluster runs Cilium ${runs}, and cni.cilium.version is ${version}: Cilium is upgraded one minor at a time. Write the newest 1.${minor(runs) + Math.sign(step)} first and apply, then ${version}. Cilium is not touched`,
  );
}
