/** What the cluster file says about a node, as constructs hand it to steps and `status` to its queries. */

/** A port that needs settings in the machine config. */
export type NodeInterface =
  /** The port in the cluster's network, of a node that is in several. */
  | { readonly kind: "address"; readonly address: string }
  /** A port in one of the other networks. */
  | { readonly kind: "further"; readonly macAddress: string }
  /** The port of a control plane that may hold the shared address. */
  | { readonly kind: "shared"; readonly macAddress: string; readonly address: string };

/** Facts about a node that the apply adds to the patches of the cluster file. */
export interface NodeFacts {
  readonly node: string;
  readonly machineType: "controlplane" | "worker";
  /** Host of the Kubernetes API for the nodes, and the addresses of that name, which the node gets as static hosts. */
  readonly endpoint: string;
  readonly endpointAddresses: readonly string[];
  readonly blocksMetadata: boolean;
  /** Components that get the node's address explicitly. */
  readonly ownAddresses: readonly { readonly component: "kubelet" | "etcd"; readonly address: string }[];
  readonly interfaces: readonly NodeInterface[];
  readonly encryptsDisks: boolean;
  /** Size of the separate volume for etcd, if there is one. */
  readonly etcdVolumeGiB?: number | undefined;
  /** True for a running node whose volume for etcd is not encrypted: Talos encrypts only empty volumes. */
  readonly keepsEtcdPlain?: boolean;
  /** Data volumes that Talos formats and mounts, with their IDs in Cinder. */
  readonly volumes: readonly { readonly name: string; readonly filesystem: string; readonly id: string }[];
  /** Kubernetes images other than Talos' defaults, without tags. A component is a key in the machine config. */
  readonly images: readonly { readonly component: string; readonly image: string }[];
  /** Manifests that the apply fetches and verifies. */
  readonly pinnedManifests: readonly { readonly sha256: string; readonly url: string }[];
}

/** Inputs of a machine config, besides secrets.yaml. */
export interface MachineConfigInput extends NodeFacts {
  readonly cluster: string;
  /** Path of secrets.yaml. */
  readonly secrets: string;
  /** Additional subject alternative names. */
  readonly sans: readonly string[];
  /** Version contract, for example v1.13. */
  readonly contract: string;
  readonly kubernetesVersion: string;
  /** Patches of the role and of the node, each the content of a file for talosctl. */
  readonly rolePatches: readonly string[];
  readonly nodePatches: readonly string[];
  /** Paths of `patches.secret`. */
  readonly secretPatches: readonly string[];
  /** Registries with a password, which is in a file as user:password. */
  readonly registryCredentials: readonly { readonly host: string; readonly file: string }[];
  /** Size limit of user data in bytes, compressed and in base64. */
  readonly maxBytes: number;
}

/** Version of Talos and, for an image of Image Factory, the ID of its schematic. */
export interface Release {
  readonly version: string;
  readonly schematic: string;
}

/** Release for running nodes; empty values keep the current ones. */
export interface DesiredRelease extends Release {
  /** Oldest minor version of Kubernetes that this version of Talos supports. */
  readonly oldestKubernetes: number;
  /** Image of the installer without schematic and tag. */
  readonly installer: string;
  /** Schematic of new nodes, which becomes part of the installer's name; empty for an image that is not from Image Factory. */
  readonly imageSchematic: string;
}

/** Settings that only a running node has. */
export interface RunningSettings extends DesiredRelease {
  /** Setting of the metadata service; empty if the file has none. */
  readonly metadataService: string;
  /** True if the file sets no version of Kubernetes, so that a new node takes the cluster's older one. */
  readonly followsCluster: boolean;
  /** Version of Cilium without "v"; empty if the file sets none, undefined for configs without Cilium. */
  readonly ciliumVersion?: string;
}

/** Settings of the cluster file for a running node. */
export interface NodeSpec extends MachineConfigInput, RunningSettings {}

/** Patches for talosctl. The last ones are from the cluster file, and have a place each. */
export interface PlacedPatches {
  readonly documents: readonly string[];
  readonly places: readonly string[];
}

/** A node that stands for all nodes with its patches. It has them in `patches` and in the samples' `roles`. */
export interface Sample extends MachineConfigInput {
  readonly patches: PlacedPatches;
}

/** All distinct sets of patches of a cluster. */
export interface Samples {
  readonly contract: string;
  /** Paths of `patches.secret`. */
  readonly secretPatches: readonly string[];
  readonly roles: Readonly<Record<NodeFacts["machineType"], PlacedPatches>>;
  readonly nodes: readonly Sample[];
}
