import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { Resource } from "@cdktf/provider-null/lib/resource";
import { LbListenerV2, type LbListenerV2Config } from "@cdktf/provider-openstack/lb-listener-v2";
import { LbLoadbalancerV2 } from "@cdktf/provider-openstack/lb-loadbalancer-v2";
import { LbMembersV2 } from "@cdktf/provider-openstack/lb-members-v2";
import { LbMonitorV2, type LbMonitorV2Config } from "@cdktf/provider-openstack/lb-monitor-v2";
import { LbPoolV2 } from "@cdktf/provider-openstack/lb-pool-v2";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backend, Backends, KnownResources, ServedEndpoint } from "../../contracts";
import { awaitLoadBalancer } from "./await-load-balancer";
import { type IPortEndpoint, PortEndpoint } from "./endpoint";
import { getIngressLimits } from "./ingress";
import type { LoadBalancerInputs, LoadBalancerKind } from "./kind";

type Settings = Extract<ResolvedLoadBalancer, { kind: "octavia" }>;

/** Octavia load balancer on a port of this program, so that the address stays when the load balancer is replaced. */
export const octavia: LoadBalancerKind<Settings> = {
  getSource: ({ sources, provider }) => ({ cidrs: sources, keepsGroup: true, hidesClients: provider === "amphora" }),
  create(scope, settings, inputs) {
    const { name, floatingIpPool, floatingIp } = settings;
    const endpoint = new PortEndpoint(scope, "api", {
      name,
      network: inputs.network,
      // Octavia adds a group and removes it later. So HAProxy, which has a group, gets it again after a change from
      // Octavia.
      securityGroupIds: [],
      servedBy: "octavia",
      floatingIpPool,
      floatingIp,
    });
    return {
      endpoint,
      serve: (backends) => new OctaviaBalancer(scope, "load-balancer", { settings, inputs, endpoint, backends }),
    };
  },
};

interface OctaviaBalancerProps {
  readonly settings: Settings;
  readonly inputs: LoadBalancerInputs;
  /** Port whose address it uses. */
  readonly endpoint: IPortEndpoint;
  readonly backends: Backends;
}

/** Port of the load balancer with its backends. */
interface Route {
  readonly name: string;
  readonly port: number;
  readonly nodes: readonly Backend[];
  /** Port of the nodes. */
  readonly to: number;
  /** Networks that may use it. */
  readonly clients: readonly string[];
  /** Idle timeout of a connection, in seconds. */
  readonly idleSeconds: number;
  /** True for an API server, whose health check needs more than an open port. */
  readonly isApiServer: boolean;
  /** Send the PROXY protocol, which contains the client's address. */
  readonly sendProxy: boolean;
  /**
   * Maximum number of connections.
   *
   * @default - the limit of the load balancer
   */
  readonly maxConnections?: number;
}

/** Watches, logs and exec can be idle for long. */
const DAY = 24 * 60 * 60;

/** The ports of a cluster: both APIs and, if wanted, ingress. */
function listRoutes({ settings, inputs, backends }: OctaviaBalancerProps): readonly Route[] {
  const { access } = inputs;
  const { controlPlanes: nodes, ingress } = backends;
  const api = { nodes, idleSeconds: DAY, sendProxy: false };
  // Nodes use the Kubernetes API through the load balancer, too.
  const clients = [...access.kubernetesApi, ...settings.sources];
  return [
    { ...api, name: "kubernetes-api", port: 6443, to: 6443, clients, isApiServer: true },
    { ...api, name: "talos-api", port: 50000, to: 50000, clients: access.talosApi, isApiServer: false },
    ...(ingress === undefined
      ? []
      : [
          { name: "ingress-http", port: 80, to: ingress.httpNodePort },
          { name: "ingress-https", port: 443, to: ingress.httpsNodePort },
        ].map((port) => ({
          ...port,
          ...getIngressLimits(settings.ingress),
          nodes: ingress.nodes,
          clients: access.ingress,
          isApiServer: false,
        }))),
  ];
}

/** Arguments of an Octavia provider for a route. */
interface Provider {
  /** Algorithm that chooses a node for a connection. */
  readonly method: string;
  /** Clients that may connect, and for how long. */
  readonly buildListener: (route: Route) => Partial<LbListenerV2Config>;
  /** Health check of a node. */
  readonly buildMonitor: (route: Route) => Omit<LbMonitorV2Config, "poolId">;
}

/** Three failed checks remove a node, two successful ones add it again. Octavia requires a timeout below the delay. */
const TCP = { type: "TCP", delay: 5, timeout: 4, maxRetries: 2, maxRetriesDown: 3 };

/**
 * An API server answers /readyz from anonymous clients with 401 up to Talos 1.13, and with 200 from 1.14 on; both mean
 * that it serves.
 */
