/** DNS records of the cluster's names, by the kind of DNS service. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { combineKinds, defineKind } from "../kinds";
import { isInZone } from "../names";
import { dnsLabel, domainName, seconds } from "../primitives";
import { checkFileExists, resolveFilePath } from "../reader/files";
import { type Context, section, type SectionRule } from "../section";
import { NO_INVALID_IPV4, path as pathText, pathBelow } from "../texts";

/** Additional names of a cluster. */
const additionalNames = {
  wildcard: dnsLabel.optional().meta({
    description: "Label of an additional record *.<wildcard>.<name>.<domain>, for ingress. Default: none.",
  }),
  names: z.array(domainName).default([]).meta({
    description:
      "Additional names of the APIs, for example api.example.org. They are in the certificates, and the apply waits for them. Records outside of the zone are yours to create.",
  }),
};

/** Keys of the kinds whose records this program creates. */
const record = {
  ...additionalNames,
  zone: domainName.optional().meta({ description: "Zone of the records. Default: the domain of the cluster." }),
  ttl: z.int().min(1).max(86400).default(60).meta({ description: "Time to live of the records, in seconds." }),
};

/** Names of a cluster. */
interface Names {
  /** False if clients use the address of the API instead of a name. */
  readonly hasName: boolean;
  /** Domain of the wildcard record, `<wildcard>.<fqdn>`; undefined without one. */
  readonly wildcardDomain: string | undefined;
  /** Names of the APIs in addition to `<fqdn>`. */
  readonly names: readonly string[];
  /** Names of the records that this program creates: first the cluster's, then the wildcard. */
  readonly made: readonly string[];
  /** Names of the records that are created outside this program. */
  readonly awaited: readonly string[];
}

const NO_NAMES: Names = { hasName: false, wildcardDomain: undefined, names: [], made: [], awaited: [] };

/** Names in the file; this program creates the records of those in its zone. */
function resolveNames(
  { wildcard, names }: { readonly wildcard?: string | undefined; readonly names: readonly string[] },
  { fqdn }: Context,
  zone?: string,
): Names {
  const wildcardDomain = wildcard === undefined ? undefined : `${wildcard}.${fqdn}`;
  const all = [fqdn, ...(wildcardDomain === undefined ? [] : [`*.${wildcardDomain}`]), ...names];
  const isManaged = (name: string) => zone !== undefined && isInZone(name, zone);
  return {
    hasName: true,
    wildcardDomain,
    names,
    made: all.filter(isManaged),
    awaited: all.filter((name) => !isManaged(name)),
  };
}

/** Records in a zone, by default the domain of the cluster. */
const resolveZoneRecords = <W extends Parameters<typeof resolveNames>[0] & { readonly zone?: string | undefined }>(
  { wildcard, names, zone: written, ...rest }: W,
  context: Context,
) => {
  const zone = written ?? context.domain;
  return { ...rest, zone, ...resolveNames({ wildcard, names }, context, zone) };
};

const designate = defineKind(
  z.strictObject({
    kind: z.literal("designate").meta({ description: "OpenStack's own DNS service." }),
    ...record,
  }),
  (written, context: Context) => {
    const resolved = resolveZoneRecords(written, context);
    return { ...resolved, summary: `Designate, zone ${resolved.zone}` };
  },
);

const rfc2136 = defineKind(
  z.strictObject({
    kind: z.literal("rfc2136").meta({ description: "Dynamic updates by nsupdate, for BIND, Knot and PowerDNS." }),
    ...record,
    server: z
      .string()
      .max(259, "must have at most 259 characters")
      .meta({ description: "Name server for the updates, host or host:port." }),
    keyFile: pathText.optional().meta({
      description: "TSIG key file as tsig-keygen writes it, read by the apply only.",
    }),
  }),
  ({ keyFile, ...written }, context: Context) => {
    const resolved = resolveZoneRecords(written, context);
    return {
      ...resolved,
      keyFile: keyFile && context.path(keyFile),
      summary: `nsupdate to ${resolved.server}, zone ${resolved.zone}`,
    };
  },
);

const command = defineKind(
  z.strictObject({
    kind: z.literal("command").meta({ description: "Your own program, for all other services." }),
    ...record,
    script: pathBelow.meta({
      description:
        "The program, in the directory of this file or below. The apply runs it for each record, as docs/dns.md describes.",
    }),
    callSeconds: seconds.default(60).meta({ description: "Time limit for one record, in seconds." }),
  }),
  (written, context: Context) => {
    const resolved = resolveZoneRecords(written, context);
    return {
      ...resolved,
      directory: context.path("."),
      summary: `${resolved.script} on the machine that applies, zone ${resolved.zone}`,
    };
  },
);

const external = defineKind(
  z.strictObject({
    kind: z.literal("external").meta({ description: "You create the records; the apply waits for them." }),
    ...additionalNames,
  }),
  (written, context: Context) => ({
    kind: written.kind,
    ...resolveNames(written, context),
    summary: "external records",
  }),
);

const none = defineKind(
  z.strictObject({
    kind: z.literal("none").meta({ description: "No name: clients use the address of the load balancer." }),
  }),
  (written) => ({ ...written, ...NO_NAMES, summary: "no name" }),
);

const kinds = combineKinds({ designate, rfc2136, command, external, none });

/** DNS records of the cluster's names, by `kind`; `summary` is for the synth's output. */
export type ResolvedDns = Immutable<ReturnType<typeof kinds.resolve>>;

/** `host` or `host:port` for nsupdate. */
const HOST_PORT = /^(?<host>[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?)(:(?<port>\d{1,5}))?$/;

const dnsServer: SectionRule<unknown, ResolvedDns> = {
  id: "dns-server",
  *check(resolved) {
    if (resolved.kind !== "rfc2136") return;
    const { host = "1.", port = "53" } = HOST_PORT.exec(resolved.server)?.groups ?? {};
    if (!NO_INVALID_IPV4.test(host) || Number(port) < 1 || Number(port) > 65535) {
      yield {
        path: ["server"],
        message: `must be host or host:port, for example ns1.example.org:53; got ${JSON.stringify(resolved.server)}`,
      };
    }
  },
};

const dnsScript: SectionRule<unknown, ResolvedDns> = {
  id: "dns-script",
  *check(resolved) {
    if (resolved.kind !== "command") return;
    const missing = checkFileExists(resolveFilePath(resolved.directory, resolved.script));
    if (missing !== undefined) {
      yield { path: ["script"], message: `${missing}; paths are relative to the cluster file` };
    }
  },
};

/** DNS records of the cluster's names. */
export const dns = section({
  schema: kinds.schema.meta({
    id: "Dns",
    description: "DNS records of the cluster's name.",
  }),
  resolve: kinds.resolve,
  rules: [dnsServer, dnsScript],
});
