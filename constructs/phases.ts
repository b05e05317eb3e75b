/** The phases of a cluster, in the order of docs/architecture.md. Each adds its constructs, and returns what later phases need. */
import { type IResolvable, Lazy } from "cdktf";
import { Construct } from "constructs";
import type { ResolvedClusterConfig } from "./config/cluster";
import { resolveFamilies } from "./config/families";
import { listFixedAddresses, listPools } from "./config/nodes";
import { getMergedValue, listDocumentsByNode } from "./config/rules/patch-order";
import type { MachineType } from "./config/sections/pool";
import type { INode, INodeNetwork } from "./contracts";
import { ClusterDns } from "./dns";
import { ClusterGuard } from "./guard";
import { listConflictingResources } from "./guard/orphans";
import { Cloud } from "./openstack/cloud";
import { SecurityGroups } from "./openstack/firewall/groups";
import { buildFirewallInputs } from "./openstack/firewall/inputs";
import { NodeImage } from "./openstack/image";
import { createLoadBalancer } from "./openstack/load-balancer";
import { selectClientAddress } from "./openstack/load-balancer/address";
import { getIngressBackends } from "./openstack/load-balancer/ingress";
import { MadeByKubernetes } from "./openstack/made-by-kubernetes";
import { resolveNodeNetwork } from "./openstack/network";
import { createNodePools } from "./openstack/nodes";
import { getProviderSettings } from "./openstack/provider";
import { ServiceAddresses } from "./openstack/service-addresses";
import { Access } from "./talos/access";
import { AddressPools } from "./talos/address-pools";
import { CloudProvider } from "./talos/cloud-provider";
import { ClusterApi } from "./talos/cluster-api";
import { EtcdBackup } from "./talos/etcd-backup";
import { Members } from "./talos/lifecycle/members";
import { Rollout } from "./talos/lifecycle/rollout";
import { MachineConfigs } from "./talos/machine-configs";
import { NodesReady } from "./talos/nodes-ready";
import { addPatchCheck } from "./talos/patch-check";
import { hashServerIds, StateCheckpoint } from "./talos/state-checkpoint";
import { TalosBootstrap } from "./talos/talos-bootstrap";
import { TalosSecrets } from "./talos/talos-secrets";
import { UnmountFirst } from "./talos/unmount-first";

type Network = Omit<ReturnType<typeof addNetwork>, "known">;
type Endpoint = ReturnType<typeof addEndpoint>;
type Configs = ReturnType<typeof addMachineConfigs>;
type Nodes = ReturnType<typeof addNodes>;
type Bootstrap = Omit<ReturnType<typeof addBootstrap>, "known">;

/** What all phases have. */
export interface Context {
  readonly scope: Construct;
  readonly config: ResolvedClusterConfig;
  readonly extraGroupIds: Readonly<Partial<Record<MachineType, readonly string[]>>>;
  readonly talosconfigDir: string;
  readonly talosconfigPath: string;
  readonly kubeconfigPath: string;
  /** Address in the state of the resource that is missing only if the complete cluster is destroyed, see `Members`. */
  readonly clusterMarker: string;
}

/** Network and security groups. What Kubernetes has created in them is removed before they are. */
export function addNetwork(context: Context, existingNetwork: INodeNetwork | undefined) {
  const { scope, config, extraGroupIds, clusterMarker } = context;
  const { name } = config;
  const cloud = new Cloud(scope, "cloud", config.openstack);
  const fixedAddresses = listFixedAddresses(config);
  const own = resolveNodeNetwork(scope, "network", config.network, { name, fixedAddresses, existingNetwork });
  const cleanup = new MadeByKubernetes(scope, "made-by-kubernetes", {
    cluster: name,
    cloud,
    network: own,
    ownsNetwork: config.network.kind === "create",
    groupId: Lazy.stringValue({ produce: () => groups.controlPlaneGroupId }),
    keepVolumes: config.openstack.keepPersistentVolumes,
    timeoutSeconds: config.timeouts.octavia,
    clusterMarker,
  });
  const firewall = buildFirewallInputs(config, extraGroupIds.worker);
  const groups: SecurityGroups = new SecurityGroups(scope, "security-groups", {
    name,
    projectId: cloud.projectId,
    ...firewall,
  });
  const known = { made_by_kubernetes: cleanup.resource };
  return { cloud, network: cleanup.network, subnets: own.subnets, groups, known };
}

