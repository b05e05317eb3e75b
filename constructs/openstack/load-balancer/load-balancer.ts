import { Construct } from "constructs";
import type { ClusterFile } from "../../config/cluster-file";
import { findConflictingKeys, findUnservedNetworks } from "../../config/rules/ipv6";
import { access, type WrittenAccess } from "../../config/sections/access";
import { loadBalancer as section } from "../../config/sections/load-balancer";
import { createStandaloneContext, parseSection } from "../../config/standalone";
import type { Backends, IApiEndpoint, ILoadBalancer, INodeNetwork, ServedEndpoint } from "../../contracts";
import { adoptStack } from "../../core/adopt-stack";
import { createLoadBalancer } from "./index";

export interface LoadBalancerProps {
  /** Name of the cluster behind it; its port and its servers are called `<name>-lb`. */
  readonly name: string;
  /** The network of its backends. */
  readonly network: INodeNetwork;
  /** IDs of the security groups of its port, for example `loadBalancer` of `SecurityGroups`; may be tokens. */
  readonly securityGroupIds: readonly string[];
  /** The keys of `loadBalancer` in a cluster file. */
  readonly loadBalancer: ClusterFile["loadBalancer"];
  /**
   * The keys of `access` in a cluster file, for a kind without security groups. With Octavia, `kubernetesApi` must contain
   * the addresses of the nodes, unless `network` has a `cidr`.
   */
  readonly access: ClusterFile["access"];
  /**
   * Directory for SSH host keys, as OpenTofu sees it.
   *
   * @default "ssh", beside the stack's JSON
   */
  readonly knownHostsDir?: string;
  /**
   * How long the apply waits for it, in seconds.
   *
   * @default 600
   */
  readonly timeoutSeconds?: number;
}

/**
 * Load balancer for the Kubernetes API and the Talos API, of every kind that a cluster can have.
 *
 * Its addresses exist before its backends: first create this construct, then the nodes, which need the addresses, then
 * call `serve`.
 */
export class LoadBalancer extends Construct implements ILoadBalancer {
  public readonly endpoint: IApiEndpoint;
  public readonly sharedAddress: string | undefined;
  private readonly balancer: ILoadBalancer;

  /** @throws ConfigError with every problem of `loadBalancer` and `access`. */
  public constructor(scope: Construct, id: string, props: LoadBalancerProps) {
    super(scope, id);
    adoptStack(this);
    const { network, securityGroupIds, knownHostsDir = "ssh", timeoutSeconds = 600 } = props;
    const context = createStandaloneContext(props.name);
    const keys = { ...section, rules: [...(section.rules ?? []), { id: "ipv6-keys", check: findConflictingKeys }] };
    const settings = parseSection("loadBalancer", keys, props.loadBalancer, {
      ...context,
      network: { kind: "given", cidr: network.cidr },
    });
    const served = {
      id: "ipv6-clients",
      check: (_: unknown, written: WrittenAccess) => findUnservedNetworks(settings, written),
    };
    const clients = { ...access, rules: [...(access.rules ?? []), served] };
    this.balancer = createLoadBalancer(this, settings, {
      network,
      securityGroupIds,
      access: parseSection("access", clients, props.access, context),
      knownHostsDir,
      timeoutSeconds,
    });
    this.endpoint = this.balancer.endpoint;
    this.sharedAddress = this.balancer.sharedAddress;
  }

  public serve(backends: Backends): ServedEndpoint {
    return this.balancer.serve(backends);
  }
}
