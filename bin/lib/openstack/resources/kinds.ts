import type { Json, JsonObject } from "../../tofu/stack";
import { LOOKUPS, lookUp } from "../lookups";
import { BALANCERS } from "./balancers";
import type { Cloud, Row } from "./cloud";
import { idOf, imagesOf, type Kind, named, text } from "./kind";
import { NETWORKING } from "./networking";
import { SERVERS } from "./servers";

const images: Kind["find"] = async (wanted, cloud) =>
  named(await imagesOf(cloud, { name: text(wanted, "name") ?? "" }, wanted["hidden"] === true), wanted, cloud);

const recordsets: Kind["find"] = async (wanted, cloud) => {
  const zone = text(wanted, "zone_id");
  if (zone === undefined) return [];
  const all = await cloud.list("dns", `/v2/zones/${zone}/recordsets`, "recordsets");
  return all.filter((row) => row["name"] === wanted["name"] && row["type"] === wanted["type"]);
};

/** Values of a record. */
const valuesOf = (records: Json | undefined): readonly Json[] =>
  Array.isArray(records) ? (records as readonly Json[]) : [];

/** Types of resources that an apply creates, ordered so that each can be found by an earlier one. */
export const KINDS: Readonly<Record<string, Kind>> = {
  openstack_images_image_v2: {
    what: "image",
    command: "image",
    find: images,
    // An interrupted upload is never resumed.
    progress: (row) => (row["status"] === "active" ? "ready" : "failed"),
  },
  ...NETWORKING,
  ...BALANCERS,
  openstack_dns_recordset_v2: {
    what: "record",
    command: "recordset",
    find: recordsets,
    // It has the cluster's address.
    belongs: (row, wanted) => valuesOf(wanted["records"]).some((value) => valuesOf(row["records"]).includes(value)),
    id: (row, wanted) => `${text(wanted, "zone_id") ?? ""}/${idOf(row)}`,
  },
  ...SERVERS,
};

/** Finds the IDs of data sources that resources refer to. */
export const DATA: Readonly<Record<string, (wanted: JsonObject, cloud: Cloud) => Promise<readonly Row[]>>> = {
  ...Object.fromEntries(
    LOOKUPS.map((type) => [type, (wanted: JsonObject, cloud: Cloud) => lookUp(type, wanted, cloud)]),
  ),
  openstack_dns_zone_v2: async (wanted, cloud) =>
    (await cloud.list("dns", "/v2/zones", "zones")).filter((row) => row["name"] === wanted["name"]),
};
