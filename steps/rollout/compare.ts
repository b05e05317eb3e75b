import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { differences, ofNewNodes } from "../../constructs/machine/differences";
import { rowsOf } from "../../constructs/machine/own-patches";
import { type Answer, known, orFail } from "../answer";
import { keepCilium } from "../cluster/cilium";
import type { Cluster } from "../cluster/cluster";
import type { Pod } from "../cluster/kubernetes";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { checkStep, minor } from "../cluster/versions";
import { checkHiddenFiles } from "../cluster/volumes";
import { render, type RenderOptions } from "../machine-config";
import { Failure, say } from "../operator";
import { lastLine, programs } from "../program";
import { waitFor } from "../wait";
import { waitsForBoot } from "./at-boot";
import { checkInstaller, installerFor, isWanted, type Release, releaseOf } from "./release";
import type { Rollout, WantedNode } from "./wanted";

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
}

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
  return known({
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
    const target = wanted.version || version;
    checkStep({ who: name, what: "Talos", key: "talos.version", lowest: version, highest: version, wanted: target });
    const installer = installerFor(wanted, now.release);
    checkInstaller(name, installer, wanted, now.release);
    if (minor(now.kubernetes) < wanted.oldestKubernetes) {
      throw new Failure(
        `${name} runs Kubernetes ${now.kubernetes}, and Talos ${wanted.version} needs v1.${wanted.oldestKubernetes} or newer: write a newer kubernetes.version first and apply, then talos.version. The node is not touched`,
      );
    }
    return { installer };
  }
  if (wanted.blocksMetadata && minor(version) < 13) {
    say(`${name} cannot block the metadata service for its pods: this needs Talos 1.13 or newer`);
  }
  const config = await wantedConfig(cluster, node, wanted, now);
  const ignored = ofNewNodes(now.config, wanted.metadataService !== "");
  if (differences(now.config, config, ignored).length === 0) return {};
  return { config: await checkedChange(rollout, node, now, config) };
}

/** Target config of a running node. It keeps the node's version of Kubernetes, which is upgraded separately. */
export async function wantedConfig(
  cluster: Cluster,
  node: ClusterNode,
  wanted: WantedNode,
  now: Omit<Running, "release"> & { readonly release: Pick<Release, "version"> },
  pin?: RenderOptions["pin"],
): Promise<string> {
  const older = wanted.followsCluster ? await olderKubernetes(cluster, node, now.kubernetes) : undefined;
  const kubernetesVersion = older ?? now.kubernetes;
  const kubelet = older === undefined ? now.kubelet : now.kubelet.replace(/:[^:]*$/, `:${older}`);
  // Disks keep the layout of the first boot, and the config must match it. Newer disk settings of the file apply to new servers.
  const isEncrypted = now.config.includes("systemDiskEncryption:");
  const hasEtcdVolume = /^name: ETCD$/m.test(now.config);
  const input = {
    ...wanted,
    kubernetesVersion,
    encryptsDisks: wanted.encryptsDisks && isEncrypted,
    etcdVolume: hasEtcdVolume ? wanted.etcdVolume : "",
    // Needs Talos 1.13.
    blocksMetadata: wanted.blocksMetadata && minor(now.release.version) >= 13,
  };
  const ofKubelet = tagOf(kubelet) === kubernetesVersion ? [] : [{ machine: { kubelet: { image: kubelet } } }];
  const config = await render(input, { patches: ofKubelet, ...(pin === undefined ? {} : { pin }) });
  if (isEncrypted && !config.includes("systemDiskEncryption:")) {
    throw new Failure(
      `the root disk of ${node.name} is encrypted, and ${node.name} could not open it at its next boot: set talos.diskEncryption to true again. To turn encryption off, replace the node first`,
    );
  }
  if (hasEtcdVolume && !/^name: ETCD$/m.test(config)) {
    throw new Failure(
      `etcd has a separate volume on ${node.name}, and would lose its data without it: restore controlPlane.etcdVolume. To remove the volume, replace the node first`,
    );
  }
  const { ciliumVersion } = wanted;
  return ciliumVersion === undefined ? config : await keepCilium(cluster, ciliumVersion, now.config, config);
}

/**
 * Version of the cluster's API servers if it is older than the node's: a kubelet must not be newer than an API server. The node's
 * own API server does not count, and neither do kubelets, since an interrupted upgrade may have changed the API servers alone.
 */
async function olderKubernetes(
  { kubernetes }: Cluster,
  { name }: ClusterNode,
  own: string,
): Promise<string | undefined> {
  const pods = await kubernetes.list<Pod>([
    ...["pods", "--namespace", "kube-system", "--selector", "k8s-app=kube-apiserver"],
  ]);
  if (!pods.known) return undefined;
  const others = pods.value.filter(({ spec }) => spec.nodeName !== name);
  const versions = [...new Set(others.map(({ spec }) => tagOf(spec.containers[0]?.image ?? "")))];
  const [version = ""] = versions;
  // Several versions mean an upgrade in progress.
  if (versions.length !== 1 || !/^v[\d.]+$/.test(version) || minor(version) >= minor(own)) return undefined;
  say(`${name} was made with Kubernetes ${own}, and gets ${version} like the rest of the cluster`);
  return version;
}

/** Has the node validate a config, and finds out if it needs a reboot. */
async function checkedChange(
  { cluster, allowReboots }: Rollout,
  { name, address }: ClusterNode,
  now: Running,
  config: string,
): Promise<ConfigChange> {
  const said = await applyConfig(cluster, name, address, config, ["--dry-run"]);
  const why = waitsForBoot(now.release.version, now.config, config).join(", ");
  const reboots = said.includes("with a reboot") || why !== "";
  if (reboots && !allowReboots) {
    throw new Failure(
      `${name} would reboot for this change of its machine config${why === "" ? "" : ` (${why})`}; set talos.allowReboots: true to let the nodes reboot one at a time, or revert the change`,
    );
  }
  return { config, reboots };
}

/** Applies a config. talosctl may quote secrets of the config, so only the line with the error is printed. */
export async function applyConfig(
  cluster: Cluster,
  name: string,
  address: string,
  config: string,
  options: readonly string[],
): Promise<string> {
  const file = join(cluster.work, `${name}.yaml`);
  writeFileSync(file, config, { mode: 0o600 });
  const { status, stdout, stderr } = await programs.run(
    cluster.talos.callOf(address, ["apply-config", "--file", file, ...options], 60),
  );
  if (status === 0) return stdout + stderr;
  const error = stderr.split("\n").find((line) => /error/i.test(line)) ?? lastLine(stderr);
  throw new Failure(`${name} refuses its machine config: ${error.trim()}`);
}
