/** The public API: clusters, and parts of one, for stacks of your own. docs/reference describes it. */

// Clusters and their files.
export { ClusterStack, type ClusterStackProps } from "./cluster-stack";
export { TalosCluster, type TalosClusterProps } from "./talos-cluster";
export { loadConfig, parseConfig, parseFile, type ParseOptions } from "./load";
export { ConfigError } from "./config/reader/errors";
export type { ClusterConfig, ResolvedClusterConfig, ResolvedFile } from "./config/cluster";
export type * from "./config/cluster-file";
// The providers that a stack of your own must create, of the version that the constructs are made for.
export { NullProvider } from "@cdktf/provider-null/lib/provider";
export { OpenstackProvider } from "@cdktf/provider-openstack/provider";

// Parts of a cluster.
export { CreatedNetwork, type CreatedNetworkProps } from "./openstack/network/created";
export { ExistingNetwork, type ExistingNetworkProps } from "./openstack/network/existing";
export { SecurityGroups, type SecurityGroupsProps } from "./openstack/firewall/groups";
export { LoadBalancer, type LoadBalancerProps } from "./openstack/load-balancer/load-balancer";
export { DnsName, type DnsNameProps } from "./dns/name";
export {
  NodePool,
  type NodePoolProps,
  type NodeUserData,
  type PoolNode,
  userDataFile,
} from "./openstack/nodes/node-pool";

// What parts take from each other.
export type {
  Backend,
  Backends,
  IApiEndpoint,
  IngressPorts,
  INode,
  INodeImage,
  INodeNetwork,
  INodePool,
  IServiceAddress,
  KnownResources,
  LoadBalancerSource,
  ServedEndpoint,
} from "./contracts";
export type { MachineType } from "./config/sections/pool";

// The review of a plan.
export { type PlanReview, type Refusal, type ReviewedFile, type ReviewOptions, reviewPlan } from "./review/review";
export { reviewMarkdown } from "./review/markdown";
export { REVIEW_POLICIES } from "./review/policies";
export type { Objection, Policy, ReviewedPlan } from "./review/policy";
export type { PlannedServer } from "./review/servers";
export type { PlannedChange } from "./review/changes";
export type { PortAccess } from "./review/access";
export type { PortChange } from "./review/ports";
export type { NodeChange } from "./review/nodes";
export type { Plan } from "./review/plan";

