import { type ITerraformDependable, Lazy, TerraformLocal, Token } from "cdktf";
import { Construct } from "constructs";
import { fingerprint } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { allPools } from "../config/nodes";
import type { MachineType } from "../config/sections/pool";
import type { INode } from "../contracts";
import { escapeTemplate } from "../core/escape";
import { fromStack } from "../core/paths";
import { interfaces, ownAddress } from "../machine/interfaces";
import { kubeconfigHours } from "../machine/kubeconfig-lifetime";
import { kubernetesImages } from "../machine/kubernetes-images";
import { mountedVolumes } from "../machine/mounted-volumes";
import { nodePatches } from "../machine/node-patches";
import { registryCredentials } from "../machine/registry-credentials";
import { rolePatches } from "../machine/role-patches";
import { maxUserDataBytes } from "../machine/user-data";
import { MachineConfig, type MachineConfigCommon, renderPatches } from "./machine-config";
import type { ITalosSecrets } from "./talos-secrets";

export interface MachineConfigsProps {
  readonly config: ResolvedClusterConfig;
  readonly secrets: ITalosSecrets;
  /** Host of the Kubernetes API for the nodes: a name, or an address, which may be a token. */
  readonly endpointHost: string;
  /**
   * Address of `endpointHost`, which the nodes get as a static host; may be a token.
   *
   * @default - the nodes use DNS
   */
  readonly endpointAddress?: string;
  /** Names and addresses in certificates, in addition to the nodes' own; may be tokens. */
  readonly certificateNames: readonly string[];
  /**
   * Returns the nodes, which are created later, since their servers need the configs. The configs contain data about
   * their volumes and ports.
   */
  readonly nodes: () => readonly NodeLater[];
  /**
   * IPv4 address that the control planes share; may be a token.
   *
   * @default - none
   */
  readonly sharedAddress?: string | undefined;
  /** Directory of the machine configs, relative to the stack or absolute; may be a token. */
  readonly directory: string;
}

/** User data of a server, with its dependencies. */
interface FirstBoot extends Pick<MachineConfig, "userData" | "replacedBy"> {
  readonly dependsOn: readonly ITerraformDependable[];
}

/** Settings of a node that only the apply knows. */
type NodeLater = Pick<INode, "name" | "volumeIds" | "address" | "portId" | "macAddress" | "furtherMacAddresses">;

/** Variables with which a running cluster keeps the versions that the file does not have. */
export const followed = ({ kubernetes, cni }: ResolvedClusterConfig): Record<string, string> => ({
  ...(kubernetes.upgradeTo === undefined ? { FOLLOW_CLUSTER: "true" } : {}),
  CILIUM_VERSION: (cni.cilium.version ?? "").replace(/^v/, ""),
});

/** Machine configs of all nodes; the JSON contains the patches of a role only once. */
export class MachineConfigs extends Construct {
  /** Lifetime of a kubeconfig from the control planes, in hours. */
  public readonly kubeconfigHours: number;
  private readonly byNode = new Map<string, MachineConfig>();

  public constructor(scope: Construct, id: string, props: MachineConfigsProps) {
    super(scope, id);
    const { config } = props;
    this.kubeconfigHours = kubeconfigHours(config);
    const common: MachineConfigCommon = {
      cluster: config.name,
      endpointHost: this.once("endpoint-host", props.endpointHost),
      endpointAddress: this.once("endpoint-address", props.endpointAddress ?? ""),
      additionalSans: [
        this.once("sans", [...new Set([...props.certificateNames, ...config.talos.certificateNames])].join(",")),
      ],
      kubernetesVersion: config.kubernetes.version,
      contract: config.talos.contract,
      secrets: props.secrets,
      directory: props.directory,
      secretPatches: config.patches.secret.map((path) => escapeTemplate(fromStack(this, path))),
      registryCredentials: registryCredentials(config, (path) => escapeTemplate(fromStack(this, path))),
      encryptsDisks: config.talos.diskEncryption,
      blocksMetadata: config.talos.blocksMetadata,
      metadataService: config.talos.metadataService ?? "",
      maxBytes: maxUserDataBytes(config.talos.configDrive),
      followed: followed(config),
    };
    // Nodes are created after their configs, and there may be a thousand, so they are listed only once.
    const laterByName = new Map<string, NodeLater>();
    const nodeLater = (name: string): NodeLater | undefined => {
      if (!laterByName.has(name)) for (const made of props.nodes()) laterByName.set(made.name, made);
      return laterByName.get(name);
    };
    const roles = { controlplane: this.addRole(config, "controlplane"), worker: this.addRole(config, "worker") };
    for (const pool of allPools(config)) {
      const namespace = new Construct(this, pool.name);
      for (const node of pool.nodes) {
        const later = (what: (made: NodeLater) => string | undefined): string =>
          Lazy.stringValue({
            produce: () => {
              const made = nodeLater(node.name);
              return made === undefined ? undefined : what(made);
            },
          });
        const patches = nodePatches(config, pool, node);
        const address = later((made) => made.address);
        const machineConfig = new MachineConfig(namespace, String(node.index), {
          ...common,
          ...roles[pool.machineType],
          node: node.name,
          machineType: pool.machineType,
          etcdVolumeGiB: pool.etcdVolume?.sizeGiB,
          volumes: mountedVolumes(pool, (volume) => later(({ volumeIds }) => volumeIds[volume])),
          interfaces: interfaces(pool, {
            address,
            macAddress: later(({ macAddress }) => macAddress),
            sharedAddress: props.sharedAddress,
            macAddressIn: (network) => later(({ furtherMacAddresses }) => furtherMacAddresses[network]),
          }),
          ownAddress: ownAddress(pool.machineType, address, [...rolePatches(config, pool.machineType), ...patches]),
          portId: later(({ portId }) => portId),
          patches,
          generation: node.generation,
        });
        this.byNode.set(node.name, machineConfig);
      }
    }
  }

  /**
   * The machine config of a node.
   *
   * @throws Error if the cluster has no such node.
   */
  public of(node: string): MachineConfig {
    const found = this.byNode.get(node);
    if (found === undefined) throw new Error(`the cluster has no node ${node}`);
    return found;
  }

  /** User data of a node's server, for its first boot. */
  public userDataOf(node: string): FirstBoot {
    const { userData, done, replacedBy } = this.of(node);
    return { userData, dependsOn: [done], replacedBy };
  }

  /** An expression that all nodes use, which OpenTofu parses and evaluates only once. No pool has an underscore in its name. */
  private once(id: string, text: string): string {
    return Token.isUnresolved(text) ? new TerraformLocal(this, `all_${id}`, text).asString : text;
  }

  private addRole(config: ResolvedClusterConfig, machineType: MachineType) {
    const text = renderPatches(rolePatches(config, machineType));
    // A pool may have the name of a role, so the locals are not in the scope of the pools.
    const local = new TerraformLocal(new Construct(this, `role-patches-${machineType}`), "Resource", text);
    // Only control planes apply manifests.
    const pinned = machineType === "controlplane" ? config.manifests.pinned : [];
    return {
      rolePatches: local.asString,
      rolePatchesHash: fingerprint(text),
      kubernetesImages: kubernetesImages(config, machineType),
      pinnedManifests: pinned.map(({ sha256, url }) => `${sha256} ${url}`).join("\n"),
    };
  }
}
