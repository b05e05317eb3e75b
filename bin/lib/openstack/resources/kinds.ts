import type { JsonObject } from "../../tofu/stack";
import { lookUp, LOOKUPS } from "../lookups";
import { BALANCERS } from "./balancers";
import type { Cloud, Row } from "./cloud";
import { filterByName, getId, getString, type Kind, listImages, toValues } from "./kind";
import { NETWORKING } from "./networking";
import { SERVERS } from "./servers";

const findImages: Kind["find"] = async (desired, cloud) =>
  filterByName(
    await listImages(cloud, { name: getString(desired, "name") ?? "" }, desired["hidden"] === true),
    desired,
    cloud,
  );

const findRecordsets: Kind["find"] = async (desired, cloud) => {
  const zone = getString(desired, "zone_id");
  if (zone === undefined) return [];
  const all = await cloud.list("dns", `/v2/zones/${zone}/recordsets`, "recordsets");
  return all.filter((row) => row["name"] === desired["name"] && row["type"] === desired["type"]);
};

/** Types of resources that an apply creates, ordered so that each can be found by an earlier one. */
export const KINDS: Readonly<Record<string, Kind>> = {
  openstack_images_image_v2: {
    what: "image",
    command: "image",
    find: findImages,
    // An interrupted upload is never resumed.
    progress: (row) => (row["status"] === "active" ? "ready" : "failed"),
  },
  ...NETWORKING,
  ...BALANCERS,
  openstack_dns_recordset_v2: {
    what: "record",
    command: "recordset",
    find: findRecordsets,
    // It has the cluster's address.
    belongs: (row, desired) => toValues(desired["records"]).some((value) => toValues(row["records"]).includes(value)),
    id: (row, desired) => `${getString(desired, "zone_id") ?? ""}/${getId(row)}`,
  },
  ...SERVERS,
};

/** Everything that a data source finds; nothing for other types than those of Neutron and zones of Designate. */
export async function findData(type: string, desired: JsonObject, cloud: Cloud): Promise<readonly Row[]> {
  if (LOOKUPS.includes(type)) return lookUp(type, desired, cloud);
  if (type !== "openstack_dns_zone_v2") return [];
  return (await cloud.list("dns", "/v2/zones", "zones")).filter((row) => row["name"] === desired["name"]);
}
