import { requireBooted } from "../runtime/cluster/boot";
import { findHelmError, revokeCiliumRights } from "../runtime/cluster/cilium";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import { areAllHealthyVoters, getEtcdAlarm } from "../runtime/cluster/etcd";
import { servesApi, watchHeartbeats } from "../runtime/cluster/health";
import type { KubernetesNode } from "../runtime/cluster/kubernetes";
import { labelWorkers, labelZone } from "../runtime/cluster/node-labels";
import { log } from "../runtime/log";
import { err, OK, type Status, unwrap } from "../runtime/result";
import { waitFor } from "../runtime/wait";

export interface NodesReadyInput extends ClusterInput {
  readonly cni: string;
  /** Nodes that get a label with the availability zone of their server. */
  readonly zones: readonly { readonly name: string; readonly zone: string }[];
  /** Path of the operator's talosconfig. */
  readonly talosconfig: string;
  readonly timeoutSeconds: number;
  /** True if a rollout follows. It waits for the end of each boot instead, since it may bring the config that a boot waits for. */
  readonly rolloutFollows?: boolean;
}

/** Labels workers with their role and nodes with their zone, then waits until all nodes are Ready and have booted. */
export async function awaitNodesReady(input: NodesReadyInput): Promise<void> {
  const { cni, timeoutSeconds, podNetwork } = input;
  const cluster = await Cluster.open(input);
  const { nodes, workers, controlPlanes, endpoint } = cluster;
  const waitWithAlarm = (what: string, probe: () => Promise<Status>) =>
    waitFor(timeoutSeconds, what, async () => await appendEtcdAlarm(cluster, await probe()));
  // The set of control planes may have changed since the bootstrap.
  await cluster.saveTalosconfig(input.talosconfig);
  await cluster.requireKubeconfig(timeoutSeconds);
  // Begins here, so that the heartbeats arrive during the other waits.
  const areReady = await watchHeartbeats(cluster, nodes);
  if (workers.length > 0) {
    unwrap(
      await waitWithAlarm("the workers to register", () => areRegistered(cluster)),
      (reason) =>
        `not every worker has registered after ${timeoutSeconds}s: ${reason}. See its console and whether it reaches https://${endpoint}:6443, then apply again; timeouts.nodesReady sets the timeout`,
    );
    unwrap(
      await waitFor(timeoutSeconds, "the workers to be labelled", () => labelWorkers(cluster, workers)),
      (reason) => `the workers cannot be labelled: ${reason}; apply again`,
    );
  }
  // A new etcd member is a learner first, and learners become voters one after the other. Until then, losing one node can mean
  // losing the quorum.
  unwrap(
    await waitWithAlarm("etcd to be healthy on every control plane", () => areAllHealthyVoters(cluster)),
    (reason) =>
      `etcd is not healthy on every control plane after ${timeoutSeconds}s: ${reason}. See 'talosctl etcd status', then apply again; timeouts.nodesReady sets the timeout`,
  );
  // The API server starts after etcd.
  unwrap(
    await waitWithAlarm("the API server on every control plane", () => servesApi(cluster, controlPlanes)),
    (reason) =>
      `not every control plane serves the Kubernetes API after ${timeoutSeconds}s: ${reason}. See 'kubectl -n kube-system get pods', then apply again; timeouts.nodesReady sets the timeout`,
  );
  await labelZones(cluster, input.zones, timeoutSeconds);
  if (cni === "none")
    log.info("cni.kind is none: nodes become Ready when you install a pod network; not waiting for it");
  else if (!podNetwork) log.info("cni.waitForReady is false: not waiting until the nodes are Ready");
  else {
    const ready = await waitWithAlarm("every node to be Ready", areReady);
    const helmError = !ready.ok && cni === "cilium" ? await findHelmError(cluster) : undefined;
    // A corrected file reaches the nodes in the rollout, which comes after this wait.
    const advice =
      helmError === undefined
        ? "See 'kubectl describe node' and the pods of kube-system, then apply again; timeouts.nodesReady sets the timeout"
        : `Helm cannot install Cilium: ${helmError}. Resolve that, then apply again. If that needs a change of the cluster file, make that apply with cni.waitForReady: false`;
    unwrap(ready, (reason) => `not every node is Ready after ${timeoutSeconds}s: ${reason}. ${advice}`);
    if (cni === "cilium") await revokeCiliumRights(cluster, timeoutSeconds);
  }
  if (input.rolloutFollows !== true) for (const node of nodes) await requireBooted(cluster, node, timeoutSeconds);
}

/** Adds the alarm of etcd to the reason of a failed check. etcd still serves reads then, so Talos reports it as healthy. */
async function appendEtcdAlarm(cluster: Cluster, check: Status): Promise<Status> {
  if (check.ok) return check;
  const alarm = await getEtcdAlarm(cluster);
  if (!alarm.ok || alarm.value === "") return check;
  return err(
    `${check.reason}; etcd has the alarm ${alarm.value} and refuses every change, see 'etcd is full' in docs/backup.md`,
  );
}

async function areRegistered({ kubernetes, workers }: Cluster): Promise<Status> {
  const seen = await kubernetes.list<KubernetesNode>(["nodes"]);
  if (!seen.ok) return seen;
  const names = new Set(seen.value.map(({ metadata }) => metadata.name));
  const missing = workers.filter(({ name }) => !names.has(name));
  const last = missing.at(-1);
  return last === undefined
    ? OK
    : err(`${missing.length} of ${workers.length} have not registered with the API server, among them ${last.name}`);
}

/**
 * Zones are read from the servers, since the cluster file only sets those of new nodes. The machine config cannot hold them: it
 * is rendered before the server exists.
 */
async function labelZones(cluster: Cluster, zones: NodesReadyInput["zones"], timeoutSeconds: number): Promise<void> {
  const zoneByNode = new Map(zones.map(({ name, zone }) => [name, zone]));
  for (const zone of [...new Set(zoneByNode.values())].sort()) {
    const members = cluster.nodes.filter(({ name }) => zoneByNode.get(name) === zone);
    unwrap(
      await waitFor(timeoutSeconds, `the nodes of zone ${zone} to be labelled`, () =>
        labelZone(cluster, members, zone),
      ),
      (reason) => `the nodes of zone ${zone} cannot be labelled: ${reason}; apply again`,
    );
  }
}
