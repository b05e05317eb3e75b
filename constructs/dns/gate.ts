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
export function createDnsGate(scope: Construct, inputs: DnsGateInputs): Resource {
  const { dns, name, records, triggers, timeoutSeconds } = inputs;
  const [apiAddresses, wildcardAddresses] = [listAddresses(inputs.api), listAddresses(inputs.wildcard)];
  const wildcard = dns.wildcardDomain === undefined ? [] : [`*.${dns.wildcardDomain}`];
  const hasSeparateWildcard = wildcard.length > 0 && wildcardAddresses.join() !== apiAddresses.join();
  const wait = (names: readonly string[], addresses: readonly string[]) => {
    const awaited = dns.awaited.filter((one) => names.includes(one));
    return step(scope, "await-names", {
      names: names.map((one) => one.replace(/^\*/, "any")),
      addresses,
      hint: awaited.length === 0 ? "" : `create these DNS records yourself: ${awaited.join(" and ")} must resolve to`,
      timeoutSeconds,
    });
  };
  return new Resource(scope, "Resource", {
    triggers: {
      kind: dns.kind,
      name,
      address: apiAddresses.join(" "),
      ...triggers,
      ...(dns.wildcardDomain === undefined ? {} : { wildcard: dns.wildcardDomain }),
      ...(hasSeparateWildcard ? { wildcard_address: wildcardAddresses.join(" ") } : {}),
      ...(dns.names.length === 0 ? {} : { names: dns.names.join(" ") }),
    },
    provisioners: hasSeparateWildcard
      ? [wait([name, ...dns.names], apiAddresses), wait(wildcard, wildcardAddresses)]
      : [wait([name, ...wildcard, ...dns.names], apiAddresses)],
    dependsOn: [...records],
  });
}

const listAddresses = ({ ipv4, ipv6 }: NameAddresses): readonly string[] => [...ipv4, ...ipv6];
