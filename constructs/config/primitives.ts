import { z } from "zod";

const LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";

/** DNS-1123 label, a valid name in Kubernetes, Talos and DNS. */
export const DNS_LABEL = new RegExp(`^${LABEL}$`);

/** DNS-1123 labels with dots between them. */
export const DNS_NAME = new RegExp(`^(${LABEL}\\.)*${LABEL}$`);

/** A DNS-1123 label: at most 63 lower-case letters, digits and inner dashes. */
export const dnsLabel = z
  .string()
  .regex(DNS_LABEL, "must be a DNS label: lower-case letters, digits and inner dashes")
  .max(63, "must be at most 63 characters");

/** A domain name of DNS-1123 labels, without a trailing dot. */
export const domainName = z
  .string()
  .regex(DNS_NAME, {
    error: "must be a lower-case domain name without a trailing dot, for example k8s.example.org",
    abort: true,
  })
  .regex(
    /(^|\.)[^.]*[a-z][^.]*$/,
    "must be a domain name, not an address; use dns.kind: none for a cluster without a name",
  )
  .max(253, "must be at most 253 characters");

const NETWORK_4 = "must be an IPv4 network in CIDR notation, for example 192.0.2.0/24";
const NETWORK_6 = "must be an IPv6 network in CIDR notation, for example 2001:db8:1::/48";
const ADDRESS_4 = "must be an IPv4 address, for example 192.0.2.10";
const ADDRESS_6 = "must be an IPv6 address, for example 2001:db8::10";

/** Kubernetes' default range of node ports: https://kubernetes.io/docs/concepts/services-networking/service/#type-nodeport */
export const NODE_PORT_RANGE = [30000, 32767] as const;

/** An IPv4 network in CIDR notation; its host bits are checked by a rule. */
export const cidr = z.cidrv4(NETWORK_4);

/** An IPv4 address. */
export const ipv4 = z.ipv4(ADDRESS_4);

/** Text of either family; the error is about the family that it looks like. */
function createDualStackSchema(title: string, patterns: readonly RegExp[], ipv4Message: string, ipv6Message: string) {
  const error = ({ input }: { readonly input?: unknown }) =>
    typeof input === "string" && input.includes(":") ? ipv6Message : ipv4Message;
  const pattern = new RegExp(patterns.map(({ source }) => source).join("|"));
  return z.string({ error }).regex(pattern, { error }).meta({ title });
}

/** An IPv4 or IPv6 network in CIDR notation; its host bits are checked by a rule. */
export const ipNetwork = createDualStackSchema(
  "IP network",
  [z.regexes.cidrv4, z.regexes.cidrv6],
  NETWORK_4,
  NETWORK_6,
);

/** An IPv4 or IPv6 address. */
export const ipAddress = createDualStackSchema("IP address", [z.regexes.ipv4, z.regexes.ipv6], ADDRESS_4, ADDRESS_6);

/** Timeout in seconds. */
export const seconds = z
  .int({ error: ({ code }) => (code === "invalid_type" ? "must be a number of seconds" : undefined) })
  .min(1)
  .max(86400)
  .meta({ title: "seconds" });

const NUMBER = "(0|[1-9]\\d{0,3})";
/** Part of a pre-release: a number without leading zeros, or an identifier with a letter or a dash. */
const PRE_PART = "(0|[1-9]\\d{0,9}|\\d{0,20}[A-Za-z-][0-9A-Za-z-]{0,40})";

/**
 * Semantic version such as v1.13.9; the leading "v" is optional in the file and always present once resolved.
 *
 * Strict, so that later code can parse it: https://semver.org
 */
export const createVersionSchema = (example: string, major = NUMBER) => {
  const error = `must be a full version, for example ${example}`;
  return z
    .string(`must be a version in quotes, for example ${example}`)
    .regex(new RegExp(`^v?${major}\\.${NUMBER}\\.${NUMBER}(-${PRE_PART}(\\.${PRE_PART}){0,5})?$`), {
      error,
      abort: true,
    });
};

/** Supported major version of Talos and Kubernetes. */
export const MAJOR_ONE = "1";

/** A version with its leading "v". */
export const addVPrefix = (written: string): string => (written.startsWith("v") ? written : `v${written}`);

/** Keys with a value, among keys that exclude each other. */
export const listDefinedKeys = <K extends string>(
  values: Readonly<Partial<Record<K, unknown>>>,
  keys: readonly K[],
): readonly K[] => keys.filter((key) => values[key] !== undefined);
