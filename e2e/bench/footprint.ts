import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { parse } from "yaml";
import type { LabProject } from "../lab/project";
import {
  getPortAddress,
  getFloatingIp,
  listGroupNames,
  type Port,
  listPorts,
  getRouterAddress,
  listRules,
} from "../support/neutron";
import { listServerGroups, listServers, readUserData } from "../support/nova";
import type { Cloud } from "../support/openstack";
import { extractNeedles } from "../lab/secrets";

/** What the cloud has for a cluster, by kind: a line each, sorted. Equal if two programs made the same. */
export type Footprint = Readonly<Record<string, readonly string[]>>;

interface Resource {
  readonly id: string;
  readonly name: string;
  readonly description?: string;
  readonly tags: readonly string[];
}

type Properties = Readonly<Record<string, unknown>>;

/**
 * What the OpenStack APIs show of the cluster, in lines that do not depend on what the cloud assigned: addresses are
 * replaced by names, and the values of secrets.yaml by their paths.
 */
export async function readFootprint(project: LabProject, secrets: string): Promise<Footprint> {
  const { cloud } = project;
  const neutron = <T = Resource>(path: string) =>
    list<T>(cloud, "network", `/v2.0/${path}?project_id=${cloud.projectId}`);
  const plain = createNormalizer(await nameAssignedAddresses(cloud), readFileSync(secrets, "utf8"));
  const tagged = ({ name, tags }: Resource, ...more: unknown[]) => [name, ...more, `tags=${tags.join(",")}`].join(" ");

  const groups = await listGroupNames(cloud);
  const allPorts = await neutron<Port & Resource & { device_owner: string }>("ports");
  const found: Record<string, string[]> = {
    networks: (await neutron("networks")).map((network) => tagged(network)),
    subnets: (await neutron<Resource & { cidr: string; dns_nameservers: string[] }>("subnets")).map((subnet) =>
      tagged(subnet, subnet.cidr, ...subnet.dns_nameservers),
    ),
    routers: (await neutron("routers")).map((router) => tagged(router)),
    "router interfaces": allPorts
      .filter(({ device_owner: owner }) => owner === "network:router_interface")
      .map(() => "interface"),
    "security groups": (await neutron("security-groups"))
      .filter(({ name }) => name !== "default")
      .map((group) => tagged(group, group.description)),
    "security group rules": await listRules(cloud),
    ports: allPorts
      .filter(({ name }) => name !== "")
      .map((port) => tagged(port, ...port.security_groups.map((id) => groups.get(id)).sort())),
    "floating IPs": (await neutron("floatingips")).map(({ description = "", tags }) =>
      [description, ...tags].join(" "),
    ),
    "server groups": Array.from(
      await listServerGroups(cloud),
      ([name, { policy, members }]) => `${name} ${policy} ${members.length}`,
    ),
    images: (await list<Resource & Properties>(cloud, "image", `/v2/images?owner=${cloud.projectId}`))
      .filter(({ tags }) => tags.length > 0) // the load balancer's was there before
      .map((image) =>
        tagged(image, image["disk_format"], image["os_version"], image["lab_machine"], image["os_hash_value"]),
      ),
    "DNS records": await listRecords(cloud),
    ...(await describeServers(project, plain)),
  };
  return Object.fromEntries(Object.entries(found).map(([kind, lines]) => [kind, lines.map(plain).sort()]));
}

async function list<T>(cloud: Cloud, service: string, path: string): Promise<readonly T[]> {
  const [items] = Object.values(await cloud.get<Record<string, unknown>>(service, path)).filter(Array.isArray);
  return (items ?? []) as T[];
}

async function listRecords(cloud: Cloud): Promise<string[]> {
  const zones = await list<Resource>(cloud, "dns", "/v2/zones");
  const all = await Promise.all(
    zones.map(({ id }) =>
      list<Resource & { type: string; ttl: number; records: string[] }>(cloud, "dns", `/v2/zones/${id}/recordsets`),
    ),
  );
  return all
    .flat()
    .filter(({ type }) => type !== "SOA" && type !== "NS")
    .map(({ name, type, ttl, records: values }) => [name, type, ttl, ...values].join(" "));
}

async function describeServers({ cloud, admin }: LabProject, plain: (text: string) => string) {
  const all = Array.from((await listServers(cloud)).values());
  const groups = new Map(
    Array.from(await listServerGroups(cloud), ([name, { members }]) => members.map((id) => [id, name] as const)).flat(),
  );
  const images = new Map((await list<Resource>(cloud, "image", "/v2/images")).map(({ id, name }) => [id, name]));
  const tags = async (id: string) => (await list<string>(cloud, "compute", `/servers/${id}/tags`)).join(",");
  const line = async ({ id, ...server }: (typeof all)[number]) =>
    [
      server.name,
      server.status,
      server.flavor.original_name,
      server.image === "" ? "a volume" : images.get(server.image.id),
      server.config_drive,
      server.key_name,
      JSON.stringify(Object.entries(server.metadata).sort()),
      groups.get(id),
      await tags(id),
    ].join(" ");
  const firstBoot = async ({ id, name }: (typeof all)[number]) => {
    const text = plain(normalizeUserData(await readUserData(admin, id)));
    return `${name} ${createHash("sha256").update(text).digest("hex").slice(0, 16)}`;
  };
  return {
    servers: await Promise.all(all.map(line)),
    "user data of servers": await Promise.all(all.map(firstBoot)),
  };
}

/** User data of a load balancer with its file as text, and with what YAML leaves to the writer made equal. */
function normalizeUserData(text: string): string {
  if (!text.startsWith("#cloud-config")) return text;
  return JSON.stringify(parse(text), (key, value: unknown) => {
    if (key === "content" && typeof value === "string") return Buffer.from(value, "base64").toString();
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort());
  });
}

/** Names of the addresses that the cloud assigned. */
async function nameAssignedAddresses(cloud: Cloud): Promise<Map<string, string>> {
  return new Map([
    ...Array.from(await listPorts(cloud), ([name, port]) => [getPortAddress(port), name] as const),
    [await getFloatingIp(cloud), "floating IP"],
    [await getRouterAddress(cloud), "router"],
  ]);
}

function createNormalizer(addresses: ReadonlyMap<string, string>, secrets: string): (text: string) => string {
  const values = extractNeedles(secrets).filter(({ what }) => !/ in base64$|^line /.test(what));
  return (text) =>
    values
      .reduce((rest, secret) => rest.replaceAll(secret.text, secret.what), text)
      .replace(/\d+(\.\d+){3}/g, (address) => addresses.get(address) ?? address);
}
