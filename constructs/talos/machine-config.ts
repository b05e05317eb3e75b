import { type ITerraformDependable, Token } from "cdktf";
import { Construct, type IConstruct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { Json } from "../../runtime/common/json";
import { fingerprint } from "../../runtime/common/text";
import type { MachineType, ResolvedNode } from "../config/sections/pool";
import { deferredFile } from "../core/deferred-file";
import { renderJson } from "../core/escape";
import { addressOf, bare } from "../core/expression";
import { step } from "../core/step";
import { machineConfigInput } from "./step-inputs";
import type { ITalosSecrets } from "./talos-secrets";

/** Machine config of one node, in a local file that only the apply writes and reads. */
export interface IMachineConfig extends IConstruct {
  /** Value of `user_data`: the compressed file; unknown while planning, so that no plan contains it. */
  readonly userData: string;
  /** Done when the file is there. */
  readonly done: ITerraformDependable;
  /** References, without braces, to values whose change replaces the node's server. */
  readonly replacedBy: readonly string[];
  /** Variables from which the apply renders the config; `machineConfigInput` reads them. */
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
   * Kubernetes images, see `kubernetesImages`.
   *
   * @default - Talos' defaults
   */
  readonly kubernetesImages?: string;
  /** Manifests that the apply fetches and verifies: one per line, with SHA-256 and URL. */
  readonly pinnedManifests: string;
  /** Data volumes that Talos formats and mounts: one per line, with name, filesystem and ID; may contain tokens. */
  readonly volumes: string;
  /** Settings of the node's interfaces, see `interfaces`; may contain tokens. Empty for most nodes. */
  readonly interfaces: string;
  /**
   * Components that must get the node's address explicitly, see `ownAddress`; may contain tokens.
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
    const file = `nodes/${props.node}.yaml`;
    const patches = renderPatches(props.patches);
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
      NODE_PATCHES: patches,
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
    const { endpointHost, endpointAddress } = props;
    // A token has no text yet, so it is a separate trigger.
    const [host, endpoint] = Token.isUnresolved(endpointHost) ? ["", endpointHost] : [endpointHost, endpointAddress];
    // Only the names of the files: a password could be found by its hash, and not every machine has the files.
    const { metadataService, secretPatches, pinnedManifests, registryCredentials } = props;
    const said = [metadataService, ...secretPatches, pinnedManifests, registryCredentials, kubernetesImages].filter(
      (text) => text !== "",
    );
    this.inputs = {
      inputs: fingerprint([props.cluster, host, props.contract, props.rolePatchesHash, patches, ...said].join("\n")),
      sans: this.environment["SANS"] ?? "",
      ...(endpoint === "" ? {} : { endpoint }),
      ...(props.volumes === "" ? {} : { volumes: props.volumes }),
      ...(props.interfaces === "" ? {} : { interfaces: props.interfaces }),
    };
    // A new number also renders the config again, since the new server needs the file. OpenTofu deletes the server
    // before it stores the number, so an interrupted replacement is planned again.
    const generation = Object.entries(props.generation).map(
      ([of, number]) => [`replace_${of}`, String(number)] as const,
    );
    this.done = new Resource(this, "Resource", {
      // The triggers are the inputs of the file, so that a plan shows whose configuration changes. The file itself is
      // not one: a machine without it must see no difference.
      triggers: { ...this.inputs, kubernetes: props.kubernetesVersion, ...Object.fromEntries(generation) },
      // The address is no trigger, since nodes of existing clusters do not have it in theirs. A port keeps its address.
      ...(props.portId === undefined ? {} : { lifecycle: { replaceTriggeredBy: [bare(props.portId)] } }),
      provisioners: [
        step(this, "render-machine-config", { ...machineConfigInput(this), output: `${props.directory}/${file}` }),
      ],
      dependsOn: [props.secrets.done],
    });
    const address = addressOf("null_resource", this.done);
    this.replacedBy = generation.map(([key]) => `${address}.triggers["${key}"]`);
    this.userData = deferredFile(props.directory, file, RESTORE);
  }
}

/** Patches for talosctl: one line of JSON each, which is also valid YAML. */
export const renderPatches = (patches: readonly Json[]): string => patches.map(renderJson).join("\n");

const RESTORE = "restore secrets.yaml, and apply with -replace for this node's machine config too";
