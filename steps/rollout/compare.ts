import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { differences, ofNewNodes } from "../../constructs/machine/differences";
import { rowsOf } from "../../constructs/machine/own-patches";
import { volumesIn } from "../../constructs/machine/volume-layout";
import { type Answer, known, orFail, unknown } from "../answer";
import { keepCilium } from "../cluster/cilium";
import type { Cluster } from "../cluster/cluster";
import type { KubernetesNode, Pod } from "../cluster/kubernetes";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { adviseReplace, checkStep, minor } from "../cluster/versions";
import { checkHiddenFiles } from "../cluster/volumes";
import { render, type RenderOptions } from "../machine-config";
import { Failure, say } from "../operator";
import { pinnedByName } from "../pinned-manifest";
import { programs } from "../program";
import { listed, waitFor } from "../wait";
import { waitsForBoot } from "./at-boot";
import { checkDisks, type Disks, disksOf, existingVolumes } from "./disks";
import { checkInstaller, checkUpgrader, installerFor, isWanted, type Release, releaseOf } from "./release";
import type { Rollout, WantedNode } from "./wanted";
import { isUnmounting, unmounted } from "./without-volumes";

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

interface Running {
  readonly config: string;
  readonly kubelet: string;
  readonly kubernetes: string;
  readonly release: Release;
  readonly disks: Disks;
}

/** What a config is rendered for. */
type Now = Omit<Running, "release"> & { readonly release: Pick<Release, "version"> };

/** Names of the data volumes that Talos mounts on a node. */
export const volumesOf = ({ volumes }: WantedNode): readonly string[] => rowsOf(volumes).map(([name = ""]) => name);

/** Image without its digest: `ghcr.io/siderolabs/kubelet:v1.36.3@sha256:…`. */
const withoutDigest = (image: string): string => image.replace(/@.*/, "");
const tagOf = (image: string): string => withoutDigest(image).split(":").at(-1) ?? "";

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

/** Installer of the wanted Talos. Fails if the node cannot be upgraded to it. */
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

/** Target config of a running node. It keeps the node's version of Kubernetes, which is upgraded separately. */
export async function wantedConfig(
  cluster: Cluster,
  node: ClusterNode,
  wanted: WantedNode,
  now: Now,
  pin?: RenderOptions["pin"],
): Promise<string> {
  if (isUnmounting(wanted)) return unmounted(wanted, now.config);
  const older = wanted.followsCluster ? await olderKubernetes(cluster, node, now.kubernetes) : undefined;
  const kubelet = older === undefined ? now.kubelet : now.kubelet.replace(/:[^:]*$/, `:${older}`);
  const config = await renderFor(wanted, { ...now, kubelet, kubernetes: older ?? now.kubernetes }, pin);
  checkDisks(node.name, now, config);
  const { ciliumVersion } = wanted;
  return ciliumVersion === undefined ? config : await keepCilium(cluster, ciliumVersion, now.config, config);
}

/** Keys of the file for the disks of a running node, which keep the layout of its first boot. */
function diskSettings(
  wanted: WantedNode,
  now: Now,
): Pick<WantedNode, "encryptsDisks" | "etcdVolume" | "keepsEtcdPlain"> {
  const volumes = existingVolumes(now);
  const isEncrypted = ["STATE", "EPHEMERAL"].some((id) => volumes.get(id)?.isEncrypted !== false);
  const etcd = volumes.get("ETCD") ?? volumesIn(now.config).get("ETCD");
  return {
    keepsEtcdPlain: etcd?.type === "partition" && !etcd.isEncrypted,
    encryptsDisks: wanted.encryptsDisks && isEncrypted,
    etcdVolume: volumes.get("ETCD")?.type === "directory" ? "" : wanted.etcdVolume,
  };
}

/** Keys of the file that only the node's next server gets. */
export function keptOf(wanted: WantedNode, now: Now): readonly string[] {
  const { encryptsDisks, etcdVolume, keepsEtcdPlain } = diskSettings(wanted, now);
  const isPlain = !encryptsDisks || (etcdVolume !== "" && keepsEtcdPlain === true);
  return [
    ...(wanted.encryptsDisks && isPlain ? ["talos.diskEncryption"] : []),
    ...(etcdVolume === wanted.etcdVolume ? [] : ["controlPlane.etcdVolume"]),
  ];
}

function renderFor(wanted: WantedNode, now: Now, pin: RenderOptions["pin"]): Promise<string> {
  const { kubelet, kubernetes } = now;
  const input = {
    ...wanted,
    ...diskSettings(wanted, now),
    kubernetesVersion: kubernetes,
    // Needs Talos 1.13.
    blocksMetadata: wanted.blocksMetadata && minor(now.release.version) >= 13,
  };
  const patches = tagOf(kubelet) === kubernetes ? [] : [{ machine: { kubelet: { image: kubelet } } }];
  return render(input, { patches, ...(pin === undefined ? {} : { pin }) });
}

/**
 * Version of the cluster's API servers if it is older than the node's: a kubelet must not be newer than an API server. The node's
 * own API server does not count, and neither do kubelets, since an interrupted upgrade may have changed the API servers alone.
 */
async function olderKubernetes(cluster: Cluster, node: ClusterNode, own: string): Promise<string | undefined> {
  const { name } = node;
  const images = await waitFor(60, "the versions of the API servers", () => otherApiServers(cluster, node));
  if (!images.known) {
    const cannot = `the version of Kubernetes that ${name} should run cannot be read: ${images.reason}`;
    if (!isControlPlane(node)) throw new Failure(`${cannot}. Apply again; ${name} is not touched`);
    // Its new config may be what repairs the API.
    say(`${cannot}. It keeps ${own}`);
    return undefined;
  }
  const versions = [...new Set(images.value.map(tagOf))];
  const [version = ""] = versions;
  // Several versions mean an upgrade in progress.
  if (versions.length !== 1 || !/^v[\d.]+$/.test(version) || minor(version) >= minor(own)) return undefined;
  say(`${name} was made with Kubernetes ${own}, and gets ${version} like the rest of the cluster`);
  return version;
}

/** Images of the API servers on the other nodes. Talos knows them while none of them runs. */
async function otherApiServers(cluster: Cluster, { name }: ClusterNode): Promise<Answer<readonly string[]>> {
  const pods = await cluster.kubernetes.list<Pod>([
    ...["pods", "--namespace", "kube-system", "--selector", "k8s-app=kube-apiserver"],
  ]);
  const others = pods.known ? pods.value.filter(({ spec }) => spec.nodeName !== name) : [];
  const images = others.map(({ spec }) => spec.containers[0]?.image ?? "");
  if (images.length > 0) return known(images);
  for (const { address } of cluster.controlPlanes.filter((other) => other.name !== name)) {
    const server = await cluster.talos.get<{ readonly image: string }>(address, "apiserverconfig", "kube-apiserver");
    if (!server.known) return server;
    images.push(server.value.image);
  }
  return known(images);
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
