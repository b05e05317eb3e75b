import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Cluster } from "../../runtime/cluster/cluster";
import type { KubernetesNode } from "../../runtime/cluster/kubernetes";
import { type ClusterNode, isControlPlane } from "../../runtime/cluster/nodes";
import { adviseReplace, checkStep, minor } from "../../runtime/cluster/versions";
import { checkHiddenFiles } from "../../runtime/cluster/volumes";
import { programs } from "../../runtime/exec";
import { say } from "../../runtime/log";
import { keptOf, type Now, renderFor, tagOf, wantedConfig, withoutDigest } from "../../runtime/node/desired-config";
import { differences, ofNewNodes } from "../../runtime/node/differences";
import { checkDisks, disksOf } from "../../runtime/node/disks";
import { pinnedByName } from "../../runtime/node/pinned-manifest";
import { checkInstaller, checkUpgrader, installerFor, isWanted, releaseOf } from "../../runtime/node/release";
import type { Release, WantedNode } from "../../runtime/node/spec";
import { type Answer, Failure, known, orFail, unknown } from "../../runtime/result";
import { listed, waitFor } from "../../runtime/wait";
import { waitsForBoot } from "./at-boot";
import type { Rollout } from "./context";

/** A change of a machine config. */
export interface ConfigChange {
  readonly config: string;
  /** True if the change needs a reboot. */
  readonly reboots: boolean;
}

/** Pending changes of a node. */
export interface Missing {
  /** Installer of another version of Talos. The config follows the upgrade, since older versions may not understand it. */
  readonly installer?: string;
  readonly config?: ConfigChange;
}

interface Running extends Now {
  readonly release: Release;
}

/** Names of the data volumes that Talos mounts on a node. */
export const volumesOf = ({ volumes }: WantedNode): readonly string[] => volumes.map(({ name }) => name);

/** Config and versions that a node runs. */
export async function running(cluster: Cluster, node: ClusterNode): Promise<Answer<Running>> {
  const { talos } = cluster;
  const { address } = node;
  const kubelet = await talos.get<{ readonly image: string }>(address, "kubeletspec", "kubelet");
  if (!kubelet.known) return kubelet;
  // During an upgrade of Kubernetes, the API server is newer than the kubelet.
  const component = isControlPlane(node)
    ? await talos.get<{ readonly image: string }>(address, "apiserverconfig", "kube-apiserver")
    : kubelet;
  if (!component.known) return component;
  const config = await talos.get<string>(address, "machineconfig", "v1alpha1");
  if (!config.known) return config;
  const release = await releaseOf(cluster, address);
  if (!release.known) return release;
  const disks = await disksOf(cluster, address);
  if (!disks.known) return disks;
  return known({
    disks: disks.value,
    config: config.value,
    kubelet: withoutDigest(kubelet.value.image),
    kubernetes: tagOf(component.value.image),
    release: release.value,
  });
}

/** Compares a node with the cluster file. Fails, before any change, if the node cannot get the new settings. */
export async function missingOf(rollout: Rollout, node: ClusterNode, wanted: WantedNode): Promise<Missing> {
  const { cluster, seconds } = rollout;
  const { name } = node;
  const now = orFail(
    await waitFor(seconds, `the Talos API of ${name}`, () => running(cluster, node)),
    (reason) =>
      `the Talos API of ${name} does not answer after ${seconds}s: ${reason}. Repair the node, then apply again; no node is touched`,
  );
  await checkHiddenFiles(cluster, node, volumesOf(wanted));
  const { version } = now.release;
  if (!isWanted(wanted, now.release)) {
    const installer = await checkedInstaller(cluster, node, wanted, now);
    // The config follows the upgrade, and must not be refused only then.
    checkDisks(name, now, await renderFor(wanted, now, pinnedByName));
    return { installer };
  }
  if (wanted.blocksMetadata && minor(version) < 13) {
    say(`${name} cannot block the metadata service for its pods: this needs Talos 1.13 or newer`);
  }
  const config = await wantedConfig(cluster, node, wanted, now);
  const { atBoot, notes } = checkDisks(name, now, config);
  for (const key of keptOf(wanted, now))
    say(`${name} keeps the disks of its first boot: it gets ${key} when you replace it`);
  for (const note of notes) say(note);
  const ignored = ofNewNodes(now.config, wanted.metadataService !== "");
  if (differences(now.config, config, ignored).length === 0) return {};
  return { config: await checkedChange(rollout, node, now, config, atBoot) };
}

