import { log } from "../log";
import { type Check, checkAll, err, Failure, isNo, no, OK, ok, type Result, type Status, unwrap } from "../result";
import { waitFor } from "../wait";
import type { Cluster } from "./cluster";
import { findCondition, hasEnded, type Job, type KubernetesNode, type KubernetesObject } from "./kubernetes";
import { getMinor } from "./versions";

const INSTALL = "cilium-install";
const IN_SYSTEM = ["--namespace", "kube-system"];

interface DaemonSet extends KubernetesObject {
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
  const unfinished = jobs.find((job) => !hasEnded(job));
  if (unfinished === undefined) return OK;
  const binding = await kubernetes.find(["clusterrolebinding", INSTALL]);
  if (!binding.ok) return binding;
  if (binding.value === undefined) {
    const rights = ["--clusterrole=cluster-admin", `--serviceaccount=kube-system:${INSTALL}`];
    const created = await kubernetes.do(["create", "clusterrolebinding", INSTALL, ...rights]);
    if (!created.ok) return created;
  }
  return no(`the Job ${unfinished.metadata.name} is still running`);
}

/**
 * Deletes the cluster-admin binding of the Jobs that install Cilium, once they have ended. A Job that is still running only
 * causes a message, since the cluster works either way.
 *
 * A Job needs all rights, since the Helm chart grants rights of its own. Talos creates the binding with the first Job, and from
 * 1.13 on not again, so a Job for changed values may find none. It retries for two hours and gets the binding here. `talosctl
 * upgrade-k8s` also restores the binding.
 */
export async function revokeCiliumRights(cluster: Cluster, timeoutSeconds: number): Promise<void> {
  const { kubernetes } = cluster;
  const ended: Check = await waitFor(Math.min(timeoutSeconds, 120), "Cilium to be installed", async () => {
    const listed = await kubernetes.list<Job>(["jobs", ...IN_SYSTEM]);
    if (!listed.ok) return listed;
    const jobs = listed.value.filter(({ metadata }) => metadata.name.startsWith(INSTALL));
    if (jobs.length === 0) return OK;
    return await checkAll(
      () => isInstalled(cluster, jobs),
      () => kubernetes.do(["delete", "clusterrolebinding", INSTALL, "--ignore-not-found"]),
    );
  });
  if (ended.ok) return;
  if (!isNo(ended)) throw new Failure(`${INSTALL} may still have cluster-admin rights: ${ended.reason}. Apply again`);
  // An apply without changes runs no step, so it would not remove them.
  log.info(
    `${INSTALL} keeps its cluster-admin rights: ${ended.reason}. When it has ended, run 'kubectl delete clusterrolebinding ${INSTALL}'`,
  );
}

/**
 * Waits until a Job has installed Cilium with its new version or values, and lets agents that are older than their options read them.
 * They restart a few at a time, and the network of their pods stays up. The reason of a failure ends with advice.
 */
export async function waitForCilium(cluster: Cluster, name: string, timeoutSeconds: number): Promise<Status> {
  const { kubernetes } = cluster;
  const explain = async () => {
    const error = await findHelmError(cluster, name);
    return error === undefined ? `see kubectl describe job/${name} --namespace kube-system` : `Error: ${error}`;
  };
  const job = await waitFor(timeoutSeconds, `${name} to end`, async (): Promise<Result<Job>> => {
    const found = await kubernetes.find<Job>(["job", name, ...IN_SYSTEM]);
    if (!found.ok) return found;
    if (found.value === undefined) return err("Talos has not created it yet");
    return hasEnded(found.value) ? ok(found.value) : err(await explain());
  });
  if (!job.ok) return err(`${job.reason}. Resolve that, or correct cni.cilium, then apply again`);
  if (hasEnded(job.value, ["Failed"])) return err(`${await explain()}. Correct cni.cilium, then apply again`);
  await revokeCiliumRights(cluster, timeoutSeconds);
  // Agents are replaced two at a time.
  const limit = timeoutSeconds + 30 * cluster.nodes.length;
  const waitForAgents = () => waitFor(limit, "the agents of Cilium to be replaced", () => areReplaced(cluster));
  const restartAgents = () => waitFor(60, "the options of Cilium's agents", () => restartOldAgents(cluster));
  const runs = await checkAll(waitForAgents, restartAgents, waitForAgents);
  if (runs.ok) return OK;
  return err(
    `${runs.reason}. See 'kubectl -n kube-system get pods -l k8s-app=cilium' and their logs; resolve that, or correct cni.cilium, then apply again`,
  );
}

/** Restarts the agents if any of them is older than its options. */
async function restartOldAgents({ kubernetes }: Cluster): Promise<Status> {
  const options = await kubernetes.find(["configmap", "cilium-config", ...IN_SYSTEM, "--show-managed-fields"]);
  if (!options.ok) return options;
  const times = options.value?.metadata.managedFields?.map(({ time = "" }) => time) ?? [];
  const changed = times.sort().at(-1) ?? "";
  const agents = await kubernetes.listSystemPods("k8s-app=cilium");
  if (!agents.ok) return agents;
  if (!agents.value.some(({ status }) => (status.startTime ?? changed) < changed)) return OK;
  log.info("the agents of Cilium restart for their new options, a few at a time");
  return await kubernetes.do(["rollout", "restart", "daemonset/cilium", "deployment/cilium-operator", ...IN_SYSTEM]);
}

