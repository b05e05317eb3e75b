import { findMissingResources } from "../../tofu/resources";
import type { Json, JsonObject, Stack, State } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";
import { filterByName, getId, getString, isOurs, listImages, parseTags, toObjects } from "./kind";
import { KINDS } from "./kinds";
import { INTERFACE_OWNERS, listInProject, listNeutron } from "./networking";
import { getClusterName, listAddresses } from "./servers";

/** A resource of the cluster in OpenStack that its state lacks. */
export interface Leftover {
  /** Name of its type in messages. */
  readonly what: string;
  readonly name: string;
  readonly id: string;
  /** Time of its creation, if OpenStack records it. */
  readonly createdAt: string | undefined;
  /** False if only its name matches the cluster. */
  readonly proven: boolean;
  /** True if a server in the state uses it. */
  readonly used: boolean;
  /** True for a complete image, which takes space but is in nobody's way. */
  readonly harmless: boolean;
  /** Commands that delete it, after all earlier entries of the list. */
  readonly removal: readonly string[];
}

const IMAGE = "openstack_images_image_v2";

/** Lists all resources of a type, ordered so that they can be deleted. */
const LISTS: Readonly<Record<string, (cloud: Cloud) => Promise<readonly Row[]>>> = {
  openstack_networking_floatingip_v2: (cloud) => listInProject(cloud, "floatingips"),
  openstack_compute_instance_v2: (cloud) => cloud.list("compute", "/servers/detail", "servers"),
  openstack_networking_port_v2: (cloud) => listInProject(cloud, "ports"),
  openstack_networking_router_v2: (cloud) => listNeutron(cloud, "routers"),
  openstack_networking_subnet_v2: (cloud) => listNeutron(cloud, "subnets"),
  openstack_networking_network_v2: (cloud) => listNeutron(cloud, "networks"),
  openstack_networking_secgroup_v2: (cloud) => listNeutron(cloud, "security_groups"),
  openstack_compute_servergroup_v2: (cloud) => cloud.list("compute", "/os-server-groups", "server_groups"),
  openstack_blockstorage_volume_v3: (cloud) => cloud.list("volumev3", "/volumes/detail", "volumes"),
  [IMAGE]: (cloud) => listImages(cloud, { owner: cloud.project }, true),
};

/**
 * Resources that the state lacks, with the cluster's tag or metadata, or with a name of the stack and no tags: a killed apply
 * created them, and a later one created others.
 */
export async function findLeftovers(
  { resource = {} }: Stack,
  state: State | undefined,
  cloud: () => Promise<Cloud>,
): Promise<readonly Leftover[]> {
  const known = new Set(
    state?.resources.flatMap(({ mode, instances }) =>
      mode === "managed" ? instances.flatMap(({ attributes }) => getString(attributes, "id")?.split("/") ?? []) : [],
    ),
  );
  const found = await Promise.all(
    Object.entries(LISTS)
      .filter(([type]) => resource[type] !== undefined)
      .map(async ([type, list]) => {
        const bodies = Object.values(resource[type] ?? {});
        const names = new Set<Json | undefined>(bodies.map((body) => body["name"] ?? body["description"]));
        const tags = new Set(
          bodies.flatMap((body) => parseTags(body["tags"]).filter((tag) => tag.startsWith("cluster="))),
        );
        const clusters = new Set<Json>(
          bodies.map((body) => getClusterName(body["metadata"])).filter((name) => name !== null),
        );
        const client = await cloud();
        const unknown = (await list(client)).filter((row) => !known.has(getId(row)) && isOurs(row, client));
        const rows = type === IMAGE ? omitKeptImages(unknown, bodies, state) : unknown;
        const isProven = (row: Row) =>
          clusters.has(getClusterName(row["metadata"])) || parseTags(row["tags"]).some((tag) => tags.has(tag));
        const isNamed = (row: Row) => parseTags(row["tags"]).length === 0 && names.has(getName(row));
        return Promise.all(
          rows
            .filter((row) => isProven(row) || isNamed(row))
            .map(async (row) => ({ ...(await toLeftover(type, row, known, client)), proven: isProven(row) })),
        );
      }),
  );
  return found.flat();
}

