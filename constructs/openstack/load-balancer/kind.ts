import type { Construct } from "constructs";
import type { ResolvedAccess } from "../../config/sections/access";
import type { ILoadBalancer, INodeNetwork, LoadBalancerSource } from "../../contracts";
import type { Deletion } from "../server";

/** Inputs that a cluster has for every kind of load balancer. */
export interface LoadBalancerInputs {
  /** The network of the nodes. */
  readonly network: INodeNetwork;
  /** Security groups of a load balancer's port. */
  readonly securityGroupIds: readonly string[];
  /** Networks that may use its ports, for a load balancer without a security group of the cluster. */
  readonly access: ResolvedAccess;
  /** Local directory for SSH host keys; relative to the stack or absolute; may be a token. */
  readonly knownHostsDir: string;
  /**
   * Deletion of its servers.
   *
   * @default - the defaults of `Deletion`
   */
  readonly deletion?: Deletion;
  /** How long to wait for the load balancer, in seconds. */
  readonly timeoutSeconds: number;
  /**
   * Timeout for each change in Octavia, in seconds.
   *
   * @default 1800
   */
  readonly octaviaTimeoutSeconds?: number;
}

/** Implementation of a kind of load balancer, in its own file and listed in the index. */
export interface LoadBalancerKind<Settings> {
  /** Sources of its connections to nodes. */
  getSource(settings: Settings): LoadBalancerSource;
  /** Creates its endpoint in this scope; everything else is created when its backends are known. */
  create(scope: Construct, settings: Settings, inputs: LoadBalancerInputs): ILoadBalancer;
}
