/** Whether clients reach a load balancer by IPv4, by IPv6 or by both. */
import { isIpv4, isIpv6, isPrivate, overlapsPrivate } from "./ip";
import type { ResolvedAccess } from "./sections/access";
import type { ResolvedLoadBalancer } from "./sections/load-balancer";
import type { ResolvedNetwork } from "./sections/network";

/** Families of the addresses that a name has; at least one. */
export interface Families {
  readonly ipv4: boolean;
  readonly ipv6: boolean;
}

/** Families of a cluster's names. */
export interface NameFamilies {
  readonly api: Families;
  readonly wildcard: Families;
}

interface Sections {
  readonly loadBalancer: ResolvedLoadBalancer;
  readonly access: ResolvedAccess;
  readonly network?: ResolvedNetwork;
}

/** True if the load balancer has an IPv6 address for clients. */
export const servesIpv6 = (settings: ResolvedLoadBalancer): boolean =>
  settings.kind === "external" ? settings.addresses.some(isIpv6) : "ipv6" in settings && settings.ipv6 === true;

/** True if some clients may be in a private network. Ingress for everyone says nothing about that. */
export const hasPrivateClients = ({ kubernetesApi, talosApi, ssh, ingress }: ResolvedAccess): boolean =>
  [...kubernetesApi, ...talosApi, ...ssh].some(overlapsPrivate) || ingress.some(isPrivate);

/** True if the file shows that the load balancer's IPv4 address is private. The plan must know the records before any port exists. */
function hasPrivateAddress({ loadBalancer, network }: Sections): boolean {
  if (loadBalancer.kind === "external") return loadBalancer.addresses.filter(isIpv4).every(isPrivate);
  if (loadBalancer.kind !== "haproxy" || network?.cidr === undefined) return false;
  const nodeNetworks = [undefined, "name" in network && network.name, "id" in network && network.id];
  const floatingIp = loadBalancer.floatingIp ?? loadBalancer.floatingIpPool;
  return floatingIp === undefined && nodeNetworks.includes(loadBalancer.network) && isPrivate(network.cidr);
}

/**
 * Families of the names. Clients prefer IPv6, so a name gets it if all its ports admit it, or if a port admits nothing else. The name
 * then keeps IPv4 if a client can use it.
 */
export function resolveFamilies(sections: Sections): NameFamilies {
  const { loadBalancer, access } = sections;
  const selectFamilies = (...ports: readonly (readonly string[])[]): Families => {
    const isAdmitted = ports.every((networks) => networks.some(isIpv6));
    const isNeeded = ports.some((networks) => networks.length > 0 && networks.every(isIpv6));
    if (!servesIpv6(loadBalancer) || !(isAdmitted || isNeeded)) return { ipv4: true, ipv6: false };
    const isReached = !hasPrivateAddress(sections) || hasPrivateClients(access);
    return { ipv4: !isAdmitted || (isReached && ports.flat().some(isIpv4)), ipv6: true };
  };
  return {
    api: selectFamilies(access.kubernetesApi, access.talosApi),
    wildcard: selectFamilies(loadBalancer.ingress === undefined ? [] : access.ingress),
  };
}
