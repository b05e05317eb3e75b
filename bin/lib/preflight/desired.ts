import type { StackResource } from "../tofu/resources";
import type { Json, JsonObject } from "../tofu/stack";

/** A root disk, or a data volume. */
export interface DesiredVolume {
  readonly sizeGiB: number;
  /** Volume type; undefined means the cloud's default. */
  readonly type: string | undefined;
}

/** Properties of a server for which a cloud may refuse it. */
export interface DesiredServer {
  readonly name: string;
  readonly flavor: string;
  /** Availability zone; undefined leaves the choice to Nova. */
  readonly zone: string | undefined;
  /** Server group, as the expression that refers to it. */
  readonly group: string | undefined;
  /** Root volume; undefined to boot from the flavor's disk. */
  readonly rootVolume: DesiredVolume | undefined;
  /** ID of the root volume's image, if the cluster file has it. */
  readonly image: string | undefined;
  /** Key in the cluster file, for example `workers.general`. */
  readonly configKey: string;
  readonly body: JsonObject;
}

const SERVER = "openstack_compute_instance_v2";
const VOLUME = "openstack_blockstorage_volume_v3";

/** A string that is known before the apply; undefined for missing values and references. */
export function getLiteral(value: Json | undefined): string | undefined {
  return typeof value === "string" && !value.includes("${") ? value : undefined;
}

/** First block of a list. */
const getFirstBlock = (value: Json | undefined): JsonObject | undefined =>
  Array.isArray(value) ? (value as readonly JsonObject[])[0] : undefined;

/** Bodies of all resources of a type. */
export const filterByType = (resources: readonly StackResource[], type: string): readonly JsonObject[] =>
  resources.filter((resource) => resource.type === type).map(({ body }) => body);

/** The servers among resources. */
export const listDesiredServers = (resources: readonly StackResource[]): readonly DesiredServer[] =>
  filterByType(resources, SERVER).map((body) => {
    const disk = getFirstBlock(body["block_device"]);
    const pool = getLiteral((body["metadata"] as JsonObject | undefined)?.["pool"]);
    return {
      name: getLiteral(body["name"]) ?? "",
      flavor: getLiteral(body["flavor_name"] ?? body["flavor_id"]) ?? "",
      zone: getLiteral(body["availability_zone"]),
      group: getFirstBlock(body["scheduler_hints"])?.["group"] as string | undefined,
      rootVolume: disk && { sizeGiB: Number(disk["volume_size"]), type: getLiteral(disk["volume_type"]) },
      image: getLiteral(disk?.["uuid"]),
      configKey: pool === undefined ? "loadBalancer" : pool === "control-plane" ? "controlPlane" : `workers.${pool}`,
      body,
    };
  });

/** The volumes among resources: data volumes, and the servers' root volumes. */
export const listDesiredVolumes = (resources: readonly StackResource[]): readonly DesiredVolume[] => [
  ...filterByType(resources, VOLUME).map((body) => ({
    sizeGiB: Number(body["size"]),
    type: getLiteral(body["volume_type"]),
  })),
  ...listDesiredServers(resources).flatMap(({ rootVolume }) => rootVolume ?? []),
];

/** Availability zones of data volumes. */
export const listVolumeZones = (resources: readonly StackResource[]): readonly string[] =>
  sortUnique(filterByType(resources, VOLUME).flatMap((body) => getLiteral(body["availability_zone"]) ?? []));

/** Distinct texts, sorted. */
export const sortUnique = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();
