import type { Json } from "../../runtime/common/json";
import { OWNED, VOLUME_ZONE } from "../../runtime/common/labels";
import type { ResolvedClusterConfig } from "../config/cluster";
import { readShippedDocuments } from "./shipped";

type CloudProviderSections = Pick<ResolvedClusterConfig, "cloudProvider">;

/** Kubernetes objects of the cloud controller; none without `cloudProvider.loadBalancers`. */
export const buildCloudController = ({ cloudProvider }: CloudProviderSections): readonly Json[] =>
  cloudProvider.loadBalancers === undefined ? [] : readShippedDocuments("manifests/cloud-controller.yaml");

/** Kubernetes objects of Cinder CSI; none without `cloudProvider.volumes`. */
export const buildCinderCsi = ({ cloudProvider: { volumes } }: CloudProviderSections): readonly Json[] => [
  ...(volumes === undefined ? [] : [...readShippedDocuments("manifests/cinder-csi.yaml"), buildNodeSettings(volumes)]),
  ...(volumes?.snapshotController === true ? readShippedDocuments("manifests/snapshot-controller.yaml") : []),
];

/**
 * Settings of the driver on nodes, which needs no credential there. Without `rescan-on-resize`, it reports a file system as resized before the
 * node sees the larger disk.
 */
const buildNodeSettings = ({ maxPerNode }: NonNullable<CloudProviderSections["cloudProvider"]["volumes"]>): Json => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "node", namespace: "cinder-csi" },
  data: { "node.conf": `[BlockStorage]\nnode-volume-attach-limit = ${maxPerNode}\nrescan-on-resize = true\n` },
});

/** StorageClasses, and a class for snapshots, which also works for volumes in use. */
export function buildVolumeClasses({ cloudProvider: { volumes } }: CloudProviderSections): readonly Json[] {
  if (volumes === undefined) return [];
  return [
    ...volumes.classes.map((one) => ({
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: {
        name: one.name,
        labels: OWNED,
        annotations: { "storageclass.kubernetes.io/is-default-class": String(one.default) },
      },
      provisioner: "cinder.csi.openstack.org",
      reclaimPolicy: one.reclaimPolicy,
      allowVolumeExpansion: true,
      // A volume is created in the zone of the node that its pod gets.
      volumeBindingMode: "WaitForFirstConsumer",
      parameters: {
        "csi.storage.k8s.io/fstype": one.filesystem,
        ...(one.type === undefined ? {} : { type: one.type }),
        ...(one.zone === undefined ? {} : { availability: one.zone }),
      },
      ...(one.nodeZones === undefined
        ? {}
        : { allowedTopologies: [{ matchLabelExpressions: [{ key: VOLUME_ZONE, values: [...one.nodeZones] }] }] }),
    })),
    {
      apiVersion: "snapshot.storage.k8s.io/v1",
      kind: "VolumeSnapshotClass",
      metadata: {
        name: "cinder",
        labels: OWNED,
        annotations: { "snapshot.storage.kubernetes.io/is-default-class": "true" },
      },
      driver: "cinder.csi.openstack.org",
      deletionPolicy: "Delete",
      parameters: { "force-create": "true" },
    },
  ];
}
