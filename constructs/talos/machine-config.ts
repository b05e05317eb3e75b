import type { ITerraformDependable } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import type { Resource } from "@cdktf/provider-null/lib/resource";
import type { Json } from "../../runtime/common/json";
import type { MachineConfigInput } from "../../runtime/node/spec";
import type { MachineType, ResolvedNode } from "../config/sections/pool";
import { renderJson } from "../core/escape";
import { addNodeConfig } from "./node-config";
import { parseList, parseTable } from "./tables";
import type { ITalosSecrets } from "./talos-secrets";

/** Machine config of one node, in a local file that only the apply writes and reads. */
export interface IMachineConfig extends IConstruct {
  /** Value of `user_data`: the compressed file; unknown while planning, so that no plan contains it. */
  readonly userData: string;
  /** Done when the file is there. */
  readonly done: ITerraformDependable;
  /** References, without braces, to values whose change replaces the node's server. */
  readonly replacedBy: readonly string[];
  /** Variables from which the apply renders the config. */
  readonly environment: Readonly<Record<string, string>>;
  /** Hashes of everything in a running node's config except its Kubernetes version: see `ApplyConfig`. */
  readonly inputs: Readonly<Record<string, string>>;
}

/** Settings that the machine configs of a cluster have in common. */
export interface MachineConfigCommon {
  readonly cluster: string;
  /** Host of the Kubernetes API for the nodes: a name, or an address, which may be a token. */
  readonly endpointHost: string;
  /**
   * Addresses of that name, which the node gets as static hosts, separated by spaces; may be tokens. Empty if it uses
   * DNS.
   */
  readonly endpointAddress: string;
  /** Additional names and addresses in certificates; may be tokens. */
  readonly additionalSans: readonly string[];
  /** With a leading "v". */
  readonly kubernetesVersion: string;
  /** Version contract, for example v1.13. */
  readonly contract: string;
  readonly secrets: ITalosSecrets;
  /** Patch files that only the apply reads, relative to the stack or absolute. */
  readonly secretPatches: readonly string[];
  /** Credentials of registries: one per line, with the host and the path of a file that only the apply reads. */
  readonly registryCredentials: string;
  /** True if the root disks of new nodes are encrypted. */
  readonly encryptsDisks: boolean;
  /** Directory that contains `nodes/` with the machine configs; relative to the stack or absolute; may be a token. */
  readonly directory: string;
  /** True if the node and its pods have no access to the metadata service. */
  readonly blocksMetadata: boolean;
  /** `talos.metadataService` of the cluster file; empty if it has none. Running nodes get only this value. */
  readonly metadataService: string;
  /**
   * Variables with which nodes of a running cluster keep the versions that the cluster file does not have.
   *
   * @default - nodes get the versions of new clusters
   */
  readonly followed?: Readonly<Record<string, string>>;
  /** Maximum size of the server's user data in bytes, compressed and in base64. */
  readonly maxBytes: number;
}

export interface MachineConfigProps extends MachineConfigCommon {
  /** Name of the node. */
  readonly node: string;
  readonly machineType: MachineType;
  /** Size in GiB of the separate volume for etcd; undefined if etcd is on the root disk. */
  readonly etcdVolumeGiB: number | undefined;
  /** Patches of the role, as lines of JSON; may be a token of a shared value. */
  readonly rolePatches: string;
  /** Hash of the text behind `rolePatches`. */
  readonly rolePatchesHash: string;
  /**
   * Kubernetes images, one per line: key in the machine config, and image without a tag.
   *
   * @default - Talos' defaults
   */
  readonly kubernetesImages?: string;
  /** Manifests that the apply fetches and verifies: one per line, with SHA-256 and URL. */
  readonly pinnedManifests: string;
  /** Data volumes that Talos formats and mounts: one per line, with name, filesystem and ID; may contain tokens. */
  readonly volumes: string;
  /** Settings of the node's interfaces, one per line: `address IP`, `further MAC` or `shared MAC IP`; may contain tokens. Empty for most nodes. */
  readonly interfaces: string;
  /**
   * Components that must get the node's address explicitly, one per line: `kubelet IP` or `etcd IP`; may contain tokens.
   *
   * @default - none; Talos uses the lowest address that it finds
   */
  readonly ownAddress?: string;
  /**
   * ID of the node's port, which has the address; another port renders the config again. A token.
   *
   * @default - the config does not depend on a port
   */
  readonly portId?: string;
  /** Patches of this node, in order. */
  readonly patches: readonly Json[];
  /** Numbers of `replace` in the cluster file, for the node and for its pool. A changed number replaces the server. */
  readonly generation: ResolvedNode["generation"];
}

