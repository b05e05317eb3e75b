import type { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { resolveFamilies } from "../../config/families";
import { isIpv4, isIpv6 } from "../../config/ip";
import type { ResolvedLoadBalancer } from "../../config/sections/load-balancer";
import type { Backends } from "../../contracts";
import { step } from "../../core/step";
import type { LoadBalancerKind } from "./kind";
import { listRoutes } from "./routes";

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
  const routes = listRoutes(backends).map(({ port, nodes, to }) => ({
    port,
    to: nodes.map(({ address }) => `${address}:${to}`),
  }));
  const lines = routes.map(({ port, to }) => [port, ...to].join(" "));
  const hint = "its backends, its health checks and loadBalancer.sources";
  return new Resource(scope, "load-balancer", {
    triggers: { addresses: addresses.join(" "), backends: lines.join("\n") },
    provisioners: [step(scope, "await-load-balancer", { addresses, backends: routes, hint, timeoutSeconds })],
    dependsOn: [...(backends.servers ?? [])],
  });
}