/** Address and names of the APIs, which certificates and machine configs contain. */
export function addEndpoint({ scope, config, talosconfigDir }: Context, { network, groups }: Network) {
  const balancer = createLoadBalancer(scope, config.loadBalancer, {
    network,
    securityGroupIds: groups.loadBalancer,
    access: config.access,
    knownHostsDir: talosconfigDir,
    deletion: config.openstack,
    timeoutSeconds: config.timeouts.loadBalancer,
    octaviaTimeoutSeconds: config.timeouts.octavia,
  });
  const dns = new ClusterDns(scope, "dns", {
    dns: config.dns,
    name: config.fqdn,
    endpoint: balancer.endpoint,
    families: resolveFamilies(config),
    timeoutSeconds: config.timeouts.dns,
  });
  return { balancer, dns };
}

/** Secrets and machine configs; `listNodes` returns the nodes, which are created later. */
export function addMachineConfigs(context: Context, { balancer, dns }: Endpoint, listNodes: () => readonly INode[]) {
  const { scope, config, talosconfigDir: directory } = context;
  const { contract } = config.talos;
  const secrets = new TalosSecrets(scope, "secrets", { cluster: config.name, directory, contract });
  const configs = new MachineConfigs(scope, "configs", {
    config,
    secrets,
    endpointHost: dns.nodeHost,
    endpointAddresses: dns.nodeAddresses,
    certificateNames: dns.certificateNames,
    sharedAddress: balancer.sharedAddress,
    listNodes,
    directory,
  });
  return { secrets, configs };
}

/** Image and servers, and the load balancer in front of them. */
export function addNodes(context: Context, { network, groups, balancer, configs }: Network & Endpoint & Configs) {
  const { scope, config } = context;
  const image = new NodeImage(scope, "image", {
    source: config.image,
    talosVersion: config.talos.version,
    timeoutSeconds: config.timeouts.image,
  });
  const section = config.cloudProvider.serviceAddresses;
  const serviceAddresses =
    section &&
    new ServiceAddresses(scope, "service-addresses", { ...section, network, securityGroupIds: groups.worker }).all;
  const pools = createNodePools(scope, "pools", listPools(config), {
    cluster: config.name,
    image,
    network,
    groups,
    extraGroupIds: context.extraGroupIds,
    talos: config.talos,
    imageTimeoutSeconds: config.timeouts.image,
    forceDelete: config.openstack.forceDelete,
    detachPorts: config.openstack.detachPorts,
    sharedAddress: balancer.sharedAddress,
    serviceAddresses: serviceAddresses?.map(({ address }) => address),
    userData: (node) => {
      const { userData, done, replacedBy } = configs.getConfig(node);
      return { userData, dependsOn: [done], replacedBy };
    },
  });
  const [nodes, servers] = [pools.flatMap((pool) => pool.nodes), pools.flatMap((pool) => pool.servers)];
  const controlPlanes = nodes.filter(({ machineType }) => machineType === "controlplane");
  const served = balancer.serve({ controlPlanes, ...getIngressBackends(config.loadBalancer.ingress, pools), servers });
  return { image, serviceAddresses, pools, nodes, servers, served, first: controlPlanes[0] };
}