// Parts of the constructs above, which earlier releases exported. They keep working until the next major version.
export {
  /** @deprecated Use `TalosCluster`. */ Access,
  /** @deprecated Use `TalosCluster`. */ type AccessProps,
} from "./talos/access";
export {
  /** @deprecated Use `TalosCluster`. */ ClusterApi,
  /** @deprecated Use `TalosCluster`. */ type ClusterApiProps,
  /** @deprecated Use `TalosCluster`. */ type IClusterApi,
} from "./talos/cluster-api";
export {
  /** @deprecated Use `TalosCluster`. */ ApplyConfig,
  /** @deprecated Use `TalosCluster`. */ type ApplyConfigProps,
} from "./talos/lifecycle/apply-config";
export {
  /** @deprecated Use `TalosCluster`. */ type IMachineConfig,
  /** @deprecated Use `TalosCluster`. */ MachineConfig,
  /** @deprecated Use `TalosCluster`. */ type MachineConfigProps,
} from "./talos/machine-config";
export {
  /** @deprecated Use `TalosCluster`. */ NodesReady,
  /** @deprecated Use `TalosCluster`. */ type NodesReadyProps,
} from "./talos/nodes-ready";
export {
  /** @deprecated Use `TalosCluster`. */ StateCheckpoint,
  /** @deprecated Use `TalosCluster`. */ type StateCheckpointProps,
} from "./talos/state-checkpoint";
export {
  /** @deprecated Use `TalosCluster`. */ TalosBootstrap,
  /** @deprecated Use `TalosCluster`. */ type TalosBootstrapProps,
} from "./talos/talos-bootstrap";
export {
  /** @deprecated Use `TalosCluster`. */ type ITalosSecrets,
  /** @deprecated Use `TalosCluster`. */ TalosSecrets,
  /** @deprecated Use `TalosCluster`. */ type TalosSecretsProps,
} from "./talos/talos-secrets";
export {
  /** @deprecated Use `image` of the cluster file, or give `NodePool` the ID of an image. */ type ImageSource,
  /** @deprecated Use `image` of the cluster file, or give `NodePool` the ID of an image. */ NodeImage,
  /** @deprecated Use `image` of the cluster file, or give `NodePool` the ID of an image. */ type NodeImageProps,
} from "./openstack/image";
export {
  /** @deprecated Use `image.schematic` of the cluster file. */ type Schematic,
  /** @deprecated Use `image.schematic` of the cluster file. */ schematicId,
  /** @deprecated Use `image.schematic` of the cluster file. */ schematicYaml,
} from "./machine/schematic";
export {
  /** @deprecated Use `LoadBalancer`. */ type IPortEndpoint,
  /** @deprecated Use `LoadBalancer`. */ PortEndpoint,
  /** @deprecated Use `LoadBalancer`. */ type PortEndpointProps,
} from "./openstack/load-balancer/endpoint";
export {
  /** @deprecated Use `LoadBalancer`. */ HaproxyServer,
  /** @deprecated Use `LoadBalancer`. */ type HaproxyServerProps,
} from "./openstack/load-balancer/haproxy-server";
export type {
  /** @deprecated Use `LoadBalancer`. */ VirtualAddress,
} from "./openstack/load-balancer/keepalived-config";
export type {
  /** @deprecated Use `TalosCluster`. */ ICloud,
  /** @deprecated Use `DnsName`. */ IDnsRecords,
  /** @deprecated Use `LoadBalancer`. */ ILoadBalancer,
} from "./contracts";
export {
  /** @deprecated `TalosCluster` adds these warnings to a synth. */ configWarnings,
  /** @deprecated `ClusterStack` adds these warnings to a synth. */ stackWarnings,
} from "./config/warnings";
export type { /** @deprecated Use `ResolvedFile["settings"]`. */ StackSettings } from "./config/cluster";
export type { /** @deprecated Use `unknown`, or a type of your own. */ Json } from "../runtime/common/json";
export type { /** @deprecated Use `ResolvedClusterConfig["workers"][number]`. */ ResolvedPool } from "./config/nodes";
export type { /** @deprecated Use `ResolvedClusterConfig["patches"]`. */ ResolvedPatch } from "./config/reader/patches";
export type { /** @deprecated Use `ResolvedClusterConfig["dns"]`. */ ResolvedDns } from "./config/sections/dns";
export type { /** @deprecated Use `ResolvedClusterConfig["image"]`. */ ResolvedImage } from "./config/sections/image";
export type {
  /** @deprecated Use `ResolvedClusterConfig["loadBalancer"]`. */ ResolvedLoadBalancer,
} from "./config/sections/load-balancer";
export type {
  /** @deprecated Use `ResolvedClusterConfig["network"]`. */ ResolvedNetwork,
} from "./config/sections/network";
export type {
  /** @deprecated Use `ResolvedClusterConfig["workers"][number]["nodes"][number]`. */ ResolvedNode,
  /** @deprecated Use `ResolvedClusterConfig["workers"][number]["rootVolume"]`. */ RootVolume,
} from "./config/sections/pool";
export type {
  /** @deprecated Use `ResolvedFile["settings"]["state"]`. */ ResolvedState,
} from "./config/sections/state";
export type { /** @deprecated Use `PlannedChange["action"]`. */ Action } from "./review/changes";
export type { /** @deprecated Use `PlannedServer`. */ MadeServer } from "./review/server-settings";
export type { /** @deprecated Use `PlannedServer["fate"]`. */ ServerFate } from "./review/servers";
export type {
  /** @deprecated Use `Plan["output_changes"]`. */ Change,
  /** @deprecated Use `Plan["resource_changes"]`. */ ResourceChange,
  /** @deprecated Use `PlannedChange["before"]`. */ Values,
} from "./review/plan";
