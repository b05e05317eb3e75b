import { Annotations, Aspects, type IResolvable, type ITerraformDependable, Lazy } from "cdktf";
import { Construct } from "constructs";
import { familiesOf } from "./config/families";
import { allPools, fixedAddresses } from "./config/nodes";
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
import { fromStack } from "./core/paths";
import { Tags } from "./core/tags";
import { ClusterDns } from "./dns";
import { ClusterGuard } from "./guard";
import { Cloud } from "./openstack/cloud";
import { SecurityGroups } from "./openstack/firewall/groups";
import { firewallInputs } from "./openstack/firewall/inputs";
import { NodeImage } from "./openstack/image";
import { loadBalancer } from "./openstack/load-balancer";
import { addressFor } from "./openstack/load-balancer/address";
import { ingressNodes } from "./openstack/load-balancer/ingress";
import { MadeByKubernetes } from "./openstack/made-by-kubernetes";
import { nodeNetwork } from "./openstack/network";
import { nodePools } from "./openstack/nodes";
import { providerSettings } from "./openstack/provider";
import { ServiceAddresses } from "./openstack/service-addresses";
import { Access } from "./talos/access";
import { CloudProvider } from "./talos/cloud-provider";
import { ClusterApi } from "./talos/cluster-api";
import { EtcdBackup } from "./talos/etcd-backup";
import { Members } from "./talos/lifecycle/members";
import { Rollout } from "./talos/lifecycle/rollout";
import { MachineConfigs } from "./talos/machine-configs";
import { NodesReady, zoneRow } from "./talos/nodes-ready";
import { hashOfServerIds } from "./talos/server-ids";
import { PatchCheck } from "./talos/patch-check";
import { StateCheckpoint } from "./talos/state-checkpoint";
import { TalosBootstrap } from "./talos/talos-bootstrap";
import { TalosSecrets } from "./talos/talos-secrets";
import { UnmountFirst } from "./talos/unmount-first";
import { warnOfSharedSecrets } from "./talos/shared-secrets";
import { AddressPools } from "./talos/address-pools";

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
    const { config } = props;
    for (const warning of configWarnings(config)) Annotations.of(this).addWarning(warning);
    const { tags } = config.openstack;
    if (tags !== false) Aspects.of(this).add(new Tags([`cluster=${config.name}`, ...tags]));
    warnOfSharedSecrets(this, props.talosconfigDir ?? config.directories.talosconfig);
    const talosconfigDir = props.talosconfigDir ?? fromStack(this, config.directories.talosconfig);
    const kubeconfigsDir = props.kubeconfigsDir ?? fromStack(this, config.directories.kubeconfigs);
    this.talosconfigPath = `${talosconfigDir}/talosconfig`;
    this.kubeconfigPath = `${kubeconfigsDir}/kubeconfig-${config.fqdn}`;

    const cloud = new Cloud(this, "cloud", config.openstack);
    const made = { name: config.name, fixedAddresses: fixedAddresses(config) };
    const network = nodeNetwork(this, "network", config.network, { ...made, given: props.network });
    const whole = Lazy.stringValue({ produce: () => members.whole.address });
    const madeByKubernetes = new MadeByKubernetes(this, "made-by-kubernetes", {
      cluster: config.name,
      cloud,
      network,
      ownsNetwork: config.network.kind === "create",
      groupId: Lazy.stringValue({ produce: () => this.securityGroups.controlPlaneGroupId }),
      keepVolumes: config.openstack.keepPersistentVolumes,
      timeoutSeconds: config.timeouts.octavia,
      whole,
    });
    this.network = madeByKubernetes.network;
    this.securityGroups = new SecurityGroups(this, "security-groups", {
      name: config.name,
      projectId: cloud.projectId,
      ...firewallInputs(config, props.extraSecurityGroupIds?.worker),
    });
    const balancer = loadBalancer(this, config.loadBalancer, {
      network: this.network,
      securityGroupIds: this.securityGroups.loadBalancer,
      access: config.access,
      knownHostsDir: talosconfigDir,
      deletion: config.openstack,
      timeoutSeconds: config.timeouts.loadBalancer,
      octaviaSeconds: config.timeouts.octavia,
    });
    this.endpoint = balancer.endpoint;
    const dns = new ClusterDns(this, "dns", {
      dns: config.dns,
      name: config.fqdn,
      endpoint: this.endpoint,
      families: familiesOf(config),
      timeoutSeconds: config.timeouts.dns,
    });
    this.host = dns.host;

    const secrets = new TalosSecrets(this, "secrets", {
      cluster: config.name,
      directory: talosconfigDir,
      contract: config.talos.contract,
    });
    const configs = new MachineConfigs(this, "configs", {
      config,
      secrets,
      endpointHost: dns.nodeHost,
      endpointAddress: dns.nodeAddresses,
      certificateNames: dns.certificateNames,
      sharedAddress: balancer.sharedAddress,
      nodes: () => this.nodes,
      directory: talosconfigDir,
    });
    this.image = new NodeImage(this, "image", {
      source: config.image,
      talosVersion: config.talos.version,
      timeoutSeconds: config.timeouts.image,
    });
    const { loadBalancers, serviceAddresses, volumes } = config.cloudProvider;
    this.serviceAddresses =
      serviceAddresses &&
      new ServiceAddresses(this, "service-addresses", {
        ...serviceAddresses,
        network: this.network,
        securityGroupIds: this.securityGroups.worker,
      }).all;
    this.pools = nodePools(this, "pools", allPools(config), {
      cluster: config.name,
      image: this.image,
      network: this.network,
      groups: this.securityGroups,
      extraGroupIds: props.extraSecurityGroupIds ?? {},
      talos: config.talos,
      imageSeconds: config.timeouts.image,
      forceDelete: config.openstack.forceDelete,
      detachPorts: config.openstack.detachPorts,
      sharedAddress: balancer.sharedAddress,
      serviceAddresses: this.serviceAddresses?.map(({ address }) => address),
      userData: (node) => configs.userDataOf(node),
    });
    const servers = this.pools.flatMap((pool) => pool.servers);
    const controlPlanes = this.nodes.filter(({ machineType }) => machineType === "controlplane");
    const ingress = ingressNodes(config.loadBalancer.ingress, this.pools);
    const served = balancer.serve({ controlPlanes, ...ingress, servers });
    const serverIds = hashOfServerIds(this, "servers", this.nodes);
    const checkpoint = new StateCheckpoint(this, "checkpoint", {
      trigger: serverIds,
      dependsOn: [...servers, ...served.resources, ...dns.records],
    });
    const api = new ClusterApi(this, "nodes", {
      cluster: config.name,
      endpoint: dns.host,
      secrets,
      contract: config.talos.contract,
      nodes: this.nodes,
      podNetwork: config.cni.kind !== "none" && config.cni.waitForReady,
      shared: balancer.sharedAddress !== undefined,
    });
    const bootstrap = new TalosBootstrap(this, "bootstrap", {
      api,
      firstServerId: controlPlanes[0]?.serverId ?? "",
      loadBalancerAddress: addressFor(this.endpoint, config.access, "kubernetesApi"),
      talosconfigPath: this.talosconfigPath,
      timeouts: config.timeouts,
      whole,
      dependsOn: [secrets.done, ...dns.done, served.done, checkpoint.done],
    });
    const access = new Access(this, "access", {
      api,
      files: this,
      bootstrap: bootstrap.done,
      kubeconfigHours: configs.kubeconfigHours,
    });
    const members = new Members(this, "members", {
      api,
      timeouts: config.timeouts,
      maxUnavailable: Object.fromEntries(config.workers.map((pool) => [pool.name, pool.maxUnavailable])),
      dependsOn: [bootstrap.done],
    });
    const guard = new ClusterGuard(this, "guard", {
      config,
      cloud,
      networkId: this.network.networkId,
      subnets: network.subnets,
      ca: secrets.caFingerprint,
      controlPlaneGroupId: this.securityGroups.controlPlaneGroupId,
      protect: props.protect ?? (config.protectIfSeveral ? null : config.protect),
      servers,
      leaving: [members.controlPlanes],
    });
    new UnmountFirst(this, "unmount", { config, api, configs, whole, carrier: guard.counted });
    const labelled = new Set(
      allPools(config).flatMap(({ name, labels }) => ("topology.kubernetes.io/zone" in labels ? name : [])),
    );
    const nodesReady = new NodesReady(this, "nodes-ready", {
      api,
      servers: serverIds,
      // A zone label in the file is set by the machine config.
      zones: this.nodes.filter(({ pool }) => !labelled.has(pool)).flatMap(zoneRow),
      talosconfigPath: this.talosconfigPath,
      cni: config.cni.kind,
      timeoutSeconds: config.timeouts.nodesReady,
      rolloutFollows: true,
      dependsOn: [access.done, checkpoint.done],
    });
    const backup = new EtcdBackup(this, "backup", {
      ...{ api, config, bootstrap: bootstrap.done },
      dependsOn: [nodesReady.done],
    });
    const [first] = controlPlanes;
    const provider =
      first === undefined || (loadBalancers ?? volumes) === undefined
        ? undefined
        : new CloudProvider(this, "cloud-provider", {
            ...{ api, config, cloud, provider: () => providerSettings(this), node: first, bootstrap: bootstrap.done },
            dependsOn: [nodesReady.done],
          });
    const rollout = new Rollout(this, "rollout", { config, api, configs, dependsOn: [nodesReady.done] });
    this.rollout = rollout.words;
    this.manifests = rollout.manifests;
    this.ready = nodesReady.done;
    // After the rollout, which gives a running Cilium the values for it.
    const addressPools =
      this.serviceAddresses &&
      new AddressPools(this, "address-pools", {
        ...{ api, bootstrap: bootstrap.done },
        addresses: this.serviceAddresses,
        timeoutSeconds: config.timeouts.nodesReady,
        dependsOn: [rollout.done],
      });
    PatchCheck.addTo(this, "patches", config, secrets);
    this.known = {
      ...dns.known,
      ...served.known,
      ...guard.known,
      made_by_kubernetes: madeByKubernetes.resource,
      members: members.controlPlanes,
      ...Object.fromEntries(members.workers.map((block, number) => [`members_${number}`, block])),
      talos_secrets: secrets.done,
      talos_bootstrap: bootstrap.done,
      access: access.done,
      nodes_ready: nodesReady.done,
      etcd_backup: backup.done,
      ...(provider === undefined ? {} : { cloud_provider: provider.done }),
      ...(addressPools === undefined ? {} : { address_pools: addressPools.done }),
      rollout: rollout.done,
    };
  }

  /** Every node: control planes first, then the workers by pool. */
  public get nodes(): readonly INode[] {
    return this.pools.flatMap((pool) => pool.nodes);
  }
}
