import type { ClusterInput } from "../../runtime/cluster/cluster";
import type { MachineConfigInput } from "../../runtime/node/spec";

/** Variables that describe a cluster, as `IClusterApi` has them, or a machine config, as `IMachineConfig` does. */
interface Described {
  readonly environment: Readonly<Record<string, string>>;
}

/** Input of steps about a cluster, from the variables that describe it. */
export const clusterInput = ({ environment }: Described): ClusterInput => ({
  cluster: environment["CLUSTER"] ?? "",
  endpoint: environment["API_ENDPOINT"] ?? "",
  secrets: environment["SECRETS"] ?? "",
  nodes: environment["NODES"] ?? "",
  podNetwork: environment["POD_NETWORK"] === "true",
  sharedAddress: environment["SHARED_ADDRESS"] === "true",
});

/** Input of steps about a node's machine config, from the variables that describe it. */
export function machineConfigInput({ environment }: Described): MachineConfigInput {
  const of = (name: string): string => environment[name] ?? "";
  return {
    node: of("NODE"),
    machineType: of("MACHINE_TYPE") === "controlplane" ? "controlplane" : "worker",
    cluster: of("CLUSTER"),
    endpoint: of("NODE_ENDPOINT"),
    endpointAddresses: of("NODE_ENDPOINT_ADDRESS"),
    sans: of("SANS"),
    kubernetesVersion: of("KUBERNETES_VERSION"),
    contract: of("TALOS_CONTRACT"),
    secrets: of("SECRETS"),
    rolePatches: of("ROLE_PATCHES"),
    nodePatches: of("NODE_PATCHES"),
    secretPatches: of("SECRET_PATCHES"),
    pinnedManifests: of("PINNED_MANIFESTS"),
    volumes: of("VOLUMES"),
    ownAddress: of("OWN_ADDRESS"),
    interfaces: of("INTERFACES"),
    images: of("KUBERNETES_IMAGES"),
    registryCredentials: of("REGISTRY_CREDENTIALS"),
    encryptsDisks: of("ENCRYPT_DISKS") === "true",
    etcdVolume: of("ETCD_VOLUME"),
    blocksMetadata: of("BLOCK_METADATA") === "true",
    maxBytes: Number(of("MAX_BYTES")),
  };
}

/** Versions for running nodes, which keep those that the file does not have. */
export const followedInput = ({ environment }: Described) => ({
  metadataService: environment["METADATA_SERVICE"] ?? "",
  followsCluster: environment["FOLLOW_CLUSTER"] === "true",
  ...(environment["CILIUM_VERSION"] === undefined ? {} : { ciliumVersion: environment["CILIUM_VERSION"] }),
});
