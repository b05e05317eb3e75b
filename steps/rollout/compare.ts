import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "../../runtime/cluster/cluster";
import type { KubernetesNode } from "../../runtime/cluster/kubernetes";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { adviseReplace, checkUpgradeStep, getMinor } from "../../runtime/cluster/versions";
import { checkHiddenFiles } from "../../runtime/cluster/volumes";
import { programs } from "../../runtime/exec";
import { log } from "../../runtime/log";
import {
  buildDesiredConfig,
  getImageTag,
  listDeferredKeys,
  type NodeState,
  renderForNode,
  stripDigest,
} from "../../runtime/node/desired-config";
import { describeOpenMetadata, diffConfigs, listNewNodeKeys } from "../../runtime/node/differences";
import { checkDisks, listDisks } from "../../runtime/node/disks";
import { stubPinnedManifest } from "../../runtime/node/pinned-manifest";
import {
  checkInstaller,
  checkTalosctlCanUpgrade,
  getRelease,
  isDesiredRelease,
  resolveInstaller,
} from "../../runtime/node/release";
import type { NodeSpec, Release } from "../../runtime/node/spec";
import { err, Failure, ok, type Result, unwrap } from "../../runtime/result";
import { listOrFail, waitFor } from "../../runtime/wait";
import { listBootOnlyChanges } from "./at-boot";
import type { Rollout } from "./context";

/** A change of a machine config. */
export interface ConfigChange {
  readonly config: string;
  /** True if the change needs a reboot. */
  readonly reboots: boolean;
}

/** Pending changes of a node. */
export interface NodeDiff {
  /** Installer of another version of Talos. The config follows the upgrade, since older versions may not understand it. */
  readonly installer?: string;
  readonly config?: ConfigChange;
}

interface RunningState extends NodeState {
  readonly release: Release;
}

/** Names of the data volumes that Talos mounts on a node. */
export const getVolumeNames = ({ volumes }: NodeSpec): readonly string[] => volumes.map(({ name }) => name);

/** Config and versions that a node runs. */
export async function readNodeState(cluster: Cluster, node: ClusterNode): Promise<Result<RunningState>> {
  const { talos } = cluster;
  const { address } = node;
  const kubelet = await talos.get<{ readonly image: string }>(address, "kubeletspec", "kubelet");
  if (!kubelet.ok) return kubelet;
  // During an upgrade of Kubernetes, the API server is newer than the kubelet.
  const component = isControlPlane(node)
    ? await talos.get<{ readonly image: string }>(address, "apiserverconfig", "kube-apiserver")
    : kubelet;
  if (!component.ok) return component;
  const config = await talos.get<string>(address, "machineconfig", "v1alpha1");
  if (!config.ok) return config;
  const release = await getRelease(cluster, address);
  if (!release.ok) return release;
  const disks = await listDisks(cluster, address);
  if (!disks.ok) return disks;
  return ok({
    disks: disks.value,
    config: config.value,
    kubelet: stripDigest(kubelet.value.image),
    kubernetes: getImageTag(component.value.image),
    release: release.value,
  });
}

/** Compares a node with the cluster file. Fails, before any change, if the node cannot get the new settings. */
export async function diffNode(rollout: Rollout, node: ClusterNode, desired: NodeSpec): Promise<NodeDiff> {
  const { cluster, timeoutSeconds } = rollout;
  const { name } = node;
  const current = unwrap(
    await waitFor(timeoutSeconds, `the Talos API of ${name}`, () => readNodeState(cluster, node)),
    (reason) =>
      `the Talos API of ${name} does not answer after ${timeoutSeconds}s: ${reason}. Repair the node, then apply again; no node is touched`,
  );
  await checkHiddenFiles(cluster, node, getVolumeNames(desired));
  const { version } = current.release;
  if (!isDesiredRelease(desired, current.release)) {
    const installer = await planUpgrade(cluster, node, desired, current);
    // The config follows the upgrade, and must not be refused only then.
    checkDisks(name, current, await renderForNode(desired, current, stubPinnedManifest));
    return { installer };
  }
  if (desired.blocksMetadata && getMinor(version) < 13) {
    log.info(`${name} cannot block the metadata service for its pods: this needs Talos 1.13 or newer`);
  }
  const config = await buildDesiredConfig(cluster, node, desired, current);
  const { atBoot, notes } = checkDisks(name, current, config);
  for (const key of listDeferredKeys(desired, current))
    log.info(`${name} keeps the disks of its first boot: it gets ${key} when you replace it`);
  for (const note of notes) log.info(note);
  const ignored = listNewNodeKeys(current.config, desired.metadataService !== "");
  if (diffConfigs(current.config, config, ignored).length > 0) {
    return { config: await planConfigChange(rollout, node, current, config, atBoot) };
  }
  const open = describeOpenMetadata(current.config, config);
  if (open !== undefined) log.info(`warning: ${name}: ${open}`);
  return {};
}

