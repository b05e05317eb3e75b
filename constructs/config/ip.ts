/** IP addresses and networks; no other file parses them. */
import { Address4, Address6 } from "ip-address";

/** Version of the Internet Protocol. */
type Family = 4 | 6;

/** Family of an address or of a network in CIDR notation. */
export const getFamily = (address: string): Family => (address.includes(":") ? 6 : 4);

/** True for a single IPv4 address without a prefix. */
export const isAddress4 = (text: string): boolean => !text.includes("/") && Address4.isValid(text);

/** True for an IPv6 address or network; false for other text, such as a token. */
export const isIpv6 = (text: string): boolean => getFamily(text) === 6 && Address6.isValid(text);

/** True for an IPv4 address or network, and for a token in its place. */
export const isIpv4 = (text: string): boolean => !isIpv6(text);

/** An address or network as Neutron and resolvers write it (RFC 5952), with its host bits. */
export const canonicalize = (text: string): string =>
  isIpv6(text) ? text.replace(/^[^/]+/, new Address6(text).correctForm()) : text;

/** Network of a single address: `/32` or `/128`; undefined for other text. */
export const toHostNetwork = (text: string): string | undefined =>
  isAddress4(text) ? `${text}/32` : isIpv6(text) && !text.includes("/") ? `${text}/128` : undefined;

/** Prefix length of a network. */
export const getPrefixLength = (cidr: string): number => parse(cidr).subnetMask;

/** Number of addresses in a network, the first and the last included. */
export const countAddresses = (cidr: string): number =>
  2 ** ((getFamily(cidr) === 4 ? 32 : 128) - getPrefixLength(cidr));

/** Network of an address with a prefix, in CIDR notation: `10.0.0.0/24` of `10.0.0.7/24`. */
export const toNetworkCidr = (cidr: string): string =>
  `${parse(cidr).startAddress().correctForm()}/${getPrefixLength(cidr)}`;

/** True if the second network contains the first; false across families. */
export const isWithin = (cidr: string, outer: string): boolean => parse(cidr).isInSubnet(parse(outer));

/** True if two networks share an address; one of them then contains the other. */
export const overlaps = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

/** Networks behind NAT: RFC 1918, RFC 6598. */
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"];

/** Addresses of these networks as a regular expression, for those that only OpenTofu knows. */
export const PRIVATE_ADDRESS =
  "^(10|172[.](1[6-9]|2[0-9]|3[01])|192[.]168|100[.](6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7]))[.]";

/** True for a private IPv4 address or network. */
export const isPrivate = (cidr: string): boolean => PRIVATE.some((network) => isWithin(cidr, network));

/** True for a network with some private IPv4 addresses. */
export const overlapsPrivate = (cidr: string): boolean => PRIVATE.some((network) => overlaps(cidr, network));

/** Networks reserved for documentation, as in the cluster file of a fresh clone: RFC 5737, RFC 3849. */
const DOCUMENTATION = ["192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32"];

/** True for a network reserved for documentation. */
export const isDocumentation = (cidr: string): boolean => DOCUMENTATION.some((network) => isWithin(cidr, network));

/** Networks that machines cannot use: they are not routed, and Talos and OpenStack use link-local addresses themselves. */
const RESERVED: Readonly<Record<string, string>> = {
  "0.0.0.0/8": "this host",
  "127.0.0.0/8": "loopback",
  "169.254.0.0/16": "link-local, metadata service",
  "224.0.0.0/3": "multicast",
};

/** Reserved networks that a network overlaps, with their purposes. */
export const findReservedNetworks = (cidr: string): readonly { readonly network: string; readonly purpose: string }[] =>
  Object.entries(RESERVED)
    .filter(([network]) => overlaps(cidr, network))
    .map(([network, purpose]) => ({ network, purpose }));

/** Router address that Neutron chooses for a new IPv4 subnet: the first host address. */
export const getRouterAddress = (cidr: string): string => formatAddress(getFirstAddress(cidr) + 1n);

/** True for a host address of an IPv4 network: neither its first nor its last address. */
export const isHostIn = (address: string, cidr: string): boolean =>
  isWithin(address, cidr) &&
  ![formatAddress(getFirstAddress(cidr)), formatAddress(getLastAddress(cidr))].includes(address);

/** Ranges of an IPv4 subnet that are left for machines, without the router and these addresses. */
export function listFreeRanges(cidr: string, addresses: readonly string[]): { start: string; end: string }[] {
  const gaps = [...new Set([getRouterAddress(cidr), ...addresses])]
    .map(getFirstAddress)
    .sort((a, b) => (a < b ? -1 : 1));
  const ends = [...gaps.map((gap) => gap - 1n), getLastAddress(cidr) - 1n];
  return [getFirstAddress(cidr), ...gaps]
    .map((gap, i) => ({ start: gap + 1n, end: ends[i] ?? gap }))
    .filter(({ start, end }) => start <= end)
    .map(({ start, end }) => ({ start: formatAddress(start), end: formatAddress(end) }));
}

const getFirstAddress = (cidr: string): bigint => new Address4(cidr).startAddress().bigInt();
const getLastAddress = (cidr: string): bigint => new Address4(cidr).endAddress().bigInt();
const formatAddress = (address: bigint): string => Address4.fromBigInt(address).correctForm();

const parse = (address: string): Address4 | Address6 =>
  getFamily(address) === 4 ? new Address4(address) : new Address6(address);
