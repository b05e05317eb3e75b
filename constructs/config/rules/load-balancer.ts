/** Rules about the load balancer, its network, and ports 80 and 443. */
import type { KeyPath } from "../../../runtime/common/json";
import { formatSuggestion } from "../../../runtime/common/nearest";
import { isShared } from "../sections/load-balancer";
import type { ResolvedNetwork } from "../sections/network";
import { isUuid } from "../texts";
import type { Rule, Violation } from "./rule";

const ingressPool: Rule = {
  id: "ingress-pool",
  *check({ loadBalancer: { ingress }, workers }) {
    const pools = workers.map(({ name }) => name);
    if (ingress === undefined || pools.includes(ingress.pool)) return;
    yield {
      path: ["loadBalancer", "ingress", "pool"],
      message:
        `there is no such worker pool; got ${JSON.stringify(ingress.pool)}` +
        formatSuggestion(ingress.pool, pools) +
        (pools.length > 0 ? `; pools: ${pools.join(", ")}` : "; add one to workers"),
    };
  },
};

const ingressAccess: Rule = {
  id: "ingress-access",
  *check({ loadBalancer: { ingress } }, { access }) {
    if (ingress !== undefined && (access.ingress ?? []).length === 0) {
      yield {
        path: ["loadBalancer", "ingress"],
        message: "no network has access to it; list the allowed networks in access.ingress, 0.0.0.0/0 for everyone",
      };
    }
  },
};

const ingressUnused: Rule = {
  id: "ingress-unused",
  *check({ loadBalancer: { ingress }, cloudProvider: { serviceAddresses } }, { access }) {
    if (ingress === undefined && serviceAddresses === undefined && access.ingress !== undefined) {
      yield {
        path: ["access", "ingress"],
        message: "has no effect: the load balancer has no ingress; add loadBalancer.ingress or remove this",
      };
    }
  },
};

/** Violation if the router of a new network cannot pass on the floating IPs of a pool; `path` is that of its section. */
export function* checkFloatingIpPool(
  path: KeyPath,
  pool: string | undefined,
  network: ResolvedNetwork,
): Iterable<Violation> {
  if (network.kind !== "create" || pool === undefined || pool === network.externalNetwork) return;
  // A name and an ID can belong to the same network.
  if (isUuid(pool) !== isUuid(network.externalNetwork)) return;
  yield {
    path: [...path, "floatingIpPool"],
    message: `must be network.create.externalNetwork (${network.externalNetwork}), the only external network of the router; got ${JSON.stringify(pool)}; remove it`,
  };
}

const floatingIpPool: Rule = {
  id: "floating-ip-pool",
  *check({ loadBalancer, network }) {
    if (!("floatingIpPool" in loadBalancer)) return;
    if ("network" in loadBalancer && loadBalancer.network !== undefined) return;
    yield* checkFloatingIpPool(["loadBalancer"], loadBalancer.floatingIpPool, network);
  },
};

const loadBalancerNetwork: Rule = {
  id: "load-balancer-network",
  *check({ loadBalancer, network }) {
    if (!("network" in loadBalancer) || loadBalancer.network === undefined) return;
    if (network.kind !== "create" || network.router !== undefined) return;
    yield {
      path: ["loadBalancer", "network"],
      message: `${JSON.stringify(loadBalancer.network)} has no route to a new private network; remove it, or set network.create.router to a router of both networks`,
    };
  },
};

const octaviaNetwork: Rule = {
  id: "octavia-network",
  *check({ loadBalancer }) {
    if (loadBalancer.kind !== "octavia" || loadBalancer.sources.length > 0) return;
    yield {
      path: ["network"],
      message:
        "needs its address range: Octavia connects to the nodes from there, and they accept only known networks; add network.cidr",
    };
  },
};

const noLoadBalancer: Rule = {
  id: "no-load-balancer",
  *check({ loadBalancer, controlPlane: { nodes } }) {
    if (loadBalancer.kind !== "none" || loadBalancer.virtualAddress || nodes.length === 1) return;
    yield {
      path: ["loadBalancer", "kind"],
      message: `must not be none with ${nodes.length} control planes, since the APIs would have the address of a single one; use virtualAddress: true, another kind, or controlPlane.count: 1`,
    };
  },
};

/** Talos assigns the shared address only when etcd runs, so the bootstrap needs the address of each control plane. */
const sharedAddressRoute: Rule = {
  id: "shared-address-way",
  *check({ loadBalancer, network }) {
    if (!isShared(loadBalancer) || network.kind !== "create" || network.router !== undefined) return;
    yield {
      path: ["loadBalancer", "virtualAddress"],
      message:
        "the machine that runs the apply must reach each control plane, and it has no route to a new private network; use another kind, an existing network, or a router with such a route in network.create.router",
    };
  },
};

/** Clients that use an address instead of a name reach only one server. */
const addressesWithoutName: Rule = {
  id: "load-balancer-without-name",
  *check({ loadBalancer, dns }) {
    if (!("servers" in loadBalancer) || loadBalancer.virtualAddress || loadBalancer.servers.length === 1) return;
    if (dns.hasName) return;
    yield {
      path: ["loadBalancer", "virtualAddress"],
      message:
        "must be true with dns.kind: none, since clients then use a single address and would never reach the other servers; got false; remove it, or give the cluster a name",
    };
  },
};

const cloudProviderClients: Rule = {
  id: "cloud-provider-clients",
  *check({ cloudProvider: { loadBalancers }, access: { nodePorts, rules } }) {
    if (loadBalancers === undefined || nodePorts.length + rules.length > 0) return;
    const path = ["cloudProvider", "loadBalancers"];
    if (loadBalancers.provider === "ovn") {
      yield {
        path,
        message: "keep the addresses of clients, of which the firewall admits none; list them in access.nodePorts",
      };
    } else if (loadBalancers.sources.length === 0) {
      yield { path, message: "connect to the nodes from network.cidr, which is missing; set it, or access.nodePorts" };
    }
  },
};

/** Rules about the load balancer. */
export const LOAD_BALANCER_RULES: readonly Rule[] = [
  ingressPool,
  ingressAccess,
  ingressUnused,
  floatingIpPool,
  loadBalancerNetwork,
  octaviaNetwork,
  noLoadBalancer,
  sharedAddressRoute,
  addressesWithoutName,
  cloudProviderClients,
];
