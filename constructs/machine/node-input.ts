/** A node's input for steps. The apply, `status` and the validation of patches build it here, each with its own values. */
import { getValueAt, type Json } from "../../runtime/common/json";
import type { MachineConfigInput, NodeFacts, NodeInterface, RunningSettings } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { getPoolImage, type ResolvedPool } from "../config/nodes";
import type { ResolvedNode } from "../config/sections/pool";
import { formatKubernetesImages } from "./kubernetes-images";
import { buildNodePatches } from "./node-patches";
import { buildRolePatches } from "./role-patches";
import { resolveTalosRelease } from "./talos-release";
import { getMaxUserDataBytes } from "./user-data";

/** Values that are not in the cluster file: tokens in a stack, values of the state in `status`, stand-ins in a validation. */
export interface NodeValues extends Pick<MachineConfigInput, "endpoint" | "endpointAddresses" | "sans" | "secrets"> {
  /** IPv4 address in the network of the cluster, and the MAC address of that port. */
  readonly address: string;
  readonly macAddress: string;
  /** IPv4 address that the control planes share, if any. */
  readonly sharedAddress?: string | undefined;
  /** MAC address in an additional network, and ID of a data volume, by their names in the pool. */
  readonly getMacAddress: (network: string) => string;
  readonly getVolumeId: (volume: string) => string;
}

/** Conversions for a stack, where text is a template and paths are relative to its directory. */
export interface Encoding {
  readonly patch: (patch: Json) => string;
  readonly path: (path: string) => string;
  readonly text: (text: string) => string;
}

/** For inputs that do not pass through OpenTofu. */
export const PLAIN: Encoding = { patch: (patch) => JSON.stringify(patch), path: String, text: String };

/**
 * Everything from which a node's machine config is rendered.
 *
 * @param rolePatches - the encoded patches of the role, if the caller has them already
 */
export function buildNodeInput(
  config: ResolvedClusterConfig,
  [pool, node]: readonly [ResolvedPool, ResolvedNode],
  values: NodeValues,
  encoding = PLAIN,
  rolePatches: readonly string[] = buildRolePatches(config, pool.machineType).map(encoding.patch),
): MachineConfigInput {
  const { machineType } = pool;
  const { talos } = config;
  const patches = buildNodePatches(config, pool, node);
  return {
    node: node.name,
    machineType,
    cluster: config.name,
    endpoint: values.endpoint,
    endpointAddresses: values.endpointAddresses,
    sans: values.sans,
    secrets: values.secrets,
    kubernetesVersion: config.kubernetes.version,
    contract: talos.contract,
    rolePatches,
    nodePatches: patches.map(encoding.patch),
    secretPatches: config.patches.secret.map(encoding.path),
    // Only control planes apply manifests.
    pinnedManifests:
      machineType === "worker" ? [] : config.manifests.pinned.map(({ sha256, url }) => ({ sha256, url })),
    volumes: pool.volumes.flatMap(({ name, filesystem }) =>
      filesystem === undefined ? [] : [{ name, filesystem, id: values.getVolumeId(name) }],
    ),
    ownAddresses: listOwnAddresses(machineType, values.address, [...buildRolePatches(config, machineType), ...patches]),
    interfaces: listInterfaces(pool, values),
    images: formatKubernetesImages(config, machineType),
    registryCredentials: config.registries.flatMap(({ host, credentialsFile }) =>
      credentialsFile === undefined ? [] : [{ host, file: encoding.path(credentialsFile) }],
    ),
    encryptsDisks: talos.diskEncryption,
    etcdVolumeGiB: pool.etcdVolume?.sizeGiB,
    blocksMetadata: talos.blocksMetadata,
    maxBytes: getMaxUserDataBytes(talos.configDrive),
  };
}

/** Settings for the running nodes of a pool, which keep the versions that the file does not have. */
export const buildRunningSettings = (config: ResolvedClusterConfig, pool: ResolvedPool): RunningSettings => ({
  ...resolveTalosRelease(config, getPoolImage(pool, config)),
  metadataService: config.talos.metadataService ?? "",
  followsCluster: config.kubernetes.upgradeTo === undefined,
  ciliumVersion: (config.cni.cilium.version ?? "").replace(/^v/, ""),
});

/** Ports that need settings; none on most nodes. */
const listInterfaces = (
  { networks, machineType }: ResolvedPool,
  { address, macAddress, getMacAddress, sharedAddress }: NodeValues,
): readonly NodeInterface[] => [
  ...(networks.length > 0 ? [{ kind: "address", address } as const] : []),
  ...networks.map(({ name }) => ({ kind: "further", macAddress: getMacAddress(name) }) as const),
  ...(sharedAddress !== undefined && machineType === "controlplane"
    ? [{ kind: "shared", macAddress, address: sharedAddress } as const]
    : []),
];

/**
 * Components that must get the node's address explicitly. Otherwise Talos uses the lowest address that it finds, which may belong to
 * kube-vip. Those whose address is set in patches are left out: Talos would use both addresses.
 */
export function listOwnAddresses(
  machineType: ResolvedPool["machineType"],
  address: string,
  patches: readonly Json[],
): NodeFacts["ownAddresses"] {
  const isSet = (...path: string[]) => patches.some((patch) => getValueAt(patch, path) !== undefined);
  // KubeNodeConfig is a document of Talos 1.14, which refuses it together with this key of the main document.
  const hasKubelet =
    isSet("machine", "kubelet", "nodeIP") || patches.some((patch) => getValueAt(patch, ["kind"]) === "KubeNodeConfig");
  const hasEtcd = ["advertisedSubnets", "subnet"].some((key) => isSet("cluster", "etcd", key));
  return [
    ...(hasKubelet ? [] : [{ component: "kubelet", address } as const]),
    ...(machineType === "worker" || hasEtcd ? [] : [{ component: "etcd", address } as const]),
  ];
}