/** Checkpoint of the state, bootstrap of etcd, credentials, and the wait until all nodes are Ready. */
export function addBootstrap(context: Context, parts: Endpoint & Configs & Nodes) {
  const { scope, config, talosconfigPath } = context;
  const { balancer, dns, secrets, nodes, served } = parts;
  const serverIds = hashServerIds(scope, "servers", nodes);
  const created = [...parts.servers, ...served.resources, ...dns.records];
  const checkpoint = new StateCheckpoint(scope, "checkpoint", { trigger: serverIds, dependsOn: created });
  const api = new ClusterApi(scope, "nodes", {
    cluster: config.name,
    endpoint: dns.host,
    secrets,
    contract: config.talos.contract,
    nodes,
    podNetwork: config.cni.kind !== "none" && config.cni.waitForReady,
    shared: balancer.sharedAddress !== undefined,
    kubeconfigPath: context.kubeconfigPath,
  });
  const { done: bootstrap } = new TalosBootstrap(scope, "bootstrap", {
    api,
    firstServerId: parts.first?.serverId ?? "",
    loadBalancerAddress: selectClientAddress(balancer.endpoint, config.access, "kubernetesApi"),
    talosconfigPath,
    timeouts: config.timeouts,
    whole: context.clusterMarker,
    stored: nodes.filter(({ machineType }) => machineType === "controlplane"),
    storedResources: listConflictingResources(scope),
    dependsOn: [secrets.done, ...dns.done, served.done, ...created],
  });
  const { kubeconfigHours } = parts.configs;
  const { done: access } = new Access(scope, "access", { api, files: context, bootstrap, kubeconfigHours });
  // A zone label in the file is set by the machine config.
  const labelled = listPools(config).flatMap(({ name, labels }) =>
    "topology.kubernetes.io/zone" in labels ? name : [],
  );
  const { done: ready } = new NodesReady(scope, "nodes-ready", {
    api,
    servers: serverIds,
    nodeZones: nodes.flatMap(({ name, pool, zone }) =>
      zone === undefined || labelled.includes(pool) ? [] : { name, zone },
    ),
    talosconfigPath,
    cni: config.cni.kind,
    timeoutSeconds: config.timeouts.nodesReady,
    rolloutFollows: true,
    ...(hasWorkerWithoutDiscovery(config) && { replacedBy: served.newServers, loadBalancerId: served.octaviaId }),
    dependsOn: [access, checkpoint.done],
  });
  const known = { talos_secrets: secrets.done, talos_bootstrap: bootstrap, access, nodes_ready: ready };
  return { api, bootstrap, ready, known };
}

/** Such a worker reaches Kubernetes only through the load balancer, and is not Ready while that is gone. */
const hasWorkerWithoutDiscovery = (config: ResolvedClusterConfig): boolean =>
  listDocumentsByNode(config, "worker").some(
    (documents) => !config.talos.discovery || getMergedValue(documents, ["cluster", "discovery", "enabled"]) === false,
  );

/** Changes of running nodes, and what is installed in Kubernetes. */
export function addRollout({ scope, config }: Context, parts: Network & Configs & Nodes & Bootstrap) {
  const { api, bootstrap, cloud, configs, first: node, serviceAddresses: addresses } = parts;
  const common = { api, config, bootstrap, dependsOn: [parts.ready] };
  const backup = new EtcdBackup(scope, "backup", common);
  const { loadBalancers, volumes } = config.cloudProvider;
  const provider =
    node &&
    (loadBalancers ?? volumes) &&
    new CloudProvider(scope, "cloud-provider", { ...common, cloud, provider: () => getProviderSettings(scope), node });
  const rollout = new Rollout(scope, "rollout", { ...common, configs });
  // After the rollout, which gives a running Cilium the values for it.
  const afterRollout = { api, bootstrap, timeoutSeconds: config.timeouts.nodesReady, dependsOn: [rollout.done] };
  const addressPools = addresses && new AddressPools(scope, "address-pools", { ...afterRollout, addresses });
  const known = {
    etcd_backup: backup.done,
    ...(provider && { cloud_provider: provider.done }),
    ...(addressPools && { address_pools: addressPools.done }),
    rollout: rollout.done,
  };
  return { rollout, known };
}

/** What protects a running cluster: nodes leave it before their servers go; plans that would end it and bad patches are refused. */
export function addSafeguards(
  { scope, config, clusterMarker }: Context,
  { api, bootstrap, cloud, configs, ...parts }: Network & Configs & Nodes & Bootstrap,
  protect: boolean | IResolvable | undefined,
) {
  const members = new Members(scope, "members", {
    api,
    timeouts: config.timeouts,
    maxUnavailable: Object.fromEntries(config.workers.map((pool) => [pool.name, pool.maxUnavailable])),
    dependsOn: [bootstrap],
  });
  const guard = new ClusterGuard(scope, "guard", {
    config,
    cloud,
    networkId: parts.network.networkId,
    subnets: parts.subnets,
    ca: parts.secrets.caFingerprint,
    controlPlaneGroupId: parts.groups.controlPlaneGroupId,
    protect: protect ?? (config.protectIfSeveral ? null : config.protect),
    servers: parts.servers,
    leaving: [members.controlPlanes],
  });
  new UnmountFirst(scope, "unmount", { config, api, configs, clusterMarker, carrier: guard.counted });
  addPatchCheck(scope, "patches", config, parts.secrets);
  const workers = Object.fromEntries(members.workers.map((block, number) => [`members_${number}`, block]));
  return { members, known: { ...guard.known, members: members.controlPlanes, ...workers } };
}
