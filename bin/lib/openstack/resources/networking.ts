import type { JsonObject } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { filtered, type Kind, named, objects, text } from "./kind";

/** Entries of a Neutron list with these values. */
export const neutron = (
  cloud: Pick<Cloud, "list">,
  list: string,
  filter: Readonly<Record<string, string>> = {},
): Promise<readonly Row[]> => {
  const path = `/v2.0/${list.replaceAll("_", "-")}`;
  return cloud.list("network", Object.keys(filter).length === 0 ? path : filtered(path, filter), list);
};

const byName =
  (list: string): Kind["find"] =>
  async (wanted, cloud) =>
    named(await neutron(cloud, list), wanted, cloud);

const ofProject = (cloud: Cloud, list: string) => neutron(cloud, list, { project_id: cloud.project });

const fixedIps = (port: Row) => objects(port["fixed_ips"]);

/** Device owners of a router's interfaces. */
export const INTERFACE_OWNERS: readonly unknown[] = [
  "network:router_interface",
  "network:router_interface_distributed",
  "network:ha_router_replicated_interface",
];

async function routerInterfaces(wanted: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const router = text(wanted, "router_id");
  const subnet = text(wanted, "subnet_id");
  if (router === undefined || subnet === undefined) return [];
  const ports = await neutron(cloud, "ports", { device_id: router });
  return ports
    .filter((port) => INTERFACE_OWNERS.includes(port["device_owner"]))
    .filter((port) => fixedIps(port).some((ip) => ip["subnet_id"] === subnet));
}

async function floatingIps(wanted: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const all = await ofProject(cloud, "floatingips");
  const port = text(wanted, "port_id");
  const onPort = all.filter((row) => port !== undefined && row["port_id"] === port);
  if (onPort.length > 0) return onPort;
  return all.filter((row) => (row["port_id"] ?? "") === "" && row["description"] === wanted["description"]);
}

async function rules(wanted: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const group = text(wanted, "security_group_id");
  if (group === undefined) return [];
  const all = await neutron(cloud, "security_group_rules", { security_group_id: group });
  return all.filter((row) => row["security_group_id"] === group && isRule(row, wanted));
}

/** Keys that identify a rule; missing values are equal to null. */
const RULE = ["direction", "ethertype", "protocol", "remote_group_id"] as const;
const PORTS = ["port_range_min", "port_range_max"] as const;

function isRule(row: Row, wanted: JsonObject): boolean {
  const alike = (key: string) => (row[key] ?? null) === (wanted[key] ?? null);
  return (
    RULE.every(alike) &&
    // For ICMP, these are type and code.
    (wanted["protocol"] === "icmp" || PORTS.every(alike)) &&
    remoteOf(row) === remoteOf(wanted)
  );
}

/** Remote network of a rule; one with neither group nor network applies to every address. */
const remoteOf = (rule: JsonObject) =>
  rule["remote_ip_prefix"] ?? (rule["ethertype"] === "IPv6" ? "::/0" : "0.0.0.0/0");

/** Types of Neutron's resources, ordered so that each can be found by an earlier one. */
export const NETWORKING: Readonly<Record<string, Kind>> = {
  openstack_networking_network_v2: {
    what: "network",
    command: "network",
    find: byName("networks"),
    inUse: ({ subnets }) => Array.isArray(subnets) && subnets.length > 0,
  },
  openstack_networking_subnet_v2: {
    what: "subnet",
    command: "subnet",
    find: async (wanted, cloud, known) =>
      (await byName("subnets")(wanted, cloud, known)).filter((row) => row["network_id"] === wanted["network_id"]),
  },
  openstack_networking_router_v2: { what: "router", command: "router", find: byName("routers") },
  openstack_networking_router_interface_v2: { what: "router interface", command: "port", find: routerInterfaces },
  openstack_networking_secgroup_v2: {
    what: "security group",
    command: "security group",
    find: byName("security_groups"),
  },
  openstack_networking_secgroup_rule_v2: {
    what: "security group rule",
    command: "security group rule",
    find: rules,
  },
  openstack_networking_port_v2: {
    what: "port",
    command: "port",
    find: async (wanted, cloud) =>
      named(await ofProject(cloud, "ports"), wanted, cloud).filter((row) => row["network_id"] === wanted["network_id"]),
    inUse: (row) => (row["device_owner"] ?? "") !== "",
    attributes: (row) => ({ all_fixed_ips: fixedIps(row).map((ip) => ip["ip_address"] ?? null) }),
  },
  openstack_networking_port_secgroup_associate_v2: {
    what: "security groups of a port",
    command: "port",
    // Not a separate resource in OpenStack; setting the same groups again changes nothing.
    find: () => Promise.resolve([]),
  },
  openstack_networking_floatingip_v2: {
    what: "floating IP",
    command: "floating ip",
    find: floatingIps,
    attributes: (row) => ({ address: row["floating_ip_address"] ?? null }),
  },
  openstack_networking_floatingip_associate_v2: {
    what: "floating IP of the project",
    command: "floating ip",
    find: async ({ floating_ip: address, port_id: port }, cloud) =>
      (await ofProject(cloud, "floatingips")).filter(
        (row) => row["floating_ip_address"] === address && row["port_id"] === port,
      ),
    // It is associated with the cluster's port.
    belongs: () => true,
  },
};
