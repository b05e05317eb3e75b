import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { Families, NameFamilies } from "../config/families";
import { canonicalize, isIpv4, isIpv6 } from "../config/ip";
import type { ResolvedDns } from "../config/sections/dns";
import type { IApiEndpoint, IDnsRecords, KnownResources } from "../contracts";
import { step } from "../core/step";
import { command } from "./command";
import { designate } from "./designate";
import { buildRecords, type ClusterAddresses, type DnsKind, type NameAddresses } from "./kind";
import { rfc2136 } from "./rfc2136";

/** With `external`, users create the records, which the gate prints; with `none`, clients use the address of the API. */
const createNoRecords = (): IDnsRecords => ({ records: [] });

/** Kinds of DNS; the compiler reports a kind of the cluster file that is missing here. */
const KINDS = { designate, rfc2136, command, external: createNoRecords, none: createNoRecords } satisfies {
  readonly [K in ResolvedDns["kind"]]: DnsKind<Extract<ResolvedDns, { kind: K }>>;
};

export interface ClusterDnsProps {
  /** DNS settings of the cluster. */
  readonly dns: ResolvedDns;
  /** The cluster's name, without a trailing dot. */
  readonly name: string;
  /** Addresses of the API. */
  readonly endpoint: IApiEndpoint;
  /**
   * Families of the addresses that the names get.
   *
   * @default - all that the endpoint has
   */
  readonly families?: NameFamilies;
  /** How long to wait for the names to resolve, in seconds. */
  readonly timeoutSeconds: number;
}

/** Names of a cluster's API, with their records and a wait until they resolve; without a name, its address. */
export class ClusterDns extends Construct {
  /** Host of the API for clients: the cluster's name, or its address. May be a token. */
  public readonly host: string;
  /** Host of the API for nodes: the cluster's name, or its address within their network. May be a token. */
  public readonly nodeHost: string;
  /** Addresses of `nodeHost`, which nodes get as static hosts; none if it is an address. */
  public readonly nodeAddresses: readonly string[];
  /** All names and addresses of the API, for its certificates. */
  public readonly certificateNames: readonly string[];
  /** Resources of the records. */
  public readonly records: readonly ITerraformDependable[];
  /** Done when the names resolve. */
  public readonly done: readonly ITerraformDependable[];
  public readonly known: KnownResources;

  public constructor(scope: Construct, id: string, props: ClusterDnsProps) {
    super(scope, id);
    const { dns, name, endpoint, families } = props;
    const { addresses } = endpoint;
    const clusterAddresses = {
      api: selectAddresses(endpoint, families?.api),
      wildcard: selectAddresses(endpoint, families?.wildcard),
    };
    // The table has the settings type of each kind, but TypeScript loses it in a look-up.
    const createRecords = KINDS[dns.kind] as DnsKind<ResolvedDns>;
    const created = createRecords(this, dns, buildRecords(dns, clusterAddresses));
    const gate = dns.hasName ? createGate(this, props, clusterAddresses, created) : undefined;
    this.host = dns.hasName ? name : (addresses[0] ?? "");
    const { nodeAddress, otherNodeAddresses = [] } = endpoint;
    this.nodeHost = dns.hasName ? name : nodeAddress;
    this.nodeAddresses = dns.hasName ? [nodeAddress, ...otherNodeAddresses] : [];
    this.certificateNames = [...new Set([...addresses, this.nodeHost, ...dns.names])];
    this.records = created.records;
    this.done = gate === undefined ? [] : [gate];
    this.known = gate === undefined ? {} : { a_records: gate };
  }
}

/** Addresses of an endpoint in these families. `DnsName` has always taken literal IPv6 addresses among the others. */
const selectAddresses = (
  { addresses, ipv6Addresses = [] }: IApiEndpoint,
  { ipv4, ipv6 }: Families = { ipv4: true, ipv6: true },
): NameAddresses => ({
  ipv4: ipv4 ? addresses.filter(isIpv4) : [],
  ipv6: ipv6 ? [...addresses.filter(isIpv6), ...ipv6Addresses.map(canonicalize)] : [],
});

/** The null_resource that waits until the names resolve to the addresses, and does nothing else. */
function createGate(
  scope: Construct,
  { dns, name, timeoutSeconds }: ClusterDnsProps,
  clusterAddresses: ClusterAddresses,
  { records, triggers }: IDnsRecords,
): Resource {
  const apiAddresses = listAddresses(clusterAddresses.api);
  const wildcardAddresses = listAddresses(clusterAddresses.wildcard);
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
