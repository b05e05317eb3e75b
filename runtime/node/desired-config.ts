import { preserveCiliumVersion } from "../cluster/cilium";
import type { Cluster } from "../cluster/cluster";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { getMinor } from "../cluster/versions";
import { log } from "../log";
import { Failure, ok, type Result } from "../result";
import { waitFor } from "../wait";
import { checkDisks, type DiskState, getExistingVolumes } from "./disks";
import { render, type RenderOptions } from "./render";
import type { NodeSpec, Release } from "./spec";
import { parseVolumes } from "./volume-layout";
import { isUnmounting, removeUnmountedVolumes } from "./without-volumes";

/** What a config is rendered for. */
export interface NodeState extends DiskState {
  /** Image of the kubelet, and the version of Kubernetes. */
  readonly kubelet: string;
  readonly kubernetes: string;
  readonly release: Pick<Release, "version">;
}

/** Image without its digest: `ghcr.io/siderolabs/kubelet:v1.36.3@sha256:…`. */
export const stripDigest = (image: string): string => image.replace(/@.*/, "");

/** Tag of an image. */
export const getImageTag = (image: string): string => stripDigest(image).split(":").at(-1) ?? "";

/** Target config of a running node. It keeps the node's version of Kubernetes, which is upgraded separately. */
export async function buildDesiredConfig(
  cluster: Cluster,
  node: ClusterNode,
  desired: NodeSpec,
  current: NodeState,
  pin?: RenderOptions["pin"],
): Promise<string> {
  if (isUnmounting(desired)) return removeUnmountedVolumes(desired, current.config);
  const older = desired.followsCluster ? await findOlderKubernetes(cluster, node, current.kubernetes) : undefined;
  const kubelet = older === undefined ? current.kubelet : current.kubelet.replace(/:[^:]*$/, `:${older}`);
  const config = await renderForNode(desired, { ...current, kubelet, kubernetes: older ?? current.kubernetes }, pin);
  checkDisks(node.name, current, config);
  const { ciliumVersion } = desired;
  return ciliumVersion === undefined
    ? config
    : await preserveCiliumVersion(cluster, ciliumVersion, current.config, config);
}

/** Keys of the file for the disks of a running node, which keep the layout of its first boot. */
function resolveDiskSettings(
  desired: NodeSpec,
  current: NodeState,
): Pick<NodeSpec, "encryptsDisks" | "etcdVolumeGiB" | "keepsEtcdPlain"> {
  const volumes = getExistingVolumes(current);
  const isEncrypted = ["STATE", "EPHEMERAL"].some((id) => volumes.get(id)?.isEncrypted !== false);
  const etcd = volumes.get("ETCD") ?? parseVolumes(current.config).get("ETCD");
  return {
    keepsEtcdPlain: etcd?.type === "partition" && !etcd.isEncrypted,
    encryptsDisks: desired.encryptsDisks && isEncrypted,
    etcdVolumeGiB: volumes.get("ETCD")?.type === "directory" ? undefined : desired.etcdVolumeGiB,
  };
}

/** Keys of the file that only the node's next server gets. */
export function listDeferredKeys(desired: NodeSpec, current: NodeState): readonly string[] {
  const { encryptsDisks, etcdVolumeGiB, keepsEtcdPlain } = resolveDiskSettings(desired, current);
  const isPlain = !encryptsDisks || (etcdVolumeGiB !== undefined && keepsEtcdPlain === true);
  return [
    ...(desired.encryptsDisks && isPlain ? ["talos.diskEncryption"] : []),
    ...(etcdVolumeGiB === desired.etcdVolumeGiB ? [] : ["controlPlane.etcdVolume"]),
  ];
}

/** Renders the config of the cluster file for the versions and disks that a node has. */
export function renderForNode(desired: NodeSpec, current: NodeState, pin: RenderOptions["pin"]): Promise<string> {
  const { kubelet, kubernetes } = current;
  const input = {
    ...desired,
    ...resolveDiskSettings(desired, current),
    kubernetesVersion: kubernetes,
    // Needs Talos 1.13.
    blocksMetadata: desired.blocksMetadata && getMinor(current.release.version) >= 13,
  };
  const patches = getImageTag(kubelet) === kubernetes ? [] : [{ machine: { kubelet: { image: kubelet } } }];
  return render(input, { patches, pin });
}

/**
 * Version of the cluster's API servers if it is older than the node's: a kubelet must not be newer than an API server. The node's
 * own API server does not count, and neither do kubelets, since an interrupted upgrade may have changed the API servers alone.
 */
async function findOlderKubernetes(cluster: Cluster, node: ClusterNode, own: string): Promise<string | undefined> {
  const { name } = node;
  const images = await waitFor(60, "the versions of the API servers", () => listOtherApiServers(cluster, node));
  if (!images.ok) {
    const failure = `the version of Kubernetes that ${name} should run cannot be read: ${images.reason}`;
    if (!isControlPlane(node)) throw new Failure(`${failure}. Apply again; ${name} is not touched`);
    // Its new config may be what repairs the API.
    log.info(`${failure}. It keeps ${own}`);
    return undefined;
  }
  const versions = [...new Set(images.value.map(getImageTag))];
  const [version = ""] = versions;
  // Several versions mean an upgrade in progress.
  if (versions.length !== 1 || !/^v[\d.]+$/.test(version) || getMinor(version) >= getMinor(own)) return undefined;
  log.info(`${name} was made with Kubernetes ${own}, and gets ${version} like the rest of the cluster`);
  return version;
}

/** Images of the API servers on the other nodes. Talos knows them while none of them runs. */
async function listOtherApiServers(cluster: Cluster, { name }: ClusterNode): Promise<Result<readonly string[]>> {
  const pods = await cluster.kubernetes.listSystemPods("k8s-app=kube-apiserver");
  const others = pods.ok ? pods.value.filter(({ spec }) => spec.nodeName !== name) : [];
  const images = others.map(({ spec }) => spec.containers[0]?.image ?? "");
  if (images.length > 0) return ok(images);
  for (const { address } of cluster.controlPlanes.filter((other) => other.name !== name)) {
    const server = await cluster.talos.get<{ readonly image: string }>(address, "apiserverconfig", "kube-apiserver");
    if (!server.ok) return server;
    images.push(server.value.image);
  }
  return ok(images);
}
