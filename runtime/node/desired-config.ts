import { keepCilium } from "../cluster/cilium";
import type { Cluster } from "../cluster/cluster";
import type { Pod } from "../cluster/kubernetes";
import { type ClusterNode, isControlPlane } from "../cluster/nodes";
import { minor } from "../cluster/versions";
import { say } from "../log";
import { type Answer, Failure, known } from "../result";
import { waitFor } from "../wait";
import { checkDisks, type Disks, existingVolumes } from "./disks";
import { render, type RenderOptions } from "./render";
import type { Release, WantedNode } from "./spec";
import { volumesIn } from "./volume-layout";
import { isUnmounting, unmounted } from "./without-volumes";

/** What a config is rendered for. */
export interface Now {
  readonly config: string;
  /** Image of the kubelet, and the version of Kubernetes. */
  readonly kubelet: string;
  readonly kubernetes: string;
  readonly release: Pick<Release, "version">;
  readonly disks: Disks;
}

/** Image without its digest: `ghcr.io/siderolabs/kubelet:v1.36.3@sha256:…`. */
export const withoutDigest = (image: string): string => image.replace(/@.*/, "");

/** Tag of an image. */
export const tagOf = (image: string): string => withoutDigest(image).split(":").at(-1) ?? "";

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
): Pick<WantedNode, "encryptsDisks" | "etcdVolumeGiB" | "keepsEtcdPlain"> {
  const volumes = existingVolumes(now);
  const isEncrypted = ["STATE", "EPHEMERAL"].some((id) => volumes.get(id)?.isEncrypted !== false);
  const etcd = volumes.get("ETCD") ?? volumesIn(now.config).get("ETCD");
  return {
    keepsEtcdPlain: etcd?.type === "partition" && !etcd.isEncrypted,
    encryptsDisks: wanted.encryptsDisks && isEncrypted,
    etcdVolumeGiB: volumes.get("ETCD")?.type === "directory" ? undefined : wanted.etcdVolumeGiB,
  };
}

/** Keys of the file that only the node's next server gets. */
export function keptOf(wanted: WantedNode, now: Now): readonly string[] {
  const { encryptsDisks, etcdVolumeGiB, keepsEtcdPlain } = diskSettings(wanted, now);
  const isPlain = !encryptsDisks || (etcdVolumeGiB !== undefined && keepsEtcdPlain === true);
  return [
    ...(wanted.encryptsDisks && isPlain ? ["talos.diskEncryption"] : []),
    ...(etcdVolumeGiB === wanted.etcdVolumeGiB ? [] : ["controlPlane.etcdVolume"]),
  ];
}

/** Renders the config of the cluster file for the versions and disks that a node has. */
export function renderFor(wanted: WantedNode, now: Now, pin: RenderOptions["pin"]): Promise<string> {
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
