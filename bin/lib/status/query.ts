import { adviseBoot, hasBooted } from "../../../runtime/cluster/boot";
import { Cluster, type ClusterInput } from "../../../runtime/cluster/cluster";
import { findEtcdMember, getEtcdAlarm, listEtcdMembers } from "../../../runtime/cluster/etcd";
import { type Database, getDatabaseStatus, parseEtcdQuota } from "../../../runtime/cluster/etcd-database";
import { isHealthy } from "../../../runtime/cluster/health";
import type { KubernetesNode, KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { type ChangedNode, listChangedNodes } from "../../../runtime/cluster/lease";
import {
  explainMissingManifest,
  filterHiddenErrors,
  formatInstallFailure,
  readManifestErrors,
} from "../../../runtime/cluster/manifest-errors";
import { listAddedManifests } from "../../../runtime/cluster/manifests";
import { type ClusterNode, isControlPlane } from "../../../runtime/cluster/nodes";
import { findBackup } from "../../../runtime/cluster/snapshot";
import { getHostAndPath } from "../../../runtime/common/text";
import { buildDesiredConfig, listDeferredKeys } from "../../../runtime/node/desired-config";
import { listDisks } from "../../../runtime/node/disks";
import { stubPinnedManifest } from "../../../runtime/node/pinned-manifest";
import type { NodeSpec } from "../../../runtime/node/spec";
import { checkAll, err, getMessage, OK, ok, type Result, type Status } from "../../../runtime/result";

/** State of a node; undefined values are unknown. */
export interface ObservedNode {
  /** Reason why its Talos API does not answer. */
  readonly unreachableReason?: string | undefined;
  /** Current machine config, and the one of the cluster file or the reason why it cannot be rendered. */
  readonly running?: string | undefined;
  readonly desired?: string | undefined;
  readonly renderError?: string | undefined;
  /** Keys of the file that only its next server gets. */
  readonly retained?: readonly string[] | undefined;
  /** Health by the definition that an apply uses. */
  readonly health?: Status | undefined;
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
export interface ObservedCluster {
  /** Reason why the Kubernetes API does not answer. */
  readonly kubernetes?: string | undefined;
  /** Nodes that an apply is changing or has left unhealthy. */
  readonly changed: readonly ChangedNode[];
  /** Times of the last scheduled and the last successful backup; null if the cluster takes none. */
  readonly backup?: { readonly due?: string; readonly succeeded?: string } | null | undefined;
  /** Alarm of etcd; empty if it has none. */
  readonly alarm?: string | undefined;
  /** Manifests that Talos cannot install, each with its reason and what to do; undefined if no control plane answers. */
  readonly manifests?: Result<readonly string[]> | undefined;
  readonly nodes: ReadonlyMap<string, ObservedNode>;
  /** Services of all namespaces, if the input asks for them and the Kubernetes API answers. */
  readonly services?: Result<readonly KubernetesObject[]> | undefined;
}

/** Input of the queries: the cluster, and what its file says about each node. */
export interface StatusInput extends ClusterInput {
  readonly desired: readonly NodeSpec[];
  /** @default false */
  readonly listsServices?: boolean;
}

/** Time limit of an answer in seconds, so that a dead node delays the report only briefly. */
const QUERY_TIMEOUT = 5;

/** Number of nodes queried in parallel. */
const CONCURRENCY = 16;

const SCHEMATIC = "extensions.talos.dev/schematic";

/** Queries Talos and Kubernetes, with secrets.yaml alone; changes nothing. */
export async function queryCluster(input: StatusInput): Promise<ObservedCluster> {
  const cluster = await Cluster.open(input, QUERY_TIMEOUT);
  const seen = await cluster.kubernetes.list<KubernetesNode>(["nodes"]);
  const byName = new Map((seen.ok ? seen.value : []).map((node) => [node.metadata.name, node]));
  const waiting = [...cluster.nodes];
  const nodes = new Map<string, ObservedNode>();
  const runWorker = async () => {
    for (let node = waiting.shift(); node !== undefined; node = waiting.shift()) {
      const { name } = node;
      const desired = input.desired.find((one) => one.node === name);
      nodes.set(name, await queryNode(cluster, node, desired, byName.get(name), seen.ok));
    }
  };
  const [members, alarm, changed, backup] = await Promise.all([
    listEtcdMembers(cluster),
    getEtcdAlarm(cluster),
    seen.ok ? listChangedNodes(cluster) : err(""),
    seen.ok ? readLastBackup(cluster) : err(""),
    ...Array.from({ length: CONCURRENCY }, runWorker),
  ]);
  for (const node of members.ok ? cluster.controlPlanes : []) {
    const member = members.ok ? findEtcdMember(node, members.value) : undefined;
    const etcd = member === undefined ? "missing" : member.isLearner ? "learner" : "voter";
    nodes.set(node.name, { ...nodes.get(node.name), etcd });
  }
  const answering = cluster.controlPlanes.find(({ name }) => nodes.get(name)?.unreachableReason === undefined);
  return {
    manifests: answering && (await findManifestProblems(cluster, answering)),
    kubernetes: seen.ok ? undefined : stripGrpcPrefix(seen.reason),
    changed: changed.ok ? changed.value : [],
    backup: backup.ok ? backup.value : undefined,
    alarm: alarm.ok ? alarm.value : undefined,
    services:
      seen.ok && input.listsServices === true
        ? await cluster.kubernetes.list(["services", "--all-namespaces"])
        : undefined,
    nodes,
  };
}

async function findManifestProblems(cluster: Cluster, node: ClusterNode): Promise<Result<readonly string[]>> {
  const added = await listAddedManifests(cluster, node);
  if (!added.ok) return err(stripGrpcPrefix(added.reason));
  const errors = await readManifestErrors(cluster, node);
  if (!errors.ok) return err(stripGrpcPrefix(errors.reason));
  const { missing } = added.value;
  return ok([
    ...missing.map(
      (name) => `the manifest ${getHostAndPath(name)} is not loaded: ${explainMissingManifest(name, errors.value)}`,
    ),
    ...filterHiddenErrors(errors.value, missing).flatMap(({ isCurrent, reason }) =>
      isCurrent ? formatInstallFailure(reason) : [],
    ),
  ]);
}

const stripGrpcPrefix = (reason: string): string => reason.replace(/^.*desc = "?/, "").replace(/"$/, "");

async function queryNode(
  cluster: Cluster,
  node: ClusterNode,
  desired: NodeSpec | undefined,
  seen: KubernetesNode | undefined,
  isUp: boolean,
): Promise<ObservedNode> {
  const { talos } = cluster;
  const { address } = node;
  const fromKubernetes = {
    talos: seen?.status.nodeInfo.osImage,
    schematic: seen?.metadata.annotations?.[SCHEMATIC],
    kubelet: seen?.status.nodeInfo.kubeletVersion,
  };
  const config = await talos.get<string>(address, "machineconfig", "v1alpha1");
  if (!config.ok) return { ...fromKubernetes, unreachableReason: stripGrpcPrefix(config.reason) };
  const version = isUp ? fromKubernetes.talos : await readTalosVersion(cluster, address);
  // Without the Kubernetes API, only the services of Talos can be checked.
  const serves = isUp
    ? await isHealthy(cluster, node)
    : await checkAll(
        () => talos.isHealthy(address, "kubelet"),
        ...(isControlPlane(node) ? [() => talos.isHealthy(address, "etcd")] : []),
      );
  const booted = await hasBooted(cluster, node);
  // A service that holds up the boot may be why the node does not serve.
  const failures = [serves, booted].flatMap((check) => (check.ok ? [] : stripGrpcPrefix(check.reason)));
  const advice = booted.ok ? "" : adviseBoot(node.name, booted.reason);
  const database = isControlPlane(node) ? await getDatabaseStatus(cluster, node) : err("");
  // The kubelet renews this certificate by itself, long before it expires. The file holds its key too.
  const certificate = await talos.call(address, ["read", "/var/lib/kubelet/pki/kubelet-client-current.pem"]);
  return {
    ...fromKubernetes,
    talos: version,
    running: config.value,
    ...(desired === undefined ? {} : await renderDesired(cluster, node, desired, config.value, version)),
    health: failures.length === 0 ? OK : err([...failures, advice].filter(Boolean).join(". ")),
    database: database.ok ? { ...database.value, quota: parseEtcdQuota(config.value) } : undefined,
    certificate: certificate.ok
      ? /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/.exec(certificate.value)?.[0]
      : undefined,
  };
}

async function readTalosVersion({ talos }: Cluster, address: string): Promise<string | undefined> {
  const version = await talos.get<{ readonly version: string }>(address, "versions", "version");
  return version.ok ? version.value.version : undefined;
}

/** Renders the config of the cluster file with the node's current Kubernetes version, since Kubernetes is upgraded separately. */
async function renderDesired(
  cluster: Cluster,
  node: ClusterNode,
  desired: NodeSpec,
  running: string,
  talos = desired.contract,
): Promise<Pick<ObservedNode, "desired" | "renderError" | "retained">> {
  const disks = await listDisks(cluster, node.address);
  if (!disks.ok) return { renderError: `its volumes cannot be listed: ${stripGrpcPrefix(disks.reason)}` };
  const kubelet = /image: "?([^\s"@]+\/kubelet:[^\s"@]+)/.exec(running)?.[1] ?? `kubelet:${desired.kubernetesVersion}`;
  const now = {
    config: running,
    disks: disks.value,
    kubelet,
    kubernetes: kubelet.split(":").at(-1) ?? "",
    release: { version: /v\d[\w.+-]*/.exec(talos)?.[0] ?? desired.contract },
  };
  try {
    const config = await buildDesiredConfig(
      cluster,
      node,
      { ...desired, followsCluster: false },
      now,
      stubPinnedManifest,
    );
    return { desired: config, retained: listDeferredKeys(desired, now) };
  } catch (error) {
    return { renderError: getMessage(error) };
  }
}

async function readLastBackup(cluster: Cluster): Promise<Result<ObservedCluster["backup"]>> {
  const found = await findBackup(cluster);
  if (!found.ok) return found;
  if (found.value === undefined) return ok(null);
  const { lastScheduleTime: due, lastSuccessfulTime: succeeded } = found.value.status ?? {};
  return ok({ ...(due === undefined ? {} : { due }), ...(succeeded === undefined ? {} : { succeeded }) });
}
