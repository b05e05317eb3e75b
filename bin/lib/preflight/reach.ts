/** What would keep this machine from reaching the cluster. Only what surely does is a problem, and only before the first apply. */
import { isIP } from "node:net";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { getPrefixLength, isDocumentation, isIpv6, isPrivate, isWithin } from "../../../constructs/config/ip";
import { hasProxy } from "../../../runtime/http";
import { getMessage } from "../../../runtime/result";
import { formatList } from "../cli/format";
import type { Problem } from "../cluster/checks";
import { PLACEHOLDER_CIDR, thisMachine } from "../cluster/this-machine";
import {
  type Check,
  type CheckContext,
  type CloudCheck,
  isFirstApply,
  markUnchecked,
  type Outcome,
  warn,
} from "./check";

const FIND_ADDRESS = "for a cloud on the internet, curl -4 https://ifconfig.me prints its address";

const failOrWarn = (context: CheckContext, problem: Problem): Outcome =>
  isFirstApply(context) ? [problem] : warn(`${problem.text}; ${problem.remedy}`);

const getBastion = ({ loadBalancer }: ResolvedClusterConfig): string | undefined =>
  loadBalancer.kind === "haproxy" ? loadBalancer.bastion?.host : undefined;

/** True if talosctl and kubectl would use a proxy. Without a name, any address stands for that of the load balancer. */
const usesProxy = ({ dns, fqdn }: ResolvedClusterConfig): boolean =>
  ["HTTPS_PROXY", "https_proxy"].some((name) => process.env[name]) &&
  hasProxy(`https://${dns.hasName ? fqdn : "192.0.2.1"}:6443`);

/** Keys of `access` that must admit this machine; a bastion connects by SSH in its place. */
const listNeededKeys = (config: ResolvedClusterConfig) =>
  config.loadBalancer.kind === "haproxy" && getBastion(config) === undefined
    ? (["kubernetesApi", "talosApi", "ssh"] as const)
    : (["kubernetesApi", "talosApi"] as const);

/** Checks that `access` admits this machine. */
export const accessCheck: CloudCheck = {
  name: "access",
  run: async (context, cloud) => {
    const { config } = context;
    if (config.loadBalancer.kind === "external") return markUnchecked("whether your load balancer admits this machine");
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

/** Says that APIs without a floating IP need a route. */
export const routeCheck: Check = {
  name: "route",
  isNeeded: ({ config }) => findDistantNetwork(config) !== undefined,
  run: ({ config: { network } }) =>
    Promise.resolve(
      markUnchecked(
        `whether this machine has a route to ${network.cidr ?? ""}, where the APIs are without a floating IP`,
      ),
    ),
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

/** Names that public DNS never has (RFC 2606): they are left from an example, or belong to a test. */
const RESERVED_NAME = /(^|\.)(example(\.(com|net|org))?|test|invalid)$/i;

/** Result of a lookup; `onMissing` is for the answer that there is no such name. */
async function tryLookup(
  name: string,
  lookUp: (name: string) => Promise<unknown>,
  onMissing: Outcome,
): Promise<Outcome> {
  if (RESERVED_NAME.test(name))
    return markUnchecked(`whether this machine resolves ${name}, a name for examples and tests`);
  try {
    await lookUp(name);
    return `this machine resolves ${name}`;
  } catch (error) {
    const isMissing = ["ENOTFOUND", "ENODATA"].includes((error as NodeJS.ErrnoException).code ?? "");
    return isMissing ? onMissing : markUnchecked(`whether this machine resolves ${name}: ${getMessage(error)}`);
  }
}

/** Checks that this machine resolves the name of the bastion. */
export const bastionCheck: Check = {
  name: "bastion",
  isNeeded: ({ config }) => getBastion(config) !== undefined,
  run: async (context) => {
    const host = getBastion(context.config) ?? "";
    const missing = failOrWarn(context, {
      text: `this machine cannot resolve ${host}`,
      remedy: "set loadBalancer.bastion.host to its DNS name or address: the apply ignores aliases of ~/.ssh/config",
    });
    const outcome = isIP(host) === 0 ? await tryLookup(host, thisMachine.resolveName, missing) : "";
    return typeof outcome === "string" ? markUnchecked(`the login at ${host}, and that access.ssh admits it`) : outcome;
  },
};

/** Checks that this machine resolves the cluster's name, or before the first apply its zone: a resolver would cache a missing name. */
export const resolverCheck: Check = {
  name: "resolver",
  isNeeded: ({ config }) => config.dns.hasName,
  run: async (context) => {
    const { dns, fqdn } = context.config;
    if (!isFirstApply(context)) {
      const text = `this machine cannot resolve ${fqdn}; check its record, and the resolver of this machine`;
      return await tryLookup(fqdn, thisMachine.resolveName, warn(text));
    }
    if (dns.kind !== "designate" && dns.kind !== "rfc2136")
      return markUnchecked(`whether this machine will resolve ${fqdn}, which the apply waits for`);
    // /etc/hosts, or a resolver for single domains, may still know the name.
    const text = `this machine's resolver does not know the zone ${dns.zone}, and the apply waits until it has ${fqdn}; delegate the zone, or use a resolver that knows it`;
    return await tryLookup(dns.zone, thisMachine.resolveZone, warn(text));
  },
};