/** Installer of the desired Talos. Fails if the node cannot be upgraded to it. */
async function checkedInstaller(
  cluster: Cluster,
  { name }: ClusterNode,
  wanted: WantedNode,
  { release, kubernetes }: Running,
): Promise<string> {
  const { version } = release;
  const target = wanted.version || version;
  const skipsMinor = minor(target) > minor(version) + 1;
  const hasOldKubernetes = minor(kubernetes) < wanted.oldestKubernetes;
  // The advice depends on the other nodes: a cloud can send a single one back to its first image.
  const newest = skipsMinor || hasOldKubernetes ? await newestTalos(cluster, version) : version;
  const highest = skipsMinor ? newest : version;
  checkStep({ who: name, what: "Talos", key: "talos.version", lowest: version, highest, wanted: target });
  const installer = installerFor(wanted, release);
  checkInstaller(name, installer, wanted, release);
  await checkUpgrader(name);
  if (!hasOldKubernetes) return installer;
  const advice =
    minor(newest) > minor(version)
      ? `other nodes run Talos ${newest} already, so ${adviseReplace(name)}`
      : "write a newer kubernetes.version first and apply, then talos.version";
  throw new Failure(
    `${name} runs Kubernetes ${kubernetes}, and Talos ${wanted.version} needs v1.${wanted.oldestKubernetes} or newer: ${advice}. The node is not touched`,
  );
}

/** Newest Talos in the cluster, at least `own`. */
async function newestTalos({ kubernetes }: Cluster, own: string): Promise<string> {
  const nodes = await listed("the nodes", () => kubernetes.list<KubernetesNode>(["nodes"]));
  const versions = nodes.flatMap(({ status }) => /^Talos \((v.+)\)$/.exec(status.nodeInfo.osImage)?.[1] ?? []);
  return versions.reduce((newest, version) => (minor(version) > minor(newest) ? version : newest), own);
}

/** Has the node validate a config, and finds out if it needs a reboot. */
async function checkedChange(
  { cluster, allowReboots, seconds }: Rollout,
  { name, address }: ClusterNode,
  now: Running,
  config: string,
  atBoot: readonly string[],
): Promise<ConfigChange> {
  const said = orFail(
    await waitFor(seconds, `${name} to check its machine config`, () =>
      sendConfig(cluster, name, address, config, ["--dry-run"]),
    ),
    (reason) =>
      `${name} has not checked its machine config after ${seconds}s: ${reason}. Repair the node, then apply again`,
  );
  const why = [...waitsForBoot(now.release.version, now.config, config), ...atBoot].join(", ");
  const reboots = said.includes("with a reboot") || why !== "";
  if (reboots && !allowReboots) {
    throw new Failure(
      `${name} would reboot for this change of its machine config${why === "" ? "" : ` (${why})`}; set talos.allowReboots: true to let the nodes reboot one at a time, or revert the change`,
    );
  }
  return { config, reboots };
}

/** Applies a config. Fails if the node refuses it, or does not answer. */
export async function applyConfig(
  cluster: Cluster,
  name: string,
  address: string,
  config: string,
  options: readonly string[],
): Promise<string> {
  return orFail(
    await sendConfig(cluster, name, address, config, options),
    (reason) => `${name} has not answered, and may or may not have its new machine config: ${reason}. Apply again`,
  );
}

/** Errors of a call that say nothing about the config: Talos refuses one with InvalidArgument. */
const NO_ANSWER =
  /code = (?!InvalidArgument|Unknown)|connection (refused|reset|error)|no route to host|i\/o timeout|deadline exceeded|\bEOF$/;

/** Sends a config, and fails if it is refused. talosctl may quote secrets of the config, so only the line with the error is printed. */
async function sendConfig(
  cluster: Cluster,
  name: string,
  address: string,
  config: string,
  options: readonly string[],
): Promise<Answer<string>> {
  const file = join(cluster.work, `${name}.yaml`);
  writeFileSync(file, config, { mode: 0o600 });
  const call = cluster.talos.callOf(address, ["apply-config", "--file", file, ...options], 60);
  const { status, stdout, stderr } = await programs.run(call);
  if (status === 0) return known(stdout + stderr);
  if (status === "late") return unknown(`talosctl gave no answer in ${call.seconds}s`);
  // Lines of the dry run's diff begin with a sign or a space.
  const lines = stderr.split("\n").filter((line) => !/^[-+ ]/.test(line));
  const error = (lines.find((line) => line.includes("code = ")) ?? lines.find((line) => /error/i.test(line)))?.trim();
  const isRefused = error !== undefined && (error.includes("code = InvalidArgument") || !NO_ANSWER.test(error));
  if (isRefused) throw new Failure(`${name} refuses its machine config: ${error}`);
  return unknown(error ?? NO_ANSWER.exec(stderr)?.[0] ?? "talosctl failed");
}
