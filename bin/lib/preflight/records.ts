import { lookup, Resolver } from "node:dns/promises";
import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { familiesOf } from "../../../constructs/config/families";
import type { OpenStack } from "../../../runtime/openstack/client";
import { some } from "../cli/format";
import type { Change } from "../cluster/change";
import { type Trouble, verdict } from "../cluster/trouble";
import type { JsonObject } from "../tofu/stack";
import type { Check, CheckContext, CloudCheck } from "./check";
import { distinct, literal, ofType } from "./wanted";

interface Zone {
  readonly id: string;
  readonly name: string;
  readonly status: string;
}
interface Recordset {
  readonly id: string;
  readonly name: string;
  readonly type: string;
  readonly records: readonly string[];
}

/** Limits of Designate. https://docs.openstack.org/api-ref/dns/#limits */
interface Limits {
  /** Minimum time to live in seconds. */
  readonly min_ttl?: number | null;
  /** Maximum number of addresses in a record set; -1 means no limit. */
  readonly max_recordset_records?: number;
  readonly max_recordset_name_length?: number;
}

const allowed = (limit = -1): number => (limit < 0 ? Infinity : limit);

const taken = (name: string, what: string, removal: string): Trouble => ({
  text: `${name} is taken: ${what}, which the state of this cluster does not have`,
  remedy: `choose another name or domain; if it is left from a deleted cluster: ${removal}; if it belongs to this one: npm run adopt`,
});

/** Checks that Designate has the zone, and that the names are free. */
export const designateCheck: CloudCheck = {
  name: "DNS",
  needed: ({ config }) => config.dns.kind === "designate",
  ask: async ({ stack, missing, config: { fqdn } }, cloud) => {
    const zones = await cloud.list<Zone>("dns", "/v2/zones", "zones");
    const [wanted = ""] = Object.values(stack.data?.["openstack_dns_zone_v2"] ?? {}).map(({ name }) => literal(name));
    const zone = zones.find(({ name }) => name === wanted);
    if (zone === undefined) {
      const there = some(zones.map(({ name }) => withoutDot(name)));
      const others = there === "" ? "" : `set dns.zone to one of ${there}, or `;
      const remedy = `${others}create it: openstack zone create --email ADDRESS ${wanted}`;
      return [{ text: `the project has no zone ${withoutDot(wanted)}`, remedy, changes: zoneOf(`${fqdn}.`, zones) }];
    }
    const records = ofType(missing, "openstack_dns_recordset_v2");
    const names = distinct(records.flatMap(({ name }) => literal(name) ?? []));
    const typesOf = (name: string) => records.filter((one) => one["name"] === name).map(({ type }) => literal(type));
    const troubles = await Promise.all([
      ...names.map((name) => nameTrouble(name, typesOf(name), zone, zones, cloud)),
      ...(records.length > 0 ? [limitTroubles(records, cloud)] : []),
    ]);
    if (zone.status === "ERROR") {
      troubles.push([
        {
          text: `zone ${wanted} is in status ERROR`,
          remedy: "ask the cloud's operator: its records are not published",
        },
      ]);
    }
    return verdict(troubles.flat(), `zone ${withoutDot(wanted)}`);
  },
};

/** Problems of new records that exceed Designate's limits; none if the cloud does not return its limits. */
async function limitTroubles(records: readonly JsonObject[], cloud: OpenStack): Promise<readonly Trouble[]> {
  const limits = await cloud.find<Limits>("dns", "/v2/limits").catch(() => undefined);
  const least = limits?.min_ttl ?? 0;
  const ttl = Math.min(...records.map((record) => Number(record["ttl"] ?? Infinity)));
  const longest = Math.max(...records.map(({ name }) => literal(name)?.length ?? 0));
  const most = Math.max(...records.map((record) => (Array.isArray(record["records"]) ? record["records"].length : 0)));
  const mostAllowed = allowed(limits?.max_recordset_records);
  const length = allowed(limits?.max_recordset_name_length);
  return [
    ...(ttl < least
      ? [
          {
            text: `a record would have a TTL of ${ttl} seconds, but Designate requires at least ${least}`,
            remedy: `set dns.ttl to ${least}`,
            changes: [{ path: ["dns", "ttl"], value: least }],
          },
        ]
      : []),
    ...(most > mostAllowed
      ? [
          {
            text: `a record would have ${most} addresses, but Designate allows ${mostAllowed}`,
            remedy: "set a loadBalancer.kind whose API has a single address",
          },
        ]
      : []),
    ...(longest > length
      ? [
          {
            text: `the name of a record would have ${longest} characters, but Designate allows ${length}`,
            remedy: "choose a shorter name or domain",
          },
        ]
      : []),
  ];
}

