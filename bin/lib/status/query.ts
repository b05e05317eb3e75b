import { adviseBoot, hasBooted } from "../../../runtime/cluster/boot";
import { Cluster, type ClusterInput } from "../../../runtime/cluster/cluster";
import { etcdAlarm, etcdMembers, memberOn } from "../../../runtime/cluster/etcd";
import { type Database, databaseOn, quotaIn } from "../../../runtime/cluster/etcd-database";
import { isHealthy } from "../../../runtime/cluster/health";
import type { KubernetesNode, KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { type ChangedNode, changedNodes } from "../../../runtime/cluster/lease";
import { hiddenErrors, manifestErrors, notInstalled, whyMissing } from "../../../runtime/cluster/manifest-errors";
import { addedManifests } from "../../../runtime/cluster/manifests";
import { type ClusterNode, isControlPlane } from "../../../runtime/cluster/nodes";
import { findBackup } from "../../../runtime/cluster/snapshot";
import { placeOfUrl } from "../../../runtime/common/text";
import { keptOf, wantedConfig } from "../../../runtime/node/desired-config";
import { disksOf } from "../../../runtime/node/disks";
import { pinnedByName } from "../../../runtime/node/pinned-manifest";
import type { WantedNode } from "../../../runtime/node/spec";
import { all, type Answer, known, messageOf, unknown, YES, type Yes } from "../../../runtime/result";

/** State of a node; undefined values are unknown. */
export interface NodeAnswers {
  /** Reason why its Talos API does not answer. */
  readonly silence?: string | undefined;
  /** Current machine config, and the one of the cluster file or the reason why it cannot be rendered. */
  readonly running?: string | undefined;
  readonly wanted?: string | undefined;
  readonly unrendered?: string | undefined;
  /** Keys of the file that only its next server gets. */
  readonly kept?: readonly string[] | undefined;
  /** Health by the definition that an apply uses. */
  readonly health?: Yes | undefined;
  /** Database of etcd, with the size in bytes at which it refuses every change. */
  readonly database?: (Database & { readonly quota: number }) | undefined;
  readonly etcd?: "voter" | "learner" | "missing" | undefined;
  /** Client certificate of its kubelet in PEM. */
  readonly certificate?: string | undefined;
  readonly talos?: string | undefined;
  readonly schematic?: string | undefined;
  readonly kubelet?: string | undefined;
}

/** State of a cluster. */
export interface ClusterAnswers {
  /** Reason why the Kubernetes API does not answer. */
  readonly kubernetes?: string | undefined;
  /** Nodes that an apply is changing or has left unhealthy. */
  readonly changed: readonly ChangedNode[];
  /** Times of the last scheduled and the last successful backup; null if the cluster takes none. */
  readonly backup?: { readonly due?: string; readonly succeeded?: string } | null | undefined;
  /** Alarm of etcd; empty if it has none. */
  readonly alarm?: string | undefined;
  /** Manifests that Talos cannot install, each with its reason and what to do; undefined if no control plane answers. */
  readonly manifests?: Answer<readonly string[]> | undefined;
  readonly nodes: ReadonlyMap<string, NodeAnswers>;
  /** Services of all namespaces, if the input asks for them and the Kubernetes API answers. */
  readonly services?: Answer<readonly KubernetesObject[]> | undefined;
}

export interface StatusInput extends ClusterInput {
  readonly wanted: readonly WantedNode[];
  /** @default false */
  readonly listsServices?: boolean;
}

/** Time limit of an answer in seconds, so that a dead node delays the report only briefly. */
const SECONDS = 5;

/** Number of nodes queried in parallel. */
const LOOKS = 16;

const SCHEMATIC = "extensions.talos.dev/schematic";

/** Queries Talos and Kubernetes, with secrets.yaml alone; changes nothing. */
export async function askCluster(input: StatusInput): Promise<ClusterAnswers> {
  const cluster = await Cluster.open(input, SECONDS);
  const seen = await cluster.kubernetes.list<KubernetesNode>(["nodes"]);
  const byName = new Map((seen.known ? seen.value : []).map((node) => [node.metadata.name, node]));
  const waiting = [...cluster.nodes];
  const nodes = new Map<string, NodeAnswers>();
  const lane = async () => {
    for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
      const { name } = node;
      const wanted = input.wanted.find((one) => one.node === name);
      nodes.set(name, await askNode(cluster, node, wanted, byName.get(name), seen.known));
    }
  };
  const [members, alarm, changed, backup] = await Promise.all([
    etcdMembers(cluster),
    etcdAlarm(cluster),
    seen.known ? changedNodes(cluster) : unknown(""),
    seen.known ? lastBackup(cluster) : unknown(""),
    ...Array.from({ length: LOOKS }, lane),
  ]);
  for (const node of members.known ? cluster.controlPlanes : []) {
    const member = members.known ? memberOn(node, members.value) : undefined;
    const etcd = member === undefined ? "missing" : member.isLearner ? "learner" : "voter";
    nodes.set(node.name, { ...nodes.get(node.name), etcd });
  }
  const answering = cluster.controlPlanes.find(({ name }) => nodes.get(name)?.silence === undefined);
  return {
    manifests: answering && (await manifestTroubles(cluster, answering)),
    kubernetes: seen.known ? undefined : reasonOf(seen.reason),
    changed: changed.known ? changed.value : [],
    backup: backup.known ? backup.value : undefined,
    alarm: alarm.known ? alarm.value : undefined,
    services:
      seen.known && input.listsServices === true
        ? await cluster.kubernetes.list(["services", "--all-namespaces"])
        : undefined,
    nodes,
  };
}

