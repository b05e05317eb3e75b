import type { Json, JsonObject } from "../../tofu/stack";
import type { Cloud, Row } from "./cloud";

/** Progress of a resource that OpenStack creates asynchronously. */
export type Progress = "ready" | "unfinished" | "failed";

/** Known attributes of the cluster's resources. */
export interface Attributes {
  /** Attributes of the resource with this ID. */
  readonly findById: (id: Json | undefined) => JsonObject | undefined;
}

/** Describes how resources of a type are found in a cloud. */
export interface Kind {
  /** Name in messages. */
  readonly what: string;
  /** Name in the openstack command, to delete it by hand. */
  readonly command: string;
  /** Finds candidates for a resource; none while an identifying attribute is unknown. */
  readonly find: (desired: JsonObject, cloud: Cloud, known: Attributes) => Promise<readonly Row[]>;
  /**
   * ID in the state.
   *
   * @default - the ID in OpenStack
   */
  readonly id?: (row: Row, desired: JsonObject) => string;
  /**
   * Progress of its creation.
   *
   * @default - ready, for types that are created at once
   */
  readonly progress?: (row: Row) => Progress;
  /**
   * True if it is in use, which distinguishes two resources of the same name if the state is lost.
   *
   * @default - unknown
   */
  readonly inUse?: (row: Row) => boolean;
  /**
   * True if it belongs to the cluster by another property than a tag or an ID.
   *
   * @default - there is no such property
   */
  readonly belongs?: (row: Row, desired: JsonObject) => boolean;
  /**
   * Attributes besides the ID that other resources refer to.
   *
   * @default - none
   */
  readonly attributes?: (row: Row) => JsonObject;
}

/** String value of a key; undefined for other types. */
export function getString(row: JsonObject, key: string): string | undefined {
  const value = row[key];
  return typeof value === "string" ? value : undefined;
}

/** ID of an entry. */
export const getId = (row: Row): string => getString(row, "id") ?? "";

/** Items of a list; empty for other types. */
export const toValues = (value: Json | undefined): readonly Json[] =>
  Array.isArray(value) ? (value as readonly Json[]) : [];

/** Tags of a resource in OpenStack or in the stack. */
export const parseTags = (tags: Json | undefined): readonly string[] =>
  toValues(tags).filter((tag) => typeof tag === "string");

/** Mappings in a list; empty for other types. */
export const toObjects = (value: Json | undefined): readonly JsonObject[] => toValues(value) as readonly JsonObject[];

/** The project's own rows with the name of a resource. */
export const filterByName = (rows: readonly Row[], desired: JsonObject, cloud: Cloud): readonly Row[] =>
  rows.filter((row) => row["name"] === desired["name"] && isOurs(row, cloud));

/** Lists also contain resources shared by other projects, and all projects' for administrators. Only Glance calls the project "owner". */
export const isOurs = (row: Row, { project }: Cloud): boolean => {
  const owner = getString(row, "project_id") ?? getString(row, "tenant_id") ?? getString(row, "owner");
  return owner === undefined || owner === project;
};

/** A path with the filters of its list. */
export const appendQuery = (path: string, filter: Readonly<Record<string, string>>): string =>
  `${path}?${new URLSearchParams(filter).toString()}`;

/** Images that match a filter, optionally with the hidden ones, which Glance lists only on their own. */
export async function listImages(
  cloud: Cloud,
  filter: Readonly<Record<string, string>>,
  withHidden: boolean,
): Promise<readonly Row[]> {
  const lists = [filter, ...(withHidden ? [{ ...filter, os_hidden: "true" }] : [])].map((one) =>
    cloud.list("image", appendQuery("/v2/images", one), "images"),
  );
  return [...new Map((await Promise.all(lists)).flat().map((row) => [getId(row), row])).values()];
}
