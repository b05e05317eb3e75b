import type { Construct } from "constructs";
import type { Resource } from "@cdktf/provider-null/lib/resource";
import { resolveFamilies } from "../../config/families";
import { isIpv4, isIpv6 } from "../../config/ip";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backend, Backends } from "../../contracts";
import { awaitLoadBalancer } from "./await-load-balancer";
import type { LoadBalancerKind } from "./kind";

type Settings = Extract<ResolvedLoadBalancer, { kind: "external" }>;

/** Load balancer outside this program: the apply prints the ports that it must forward, and waits until it does. */
export const external: LoadBalancerKind<Settings> = {
  getSource: ({ sources }) => ({ cidrs: sources }),
  create(scope, settings, { access, timeoutSeconds }) {
    const { addresses, nodeAddress } = settings;
    const ipv6Addresses = addresses.filter(isIpv6);
    const { api } = resolveFamilies({ loadBalancer: settings, access });
    const apiAddresses = addresses.filter((address) => (isIpv6(address) ? api.ipv6 : api.ipv4));
    return {
      endpoint: {
        addresses: addresses.filter(isIpv4),
        ...(ipv6Addresses.length > 0 ? { ipv6Addresses } : {}),
        nodeAddress,
      },
      serve(backends) {
        const done = wait(scope, apiAddresses, backends, timeoutSeconds);
        return { resources: [], done, known: { load_balancer: done } };
      },
    };
  },
};

/** The triggers contain the ports that users must forward, so that a plan shows changes. */
function wait(scope: Construct, addresses: readonly string[], backends: Backends, timeoutSeconds: number): Resource {
  const routes = listRoutes(backends);
  const lines = routes.map(({ port, to }) => [port, ...to].join(" "));
  return awaitLoadBalancer(scope, "load-balancer", {
    addresses,
    triggers: { addresses: addresses.join(" "), backends: lines.join("\n") },
    backends: routes,
    hint: "its backends, its health checks and loadBalancer.sources",
    timeoutSeconds,
    dependsOn: backends.servers ?? [],
  });
}

const listRoutes = ({ controlPlanes, ingress }: Backends) => [
  toRoute(6443, controlPlanes, 6443),
  toRoute(50000, controlPlanes, 50000),
  ...(ingress === undefined
    ? []
    : [toRoute(80, ingress.nodes, ingress.httpNodePort), toRoute(443, ingress.nodes, ingress.httpsNodePort)]),
];

const toRoute = (port: number, backends: readonly Backend[], to: number) => ({
  port,
  to: backends.map(({ address }) => `${address}:${to}`),
});