/** Renders a node's machine config with talosctl, in the apply. */
export class MachineConfig extends Construct implements IMachineConfig {
  public readonly userData: string;
  /** Done when the file is there. */
  public readonly done: Resource;
  public readonly replacedBy: readonly string[];
  public readonly environment: Readonly<Record<string, string>>;
  public readonly inputs: Readonly<Record<string, string>>;

  public constructor(scope: Construct, id: string, props: MachineConfigProps) {
    super(scope, id);
    const nodePatches = props.patches.map(renderJson);
    const { kubernetesImages = "" } = props;
    this.environment = {
      NODE: props.node,
      CLUSTER: props.cluster,
      NODE_ENDPOINT: props.endpointHost,
      NODE_ENDPOINT_ADDRESS: props.endpointAddress,
      SANS: props.additionalSans.join(","),
      KUBERNETES_VERSION: props.kubernetesVersion,
      TALOS_CONTRACT: props.contract,
      MACHINE_TYPE: props.machineType,
      SECRETS: props.secrets.file,
      ROLE_PATCHES: props.rolePatches,
      NODE_PATCHES: nodePatches.join("\n"),
      SECRET_PATCHES: props.secretPatches.join("\n"),
      PINNED_MANIFESTS: props.pinnedManifests,
      VOLUMES: props.volumes,
      ...(props.ownAddress === undefined ? {} : { OWN_ADDRESS: props.ownAddress }),
      ...(props.interfaces === "" ? {} : { INTERFACES: props.interfaces }),
      ...(kubernetesImages === "" ? {} : { KUBERNETES_IMAGES: kubernetesImages }),
      REGISTRY_CREDENTIALS: props.registryCredentials,
      ENCRYPT_DISKS: String(props.encryptsDisks),
      ETCD_VOLUME: String(props.etcdVolumeGiB ?? ""),
      BLOCK_METADATA: String(props.blocksMetadata),
      MAX_BYTES: String(props.maxBytes),
      METADATA_SERVICE: props.metadataService,
      ...props.followed,
    };
    const config = addNodeConfig(this, {
      ...props,
      input: parseEnvironment(this.environment),
      texts: { ...props, sans: props.additionalSans.join(","), nodePatches, images: kubernetesImages },
    });
    this.inputs = config.inputs;
    this.done = config.done;
    this.replacedBy = config.replacedBy;
    this.userData = config.userData;
  }
}

/** Input of steps from the variables of an `IMachineConfig`. */
export const parseEnvironment = (variables: IMachineConfig["environment"]): MachineConfigInput => ({
  node: variables["NODE"] ?? "",
  machineType: variables["MACHINE_TYPE"] === "controlplane" ? "controlplane" : "worker",
  cluster: variables["CLUSTER"] ?? "",
  endpoint: variables["NODE_ENDPOINT"] ?? "",
  endpointAddresses: parseList(" ", variables["NODE_ENDPOINT_ADDRESS"]),
  sans: parseList(",", variables["SANS"]),
  kubernetesVersion: variables["KUBERNETES_VERSION"] ?? "",
  contract: variables["TALOS_CONTRACT"] ?? "",
  secrets: variables["SECRETS"] ?? "",
  rolePatches: parseList("\n", variables["ROLE_PATCHES"]),
  nodePatches: parseList("\n", variables["NODE_PATCHES"]),
  secretPatches: parseList("\n", variables["SECRET_PATCHES"]),
  pinnedManifests: parseTable("pinnedManifests", variables["PINNED_MANIFESTS"]),
  volumes: parseTable("volumes", variables["VOLUMES"]),
  ownAddresses: parseTable("ownAddresses", variables["OWN_ADDRESS"]),
  interfaces: parseTable("interfaces", variables["INTERFACES"]),
  images: parseTable("images", variables["KUBERNETES_IMAGES"]),
  registryCredentials: parseTable("registryCredentials", variables["REGISTRY_CREDENTIALS"]),
  encryptsDisks: variables["ENCRYPT_DISKS"] === "true",
  etcdVolumeGiB: variables["ETCD_VOLUME"] ? Number(variables["ETCD_VOLUME"]) : undefined,
  blocksMetadata: variables["BLOCK_METADATA"] === "true",
  maxBytes: Number(variables["MAX_BYTES"] ?? ""),
});
