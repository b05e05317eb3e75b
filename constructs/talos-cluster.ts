import { Annotations, Aspects, type IResolvable, type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import type { ResolvedClusterConfig } from "./config/cluster";
import type { MachineType } from "./config/sections/pool";
import { configWarnings } from "./config/warnings";
import type {
  IApiEndpoint,
  INode,
  INodeImage,
  INodeNetwork,
  INodePool,
  IServiceAddress,
  KnownResources,
} from "./contracts";
import { adoptStack } from "./core/adopt-stack";
import { toStackPath } from "./core/paths";
import { Tags } from "./core/tags";
import type { SecurityGroups } from "./openstack/firewall/groups";
import {
  addBootstrap,
  addEndpoint,
  addMachineConfigs,
  addNetwork,
  addNodes,
  addRollout,
  addSafeguards,
  type Context,
} from "./phases";
import { warnOfSharedSecrets } from "./talos/talos-secrets";

export interface TalosClusterProps {
  /** The cluster, from `parseConfig`, or from `loadConfig`. */
  readonly config: ResolvedClusterConfig;
  /**
   * Network of the nodes, for a config without one; several clusters may share it.
   *
   * @default - `network` of the config
   */
  readonly network?: INodeNetwork;
  /**
   * IDs of additional security groups for control planes or workers; may be tokens. A change removes groups that others,
   * such as a cloud controller, have added. Remove your own group here one apply before you delete it.
   *
   * @default - none
   */
  readonly extraSecurityGroupIds?: Readonly<Partial<Record<MachineType, readonly string[]>>>;
  /**
   * Directory of secrets.yaml, talosconfig and machine configs as OpenTofu sees it; may be a token. Each cluster needs its
   * own, or it shares all keys with another one.
   *
   * @default - `directories.talosconfig` of the config
   */
  readonly talosconfigDir?: string;
  /**
   * Directory of the kubeconfigs as OpenTofu sees it; may be a token.
   *
   * @default - `directories.kubeconfigs` of the config
   */
  readonly kubeconfigsDir?: string;
  /**
   * True to refuse plans that destroy control planes or data volumes; may be a token, for example a variable.
   *
   * @default - `protect` of the config
   */
  readonly protect?: boolean | IResolvable;
}

/**
 * Talos Kubernetes cluster on OpenStack, without providers, backend, variables and outputs, so that a stack can have
 * several.
 */
export class TalosCluster extends Construct {
  /** Host of the APIs for clients: the cluster's name, or its address. May be a token. */
  public readonly host: string;
  /** Addresses of the APIs. */
  public readonly endpoint: IApiEndpoint;
  /** The network of the nodes. */
  public readonly network: INodeNetwork;
  /** Image of the nodes, except for pools with their own image. */
  public readonly image: INodeImage;
  /** The security groups, for rules of your own. */
  public readonly securityGroups: SecurityGroups;
  /** The control plane first, then the pools of workers in the order of their names. */
  public readonly pools: readonly INodePool[];
  /** Addresses that Cilium gives to Services; undefined without `cloudProvider.loadBalancers` of kind `cilium`. */
  public readonly serviceAddresses: readonly IServiceAddress[] | undefined;
  /** Path of the kubeconfig that the apply writes; may be a token. */
  public readonly kubeconfigPath: string;
  /** Path of the talosconfig that the apply writes; may be a token. */
  public readonly talosconfigPath: string;
  /** Done when the cluster is bootstrapped, its kubeconfig saved and its nodes are Ready. */
  public readonly ready: ITerraformDependable;
  /** Wanted versions and hashes of each node as text, by the name of the node. */
  public readonly rollout: Readonly<Record<string, string>>;
  /** Versions of what is installed in Kubernetes, by name. */
  public readonly manifests: Readonly<Record<string, string>>;
  /** Resources that get a short name in the state, see `KnownResources`. */
  public readonly known: KnownResources;

  public constructor(scope: Construct, id: string, props: TalosClusterProps) {
    super(scope, id);
    adoptStack(this);
    const { config } = props;
    for (const warning of configWarnings(config)) Annotations.of(this).addWarning(warning);
    const { tags } = config.openstack;
    if (tags !== false) Aspects.of(this).add(new Tags([`cluster=${config.name}`, ...tags]));
    warnOfSharedSecrets(this, props.talosconfigDir ?? config.directories.talosconfig);
    const talosconfigDir = props.talosconfigDir ?? toStackPath(this, config.directories.talosconfig);
    const kubeconfigsDir = props.kubeconfigsDir ?? toStackPath(this, config.directories.kubeconfigs);
    this.talosconfigPath = `${talosconfigDir}/talosconfig`;
    this.kubeconfigPath = `${kubeconfigsDir}/kubeconfig-${config.fqdn}`;
    const context: Context = {
      scope: this,
      config,
      extraGroupIds: props.extraSecurityGroupIds ?? {},
      talosconfigDir,
      talosconfigPath: this.talosconfigPath,
      kubeconfigPath: this.kubeconfigPath,
      clusterMarker: Lazy.stringValue({ produce: () => safeguards.members.clusterMarker.address }),
    };

    const network = addNetwork(context, props.network);
    const endpoint = addEndpoint(context, network);
    const configs = addMachineConfigs(context, endpoint, () => this.nodes);
    const nodes = addNodes(context, { ...network, ...endpoint, ...configs });
    const bootstrap = addBootstrap(context, { ...endpoint, ...configs, ...nodes });
    const running = { ...network, ...configs, ...nodes, ...bootstrap };
    const changes = addRollout(context, running);
    const safeguards = addSafeguards(context, running, props.protect);

    this.network = network.network;
    this.securityGroups = network.groups;
    this.endpoint = endpoint.balancer.endpoint;
    this.host = endpoint.dns.host;
    this.image = nodes.image;
    this.serviceAddresses = nodes.serviceAddresses;
    this.pools = nodes.pools;
    this.ready = bootstrap.ready;
    this.rollout = changes.rollout.summary;
    this.manifests = changes.rollout.manifests;
    const parts = [endpoint.dns, nodes.served, network, safeguards, bootstrap, changes];
    this.known = Object.assign({}, ...parts.map(({ known }) => known)) as KnownResources;
  }

  /** Every node: control planes first, then the workers by pool. */
  public get nodes(): readonly INode[] {
    return this.pools.flatMap((pool) => pool.nodes);
  }
}
