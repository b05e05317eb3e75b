import type { Json, JsonObject } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { filterByName, getId, getString, type Kind, type Progress, toObjects, toValues } from "./kind";

const listVolumes = (cloud: Cloud) => cloud.list("volumev3", "/volumes/detail", "volumes");

/** Servers on the expected port, and servers with the expected name that have no address yet. */
const findServers: Kind["find"] = async (desired, cloud, known) => {
  const port = toObjects(desired["network"])[0]?.["port"];
  const portAddresses = new Set(toValues(known.findById(port)?.["all_fixed_ips"]));
  return filterByName(await cloud.list("compute", "/servers/detail", "servers"), desired, cloud).filter((row) => {
    const own = listAddresses(row);
    return own.length === 0 || own.some((address) => portAddresses.has(address));
  });
};

/** Cluster in a server's metadata; null if it is not a node. */
export const getClusterName = (metadata: Json | undefined): Json =>
  (metadata as JsonObject | undefined)?.["cluster"] ?? null;

/** Addresses of a server, in all its networks. */
export function listAddresses({ addresses: networks = {} }: Row): readonly Json[] {
  return Object.values(networks as Readonly<Record<string, Json>>)
    .flatMap(toObjects)
    .map(({ addr }) => addr ?? null);
}

/**
 * Statuses in which the provider can read a server; it fails on all others.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/resource_openstack_compute_instance_v2.go
 */
const READABLE = ["ACTIVE", "BUILD", "MIGRATING", "PAUSED", "SHELVED", "SHELVED_OFFLOADED", "SHUTOFF"];

function getServerProgress(row: Row): Progress {
  const status = getString(row, "status") ?? "";
  if (status === "ERROR" || status === "DELETED") return "failed";
  // The owner of a server without an address is unknown.
  if (status === "BUILD" && listAddresses(row).length === 0) return "unfinished";
  return READABLE.includes(status) ? "ready" : "unfinished";
}

function getVolumeProgress(row: Row): Progress {
  const status = getString(row, "status") ?? "";
  if (status.startsWith("error")) return "failed";
  return ["available", "in-use"].includes(status) ? "ready" : "unfinished";
}

const isAttachedTo = ({ attachments }: Row, server: Json | undefined) =>
  toObjects(attachments).some((on) => on["server_id"] === server);

/** Types of servers and their parts, ordered so that each can be found by an earlier one. */
export const SERVERS: Readonly<Record<string, Kind>> = {
  openstack_compute_instance_v2: {
    what: "server",
    command: "server",
    find: findServers,
    // A server with an address was found by the cluster's port.
    belongs: (row, { metadata }) =>
      listAddresses(row).length > 0 || (getClusterName(metadata) ?? "") === getClusterName(row["metadata"]),
    progress: getServerProgress,
  },
  openstack_compute_servergroup_v2: {
    what: "server group",
    command: "server group",
    find: async (desired, cloud) =>
      filterByName(await cloud.list("compute", "/os-server-groups", "server_groups"), desired, cloud),
    inUse: ({ members }) => Array.isArray(members) && members.length > 0,
  },
  openstack_blockstorage_volume_v3: {
    what: "volume",
    command: "volume",
    find: async (desired, cloud) => filterByName(await listVolumes(cloud), desired, cloud),
    inUse: ({ attachments }) => toObjects(attachments).length > 0,
    progress: getVolumeProgress,
  },
  openstack_compute_volume_attach_v2: {
    what: "volume attachment",
    command: "volume",
    find: async (desired, cloud) =>
      (await listVolumes(cloud)).filter(
        (row) => getId(row) === desired["volume_id"] && isAttachedTo(row, desired["instance_id"]),
      ),
    id: (row, desired) => `${getString(desired, "instance_id") ?? ""}/${getId(row)}`,
  },
};