/** Problems of a name that gets new records of these types; one of another type may be the cluster's own. */
async function nameTrouble(
  name: string,
  types: readonly (string | undefined)[],
  zone: Zone,
  zones: readonly Zone[],
  cloud: OpenStack,
): Promise<readonly Trouble[]> {
  const closer = zones.find((one) => one.name.length > zone.name.length && `.${name}`.endsWith(`.${one.name}`));
  if (closer !== undefined) {
    const text = `${withoutDot(name)} belongs to zone ${withoutDot(closer.name)}, so Designate refuses it in ${withoutDot(zone.name)}`;
    return [{ text, remedy: `set dns.zone to ${withoutDot(closer.name)}`, changes: zoneOf(name, zones) }];
  }
  const path = `/v2/zones/${zone.id}/recordsets?name=${encodeURIComponent(name)}`;
  const found = await cloud.list<Recordset>("dns", path, "recordsets");
  return found
    .filter((record) => record.name === name && [...types, "CNAME"].includes(record.type))
    .map(({ id, type, records }) => {
      // The client refuses a name that several record sets have.
      const which = found.length > 1 ? id : name;
      return taken(
        withoutDot(name),
        `${type} ${records.join(" ")}`,
        `openstack recordset delete ${zone.name} ${which}`,
      );
    });
}

/** Changes that set the zone of a name to its closest parent zone; none if there is no such zone. */
function zoneOf(name: string, zones: readonly Zone[]): readonly Change[] {
  const [closest] = zones
    .filter((zone) => `.${name}`.endsWith(`.${zone.name}`))
    .sort((a, b) => b.name.length - a.name.length);
  return closest === undefined ? [] : [{ path: ["dns", "zone"], value: withoutDot(closest.name) }];
}

const withoutDot = (name: string) => name.replace(/\.$/, "");

const SECONDS = 5;

/** Checks that the name server for dynamic updates has the zone, and that the name is free. */
export const nameServerCheck: Check = {
  name: "DNS",
  needed: ({ config }) => config.dns.kind === "rfc2136",
  ask: async ({ config, servers, missing }: CheckContext) => {
    const { dns, fqdn } = config;
    if (dns.kind !== "rfc2136") return "";
    const troubles: Trouble[] = [];
    if (dns.keyFile !== undefined && !existsSync(dns.keyFile)) {
      const remedy = "put the TSIG key there, as tsig-keygen writes it, or correct dns.keyFile";
      troubles.push({ text: `${dns.keyFile} is not on this machine`, remedy });
    }
    const resolver = await resolverAt(dns.server);
    try {
      await resolver.resolveSoa(dns.zone);
    } catch (error) {
      const text = `${dns.server} does not answer for zone ${dns.zone}: ${(error as Error).message}`;
      return [...troubles, { text, remedy: "correct dns.server or dns.zone, or open port 53 there for this machine" }];
    }
    const isNew = serversAreNew(servers.length, missing);
    const { ipv4, ipv6 } = familiesOf(config).api;
    const found = {
      A: isNew && ipv4 ? await resolver.resolve4(fqdn).catch(() => []) : [],
      AAAA: isNew && ipv6 ? await resolver.resolve6(fqdn).catch(() => []) : [],
    };
    for (const [type, addresses] of Object.entries(found).filter(([, { length }]) => length > 0)) {
      troubles.push(taken(fqdn, `${type} ${addresses.join(" ")}`, "remove the record with nsupdate"));
    }
    return verdict(troubles, `zone ${dns.zone} at ${dns.server}`);
  },
};

/** True for a new cluster. Records of dynamic updates are not OpenStack resources; a cluster with servers has created its own. */
const serversAreNew = (servers: number, missing: CheckContext["missing"]) =>
  ofType(missing, "openstack_compute_instance_v2").length === servers;

async function resolverAt(server: string): Promise<Resolver> {
  const [host = "", port = "53"] = server.split(":");
  const address = isIP(host) === 0 ? (await lookup(host, 4)).address : host;
  const resolver = new Resolver({ timeout: SECONDS * 1000, tries: 2 });
  resolver.setServers([`${address}:${port}`]);
  return resolver;
}