/** Installer of the desired Talos. Fails if the node cannot be upgraded to it. */
async function planUpgrade(
  cluster: Cluster,
  { name }: ClusterNode,
  desired: NodeSpec,
  { release, kubernetes }: RunningState,
): Promise<string> {
  const { version } = release;
  const target = desired.version || version;
  const skipsMinor = getMinor(target) > getMinor(version) + 1;
  const hasOldKubernetes = getMinor(kubernetes) < desired.oldestKubernetes;
  // The advice depends on the other nodes: a cloud can send a single one back to its first image.
  const newest = skipsMinor || hasOldKubernetes ? await findNewestTalos(cluster, version) : version;
  const highest = skipsMinor ? newest : version;
  checkUpgradeStep({
    subject: name,
    product: "Talos",
    key: "talos.version",
    lowest: version,
    highest,
    desired: target,
  });
  const installer = resolveInstaller(desired, release);
  checkInstaller(name, installer, desired, release);
  await checkTalosctlCanUpgrade(name);
  if (!hasOldKubernetes) return installer;
  const advice =
    getMinor(newest) > getMinor(version)
      ? `other nodes run Talos ${newest} already, so ${adviseReplace(name)}`
      : "write a newer kubernetes.version first and apply, then talos.version";
  throw new Failure(
    `${name} runs Kubernetes ${kubernetes}, and Talos ${desired.version} needs v1.${desired.oldestKubernetes} or newer: ${advice}. The node is not touched`,
  );
}

/** Newest Talos in the cluster, at least `own`. */
async function findNewestTalos({ kubernetes }: Cluster, own: string): Promise<string> {
  const nodes = await listOrFail("the nodes", () => kubernetes.list<KubernetesNode>(["nodes"]));
  const versions = nodes.flatMap(({ status }) => /^Talos \((v.+)\)$/.exec(status.nodeInfo.osImage)?.[1] ?? []);
  return versions.reduce((newest, version) => (getMinor(version) > getMinor(newest) ? version : newest), own);
}

/** Has the node validate a config, and finds out if it needs a reboot. */
async function planConfigChange(
  { cluster, allowReboots, timeoutSeconds }: Rollout,
  node: ClusterNode,
  current: RunningState,
  config: string,
  atBoot: readonly string[],
): Promise<ConfigChange> {
  const { name } = node;
  const output = unwrap(
    await waitFor(timeoutSeconds, `${name} to check its machine config`, () =>
      sendConfig(cluster, node, config, "--dry-run"),
    ),
    (reason) =>
      `${name} has not checked its machine config after ${timeoutSeconds}s: ${reason}. Repair the node, then apply again`,
  );
  const why = [...listBootOnlyChanges(current.release.version, current.config, config), ...atBoot].join(", ");
  const reboots = output.includes("with a reboot") || why !== "";
  if (reboots && !allowReboots) {
    throw new Failure(
      `${name} would reboot for this change of its machine config${why === "" ? "" : ` (${why})`}; set talos.allowReboots: true to let the nodes reboot one at a time, or revert the change`,
    );
  }
  return { config, reboots };
}

/** Applies a config. Fails if the node refuses it, or does not answer. */
export async function applyConfig(cluster: Cluster, node: ClusterNode, config: string, mode: string): Promise<void> {
  unwrap(
    await sendConfig(cluster, node, config, "--mode", mode),
    (reason) => `${node.name} has not answered, and may or may not have its new machine config: ${reason}. Apply again`,
  );
}

/** Errors of a call that say nothing about the config: Talos refuses one with InvalidArgument. */
const TRANSPORT_ERROR =
  /code = (?!InvalidArgument|Unknown)|connection (refused|reset|error)|no route to host|i\/o timeout|deadline exceeded|\bEOF$/;

/** Sends a config, and fails if it is refused. talosctl may quote secrets of the config, so only the line with the error is printed. */
async function sendConfig(
  cluster: Cluster,
  { name, address }: ClusterNode,
  config: string,
  ...options: readonly string[]
): Promise<Result<string>> {
  const file = join(cluster.workDir, `${name}.yaml`);
  writeFileSync(file, config, { mode: 0o600 });
  const call = cluster.talos.buildCall(address, ["apply-config", "--file", file, ...options], 60);
  const { status, stdout, stderr } = await programs.run(call);
  if (status === 0) return ok(stdout + stderr);
  if (status === "late") return err(`talosctl gave no answer in ${call.timeoutSeconds}s`);
  // Lines of the dry run's diff begin with a sign or a space.
  const lines = stderr.split("\n").filter((line) => !/^[-+ ]/.test(line));
  const error = (lines.find((line) => line.includes("code = ")) ?? lines.find((line) => /error/i.test(line)))?.trim();
  const isRefused = error !== undefined && (error.includes("code = InvalidArgument") || !TRANSPORT_ERROR.test(error));
  if (isRefused) throw new Failure(`${name} refuses its machine config: ${error}`);
  return err(error ?? TRANSPORT_ERROR.exec(stderr)?.[0] ?? "talosctl failed");
}
