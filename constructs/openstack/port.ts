import type { NetworkingPortV2, NetworkingPortV2Config } from "@cdktf/provider-openstack/networking-port-v2";
import type { INodeNetwork } from "../contracts";

/** Arguments of a port that follow from its network and from its optional fixed address. */
export const buildPortArguments = (network: INodeNetwork, address?: string) =>
  ({
    networkId: network.networkId,
    adminStateUp: true,
    ...buildFixedIp(network, address),
    dependsOn: [...network.subnets],
  }) satisfies Partial<NetworkingPortV2Config>;

function buildFixedIp({ subnetId, fixedSubnetId }: INodeNetwork, ipAddress: string | undefined) {
  if (ipAddress !== undefined) return { fixedIp: [{ subnetId: subnetId ?? fixedSubnetId, ipAddress }] };
  return subnetId === undefined ? {} : { fixedIp: [{ subnetId }] };
}

/** Attributes that determine the address of a port, which stays when the cluster file changes. */
export const PORT_ADDRESS_ATTRIBUTES = ["network_id", "fixed_ip"];

/**
 * The IPv4 address of a port, as an expression.
 *
 * A port of a dual-stack network lists its addresses in any order, so the first one may be IPv6.
 */
export const buildIpv4Expression = (port: NetworkingPortV2): string =>
  `\${[for ip in ${port.fqn}.all_fixed_ips : ip if length(regexall(":", ip)) == 0][0]}`;

/**
 * Matches expressions of `buildIpv4Expression`, with the resource and its list of addresses.
 *
 * For commands that read a synthesized stack and need the address before OpenTofu knows it.
 */
export const IPV4_EXPRESSION =
  /\$\{\[for ip in ([\w-]+\.[\w-]+)\.(\w+) : ip if length\(regexall\(":", ip\)\) == 0\]\[0\]\}/g;

const buildIpv6List = (port: string): string =>
  `[for ip in ${port}.all_fixed_ips : ip if length(regexall(":", ip)) > 0]`;

/**
 * The IPv6 address of a port, as an expression. Of several it is the first in sorted order, where global ones precede local ones.
 *
 * It is empty if there is none: `HAS_IPV6` refuses that, except in a destroy, which must go on.
 */
export const buildIpv6Expression = (port: NetworkingPortV2): string =>
  `\${concat(sort(${buildIpv6List(port.fqn)}), [""])[0]}`;

/** Matches expressions of `buildIpv6Expression`, like `IPV4_EXPRESSION`. */
export const IPV6_EXPRESSION =
  /\$\{concat\(sort\(\[for ip in ([\w-]+\.[\w-]+)\.(\w+) : ip if length\(regexall\(":", ip\)\) > 0\]\), \[""\]\)\[0\]\}/g;

/** Postcondition of a port that needs an IPv6 address. */
export const HAS_IPV6 = {
  condition: `\${length(${buildIpv6List("self")}) > 0}`,
  errorMessage:
    'port ${self.name} has no IPv6 address, which loadBalancer.ipv6 needs. If network ${self.network_id} has no IPv6 subnet, add one or remove the key. A subnet without SLAAC gives no address to an older port, or to one of network.subnet: run "openstack port set --fixed-ip subnet=IPV6_SUBNET ${self.id}", then apply again',
};
