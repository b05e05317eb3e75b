/** Rules about IPv6, which ends at the load balancer. */
import type { ResolvedClusterConfig } from "../cluster";
import { resolveFamilies, servesIpv6 } from "../families";
import { isIpv6 } from "../ip";
import { type Finding, prefixPaths } from "../reader/errors";
import { listAccessNetworks, type WrittenAccess } from "../sections/access";
import type { ResolvedLoadBalancer } from "../sections/load-balancer";
import type { Rule } from "./rule";

/** Keys of a load balancer that conflict with IPv6, with paths below `loadBalancer`. */
export function* findConflictingKeys(settings: ResolvedLoadBalancer): Iterable<Finding> {
  if (settings.kind === "external" && settings.addresses.every(isIpv6)) {
    yield {
      path: ["addresses"],
      message: `must have an IPv4 address too, since nodes use IPv4; got ${settings.addresses.join(", ")}; add the one at which they reach it`,
    };
  } else if (settings.kind === "haproxy" && settings.ipv6 === true && settings.virtualAddress) {
    yield {
      path: ["ipv6"],
      message:
        "needs an address for each server, but they share one, which is IPv4 only; remove it, or set virtualAddress: false",
    };
  }
}

const keys: Rule = {
  id: "ipv6-keys",
  check: ({ loadBalancer }) => prefixPaths(["loadBalancer"], findConflictingKeys(loadBalancer)),
};

const REMEDIES = {
  haproxy: "set loadBalancer.ipv6: true, or remove it",
  external: "add one to loadBalancer.addresses, or remove it",
  octavia: "remove it, or use loadBalancer.kind: haproxy",
  none: "remove it",
};

/** IPv6 networks that would have no effect, with paths below `access`. */
export function* findUnservedNetworks(loadBalancer: ResolvedLoadBalancer, written: WrittenAccess): Iterable<Finding> {
  for (const { path, network } of listAccessNetworks(written)) {
    if (!isIpv6(network)) continue;
    if (!servesIpv6(loadBalancer)) {
      const message = `${network} is an IPv6 network, but the load balancer has no IPv6 address`;
      yield { path, message: `${message}; ${REMEDIES[loadBalancer.kind]}` };
    } else if (path[0] === "ingress" && loadBalancer.ingress === undefined) {
      const message = `${network} is an IPv6 network, but Services have IPv4 addresses only`;
      yield { path, message: `${message}; add loadBalancer.ingress, or remove it` };
    }
  }
}

const clients: Rule = {
  id: "ipv6-clients",
  check: ({ loadBalancer }, { access }) => prefixPaths(["access"], findUnservedNetworks(loadBalancer, access)),
};

const getIpv6Key = ({ kind }: ResolvedLoadBalancer): string => (kind === "external" ? "addresses" : "ipv6");

/** Certificates have no IPv6 address, so that IPv6 can be turned on and off without changing the nodes. */
const name: Rule = {
  id: "ipv6-name",
  *check({ loadBalancer, dns }) {
    if (!servesIpv6(loadBalancer) || dns.hasName) return;
    yield {
      path: ["loadBalancer", getIpv6Key(loadBalancer)],
      message:
        "clients reach IPv6 by the cluster's name only; got dns.kind: none; do without IPv6, or give a new cluster a name",
    };
  },
};

const network: Rule = {
  id: "ipv6-network",
  *check({ loadBalancer, network: { kind } }) {
    if (loadBalancer.kind !== "haproxy" || !servesIpv6(loadBalancer)) return;
    if (kind !== "create" || loadBalancer.network !== undefined) return;
    yield {
      path: ["loadBalancer", "ipv6"],
      message:
        "needs an existing network with both families, but that of network.create has IPv4 only; remove it, or use such a network in a new cluster",
    };
  },
};

/** Rules about IPv6. */
export const IPV6_RULES: readonly Rule[] = [keys, clients, name, network];

const APIS = ["kubernetesApi", "talosApi"] as const;

/** Warning if the name of the APIs gets no AAAA record, unless IPv6 is for the ingress alone. */
export function listIpv6Warnings(config: ResolvedClusterConfig): readonly string[] {
  const { api, wildcard } = resolveFamilies(config);
  const without = APIS.filter((list) => !config.access[list].some(isIpv6)).map((list) => `access.${list}`);
  if (!servesIpv6(config.loadBalancer) || api.ipv6 || (wildcard.ipv6 && without.length === APIS.length)) return [];
  return [
    `loadBalancer.${getIpv6Key(config.loadBalancer)}: ${config.fqdn} gets no AAAA record, since clients would prefer an address that drops their packets; add an IPv6 network to ${without.join(" and ")}`,
  ];
}
