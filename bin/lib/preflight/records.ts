import { lookup, Resolver } from "node:dns/promises";
import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { resolveFamilies } from "../../../constructs/config/families";
import type { OpenStack } from "../../../runtime/openstack/client";
import { formatList } from "../cli/format";
import type { Change } from "../cluster/change";
import { type Problem, toOutcome } from "../cluster/checks";
import { toValues } from "../openstack/resources/kind";
import type { JsonObject } from "../tofu/stack";
import { type Check, type CloudCheck, filterByType, getLiteral, sortUnique } from "./check";
import { checkLargest } from "./quota";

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

const toNameTakenProblem = (name: string, what: string, removal: string): Problem => ({
  text: `${name} is taken: ${what}, which the state of this cluster does not have`,
  remedy: `choose another name or domain; if it is left from a deleted cluster: ${removal}; if it belongs to this one: npm run adopt`,
});

/** Checks that Designate has the zone, and that the names are free. */
export const designateCheck: CloudCheck = {
  name: "DNS",
  isNeeded: ({ config }) => config.dns.kind === "designate",
  run: async ({ stack, missing, config: { fqdn } }, cloud) => {
    const zones = await cloud.list<Zone>("dns", "/v2/zones", "zones");
    const [zoneName = ""] = Object.values(stack.data?.["openstack_dns_zone_v2"] ?? {}).map(({ name }) =>
      getLiteral(name),
    );
    const zone = zones.find(({ name }) => name === zoneName);
    if (zone === undefined) {
      const available = formatList(zones.map(({ name }) => stripTrailingDot(name)));
      const others = available === "" ? "" : `set dns.zone to one of ${available}, or `;
      const remedy = `${others}create it: openstack zone create --email ADDRESS ${zoneName}`;
      const text = `the project has no zone ${stripTrailingDot(zoneName)}`;
      return [{ text, remedy, changes: proposeZone(`${fqdn}.`, zones) }];
    }
    const records = filterByType(missing, "openstack_dns_recordset_v2");
    const names = sortUnique(records.flatMap(({ name }) => getLiteral(name) ?? []));
    const listTypes = (name: string) =>
      records.filter((one) => one["name"] === name).map(({ type }) => getLiteral(type));
    const problems = await Promise.all([
      ...names.map((name) => checkName(name, listTypes(name), zone, zones, cloud)),
      ...(records.length > 0 ? [checkLimits(records, cloud)] : []),
    ]);
    if (zone.status === "ERROR") {
      const remedy = "ask the cloud's operator: its records are not published";
      problems.push([{ text: `zone ${zoneName} is in status ERROR`, remedy }]);
    }
    return toOutcome(problems.flat(), `zone ${stripTrailingDot(zoneName)}`);
  },
};

/** Problems of new records that exceed Designate's limits; none if the cloud does not return its limits. */
async function checkLimits(records: readonly JsonObject[], cloud: OpenStack): Promise<readonly Problem[]> {
  const limits = await cloud.find<Limits>("dns", "/v2/limits").catch(() => undefined);
  const minTtl = limits?.min_ttl ?? 0;
  const ttl = Math.min(...records.map((record) => Number(record["ttl"] ?? Infinity)));
  const counts = records.map((record) => toValues(record["records"]).length);
  const lengths = records.map(({ name }) => getLiteral(name)?.length ?? 0);
  const ttlProblem = {
    text: `a record would have a TTL of ${ttl} seconds, but Designate requires at least ${minTtl}`,
    remedy: `set dns.ttl to ${minTtl}`,
    changes: [{ path: ["dns", "ttl"], value: minTtl }],
  };
  return [
    ...(ttl < minTtl ? [ttlProblem] : []),
    ...checkLargest(counts, limits?.max_recordset_records, (count, max) => ({
      text: `a record would have ${count} addresses, but Designate allows ${max}`,
      remedy: "set a loadBalancer.kind whose API has a single address",
    })),
    ...checkLargest(lengths, limits?.max_recordset_name_length, (length, max) => ({
      text: `the name of a record would have ${length} characters, but Designate allows ${max}`,
      remedy: "choose a shorter name or domain",
    })),
  ];
}

