/** What would keep this machine from reaching the cluster. Only what surely does is a problem, and only before the first apply. */
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import {
  getPrefixLength,
  getRouterAddress,
  isDocumentation,
  isIpv6,
  isPrivate,
  isWithin,
} from "../../../constructs/config/ip";
import { hasProxy } from "../../../runtime/http";
import { formatList } from "../cli/format";
import { PLACEHOLDER_CIDR, thisMachine } from "../cluster/this-machine";
import { type Check, type CloudCheck, failOrWarn, markUnchecked, type Outcome, warn } from "./check";

const FIND_ADDRESS = "for a cloud on the internet, curl -4 https://ifconfig.me prints its address";

/** Stands for any address that has no route or exception of its own. */
const ANY_ADDRESS = "192.0.2.1";

/** True if talosctl and kubectl would use a proxy. Without a name, any address stands for that of the load balancer. */
const usesProxy = ({ dns, fqdn }: ResolvedClusterConfig): boolean =>
  ["HTTPS_PROXY", "https_proxy"].some((name) => process.env[name]) &&
  hasProxy(`https://${dns.hasName ? fqdn : ANY_ADDRESS}:6443`);

/** Keys of `access` that must admit this machine; a bastion connects by SSH in its place. */
const listNeededKeys = (config: ResolvedClusterConfig) =>
  config.loadBalancer.kind === "haproxy" && config.loadBalancer.bastion === undefined
    ? (["kubernetesApi", "talosApi", "ssh"] as const)
    : (["kubernetesApi", "talosApi"] as const);

const API_PORTS = [6443, 50000];

/** A closed port is no problem yet: the apply says what to forward, and waits for it. */
async function checkExternalBalancer(config: ResolvedClusterConfig, addresses: readonly string[]): Promise<Outcome> {
  const question = "whether your load balancer admits this machine";
  if (usesProxy(config)) return markUnchecked(question);
  const closed = await Promise.all(
    addresses.flatMap((address) =>
      API_PORTS.map(async (port) => ((await thisMachine.accepts(address, port)) ? [] : [`port ${port} of ${address}`])),
    ),
  );
  const [first] = closed.flat();
  return first === undefined
    ? `your load balancer accepts connections from this machine on ports ${API_PORTS.join(" and ")}`
    : markUnchecked(`${question}: ${first} accepts no connection yet`);
}

/** Checks that `access`, or an external load balancer, admits this machine. */
export const accessCheck: CloudCheck = {
  name: "access",
  run: async (context, cloud) => {
    const { config } = context;
    if (config.loadBalancer.kind === "external")
      return await checkExternalBalancer(config, config.loadBalancer.addresses);
    const findKeys = (matches: (network: string) => boolean) =>
      listNeededKeys(config)
        .filter((key) => config.access[key].every(matches))
        .map((key) => `access.${key}`)
        .join(", ");
    const own = thisMachine.listAddresses();
    const isElsewhere = (network: string) => !own.some((address) => isWithin(address, network));
    const remedy = `add the network of this machine; ${FIND_ADDRESS}`;
    const unedited = findKeys((network) => network === PLACEHOLDER_CIDR && isElsewhere(network));
    if (unedited !== "")
      return failOrWarn(context, { text: `${unedited}: the example ${PLACEHOLDER_CIDR} admits no client`, remedy });
    // Test clouds do use the other documentation networks.
    const examples = findKeys((network) => isDocumentation(network) && isElsewhere(network));
    if (examples !== "") return warn(`${examples}: only documentation networks are admitted; ${remedy}`);
    const ipv6Only = findKeys(isIpv6);
    if (ipv6Only !== "" && own.every((address) => !isIpv6(address) || isWithin(address, "fe80::/10")))
      return warn(`${ipv6Only}: only IPv6 is admitted, but this machine has no IPv6 address; apply from one that has`);
    if (findKeys((network) => getPrefixLength(network) > 0 || isIpv6(network)) === "")
      return "admits every IPv4 address";
    const address = usesProxy(config)
      ? undefined
      : await thisMachine.detectAddress(cloud.credentials.url).catch(() => undefined);
    if (address === undefined || ipv6Only !== "") {
      const networks = formatList([...new Set(listNeededKeys(config).flatMap((key) => config.access[key]))]);
      return markUnchecked(`whether the cloud sees this machine in ${networks}`);
    }
    // The route to the cluster may differ from that to Keystone.
    const closed = findKeys((network) => !isWithin(address, network));
    return closed === ""
      ? `admits ${address}, from which this machine reaches the cloud`
      : warn(
          `this machine reaches the cloud from ${address}, which is not in ${closed}; add it, unless NAT changes it`,
        );
  },
};

/** The nodes' network, if the APIs have only an address in it and this machine is outside. */
function findDistantNetwork({ loadBalancer, network: { cidr } }: ResolvedClusterConfig): string | undefined {
  if (loadBalancer.kind === "external" || (loadBalancer.floatingIp ?? loadBalancer.floatingIpPool) !== undefined)
    return undefined;
  if (cidr === undefined || !isPrivate(cidr) || ("network" in loadBalancer && loadBalancer.network !== undefined))
    return undefined;
  return thisMachine.listAddresses().some((address) => isWithin(address, cidr)) ? undefined : cidr;
}

/** Checks that this machine has a route to APIs without a floating IP. Whether its default route leads there cannot be known. */
export const routeCheck: Check = {
  name: "route",
  isNeeded: ({ config }) => findDistantNetwork(config) !== undefined,
  run: async ({ config }) => {
    const cidr = findDistantNetwork(config) ?? "";
    const [own, usual] = await Promise.all(
      [getRouterAddress(cidr), ANY_ADDRESS].map((to) => thisMachine.findSourceAddress(to).catch(() => undefined)),
    );
    return own === undefined || own === usual
      ? markUnchecked(`whether this machine has a route to ${cidr}, where the APIs are without a floating IP`)
      : `this machine has a route to ${cidr}, from ${own}`;
  },
};

/** Warns that talosctl and kubectl use the proxy of the environment. Its URL may hold a password. */
export const proxyCheck: Check = {
  name: "proxy",
  isNeeded: ({ config }) => usesProxy(config),
  run: ({ config: { dns, fqdn } }) =>
    Promise.resolve(
      warn(
        `talosctl and kubectl use HTTPS_PROXY, which must then allow ports 50000 and 6443, and be in access; to connect directly, add ${dns.hasName ? `${fqdn} and ` : ""}the load balancer's address to NO_PROXY`,
      ),
    ),
};
