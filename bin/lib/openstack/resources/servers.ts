import type { Json, JsonObject } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { idOf, type Kind, named, objects, type Progress, text } from "./kind";

const volumes = (cloud: Cloud) => cloud.list("volumev3", "/volumes/detail", "volumes");

/** Servers on the expected port, and servers with the expected name that have no address yet. */
const servers: Kind["find"] = async (wanted, cloud, known) => {
  const port = objects(wanted["network"])[0]?.["port"];
  const addresses = known.byId(port)?.["all_fixed_ips"];
  const ofPort = new Set(Array.isArray(addresses) ? (addresses as readonly Json[]) : []);
  return named(await cloud.list("compute", "/servers/detail", "servers"), wanted, cloud).filter((row) => {
    const own = addressesOf(row);
    return own.length === 0 || own.some((address) => ofPort.has(address));
  });
};

/** Cluster in a server's metadata; null if it is not a node. */
export const clusterOf = (metadata: Json | undefined): Json =>
  (metadata as JsonObject | undefined)?.["cluster"] ?? null;

/** Addresses of a server, in all its networks. */
export function addressesOf({ addresses: networks = {} }: Row): readonly Json[] {
  return Object.values(networks as Readonly<Record<string, Json>>)
    .flatMap(objects)
    .map(({ addr }) => addr ?? null);
}

/**
 * Statuses in which the provider can read a server; it fails on all others.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v3.4.0/openstack/resource_openstack_compute_instance_v2.go
 */
const READABLE = ["ACTIVE", "BUILD", "MIGRATING", "PAUSED", "SHELVED", "SHELVED_OFFLOADED", "SHUTOFF"];

function progressOfServer(row: Row): Progress {
  const status = text(row, "status") ?? "";
  if (status === "ERROR" || status === "DELETED") return "failed";
  // The owner of a server without an address is unknown.
  if (status === "BUILD" && addressesOf(row).length === 0) return "unfinished";
  return READABLE.includes(status) ? "ready" : "unfinished";
}

function progressOfVolume(row: Row): Progress {
  const status = text(row, "status") ?? "";
  if (status.startsWith("error")) return "failed";
  return ["available", "in-use"].includes(status) ? "ready" : "unfinished";
}

const isAttachedTo = ({ attachments }: Row, server: Json | undefined) =>
  objects(attachments).some((on) => on["server_id"] === server);

/** Types of servers and their parts, ordered so that each can be found by an earlier one. */
export const SERVERS: Readonly<Record<string, Kind>> = {
  openstack_compute_instance_v2: {
    what: "server",
    command: "server",
    find: servers,
    // A server with an address was found by the cluster's port.
    belongs: (row, { metadata }) =>
      addressesOf(row).length > 0 || (clusterOf(metadata) ?? "") === clusterOf(row["metadata"]),
    progress: progressOfServer,
  },
  openstack_compute_servergroup_v2: {
    what: "server group",
    command: "server group",
    find: async (wanted, cloud) =>
      named(await cloud.list("compute", "/os-server-groups", "server_groups"), wanted, cloud),
    inUse: ({ members }) => Array.isArray(members) && members.length > 0,
  },
  openstack_blockstorage_volume_v3: {
    what: "volume",
    command: "volume",
    find: async (wanted, cloud) => named(await volumes(cloud), wanted, cloud),
    inUse: ({ attachments }) => objects(attachments).length > 0,
    progress: progressOfVolume,
  },
  openstack_compute_volume_attach_v2: {
    what: "volume attachment",
    command: "volume",
    find: async (wanted, cloud) =>
      (await volumes(cloud)).filter(
        (row) => idOf(row) === wanted["volume_id"] && isAttachedTo(row, wanted["instance_id"]),
      ),
    id: (row, wanted) => `${text(wanted, "instance_id") ?? ""}/${idOf(row)}`,
  },
};
