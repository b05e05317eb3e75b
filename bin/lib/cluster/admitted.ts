import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { getFamily } from "../../../constructs/config/ip";
import { NODE_PORT_RANGE } from "../../../constructs/config/primitives";
import { buildFirewallInputs } from "../../../constructs/openstack/firewall/inputs";
import { buildFirewallRules } from "../../../constructs/openstack/firewall/rules";

/**
 * IPv4 networks that the firewall admits to a port of the nodes that serve Services: the workers, or control planes where there are none.
 *
 * @param port - undefined for all node ports
 */
export function listAllowedNetworks(
  config: ResolvedClusterConfig,
  port: number | undefined,
  protocol: "tcp" | "udp" = "tcp",
): readonly string[] {
  const [first, last] = port === undefined ? NODE_PORT_RANGE : [port, port];
  const groups = [
    "nodes",
    "workers",
    ...(config.workers.some(({ nodes }) => nodes.length > 0) ? [] : ["control-plane"]),
  ];
  const names: readonly unknown[] = [protocol, protocol === "tcp" ? "6" : "17"];
  const networks = buildFirewallRules(buildFirewallInputs(config))
    .filter((rule) => rule.direction === "ingress" && groups.includes(rule.group) && names.includes(rule.protocol))
    .filter(({ ports }) => ports === undefined || (ports[0] <= first && last <= ports[1]))
    .flatMap(({ remote }) => ("cidr" in remote && getFamily(remote.cidr) === 4 ? [remote.cidr] : []));
  return [...new Set(networks)];
}