/**
 * Error of Helm in a Job that has not installed Cilium, if there is one. It is read through Talos: without a pod network nothing
 * approves the certificates of the kubelets, which `kubectl logs` needs.
 *
 * @param job - Name of the Job; default: any
 */
export async function findHelmError(cluster: Cluster, job = INSTALL): Promise<string | undefined> {
  const pods = await cluster.kubernetes.listSystemPods("app.kubernetes.io/instance");
  for (const { metadata, spec, status } of pods.ok ? pods.value : []) {
    const node = cluster.controlPlanes.find(({ name }) => name === spec.nodeName);
    if (node === undefined || !metadata.name.startsWith(job) || status.phase === "Succeeded") continue;
    const log = await cluster.talos.call(node.address, ["logs", "--kubernetes", `kube-system/${metadata.name}:helm`]);
    const lines = log.ok ? [...log.value.matchAll(/ stderr F (.+)/g)].map(([, line = ""]) => line.trim()) : [];
    // The error is Helm's last output. One about the values goes on for several lines.
    const start = lines.findIndex((line) => line.startsWith("Error: "));
    if (start !== -1) return lines.slice(start).join(" ").slice("Error: ".length);
  }
  return undefined;
}

/** Check that the DaemonSet has replaced its agents by ready ones. A node that is down gets its agent later. */
async function areReplaced({ kubernetes }: Cluster): Promise<Status> {
  const found = await kubernetes.find<DaemonSet>(["daemonset", "cilium", ...IN_SYSTEM]);
  if (!found.ok || found.value === undefined) return found.ok ? OK : found;
  const { metadata, spec, status } = found.value;
  const { observedGeneration = 0, desiredNumberScheduled: desired, updatedNumberScheduled = 0 } = status;
  if (observedGeneration < (metadata.generation ?? 0)) return err("Kubernetes has not seen the new agents of Cilium");
  // With OnDelete, the values ask that agents stay until they are deleted by hand.
  const updated = spec?.updateStrategy?.type === "OnDelete" ? desired : updatedNumberScheduled;
  const done = Math.min(updated, desired - (status.numberUnavailable ?? 0));
  if (done >= desired) return OK;
  const nodes = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!nodes.ok) return nodes;
  // Not those that report NotReady, which a broken agent may cause.
  const down = nodes.value.filter((node) => findCondition(node.status, "Ready")?.status === "Unknown").length;
  return done >= desired - down ? OK : err(`${done} of ${desired} agents of Cilium are new and ready`);
}

const VERSION = "CILIUM_VERSION";
/** Matches the version in the Job, which a machine config holds as text. */
const VERSION_LINE = new RegExp(`(name: ${VERSION}\\n\\s*value: *)(\\S+)`, "g");

/** Versions in Kubernetes: that of the agents, and that of a Job. Each is undefined if there is none. */
async function readCiliumVersions(
  { kubernetes }: Cluster,
  name: string,
): Promise<Result<Readonly<Record<"agents" | "job", string | undefined>>>> {
  const agents = await kubernetes.find<Job>(["daemonset", "cilium", ...IN_SYSTEM]);
  if (!agents.ok) return agents;
  const job = await kubernetes.find<Job>(["job", name, ...IN_SYSTEM]);
  if (!job.ok) return job;
  // Image: quay.io/cilium/cilium:v1.20.2@sha256:…
  const image = agents.value?.spec.template.spec.containers.find((one) => one.name === "cilium-agent")?.image ?? "";
  const variables = job.value?.spec.template.spec.containers.flatMap(({ env = [] }) => env);
  return ok({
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
export async function preserveCiliumVersion(
  cluster: Cluster,
  version: string,
  running: string,
  desired: string,
): Promise<string> {
  const job = [...desired.matchAll(/^ *name: (cilium-install-[0-9a-f]+)$/gm)].at(-1)?.[1];
  if (job === undefined) return desired;
  const configured = [...running.matchAll(VERSION_LINE)].at(-1)?.[2];
  const seen = await waitFor(10, "the installed version of Cilium", () => readCiliumVersions(cluster, job));
  // The new config may be what repairs Kubernetes. The old one will do if its Job stays, or if no other node can have installed one.
  const isEnough = configured !== undefined && (running.includes(job) || cluster.controlPlanes.length === 1);
  const installed =
    !seen.ok && isEnough
      ? undefined
      : unwrap(
          seen,
          (reason) =>
            `the installed version of Cilium is unknown: ${reason}. Apply again; to repair Kubernetes, first apply without the change of cni.cilium`,
        );
  // The repair of a first installation that has failed: the version in the old config has never run.
  const isAbsent = installed !== undefined && !cluster.podNetwork;
  const runs = installed?.agents ?? (isAbsent ? undefined : configured);
  if (version === "") {
    // An existing Job is immutable, so a changed one would fail an upgrade of Kubernetes.
    const kept = installed?.job ?? runs;
    return kept === undefined ? desired : desired.replace(VERSION_LINE, (_, before: string) => before + kept);
  }
  const step = runs === undefined ? 0 : getMinor(version) - getMinor(runs);
  if (runs === undefined || Math.abs(step) <= 1) return desired;
  throw new Failure(
    `the cluster runs Cilium ${runs}, and cni.cilium.version is ${version}: Cilium is upgraded one minor at a time. Write the newest 1.${getMinor(runs) + Math.sign(step)} first and apply, then ${version}. Cilium is not touched`,
  );
}