/**
 * Omits images that may be in Glance on purpose: servers were created from them, or the stack keeps the images that it replaces.
 * An interrupted upload is useless, and so is a second copy of an image in the state.
 */
function omitKeptImages(images: readonly Row[], bodies: readonly JsonObject[], state: State | undefined): Row[] {
  const resources = state?.resources ?? [];
  const stored = JSON.stringify(resources);
  const checksums = resources
    .flatMap(({ type, instances }) => (type === IMAGE ? instances : []))
    .map(({ attributes }) => attributes["checksum"])
    .filter(Boolean);
  const keepsImages = bodies.some(({ lifecycle }) => (lifecycle as JsonObject | undefined)?.["destroy"] === false);
  const mayBeKept = (image: Row) =>
    stored.includes(JSON.stringify(getId(image))) || (keepsImages && !checksums.includes(getString(image, "checksum")));
  return images.filter((image) => isUploading(image) || !mayBeKept(image));
}

const isUploading = ({ status }: Row): boolean => status === "queued" || status === "saving";

async function toLeftover(type: string, row: Row, known: ReadonlySet<string>, cloud: Cloud) {
  const { what = type, command = "" } = KINDS[type] ?? {};
  const id = getId(row);
  const interfaces =
    type === "openstack_networking_router_v2"
      ? (await listInProject(cloud, "ports")).filter(
          (port) => port["device_id"] === id && INTERFACE_OWNERS.includes(port["device_owner"]),
        )
      : [];
  return {
    what,
    name: getString(row, "name") ?? getString(row, "description") ?? "",
    id,
    createdAt: getString(row, "created_at") ?? getString(row, "created"),
    used: known.has(getString(row, "device_id") ?? ""),
    harmless: type === IMAGE && !isUploading(row),
    removal: [
      ...interfaces.map((port) => `openstack router remove port ${id} ${getId(port)}`),
      `openstack ${command} delete ${id}`,
    ],
  };
}

/** A floating IP has no name. */
const getName = (row: Row): Json => row["name"] ?? row["description"] ?? null;

/** A server with the name of one of the cluster's, but without its port: this program has not created it. */
export interface NameConflict {
  readonly name: string;
  readonly id: string;
}

/** Consequence of a name conflict, and its remedy. */
export const NAME_CONFLICT_ADVICE =
  "an apply would create a second cluster beside them, and take none of them over; choose another name, and do not give it their secrets.yaml";

/** Existing servers with the name of one that the next apply would create. */
export async function findNameConflicts(
  stack: Stack,
  state: State | undefined,
  cloud: () => Promise<Cloud>,
): Promise<readonly NameConflict[]> {
  const desired = findMissingResources(stack, state).filter(
    ({ type, body }) =>
      type === "openstack_compute_instance_v2" && toObjects(body["network"])[0]?.["port"] !== undefined,
  );
  if (desired.length === 0) return [];
  const client = await cloud();
  const all = await client.list("compute", "/servers/detail", "servers");
  // A server without an address may still get the port.
  const servers = desired
    .flatMap(({ body }) => filterByName(all, body, client))
    .filter((row) => listAddresses(row).length > 0);
  if (servers.length === 0) return [];
  const names = new Set(Object.values(stack.resource?.["openstack_networking_port_v2"] ?? {}).map(({ name }) => name));
  const ports = (await listInProject(client, "ports")).filter(({ name }) => names.has(name));
  return servers
    .filter((row) => !ports.some((port) => port["device_id"] === getId(row)))
    .map((row) => ({ name: getString(row, "name") ?? "", id: getId(row) }));
}
