/** Existing resources of Neutron, found with the requests of the provider's data sources. */
import type { JsonObject } from "../tofu/stack";
import type { Cloud, Row } from "./resources/cloud";
import { listNeutron } from "./resources/networking";

/** List of each data source, and its filters by argument. */
const SOURCES: Readonly<Record<string, readonly [list: string, filters: Readonly<Record<string, string>>]>> = {
  openstack_networking_network_v2: ["networks", { network_id: "id", external: "router:external" }],
  openstack_networking_router_v2: ["routers", { router_id: "id" }],
  openstack_networking_subnet_v2: ["subnets", { subnet_id: "id", network_id: "network_id" }],
  openstack_networking_secgroup_v2: ["security_groups", { secgroup_id: "id" }],
};

/** Types of these data sources. */
export const LOOKUPS = Object.keys(SOURCES);

/** Everything that a data source with these arguments finds; the provider fails unless it is exactly one. */
export async function lookUp(type: string, desired: JsonObject, cloud: Pick<Cloud, "list">): Promise<readonly Row[]> {
  const [list = "", filters = {}] = SOURCES[type] ?? [];
  const criteria = Object.entries({ name: "name", ...filters }).flatMap(([argument, filter]) => {
    const value = desired[argument];
    return typeof value === "string" || value === true ? [[filter, String(value)] as const] : [];
  });
  const rows = await listNeutron(cloud, list, Object.fromEntries(criteria));
  // Most of Neutron's databases ignore the case, so only Neutron knows whether Public finds public.
  const toLowerCase = (value: unknown) => String(value).toLowerCase();
  // A policy may hide whether a network is external, though Neutron has filtered by it.
  const getFieldValue = (row: Row, filter: string) => row[filter] ?? (filter === "router:external" || undefined);
  return rows.filter((row) =>
    criteria.every(([filter, value]) => toLowerCase(getFieldValue(row, filter)) === toLowerCase(value)),
  );
}