/** Problems of a name that gets new records of these types; one of another type may be the cluster's own. */
async function checkName(
  name: string,
  types: readonly (string | undefined)[],
  zone: Zone,
  zones: readonly Zone[],
  cloud: OpenStack,
): Promise<readonly Problem[]> {
  const closer = zones.find((one) => one.name.length > zone.name.length && `.${name}`.endsWith(`.${one.name}`));
  if (closer !== undefined) {
    const text = `${stripTrailingDot(name)} belongs to zone ${stripTrailingDot(closer.name)}, so Designate refuses it in ${stripTrailingDot(zone.name)}`;
    return [{ text, remedy: `set dns.zone to ${stripTrailingDot(closer.name)}`, changes: proposeZone(name, zones) }];
  }
  const path = `/v2/zones/${zone.id}/recordsets?name=${encodeURIComponent(name)}`;
  const found = await cloud.list<Recordset>("dns", path, "recordsets");
  return found
    .filter((record) => record.name === name && [...types, "CNAME"].includes(record.type))
    .map(({ id, type, records }) => {
      // The client refuses a name that several record sets have.
      const which = found.length > 1 ? id : name;
      const removal = `openstack recordset delete ${zone.name} ${which}`;
      return toNameTakenProblem(stripTrailingDot(name), `${type} ${records.join(" ")}`, removal);
    });
}

/** Changes that set the zone of a name to its closest parent zone; none if there is no such zone. */
function proposeZone(name: string, zones: readonly Zone[]): readonly Change[] {
  const [closest] = zones
    .filter((zone) => `.${name}`.endsWith(`.${zone.name}`))
    .sort((a, b) => b.name.length - a.name.length);
  return closest === undefined ? [] : [{ path: ["dns", "zone"], value: stripTrailingDot(closest.name) }];
}

const stripTrailingDot = (name: string) => name.replace(/\.$/, "");

const DNS_TIMEOUT = 5;

/** Checks that the name server for dynamic updates has the zone, and that the name is free. */
export const nameServerCheck: Check = {
  name: "DNS",
  isNeeded: ({ config }) => config.dns.kind === "rfc2136",
  run: async ({ config, servers, missing }) => {
    const { dns, fqdn } = config;
    if (dns.kind !== "rfc2136") return "";
    const problems: Problem[] = [];
    if (dns.keyFile !== undefined && !existsSync(dns.keyFile)) {
      const remedy = "put the TSIG key there, as tsig-keygen writes it, or correct dns.keyFile";
      problems.push({ text: `${dns.keyFile} is not on this machine`, remedy });
    }
    const resolver = await createResolver(dns.server);
    try {
      await resolver.resolveSoa(dns.zone);
    } catch (error) {
      const text = `${dns.server} does not answer for zone ${dns.zone}: ${(error as Error).message}`;
      return [...problems, { text, remedy: "correct dns.server or dns.zone, or open port 53 there for this machine" }];
    }
    // Records of dynamic updates are not OpenStack resources; a cluster with servers has created its own.
    const isNew = filterByType(missing, "openstack_compute_instance_v2").length === servers.length;
    const { ipv4, ipv6 } = resolveFamilies(config).api;
    const found = {
      A: isNew && ipv4 ? await resolver.resolve4(fqdn).catch(() => []) : [],
      AAAA: isNew && ipv6 ? await resolver.resolve6(fqdn).catch(() => []) : [],
    };
    for (const [type, addresses] of Object.entries(found).filter(([, { length }]) => length > 0)) {
      problems.push(toNameTakenProblem(fqdn, `${type} ${addresses.join(" ")}`, "remove the record with nsupdate"));
    }
    return toOutcome(problems, `zone ${dns.zone} at ${dns.server}`);
  },
};

async function createResolver(server: string): Promise<Resolver> {
  const [host = "", port = "53"] = server.split(":");
  const address = isIP(host) === 0 ? (await lookup(host, 4)).address : host;
  const resolver = new Resolver({ timeout: DNS_TIMEOUT * 1000, tries: 2 });
  resolver.setServers([`${address}:${port}`]);
  return resolver;
}
