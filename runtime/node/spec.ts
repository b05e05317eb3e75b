import type { MachineType } from "../../constructs/config/sections/pool";

/**
 * Facts about a node that the apply adds to the patches of the cluster file. Texts with several lines are tables, with
 * columns separated by spaces.
 */
export interface NodeFacts {
  readonly machineType: "controlplane" | "worker";
  /** Host of the Kubernetes API for the nodes. */
  readonly endpoint: string;
  /** Addresses of that name, which the node gets as static hosts, separated by spaces. */
  readonly endpointAddresses: string;
  readonly blocksMetadata: boolean;
  /** Components that get the node's address explicitly: "kubelet 10.0.0.5" and, on control planes, "etcd 10.0.0.5". */
  readonly ownAddress: string;
  /**
   * For a node in several networks: "address 10.0.0.5", its address in the cluster's network, and "further
   * fa:16:3e:00:00:01" for each of the others. For control planes with a shared address: "shared fa:16:3e:00:00:02
   * 10.0.0.9".
   */
  readonly interfaces: string;
  readonly encryptsDisks: boolean;
  /** Size in GiB of the separate volume for etcd; empty without one. */
  readonly etcdVolume: string;
  /** True for a running node whose volume for etcd is not encrypted: Talos encrypts only empty volumes. */
  readonly keepsEtcdPlain?: boolean;
  /** Data volumes that Talos formats and mounts: name, filesystem and ID in Cinder. */
  readonly volumes: string;
  /** Kubernetes images other than Talos' defaults: key in the machine config, image without a tag. */
  readonly images: string;
}

/** Inputs of a machine config, besides secrets.yaml. */
export interface MachineConfigInput extends NodeFacts {
  readonly node: string;
  readonly cluster: string;
  /** Path of secrets.yaml. */
  readonly secrets: string;
  /** Additional subject alternative names, separated by commas. */
  readonly sans: string;
  /** Version contract, for example v1.13. */
  readonly contract: string;
  readonly kubernetesVersion: string;
  /** Patches of the role and of the node, one line of JSON each. */
  readonly rolePatches: string;
  readonly nodePatches: string;
  /** Paths of `patches.secret`, one per line. */
  readonly secretPatches: string;
  /** Manifests to fetch, one per line: SHA-256 and URL. */
  readonly pinnedManifests: string;
  /** Registries with a password, one per line: host, and path of a file with user:password. */
  readonly registryCredentials: string;
  /** Size limit of user data in bytes, compressed and in base64. */
  readonly maxBytes: number;
}

/** Version of Talos and, for an image of Image Factory, the ID of its schematic. */
export interface Release {
  readonly version: string;
  readonly schematic: string;
}

/** Release for running nodes; empty values keep the current ones. */
export interface WantedRelease extends Release {
  /** Oldest minor version of Kubernetes that this version of Talos supports. */
  readonly oldestKubernetes: number;
  /** Image of the installer without schematic and tag. */
  readonly installer: string;
  /** Schematic of new nodes, which becomes part of the installer's name; empty for an image that is not from Image Factory. */
  readonly imageSchematic: string;
}

/** Settings of the cluster file for a running node. */
export interface WantedNode extends MachineConfigInput, WantedRelease {
  /** Setting of the metadata service; empty if the file has none. */
  readonly metadataService: string;
  /** True if the file sets no version of Kubernetes, so that a new node takes the cluster's older one. */
  readonly followsCluster: boolean;
  /** Version of Cilium without "v"; empty if the file sets none, undefined for configs without Cilium. */
  readonly ciliumVersion?: string;
}

/** Patches as lines of JSON. The last lines are from the cluster file, and have a place each. */
export interface PlacedPatches {
  readonly lines: string;
  readonly places: readonly string[];
}

/** A node that stands for all nodes with its patches. */
export interface Sample extends NodeFacts {
  readonly node: string;
  readonly pinnedManifests: string;
  readonly patches: PlacedPatches;
}

/** All distinct sets of patches of a cluster. */
export interface Samples {
  readonly cluster: string;
  readonly contract: string;
  readonly kubernetesVersion: string;
  /** Paths of `patches.secret`. */
  readonly secretPatches: readonly string[];
  readonly roles: Readonly<Record<MachineType, PlacedPatches>>;
  readonly nodes: readonly Sample[];
}
