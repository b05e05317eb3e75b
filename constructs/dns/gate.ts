import type { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ResolvedDns } from "../config/sections/dns";
import type { IDnsRecords } from "../contracts";
import { step } from "../core/step";
import type { ClusterAddresses, NameAddresses } from "./kind";

/** Names that the gate waits for, and how long. */
export interface DnsGateInputs extends IDnsRecords, ClusterAddresses {
  /** Kind that creates the records; after a change of the kind, the apply waits for the names again. */
  readonly dns: ResolvedDns;
  /** The cluster's name, without a trailing dot. */
  readonly name: string;
  /** How long to wait, in seconds. */
  readonly timeoutSeconds: number;
}

/** The null_resource that waits until the names resolve to the addresses, and does nothing else. */
export function dnsGate(scope: Construct, inputs: DnsGateInputs): Resource {
  const { dns, name, records, triggers, timeoutSeconds } = inputs;
  const [ofApi, ofWildcard] = [listed(inputs.api), listed(inputs.wildcard)];
  const wildcard = dns.wildcardDomain === undefined ? [] : [`*.${dns.wildcardDomain}`];
  const isApart = wildcard.length > 0 && ofWildcard.join() !== ofApi.join();
  const wait = (names: readonly string[], addresses: readonly string[]) => {
    const awaited = dns.awaited.filter((one) => names.includes(one));
    return step(scope, "await-names", {
      names: names.map((one) => one.replace(/^\*/, "any")),
      addresses,
      hint: awaited.length === 0 ? "" : `create these DNS records yourself: ${awaited.join(" and ")} must resolve to`,
      seconds: timeoutSeconds,
    });
  };
  return new Resource(scope, "Resource", {
    triggers: {
      kind: dns.kind,
      name,
      address: ofApi.join(" "),
      ...triggers,
      ...(dns.wildcardDomain === undefined ? {} : { wildcard: dns.wildcardDomain }),
      ...(isApart ? { wildcard_address: ofWildcard.join(" ") } : {}),
      ...(dns.names.length === 0 ? {} : { names: dns.names.join(" ") }),
    },
    provisioners: isApart
      ? [wait([name, ...dns.names], ofApi), wait(wildcard, ofWildcard)]
      : [wait([name, ...wildcard, ...dns.names], ofApi)],
    dependsOn: [...records],
  });
}

const listed = ({ ipv4, ipv6 }: NameAddresses): readonly string[] => [...ipv4, ...ipv6];
