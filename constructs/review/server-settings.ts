/** Settings that a running server keeps when the file changes. */
import type { ResolvedPool } from "../config/nodes";
import type { ResolvedNode } from "../config/sections/pool";
import { toText } from "./changes";
import type { Values } from "./plan";

/** Settings of a server that only a new one changes. */
export interface MadeServer {
  readonly flavor: string;
  readonly flavorId: string;
  readonly zone: string;
  /** Size of a root volume in GiB; undefined for a flavor's disk. */
  readonly rootVolumeGiB?: number;
}

/** Settings of a server, from its attributes in a state or a plan. */
export function readServerSettings(server: Values): MadeServer {
  const disk = findRootVolume(server);
  return {
    flavor: toText(server["flavor_name"]),
    flavorId: toText(server["flavor_id"]),
    zone: toText(server["availability_zone"]),
    ...(disk === undefined ? {} : { rootVolumeGiB: Number(disk["volume_size"]) }),
  };
}

/** The volume that a server boots from; undefined if it has a disk of its flavor. */
export const findRootVolume = (server: Values): Values | undefined =>
  ((server["block_device"] ?? []) as readonly Values[]).find(
    (one) => one["source_type"] !== "blank" && one["destination_type"] !== "local",
  );

/** Setting of a node, and the setting in the file; undefined if one of them has none. */
export type ComparedSetting = readonly [what: string, has: string | null | undefined, desired: string | undefined];

/** Settings that change only with a new server, with those in the file. */
export const compareSettings = (
  { flavor, flavorId, zone, rootVolumeGiB }: MadeServer,
  pool: Pick<ResolvedPool, "flavor" | "rootVolume">,
  node: Pick<ResolvedNode, "zone">,
): readonly ComparedSetting[] => [
  ["flavor", flavorId === pool.flavor ? pool.flavor : flavor, pool.flavor],
  ["zone", zone, node.zone],
  ["root disk", describeDisk(rootVolumeGiB), describeDisk(pool.rootVolume?.sizeGiB)],
];

/** Texts about the settings that differ. */
export const describeSettingDifferences = (rows: readonly ComparedSetting[]): readonly string[] =>
  rows.flatMap(([what, actual, desired]) =>
    actual && desired && actual !== desired ? [`${what} ${actual}; the file says ${desired} for new nodes`] : [],
  );

const describeDisk = (size: number | undefined) => (size === undefined ? "of the flavor" : `of ${size} GiB`);
