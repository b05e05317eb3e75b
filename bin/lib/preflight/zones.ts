import { getPoolPath, listPools } from "../../../constructs/config/nodes";
import type { Change } from "../cluster/change";
import { type CheckOutcome, toOutcome } from "../cluster/checks";
import { listZones } from "../openstack/lists";
import { type CheckContext, type CloudCheck, filterByType, getLiteral, listDesiredVolumes, sortUnique } from "./check";

/** Checks that names of the cluster file exist in the cloud; `changes` returns the corrections of a name. */
function checkNames(
  names: readonly string[],
  available: readonly string[],
  what: string,
  key: string,
  changes: (name: string) => readonly Change[] = () => [],
): CheckOutcome {
  const problems = names
    .filter((name) => !available.includes(name))
    .map((name) => ({
      text: `the cloud has no ${what} ${name}`,
      remedy: `set ${key} to one of ${available.join(", ")}, or remove it`,
      changes: changes(name),
    }));
  return toOutcome(problems, names.join(", "));
}

/** Checks the availability zones of servers. A zone may be followed by a colon and a host, which only the cloud's operators can check. */
export const computeZones: CloudCheck = {
  name: "compute zones",
  isNeeded: ({ servers }) => servers.some(({ zone }) => zone !== undefined),
  run: async ({ servers }, cloud) => {
    const names = sortUnique(servers.flatMap(({ zone }) => zone?.replace(/:.*/, "") ?? []));
    return checkNames(names, await listZones(cloud, "compute"), "available compute zone", "zones");
  },
};

/** Changes that set the zone of data volumes to the cloud's only one. */
function proposeVolumeZone(
  [zone, ...others]: readonly string[],
  { config }: CheckContext,
  missing: string,
): readonly Change[] {
  if (zone === undefined || others.length > 0) return [];
  return listPools(config).flatMap((pool) =>
    pool.volumes.flatMap((volume, i) => {
      const zones = volume.zone === undefined ? pool.nodes.map((node) => node.zone) : [volume.zone];
      return zones.includes(missing) ? [{ path: [...getPoolPath(pool), "volumes", i, "zone"], value: zone }] : [];
    }),
  );
}

const listVolumeZones = ({ desired }: CheckContext): readonly string[] =>
  sortUnique(
    filterByType(desired, "openstack_blockstorage_volume_v3").flatMap(
      (body) => getLiteral(body["availability_zone"]) ?? [],
    ),
  );

/** Checks the availability zones of data volumes, whose names differ from Nova's on many clouds. */
export const volumeZones: CloudCheck = {
  name: "volume zones",
  isNeeded: (context) => listVolumeZones(context).length > 0,
  run: async (context, cloud) => {
    const available = await listZones(cloud, "volumev3");
    const propose = (name: string) => proposeVolumeZone(available, context, name);
    return checkNames(listVolumeZones(context), available, "available volume zone", "the volume's zone", propose);
  },
};

/** Checks the volume types of data volumes and root volumes. */
export const volumeTypes: CloudCheck = {
  name: "volume types",
  isNeeded: ({ desired }) => listDesiredVolumes(desired).some(({ type }) => type !== undefined),
  run: async ({ desired }, cloud) => {
    const names = sortUnique(listDesiredVolumes(desired).flatMap(({ type }) => type ?? []));
    const types = await cloud.list<{ id: string; name: string }>("volumev3", "/types", "volume_types");
    const known = types.filter(({ id }) => names.includes(id)).map(({ id }) => id);
    return checkNames(names, [...types.map(({ name }) => name), ...known], "volume type", "the volume's type");
  },
};
