import type { JsonObject } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { appendQuery, filterByName, getString, type Kind, toObjects } from "./kind";

/** Entries of a Neutron list with these values. */
export const listNeutron = (
  cloud: Pick<Cloud, "list">,
  list: string,
  filter: Readonly<Record<string, string>> = {},
): Promise<readonly Row[]> => {
  const path = `/v2.0/${list.replaceAll("_", "-")}`;
  return cloud.list("network", Object.keys(filter).length === 0 ? path : appendQuery(path, filter), list);
};

const findByName =
  (list: string): Kind["find"] =>
  async (desired, cloud) =>
    filterByName(await listNeutron(cloud, list), desired, cloud);

/** Entries of a Neutron list that belong to the project. */
export const listInProject = (cloud: Cloud, list: string) => listNeutron(cloud, list, { project_id: cloud.project });

const getFixedIps = (port: Row) => toObjects(port["fixed_ips"]);

/** Device owners of a router's interfaces. */
export const INTERFACE_OWNERS: readonly unknown[] = [
  "network:router_interface",
  "network:router_interface_distributed",
  "network:ha_router_replicated_interface",
];

async function findRouterInterfaces(desired: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const router = getString(desired, "router_id");
  const subnet = getString(desired, "subnet_id");
  if (router === undefined || subnet === undefined) return [];
  const ports = await listNeutron(cloud, "ports", { device_id: router });
  return ports
    .filter((port) => INTERFACE_OWNERS.includes(port["device_owner"]))
    .filter((port) => getFixedIps(port).some((ip) => ip["subnet_id"] === subnet));
}

async function findFloatingIps(desired: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const all = await listInProject(cloud, "floatingips");
  const port = getString(desired, "port_id");
  const onPort = all.filter((row) => port !== undefined && row["port_id"] === port);
  if (onPort.length > 0) return onPort;
  return all.filter((row) => (row["port_id"] ?? "") === "" && row["description"] === desired["description"]);
}

async function findRules(desired: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  const group = getString(desired, "security_group_id");
  if (group === undefined) return [];
  const all = await listNeutron(cloud, "security_group_rules", { security_group_id: group });
  return all.filter((row) => row["security_group_id"] === group && isRule(row, desired));
}

/** Keys that identify a rule; missing values are equal to null. */
const RULE = ["direction", "ethertype", "protocol", "remote_group_id"] as const;
const PORTS = ["port_range_min", "port_range_max"] as const;

function isRule(row: Row, desired: JsonObject): boolean {
  const isEqual = (key: string) => (row[key] ?? null) === (desired[key] ?? null);
  return (
    RULE.every(isEqual) &&
    // For ICMP, these are type and code.
    (desired["protocol"] === "icmp" || PORTS.every(isEqual)) &&
    getRemotePrefix(row) === getRemotePrefix(desired)
  );
}

/** Remote network of a rule; one with neither group nor network applies to every address. */
const getRemotePrefix = (rule: JsonObject) =>
  rule["remote_ip_prefix"] ?? (rule["ethertype"] === "IPv6" ? "::/0" : "0.0.0.0/0");

/** Types of Neutron's resources, ordered so that each can be found by an earlier one. */
export const NETWORKING: Readonly<Record<string, Kind>> = {
  openstack_networking_network_v2: {
    what: "network",
    command: "network",
    find: findByName("networks"),
    inUse: ({ subnets }) => Array.isArray(subnets) && subnets.length > 0,
  },
  openstack_networking_subnet_v2: {
    what: "subnet",
    command: "subnet",
    find: async (desired, cloud, known) =>
      (await findByName("subnets")(desired, cloud, known)).filter((row) => row["network_id"] === desired["network_id"]),
  },
  openstack_networking_router_v2: { what: "router", command: "router", find: findByName("routers") },
  openstack_networking_router_interface_v2: { what: "router interface", command: "port", find: findRouterInterfaces },
  openstack_networking_secgroup_v2: {
    what: "security group",
    command: "security group",
    find: findByName("security_groups"),
  },
  openstack_networking_secgroup_rule_v2: {
    what: "security group rule",
    command: "security group rule",
    find: findRules,
  },
  openstack_networking_port_v2: {
    what: "port",
    command: "port",
    find: async (desired, cloud) =>
      filterByName(await listInProject(cloud, "ports"), desired, cloud).filter(
        (row) => row["network_id"] === desired["network_id"],
      ),
    inUse: (row) => (row["device_owner"] ?? "") !== "",
    attributes: (row) => ({ all_fixed_ips: getFixedIps(row).map((ip) => ip["ip_address"] ?? null) }),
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
    find: findFloatingIps,
    attributes: (row) => ({ address: row["floating_ip_address"] ?? null }),
  },
  openstack_networking_floatingip_associate_v2: {
    what: "floating IP of the project",
    command: "floating ip",
    find: async ({ floating_ip: address, port_id: port }, cloud) =>
      (await listInProject(cloud, "floatingips")).filter(
        (row) => row["floating_ip_address"] === address && row["port_id"] === port,
      ),
    // It is associated with the cluster's port.
    belongs: () => true,
  },
};