const READYZ = { ...TCP, type: "HTTPS", httpMethod: "GET", urlPath: "/readyz", expectedCodes: "200,401" };

/** Octavia providers with their features. */
const PROVIDERS: Readonly<Record<Settings["provider"], Provider>> = {
  // Machines with HAProxy.
  amphora: {
    method: "LEAST_CONNECTIONS",
    buildListener: ({ clients, idleSeconds, maxConnections }) => ({
      // In the order in which Octavia returns them.
      allowedCidrs: [...new Set(clients)].sort(),
      timeoutClientData: idleSeconds * 1000,
      timeoutMemberData: idleSeconds * 1000,
      ...(maxConnections === undefined ? {} : { connectionLimit: maxConnections }),
    }),
    buildMonitor: ({ isApiServer }) => (isApiServer ? READYZ : TCP),
  },
  // Runs in the network itself: nodes see the addresses of clients, and the nodes' security groups restrict them.
  // https://docs.openstack.org/ovn-octavia-provider/latest/admin/driver.html
  ovn: { method: "SOURCE_IP_PORT", buildListener: () => ({}), buildMonitor: () => TCP },
};

/** Octavia load balancer with a listener for each port, each with its own pool and health check. */
class OctaviaBalancer extends Construct implements ServedEndpoint {
  public readonly resources: readonly ITerraformDependable[];
  public readonly done: Resource;
  public readonly known: KnownResources;

  public constructor(scope: Construct, id: string, props: OctaviaBalancerProps) {
    super(scope, id);
    const { settings, inputs, endpoint, backends } = props;
    const balancer = this.addBalancer(props);
    const members = listRoutes(props).map((route) => this.addRoute(route, balancer, props));
    this.resources = [balancer];
    this.done = awaitLoadBalancer(this, "served", {
      addresses: endpoint.addresses,
      triggers: { balancer: balancer.id },
      backends: [],
      hint: `"openstack loadbalancer status show ${settings.name}" and network.cidr`,
      timeoutSeconds: inputs.timeoutSeconds,
      dependsOn: [...members, ...(backends.servers ?? [])],
    });
    this.known = { load_balancer: this.done };
  }

  private addBalancer({ settings, inputs, endpoint }: OctaviaBalancerProps): LbLoadbalancerV2 {
    const { name, provider, flavor, zone } = settings;
    return new LbLoadbalancerV2(this, "Resource", {
      name,
      loadbalancerProvider: provider,
      vipPortId: endpoint.portId,
      // In a dual-stack network the port has two addresses, and Octavia must use the IPv4 one.
      vipAddress: endpoint.nodeAddress,
      ...(flavor === undefined ? {} : { flavorId: flavor }),
      ...(zone === undefined ? {} : { availabilityZone: zone }),
      timeouts: buildTimeouts(inputs),
      dependsOn: [...endpoint.ready],
    });
  }

  /** Returns the last resource of the route. */
  private addRoute(
    route: Route,
    balancer: LbLoadbalancerV2,
    { settings, inputs }: OctaviaBalancerProps,
  ): ITerraformDependable {
    const { buildListener, method, buildMonitor } = PROVIDERS[settings.provider];
    const scope = new Construct(this, route.name);
    const name = `${settings.name}-${route.name}`;
    const timeouts = buildTimeouts(inputs);
    const pool = new LbPoolV2(scope, "pool", {
      name,
      protocol: route.sendProxy ? "PROXYV2" : "TCP",
      lbMethod: method,
      listenerId: new LbListenerV2(scope, "listener", {
        name,
        loadbalancerId: balancer.id,
        protocol: "TCP",
        protocolPort: route.port,
        ...buildListener(route),
        timeouts,
      }).id,
      timeouts,
    });
    // Version 1.54 of the provider does not support tags of pools; the load balancer has them.
    pool.addOverride("tags", undefined);
    const healthMonitor = new LbMonitorV2(scope, "monitor", {
      name,
      poolId: pool.id,
      ...buildMonitor(route),
      timeouts,
    });
    return new LbMembersV2(scope, "members", {
      poolId: pool.id,
      member: route.nodes.map(({ name: node, address }) => ({
        name: node,
        address,
        protocolPort: route.to,
        subnetId: balancer.vipSubnetId,
      })),
      timeouts,
      dependsOn: [healthMonitor],
    });
  }
}

/**
 * By default the provider gives up after ten minutes, or five for a deletion, and would then replace a load balancer
 * that Octavia is still creating.
 */
function buildTimeouts({ octaviaTimeoutSeconds = 1800 }: LoadBalancerInputs) {
  const time = `${octaviaTimeoutSeconds}s`;
  return { create: time, update: time, delete: time };
}
