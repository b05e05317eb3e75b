import type { Cluster } from "../cluster/cluster";
import type { KubernetesObject } from "../cluster/kubernetes";
import { installedClasses, type StorageClass } from "../cluster/storage-classes";
import { VOLUME_ZONE } from "../common/labels";
import { say } from "../log";
import { Failure } from "../result";
import { listed } from "../wait";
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

const PAIR = "give each class of cloudProvider.volumes its zone and nodeZones";

/** Zones of nodes that volumes cannot follow. The driver reads the zone from a label, which not every name fits in. */
const withoutCinder = (ofNodes: readonly string[], ofCinder: readonly string[]): readonly string[] =>
  ofNodes.filter((zone) => !/^[\w.-]{1,63}$/.test(zone) || !ofCinder.includes(zone));

const outside = (classes: readonly ZonedClass[], zones: readonly string[]): readonly ZonedClass[] =>
  classes.filter(({ zone }) => zone !== undefined && !zones.includes(zone));

/** A class whose volumes no pod could use. */
interface UselessClass extends ZonedClass {
  readonly text: string;
  readonly remedy: string;
}

/** Classes without `nodeZones` whose volumes would be bound to a zone that has no node, and that no pool names. */
export const strandedClasses = (
  classes: readonly ZonedClass[],
  ofNodes: readonly string[],
  ofPools: readonly string[],
  ofCinder: readonly string[],
): readonly UselessClass[] =>
  ofNodes.length < 2 || withoutCinder(ofNodes, ofCinder).length > 0
    ? []
    : outside(classes, [...ofNodes, ...ofPools]).map(({ name, zone = "" }) => ({
        name,
        zone,
        text: `no pod could use a volume of the StorageClass ${name}, since volumes follow zones and no node is in ${zone}`,
        remedy: `remove its zone, or ${PAIR}, such as [${ofNodes.join(", ")}] if all nodes can attach its volumes`,
      }));

const zonesOf = async (cloud: OpenStack, service: string): Promise<readonly string[]> =>
  (await cloud.get<Zones>(service, "/os-availability-zone")).availabilityZoneInfo.map(({ zoneName }) => zoneName);

/** Refuses useless classes, but only warns of those that are installed already, or whose zone is among the `possible` ones. */
async function refuseNew(
  cluster: Cluster,
  objects: readonly StorageClass[],
  useless: readonly UselessClass[],
  possible: readonly string[] = [],
): Promise<void> {
  const installed = useless.length === 0 ? [] : await installedClasses(cluster, objects);
  for (const { name, zone = "", text, remedy } of useless) {
    if (!installed.includes(name) && !possible.includes(zone))
      throw new Failure(`${text}: ${remedy}, then apply again`);
    say(`warning: ${text}: ${remedy}`);
  }
}

/**
 * Settings of Cinder CSI about zones. With `topology`, a volume is bound to its zone in Cinder, or with `ignoresVolumeZone` to the zones
 * of nodes. The topology stays on while volumes ask for nodes with the driver's label of their zone.
 *
 * @param isPaired - true if the classes say which nodes can attach their volumes
 * @param ofPools - zones that pools name; an empty text stands for Nova's choice
 */
export async function volumeTopology(
  cloud: OpenStack,
  cluster: Cluster,
  objects: readonly StorageClass[],
  isPaired: boolean,
  ofPools: readonly string[] = [],
): Promise<{ readonly topology: boolean; readonly ignoresVolumeZone: boolean }> {
  const { nodes, kubernetes } = cluster;
  const all = objects.map(({ metadata: { name }, parameters }) => ({ name, zone: parameters?.availability }));
  const ofCinder = await zonesOf(cloud, "volumev3");
  const lacking = outside(all, ofCinder).map(({ name, zone = "" }) => ({
    name,
    text: `Cinder has no zone ${zone}`,
    remedy: `set cloudProvider.volumes.classes.${name}.zone to one of ${ofCinder.join(", ")}`,
  }));
  await refuseNew(cluster, objects, lacking);
  if (isPaired) return { topology: true, ignoresVolumeZone: true };
  const classes = all.filter(({ zone = "" }) => ofCinder.includes(zone));
  const names = new Set(nodes.map(({ name }) => name));
  const servers = (await cloud.list<Server>("compute", "/servers/detail", "servers")).filter(({ name }) =>
    names.has(name),
  );
  const ofNodes = [...new Set(servers.map((one) => one["OS-EXT-AZ:availability_zone"] ?? ""))].sort();
  const stranded = strandedClasses(classes, ofNodes, ofPools, ofCinder);
  const possible = stranded.length > 0 && ofPools.includes("") ? await zonesOf(cloud, "compute") : [];
  await refuseNew(cluster, objects, stranded, possible);
  const missing = withoutCinder(ofNodes, ofCinder);
  // If all nodes share a zone, the other classes are bound to that one either way.
  const ignoresVolumeZone = ofNodes.length < 2 && outside(classes, [...ofNodes, ...ofPools]).length > 0;
  if (missing.length === 0) return { topology: true, ignoresVolumeZone };
  const volumes = await listed("the volumes of the cluster", () =>
    kubernetes.list<PersistentVolume>(["persistentvolumes"]),
  );
  if (volumes.some(({ spec }) => JSON.stringify(spec.nodeAffinity ?? {}).includes(VOLUME_ZONE))) {
    throw new Failure(
      `Cinder lacks ${missing.length === 1 ? "a zone" : "zones"} of the nodes, ${missing.join(", ")}, and existing volumes belong to zones: ${PAIR}, then apply again`,
    );
  }
  return { topology: false, ignoresVolumeZone: false };
}
