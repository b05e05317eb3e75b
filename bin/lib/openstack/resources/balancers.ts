import type { Json } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { appendQuery, filterByName, getId, type Kind, type Progress, toObjects } from "./kind";

/** A list of Octavia, restricted to this project, since administrators see all. */
const listOctavia = (cloud: Cloud, list: string): Promise<readonly Row[]> =>
  cloud.list("load-balancer", appendQuery(`/v2.0/lbaas/${list}`, { project_id: cloud.project }), list);

function getProgress({ provisioning_status: status }: Row): Progress {
  if (status === "ERROR" || status === "DELETED") return "failed";
  return typeof status === "string" && status.startsWith("PENDING") ? "unfinished" : "ready";
}

/** Parts of a load balancer are found by their parent, which belongs to the cluster. */
const belongs = () => true;

const refersTo = (references: Json | undefined, id: Json): boolean =>
  toObjects(references).some((reference) => getId(reference) === id);

/** An Octavia load balancer and its parts, ordered so that each can be found by an earlier one. */
export const BALANCERS: Readonly<Record<string, Kind>> = {
  openstack_lb_loadbalancer_v2: {
    what: "load balancer",
    command: "loadbalancer",
    find: async (desired, cloud) => filterByName(await listOctavia(cloud, "loadbalancers"), desired, cloud),
    // It has the address of the cluster's port.
    belongs: (row, desired) => row["vip_address"] === desired["vip_address"],
    progress: getProgress,
  },
  openstack_lb_listener_v2: {
    what: "listener",
    command: "loadbalancer listener",
    find: async ({ loadbalancer_id: balancer, protocol_port: port }, cloud) =>
      balancer === undefined
        ? []
        : (await listOctavia(cloud, "listeners")).filter(
            (row) => row["protocol_port"] === port && refersTo(row["loadbalancers"], balancer),
          ),
    belongs,
    attributes: (row) => ({ default_pool_id: row["default_pool_id"] ?? null }),
  },
  openstack_lb_pool_v2: {
    what: "pool of a load balancer",
    command: "loadbalancer pool",
    find: ({ listener_id: listener }, cloud, known) =>
      findPool(cloud, listener === undefined ? undefined : known.findById(listener)?.["default_pool_id"]),
    belongs,
    progress: getProgress,
  },
  openstack_lb_monitor_v2: {
    what: "health monitor",
    command: "loadbalancer healthmonitor",
    find: async ({ pool_id: id }, cloud) =>
      id === undefined ? [] : (await listOctavia(cloud, "healthmonitors")).filter((row) => refersTo(row["pools"], id)),
    belongs,
  },
  openstack_lb_members_v2: {
    what: "members of a pool",
    // All members are a single resource with the pool's ID.
    command: "loadbalancer pool",
    find: ({ pool_id: id }, cloud) => findPool(cloud, id),
    belongs,
  },
};

const findPool = async (cloud: Cloud, id: Json | undefined): Promise<readonly Row[]> =>
  id === undefined ? [] : (await listOctavia(cloud, "pools")).filter((row) => row["id"] === id);
