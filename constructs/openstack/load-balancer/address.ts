import { hasPrivateClients } from "../../config/families";
import { isIpv6, PRIVATE_ADDRESS } from "../../config/ip";
import type { ResolvedAccess } from "../../config/sections/access";
import type { IApiEndpoint } from "../../contracts";
import { stripBraces, toOperand } from "../../core/expression";

/**
 * Address at which the machine that applies reaches a port of the load balancer; may be a token.
 *
 * Many CI runners lack IPv6, so it is the IPv4 one if a client of the port can use that. A step does not try both: elsewhere, a private
 * address may be that of another machine.
 */
export function selectClientAddress(
  endpoint: IApiEndpoint,
  access: ResolvedAccess,
  list: "ssh" | "kubernetesApi",
): string {
  const {
    addresses: [ipv4 = ""],
    ipv6Addresses: [ipv6] = [],
  } = endpoint;
  if (ipv6 === undefined || !access[list].some(isIpv6)) return ipv4;
  if (access[list].every(isIpv6)) return ipv6;
  if (hasPrivateClients(access)) return ipv4;
  const [four, six] = [stripBraces(toOperand(ipv4)), stripBraces(toOperand(ipv6))];
  return `\${length(regexall("${PRIVATE_ADDRESS}", ${four})) > 0 ? ${six} : ${four}}`;
}
