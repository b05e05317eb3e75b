/**
 * Interfaces between the folders; types only.
 *
 * A kind (of load balancer, DNS, network) implements one of these and is listed in the index.ts of its folder.
 */
import type { ITerraformDependable, TerraformElement } from "cdktf";
import type { MachineType } from "./config/sections/pool";

/** The cloud that the credentials are for. */
export interface ICloud {
  /** ID of the project. A token. */
  readonly projectId: string;
  /** Name of the project. A token. */
  readonly projectName: string;
  /** Name of the region; empty if neither the credentials nor the service catalogue have one. A token. */
  readonly region: string;
}

/** Settings with which a step finds the cloud of OpenTofu's provider; an empty text is that of the environment. */
export interface ProviderSettings {
  /** Entry of clouds.yaml. */
  readonly cloud: string;
  /** URLs of services by type. */
  readonly endpoints: Readonly<Record<string, string>>;
}

/** Network for ports of nodes. */
export interface INodeNetwork {
  /** ID in Neutron. A token: pass it on, do not parse it. */
  readonly networkId: string;
  /**
   * ID of the subnet for the addresses of ports. A token.
   *
   * @default - Neutron's choice
   */
  readonly subnetId?: string | undefined;
  /**
   * ID of the subnet for fixed addresses, if `subnetId` is undefined. A token.
   *
   * @default - `subnetId`, or the one that Neutron finds
   */
  readonly fixedSubnetId?: string | undefined;
  /**
   * Addresses of the nodes, an IPv4 network in CIDR notation.
   *
   * @default - unknown
   */
  readonly cidr?: string | undefined;
  /** Resources that a port needs before it gets an address. */
  readonly subnets: readonly ITerraformDependable[];
  /** Resources that a server needs before it has connections to other networks. */
  readonly ready: readonly ITerraformDependable[];
}

/** An image that nodes can boot from. */
export interface INodeImage {
  /** ID in Glance. A token: pass it on, do not parse it. */
  readonly imageId: string;
}

/** Node of a cluster. It keeps its name and its ports when its server is replaced. */
export interface INode {
  /** Name of the server, the port, the machine config and the Kubernetes node. */
  readonly name: string;
  /** `control-plane`, or the pool's name in the cluster file. */
  readonly pool: string;
  /** Index of the node in its pool, from 0. */
  readonly index: number;
  readonly machineType: MachineType;
  /** IPv4 address of the node's port. A token. */
  readonly address: string;
  /** ID of the node's port, which is kept when the server is replaced. A token. */
  readonly portId: string;
  /** MAC address of the node's port. A token. */
  readonly macAddress: string;
  /** MAC addresses of its ports in additional networks, by the name of the network on the node. Tokens. */
  readonly furtherMacAddresses: Readonly<Record<string, string>>;
  /** ID of the node's server. A token. */
  readonly serverId: string;
  /**
   * Availability zone of its server. A token.
   *
   * @default - no zone was chosen
   */
  readonly zone?: string;
  /** Attachments of its data volumes. */
  readonly attachments: readonly ITerraformDependable[];
  /** IDs of its data volumes in Cinder, by the name of the volume on the node. Tokens. */
  readonly volumeIds: Readonly<Record<string, string>>;
}

/** Pool of identical nodes. */
export interface INodePool {
  readonly name: string;
  readonly machineType: MachineType;
  /** In the order of their indexes. */
  readonly nodes: readonly INode[];
  /** The servers, for resources that must wait until all of them are created. */
  readonly servers: readonly ITerraformDependable[];
}

/** Addresses of a cluster's APIs, created before all servers and deleted after them. */
export interface IApiEndpoint {
  /** IPv4 addresses that clients use, at least one. Tokens. */
  readonly addresses: readonly string[];
  /**
   * IPv6 addresses that clients use, by name only: certificates do not have them. Tokens.
   *
   * @default - none
   */
  readonly ipv6Addresses?: readonly string[];
  /** IPv4 address for the nodes: in their own network, if the load balancer has an address there. A token. */
  readonly nodeAddress: string;
  /**
   * Additional addresses for the nodes, if the load balancer has several. Tokens.
   *
   * @default - none
   */
  readonly otherNodeAddresses?: readonly string[];
}

/** Address that a Service can get. */
export interface IServiceAddress {
  /** Name of its port in Neutron. */
  readonly name: string;
  /** IPv4 address in the network of the nodes. A token. */
  readonly address: string;
  /**
   * Floating IP, with which clients elsewhere reach it. A token.
   *
   * @default - none
   */
  readonly floatingIp?: string;
}

/** Node as a backend of a load balancer. */
export type Backend = Pick<INode, "name" | "address">;

/** Ports of a load balancer, and their backends. */
export interface Backends<Node extends Backend = INode> {
  /** Backends of the Kubernetes API (6443) and of the Talos API (50000). */
  readonly controlPlanes: readonly Node[];
  /**
   * Ports 80 and 443.
   *
   * @default - closed
   */
  readonly ingress?: IngressPorts<Node>;
  /**
   * Servers of all nodes; the check of the load balancer starts after they are created.
   *
   * @default - the check waits for no server
   */
  readonly servers?: readonly ITerraformDependable[];
}

/** Node ports for ports 80 and 443. */
export interface IngressPorts<Node extends Backend = INode> {
  readonly nodes: readonly Node[];
  readonly httpNodePort: number;
  readonly httpsNodePort: number;
}

/** Load balancer. Its endpoint exists first; `serve` adds the backends. */
export interface ILoadBalancer {
  readonly endpoint: IApiEndpoint;
  /**
   * Shared IPv4 address of the control planes, which Talos assigns to one of them while etcd runs. A token.
   *
   * @default - none; Talos does not manage the address of the endpoint
   */
  readonly sharedAddress?: string | undefined;
  /** Forwards the ports to these backends; must be called once. */
  serve(backends: Backends): ServedEndpoint;
}

/** Endpoint with its backends. */
export interface ServedEndpoint {
  /** The last resources in OpenStack, which the checkpoint of the state waits for. */
  readonly resources: readonly ITerraformDependable[];
  /**
   * Done when the load balancer is configured for this apply, as far as this can be checked before its backends serve.
   */
  readonly done: ITerraformDependable;
  /**
   * References for `replace_triggered_by` that change when the load balancer gets a new server.
   *
   * @default - none
   */
  readonly newServers?: readonly string[];
  /**
   * ID of the load balancer in Octavia. A token.
   *
   * @default - it is of another kind
   */
  readonly octaviaId?: string;
  readonly known: KnownResources;
}

/** Sources of a load balancer's connections to nodes: ports in its own security group, or these IPv4 networks. */
export type LoadBalancerSource =
  | "security-group"
  | {
      readonly cidrs: readonly string[];
      /**
       * Keep the load balancer's security group, which a load balancer of another kind needs later.
       *
       * @default false
       */
      readonly keepsGroup?: boolean;
      /**
       * Nodes always see an address of the load balancer instead of the client's, so clients get no access to node ports.
       *
       * @default false
       */
      readonly hidesClients?: boolean;
    };

/** DNS records of a cluster, of any kind. */
export interface IDnsRecords {
  /** Resources of the records. */
  readonly records: readonly ITerraformDependable[];
  /**
   * Additional values whose change makes the apply wait for the names again.
   *
   * @default - none
   */
  readonly triggers?: Readonly<Record<string, string>>;
}

/** Resources that get a short name in the state, by this name, in the stack of a single cluster. */
export type KnownResources = Readonly<Record<string, TerraformElement>>;
