import { VOLUME_ZONE } from "../../constructs/machine/volume-zone";
import type { Cluster } from "../cluster/cluster";
import type { KubernetesObject } from "../cluster/kubernetes";
import type { StorageClass } from "../cluster/storage-classes";
import { Failure } from "../operator";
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

const withoutNodes = (classes: readonly ZonedClass[], ofNodes: readonly string[]): readonly ZonedClass[] =>
  classes.filter(({ zone }) => zone !== undefined && !ofNodes.includes(zone));

/** Classes without `nodeZones` whose volumes would be bound to a zone that has no node. */
export const strandedClasses = (
  classes: readonly ZonedClass[],
  ofNodes: readonly string[],
  ofCinder: readonly string[],
): readonly { readonly text: string; readonly remedy: string }[] =>
  (ofNodes.length < 2 || withoutCinder(ofNodes, ofCinder).length > 0 ? [] : withoutNodes(classes, ofNodes)).map(
    ({ name, zone = "" }) => ({
      text: `no pod could use a volume of the StorageClass ${name}, since volumes follow zones and no node is in ${zone}`,
      remedy: `remove its zone, or ${PAIR}, such as [${ofNodes.join(", ")}] if all nodes can attach its volumes`,
    }),
  );

/**
 * Settings of Cinder CSI about zones. With `topology`, a volume is bound to its zone in Cinder, or with `ignoresVolumeZone` to the zones
 * of nodes. The topology stays on while volumes ask for nodes with the driver's label of their zone.
 *
 * @param isPaired - true if the classes say which nodes can attach their volumes
 */
export async function volumeTopology(
  cloud: OpenStack,
  { nodes, kubernetes }: Cluster,
  objects: readonly StorageClass[],
  isPaired: boolean,
): Promise<{ readonly topology: boolean; readonly ignoresVolumeZone: boolean }> {
  const classes = objects.map(({ metadata: { name }, parameters }) => ({ name, zone: parameters?.availability }));
  const { availabilityZoneInfo: zones } = await cloud.get<Zones>("volumev3", "/os-availability-zone");
  const ofCinder = zones.map(({ zoneName }) => zoneName);
  for (const { name, zone } of classes) {
    if (zone === undefined || ofCinder.includes(zone)) continue;
    throw new Failure(
      `Cinder has no zone ${zone}: set cloudProvider.volumes.classes.${name}.zone to one of ${ofCinder.join(", ")}, then apply again`,
    );
  }
  if (isPaired) return { topology: true, ignoresVolumeZone: true };
  const names = new Set(nodes.map(({ name }) => name));
  const servers = (await cloud.list<Server>("compute", "/servers/detail", "servers")).filter(({ name }) =>
    names.has(name),
  );
  const ofNodes = [...new Set(servers.map((one) => one["OS-EXT-AZ:availability_zone"] ?? ""))].sort();
  const [stranded] = strandedClasses(classes, ofNodes, ofCinder);
  if (stranded !== undefined) throw new Failure(`${stranded.text}: ${stranded.remedy}; then apply again`);
  const missing = withoutCinder(ofNodes, ofCinder);
  // A class without nodes is left only if all nodes share a zone, so the other classes are bound to that one either way.
  if (missing.length === 0) return { topology: true, ignoresVolumeZone: withoutNodes(classes, ofNodes).length > 0 };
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
