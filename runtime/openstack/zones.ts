import type { Cluster } from "../cluster/cluster";
import type { KubernetesObject } from "../cluster/kubernetes";
import { listInstalledClasses, type StorageClass } from "../cluster/storage-classes";
import { VOLUME_ZONE } from "../common/labels";
import { log } from "../log";
import { Failure } from "../result";
import { listOrFail } from "../wait";
import type { OpenStack } from "./client";

interface Zones {
  readonly availabilityZoneInfo: readonly { readonly zoneName: string }[];
}

interface Server {
  readonly name: string;
  readonly "OS-EXT-AZ:availability_zone"?: string;
}

interface PersistentVolume extends KubernetesObject {
  readonly spec: { readonly nodeAffinity?: unknown };
}

/** A StorageClass, with its zone in Cinder. */
interface ZonedClass {
  readonly name: string;
  readonly zone?: string | undefined;
}

const PAIR_REMEDY = "give each class of cloudProvider.volumes its zone and nodeZones";

/** Zones of nodes that volumes cannot follow. The driver reads the zone from a label, which not every name fits in. */
const findZonesWithoutCinder = (nodeZones: readonly string[], cinderZones: readonly string[]): readonly string[] =>
  nodeZones.filter((zone) => !/^[\w.-]{1,63}$/.test(zone) || !cinderZones.includes(zone));

const filterOutsideZones = (classes: readonly ZonedClass[], zones: readonly string[]): readonly ZonedClass[] =>
  classes.filter(({ zone }) => zone !== undefined && !zones.includes(zone));

/** A class whose volumes no pod could use. */
interface UnusableClass extends ZonedClass {
  readonly text: string;
  readonly remedy: string;
}

/** Classes without `nodeZones` whose volumes would be bound to a zone that has no node, and that no pool names. */
export const findStrandedClasses = (
  classes: readonly ZonedClass[],
  nodeZones: readonly string[],
  poolZones: readonly string[],
  cinderZones: readonly string[],
): readonly UnusableClass[] =>
  nodeZones.length < 2 || findZonesWithoutCinder(nodeZones, cinderZones).length > 0
    ? []
    : filterOutsideZones(classes, [...nodeZones, ...poolZones]).map(({ name, zone = "" }) => ({
        name,
        zone,
        text: `no pod could use a volume of the StorageClass ${name}, since volumes follow zones and no node is in ${zone}`,
        remedy: `remove its zone, or ${PAIR_REMEDY}, such as [${nodeZones.join(", ")}] if all nodes can attach its volumes`,
      }));

const listZones = async (cloud: OpenStack, service: string): Promise<readonly string[]> =>
  (await cloud.get<Zones>(service, "/os-availability-zone")).availabilityZoneInfo.map(({ zoneName }) => zoneName);

/** Refuses useless classes, but only warns of those that are installed already, or whose zone is among the `possible` ones. */
async function refuseUnusableClasses(
  cluster: Cluster,
  objects: readonly StorageClass[],
  unusable: readonly UnusableClass[],
  possible: readonly string[] = [],
): Promise<void> {
  const installed = unusable.length === 0 ? [] : await listInstalledClasses(cluster, objects);
  for (const { name, zone = "", text, remedy } of unusable) {
    if (!installed.includes(name) && !possible.includes(zone))
      throw new Failure(`${text}: ${remedy}, then apply again`);
    log.info(`warning: ${text}: ${remedy}`);
  }
}

/**
 * Settings of Cinder CSI about zones. With `topology`, a volume is bound to its zone in Cinder, or with `ignoresVolumeZone` to the zones
 * of nodes. The topology stays on while volumes ask for nodes with the driver's label of their zone.
 *
 * @param isPaired - true if the classes say which nodes can attach their volumes
 * @param poolZones - zones that pools name; an empty text stands for Nova's choice
 */
export async function resolveVolumeTopology(
  cloud: OpenStack,
  cluster: Cluster,
  objects: readonly StorageClass[],
  isPaired: boolean,
  poolZones: readonly string[] = [],
): Promise<{ readonly topology: boolean; readonly ignoresVolumeZone: boolean }> {
  const { nodes, kubernetes } = cluster;
  const all = objects.map(({ metadata: { name }, parameters }) => ({ name, zone: parameters?.availability }));
  const cinderZones = await listZones(cloud, "volumev3");
  const lacking = filterOutsideZones(all, cinderZones).map(({ name, zone = "" }) => ({
    name,
    text: `Cinder has no zone ${zone}`,
    remedy: `set cloudProvider.volumes.classes.${name}.zone to one of ${cinderZones.join(", ")}`,
  }));
  await refuseUnusableClasses(cluster, objects, lacking);
  if (isPaired) return { topology: true, ignoresVolumeZone: true };
  const classes = all.filter(({ zone = "" }) => cinderZones.includes(zone));
  const names = new Set(nodes.map(({ name }) => name));
  const servers = (await cloud.list<Server>("compute", "/servers/detail", "servers")).filter(({ name }) =>
    names.has(name),
  );
  const nodeZones = [...new Set(servers.map((one) => one["OS-EXT-AZ:availability_zone"] ?? ""))].sort();
  const stranded = findStrandedClasses(classes, nodeZones, poolZones, cinderZones);
  const possible = stranded.length > 0 && poolZones.includes("") ? await listZones(cloud, "compute") : [];
  await refuseUnusableClasses(cluster, objects, stranded, possible);
  const missing = findZonesWithoutCinder(nodeZones, cinderZones);
  // If all nodes share a zone, the other classes are bound to that one either way.
  const ignoresVolumeZone =
    nodeZones.length < 2 && filterOutsideZones(classes, [...nodeZones, ...poolZones]).length > 0;
  if (missing.length === 0) return { topology: true, ignoresVolumeZone };
  const volumes = await listOrFail("the volumes of the cluster", () =>
    kubernetes.list<PersistentVolume>(["persistentvolumes"]),
  );
  if (volumes.some(({ spec }) => JSON.stringify(spec.nodeAffinity ?? {}).includes(VOLUME_ZONE))) {
    throw new Failure(
      `Cinder lacks ${missing.length === 1 ? "a zone" : "zones"} of the nodes, ${missing.join(", ")}, and existing volumes belong to zones: ${PAIR_REMEDY}, then apply again`,
    );
  }
  return { topology: false, ignoresVolumeZone: false };
}
