import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { LbListenerV2 } from "@cdktf/provider-openstack/lb-listener-v2";
import { LbLoadbalancerV2 } from "@cdktf/provider-openstack/lb-loadbalancer-v2";
import { LbMembersV2 } from "@cdktf/provider-openstack/lb-members-v2";
import { LbMonitorV2 } from "@cdktf/provider-openstack/lb-monitor-v2";
import { LbPoolV2 } from "@cdktf/provider-openstack/lb-pool-v2";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backends, ServedEndpoint } from "../../contracts";
import { step } from "../../core/step";
import { type IPortEndpoint, PortEndpoint } from "./endpoint";
import { getIngressLimits } from "./ingress";
import type { LoadBalancerInputs, LoadBalancerKind } from "./kind";
import { isIngress, listRoutes, type Route } from "./routes";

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
      serve: (backends) => serve(new Construct(scope, "load-balancer"), settings, inputs, endpoint, backends),
    };
  },
};

/** Watches, logs and exec can be idle for a day. The number of connections is limited by the load balancer only. */
const API_LIMITS = { idleSeconds: 24 * 60 * 60, maxConnections: undefined, sendProxy: false };

/** Three failed checks remove a node, two successful ones add it again. Octavia requires a timeout below the delay. */
const TCP = { type: "TCP", delay: 5, timeout: 4, maxRetries: 2, maxRetriesDown: 3 };

/**
 * An API server answers /readyz from anonymous clients with 401 up to Talos 1.13, and with 200 from 1.14 on; both mean
 * that it serves.
 */
const READYZ = { ...TCP, type: "HTTPS", httpMethod: "GET", urlPath: "/readyz", expectedCodes: "200,401" };

/** Creates the load balancer on the endpoint's port, and waits until a control plane answers through it. */
function serve(
  scope: Construct,
  settings: Settings,
  inputs: LoadBalancerInputs,
  endpoint: IPortEndpoint,
  backends: Backends,
): ServedEndpoint {
  const balancer = new LbLoadbalancerV2(scope, "Resource", {
    name: settings.name,
    loadbalancerProvider: settings.provider,
    vipPortId: endpoint.portId,
    // In a dual-stack network the port has two addresses, and Octavia must use the IPv4 one.
    vipAddress: endpoint.nodeAddress,
    flavorId: settings.flavor,
    availabilityZone: settings.zone,
    timeouts: buildTimeouts(inputs),
    dependsOn: [...endpoint.ready],
  });
  const pools = listRoutes(backends).map((route) => {
    const routeScope = new Construct(scope, route.name);
    return { route, routeScope, ...addRoute(routeScope, settings, inputs, balancer, route) };
  });
  const members = pools.map(
    ({ route, routeScope, pool }) =>
      new LbMembersV2(routeScope, "members", {
        poolId: pool.id,
        member: route.nodes.map((node) => ({
          name: node.name,
          address: node.address,
          protocolPort: route.to,
          subnetId: balancer.vipSubnetId,
        })),
        timeouts: buildTimeouts(inputs),
        // Octavia locks the load balancer before the quota when it sets members, and after it when it creates a
        // listener, pool or monitor. Both at once can deadlock, which it may report as a 400 that nobody retries.
        dependsOn: pools.map(({ monitor }) => monitor),
      }),
  );
  const done = new Resource(scope, "served", {
    triggers: { balancer: balancer.id },
    provisioners: [
      step(scope, "await-load-balancer", {
        addresses: endpoint.addresses,
        backends: [],
        hint: `"openstack loadbalancer status show ${settings.name}" and network.cidr`,
        timeoutSeconds: inputs.timeoutSeconds,
      }),
    ],
    dependsOn: [...members, ...(backends.servers ?? [])],
  });
  return { resources: [balancer, ...members], done, octaviaId: balancer.id, known: { load_balancer: done } };
}

/** Creates a listener with its own pool and health check. */
function addRoute(
  scope: Construct,
  settings: Settings,
  inputs: LoadBalancerInputs,
  balancer: LbLoadbalancerV2,
  route: Route,
): { readonly pool: LbPoolV2; readonly monitor: LbMonitorV2 } {
  const name = `${settings.name}-${route.name}`;
  const timeouts = buildTimeouts(inputs);
  const limits = isIngress(route) ? getIngressLimits(settings.ingress) : API_LIMITS;
  // Amphorae are machines with HAProxy. ovn runs in the network itself: nodes see the addresses of clients, and the
  // nodes' security groups restrict them.
  // https://docs.openstack.org/ovn-octavia-provider/latest/admin/driver.html
  const isAmphora = settings.provider === "amphora";
  const listener = new LbListenerV2(scope, "listener", {
    name,
    loadbalancerId: balancer.id,
    protocol: "TCP",
    protocolPort: route.port,
    ...(isAmphora && {
      // In the order in which Octavia returns them.
      allowedCidrs: [...new Set(listClients(route, settings, inputs))].sort(),
      timeoutClientData: limits.idleSeconds * 1000,
      timeoutMemberData: limits.idleSeconds * 1000,
      connectionLimit: limits.maxConnections,
    }),
    timeouts,
  });
  const pool = new LbPoolV2(scope, "pool", {
    name,
    protocol: limits.sendProxy ? "PROXYV2" : "TCP",
    lbMethod: isAmphora ? "LEAST_CONNECTIONS" : "SOURCE_IP_PORT",
    listenerId: listener.id,
    timeouts,
  });
  // Version 1.54 of the provider does not support tags of pools; the load balancer has them.
  pool.addOverride("tags", undefined);
  const check = isAmphora && route.name === "kubernetes-api" ? READYZ : TCP;
  return { pool, monitor: new LbMonitorV2(scope, "monitor", { name, poolId: pool.id, ...check, timeouts }) };
}

/** Networks that may use a port. Nodes use the Kubernetes API through the load balancer, too. */
function listClients(route: Route, { sources }: Settings, { access }: LoadBalancerInputs): readonly string[] {
  if (route.name === "kubernetes-api") return [...access.kubernetesApi, ...sources];
  return isIngress(route) ? access.ingress : access.talosApi;
}

/**
 * By default the provider gives up after ten minutes, or five for a deletion, and would then replace a load balancer
 * that Octavia is still creating.
 */
function buildTimeouts({ octaviaTimeoutSeconds = 1800 }: LoadBalancerInputs) {
  const time = `${octaviaTimeoutSeconds}s`;
  return { create: time, update: time, delete: time };
}