async function manifestTroubles(cluster: Cluster, node: ClusterNode): Promise<Answer<readonly string[]>> {
  const added = await addedManifests(cluster, node);
  if (!added.known) return unknown(reasonOf(added.reason));
  const errors = await manifestErrors(cluster, node);
  if (!errors.known) return unknown(reasonOf(errors.reason));
  const { missing } = added.value;
  return known([
    ...missing.map((name) => `the manifest ${placeOfUrl(name)} is not loaded: ${whyMissing(name, errors.value)}`),
    ...hiddenErrors(errors.value, missing).flatMap(({ isCurrent, reason }) => (isCurrent ? notInstalled(reason) : [])),
  ]);
}

/** Removes the gRPC prefix from a reason. */
const reasonOf = (reason: string): string => reason.replace(/^.*desc = "?/, "").replace(/"$/, "");

async function askNode(
  cluster: Cluster,
  node: ClusterNode,
  wanted: WantedNode | undefined,
  seen: KubernetesNode | undefined,
  isUp: boolean,
): Promise<NodeAnswers> {
  const { talos } = cluster;
  const { address } = node;
  const fromKubernetes = {
    talos: seen?.status.nodeInfo.osImage,
    schematic: seen?.metadata.annotations?.[SCHEMATIC],
    kubelet: seen?.status.nodeInfo.kubeletVersion,
  };
  const config = await talos.get<string>(address, "machineconfig", "v1alpha1");
  if (!config.known) return { ...fromKubernetes, silence: reasonOf(config.reason) };
  const version = isUp ? fromKubernetes.talos : await versionOf(cluster, address);
  // Without the Kubernetes API, only the services of Talos can be checked.
  const serves = isUp
    ? await isHealthy(cluster, node)
    : await all(
        () => talos.isHealthy(address, "kubelet"),
        ...(isControlPlane(node) ? [() => talos.isHealthy(address, "etcd")] : []),
      );
  const booted = await hasBooted(cluster, node);
  // A service that holds up the boot may be why the node does not serve.
  const failures = [serves, booted].flatMap((check) => (check.known ? [] : reasonOf(check.reason)));
  const advice = booted.known ? "" : adviseBoot(node.name, booted.reason);
  const database = isControlPlane(node) ? await databaseOn(cluster, node) : unknown("");
  // The kubelet renews this certificate by itself, long before it expires. The file holds its key too.
  const certificate = await talos.call(address, ["read", "/var/lib/kubelet/pki/kubelet-client-current.pem"]);
  return {
    ...fromKubernetes,
    talos: version,
    running: config.value,
    ...(wanted === undefined ? {} : await renderWanted(cluster, node, wanted, config.value, version)),
    health: failures.length === 0 ? YES : unknown([...failures, advice].filter(Boolean).join(". ")),
    database: database.known ? { ...database.value, quota: quotaIn(config.value) } : undefined,
    certificate: certificate.known
      ? /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/.exec(certificate.value)?.[0]
      : undefined,
  };
}

async function versionOf({ talos }: Cluster, address: string): Promise<string | undefined> {
  const version = await talos.get<{ readonly version: string }>(address, "versions", "version");
  return version.known ? version.value.version : undefined;
}

/** Renders the config of the cluster file with the node's current Kubernetes version, since Kubernetes is upgraded separately. */
async function renderWanted(
  cluster: Cluster,
  node: ClusterNode,
  wanted: WantedNode,
  running: string,
  talos = wanted.contract,
): Promise<Pick<NodeAnswers, "wanted" | "unrendered" | "kept">> {
  const disks = await disksOf(cluster, node.address);
  if (!disks.known) return { unrendered: `its volumes cannot be listed: ${reasonOf(disks.reason)}` };
  const kubelet = /image: "?([^\s"@]+\/kubelet:[^\s"@]+)/.exec(running)?.[1] ?? `kubelet:${wanted.kubernetesVersion}`;
  const now = {
    config: running,
    disks: disks.value,
    kubelet,
    kubernetes: kubelet.split(":").at(-1) ?? "",
    release: { version: /v\d[\w.+-]*/.exec(talos)?.[0] ?? wanted.contract },
  };
  try {
    const config = await wantedConfig(cluster, node, { ...wanted, followsCluster: false }, now, pinnedByName);
    return { wanted: config, kept: keptOf(wanted, now) };
  } catch (error) {
    return { unrendered: messageOf(error) };
  }
}

async function lastBackup(cluster: Cluster): Promise<Answer<ClusterAnswers["backup"]>> {
  const found = await findBackup(cluster);
  if (!found.known) return found;
  if (found.value === undefined) return known(null);
  const { lastScheduleTime: due, lastSuccessfulTime: succeeded } = found.value.status ?? {};
  return known({ ...(due === undefined ? {} : { due }), ...(succeeded === undefined ? {} : { succeeded }) });
}
