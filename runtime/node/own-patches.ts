import { parse, stringify } from "yaml";
import { getValueAt, type Json } from "../common/json";
import type { NodeFacts } from "./spec";

/** Documents that are merged before all patches, so that patches can add to them. */
export const buildOwnPatches = (facts: NodeFacts, kubernetesVersion: string): readonly Json[] => [
  ...facts.endpointAddresses.map((address) => buildStaticHost(facts.endpoint, address)),
  ...(facts.blocksMetadata ? [NO_METADATA] : []),
  ...facts.ownAddresses.map(({ component, address }) => buildAddressPatch(component, address)),
  ...buildInterfacePatches(facts),
  ...(facts.encryptsDisks ? [ENCRYPTION] : []),
  ...(facts.etcdVolumeGiB === undefined ? [] : [buildEtcdVolume(facts.etcdVolumeGiB)]),
  ...facts.volumes.map(buildDataVolume),
  ...facts.images.map(({ component, image }) => buildImagePatch(component, image, kubernetesVersion)),
];

/**
 * With a static host, a node can join without DNS, without access to a floating IP from its own network, and with any
 * source address that a router gives to outgoing traffic.
 */
const buildStaticHost = (endpoint: string, address: string): Json => ({
  apiVersion: "v1alpha1",
  kind: "StaticHostConfig",
  name: address,
  hostnames: [endpoint],
});

/** Name of the document that blocks the metadata service for nodes and pods; Talos itself reads the config drive. */
export const METADATA_ROUTE = "169.254.169.254/32";

/** The metric takes precedence over 1024, that of a route to the service from DHCP. */
const NO_METADATA: Json = { apiVersion: "v1alpha1", kind: "BlackholeRouteConfig", name: METADATA_ROUTE, metric: 1 };

/**
 * Without it, Kubernetes and etcd use the lowest address of a node, which may be in another network or belong to
 * kube-vip.
 */
const buildAddressPatch = (component: "kubelet" | "etcd", address: string): Json =>
  component === "kubelet"
    ? { machine: { kubelet: { nodeIP: { validSubnets: [`${address}/32`] } } } }
    : { cluster: { etcd: { advertisedSubnets: [`${address}/32`] } } };

/**
 * Talos gives the routes of every network the metric 1024, so a node in several networks could use any of their
 * routers. The routes of the additional networks get a higher metric, so that those of the cluster's network are used.
 * A MAC address that no interface has is ignored.
 */
const buildInterfacePatches = ({ interfaces, ownAddresses, machineType }: NodeFacts): readonly Json[] =>
  interfaces.flatMap((port) => {
    if (port.kind === "shared") return [buildInterfacePatch(port.macAddress, { vip: { ip: port.address } })];
    if (port.kind === "further") {
      return [buildInterfacePatch(port.macAddress, { dhcp: true, dhcpOptions: { routeMetric: 2048 } })];
    }
    // Programs that create a MachineConfig themselves may set the address only here.
    if (ownAddresses.length > 0) return [];
    const etcd = machineType === "controlplane" ? [buildAddressPatch("etcd", port.address)] : [];
    return [buildAddressPatch("kubelet", port.address), ...etcd];
  });

const buildInterfacePatch = (hardwareAddr: string, settings: Readonly<Record<string, Json>>): Json => ({
  machine: { network: { interfaces: [{ deviceSelector: { hardwareAddr }, ...settings }] } },
});

const BY_NODE_ID: Json = { provider: "luks2", keys: [{ slot: 0, nodeID: {} }] };
const ENCRYPTION: Json = { machine: { systemDiskEncryption: { state: BY_NODE_ID, ephemeral: BY_NODE_ID } } };

/**
 * A rendered config in which the volume for etcd, which has all Secrets, is encrypted like the root disk, unless a patch
 * encrypts it. This is no patch, since Talos would append that patch's keys, and refuse two in one slot.
 */
export function encryptEtcdVolume(config: string, facts: NodeFacts): string {
  if (!facts.encryptsDisks || facts.etcdVolumeGiB === undefined || facts.keepsEtcdPlain === true) return config;
  return mapDocuments(config, (text) => {
    const { kind, name, encryption } = (parse(text) ?? {}) as Readonly<Record<string, unknown>>;
    const isPlain = kind === "VolumeConfig" && name === "ETCD" && encryption === undefined;
    return isPlain ? `${text.trimEnd()}\n${stringify({ encryption: BY_NODE_ID })}` : text;
  });
}

/**
 * Nova creates this volume with the server, so only its size is known. With an encrypted volume type the guest sees
 * less, since the LUKS header takes up to 16 MiB. Other volumes differ by at least one GiB.
 */
const buildEtcdVolume = (gib: number): Json => ({
  apiVersion: "v1alpha1",
  kind: "VolumeConfig",
  name: "ETCD",
  provisioning: buildProvisioning(
    `!system_disk && disk.size <= ${gib}u * GiB && disk.size >= ${gib}u * GiB - 64u * MiB`,
  ),
});

/**
 * Nova sets the disk's serial number to the volume's ID, of which virtio-blk shows 20 characters. With virtio-scsi
 * Talos does not read it, but udev does, and creates links with it; with ESXi the ID in them has no dashes.
 * https://github.com/kubernetes/cloud-provider-openstack/blob/v1.36.0/pkg/util/mount/mount.go
 */
function buildDataVolume({ name, filesystem, id }: NodeFacts["volumes"][number]): Json {
  const serial = id.slice(0, 20);
  return {
    apiVersion: "v1alpha1",
    kind: "UserVolumeConfig",
    name,
    filesystem: { type: filesystem },
    provisioning: buildProvisioning(
      `disk.serial.contains('${serial}') || disk.symlinks.exists(link, link.contains('${serial}') || link.contains('${id.replaceAll("-", "")}'))`,
    ),
  };
}

/**
 * A rendered config in which each data volume has its disk and size again. Talos' merge replaces both with nothing if a patch
 * for the volume leaves them out.
 */
export function restoreDiskSelectors(config: string, { volumes }: NodeFacts): string {
  if (volumes.length === 0) return config;
  return mapDocuments(config, (text) => {
    const document = (parse(text) ?? {}) as { kind?: string; name?: string; provisioning?: object };
    const { kind, provisioning = {} } = document;
    const volume = volumes.find(({ name }) => name === document.name);
    if (volume === undefined || kind !== "UserVolumeConfig" || "diskSelector" in provisioning) return text;
    const own = getValueAt(buildDataVolume(volume), ["provisioning"]) as object;
    return `---\n${stringify({ ...document, provisioning: { ...own, ...provisioning } })}`;
  });
}

/** Changes the text of each document of a config. */
export const mapDocuments = (config: string, change: (text: string) => string): string =>
  config
    .split(/^(?=---$)/m)
    .map(change)
    .join("");

/** The volume uses the complete disk, which Talos partitions only if it is empty. */
const buildProvisioning = (match: string): Json => ({ diskSelector: { match }, minSize: "100MiB", grow: true });

/** Adds the Kubernetes version of the rendered config: a patch with a fixed tag would undo upgrades of the node. */
function buildImagePatch(component: string, image: string, kubernetesVersion: string): Json {
  const patch = { [component]: { image: `${image}:v${kubernetesVersion.replace(/^v/, "")}` } };
  return component === "kubelet" ? { machine: patch } : { cluster: patch };
}
