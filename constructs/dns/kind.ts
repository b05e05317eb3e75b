import type { Construct } from "constructs";
import type { ResolvedDns } from "../config/sections/dns";
import type { IDnsRecords } from "../contracts";

/** DNS record of this program: all addresses of one type for a name. */
export interface DnsRecord {
  /** Part of its resource's address in the state. */
  readonly id: string;
  /** Without a trailing dot; a wildcard begins with `*.`. */
  readonly name: string;
  readonly type: "A" | "AAAA";
  /** At least one; may be tokens. */
  readonly addresses: readonly string[];
}

/**
 * Implementation of a kind of DNS, in its own file and listed in the index.
 *
 * It creates the records in this scope, and deletes them when they leave the file or the cluster is destroyed; the gate
 * waits for them.
 */
export type DnsKind<Settings> = (scope: Construct, settings: Settings, records: readonly DnsRecord[]) => IDnsRecords;

/** Addresses of a name by family; may be tokens. */
export interface NameAddresses {
  readonly ipv4: readonly string[];
  readonly ipv6: readonly string[];
}

/** Addresses of the names of the APIs, and of the wildcard. */
export type ClusterAddresses = Readonly<Record<"api" | "wildcard", NameAddresses>>;

/** Records that this program creates for a cluster with these addresses. */
export function buildRecords({ made }: Pick<ResolvedDns, "made">, { api, wildcard }: ClusterAddresses): DnsRecord[] {
  return made
    .flatMap((name, index): DnsRecord[] => {
      const id = index === 0 ? "record" : name.startsWith("*.") ? "wildcard" : `name-${name}`;
      const { ipv4, ipv6 } = id === "wildcard" ? wildcard : api;
      return [
        { id, name, type: "A", addresses: ipv4 },
        { id: `ipv6-${id}`, name, type: "AAAA", addresses: ipv6 },
      ];
    })
    .filter((record) => record.addresses.length > 0);
}
