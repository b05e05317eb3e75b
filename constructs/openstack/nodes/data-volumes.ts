import { Construct } from "constructs";
import { BlockstorageVolumeV3 } from "@cdktf/provider-openstack/blockstorage-volume-v3";
import { ComputeVolumeAttachV2 } from "@cdktf/provider-openstack/compute-volume-attach-v2";
import { formatVolumeName } from "../../config/names";
import type { INode } from "../../contracts";
import { keepInCloud } from "../../core/refactoring";

/** Volume of each node in a pool, which is kept when the server is replaced. */
export interface DataVolume {
  /** Name of the volume on its node. */
  readonly name: string;
  readonly sizeGiB: number;
  /**
   * Volume type.
   *
   * @default - the cloud's default volume type
   */
  readonly type?: string | undefined;
  /**
   * Availability zone in Cinder, whose zones may have other names than Nova's.
   *
   * @default - the zone of the node
   */
  readonly zone?: string | undefined;
  /**
   * Keep the volume in Cinder when it, its node or its pool is removed.
   *
   * @default true
   */
  readonly keep?: boolean;
}

/** Creates the data volumes of a node in the node's scope, and attaches them to its server. */
export function createDataVolumes(
  scope: Construct,
  node: Pick<INode, "name" | "zone">,
  serverId: string,
  volumes: readonly DataVolume[] = [],
): Pick<INode, "attachments" | "volumeIds"> {
  const attached = volumes.map(({ name, sizeGiB, type, zone, keep = true }) => {
    const namespace = scope.node.tryFindChild("volumes") ?? new Construct(scope, "volumes");
    const volume = new BlockstorageVolumeV3(namespace, name, {
      name: formatVolumeName(node.name, name),
      size: sizeGiB,
      enableOnlineResize: true,
      volumeType: type,
      availabilityZone: zone ?? node.zone,
      // Another zone, and in some versions of the provider another type, would mean a new volume without the data.
      lifecycle: { ignoreChanges: ["availability_zone", "volume_type"] },
    });
    if (keep) keepInCloud(volume);
    const { fqn } = new ComputeVolumeAttachV2(new Construct(namespace, `${name}-attachment`), "Resource", {
      instanceId: serverId,
      volumeId: volume.id,
    });
    return { name, id: volume.id, fqn };
  });
  return {
    // Plain data, not the constructs.
    attachments: attached.map(({ fqn }) => ({ fqn })),
    volumeIds: Object.fromEntries(attached.map(({ name, id }) => [name, id])),
  };
}
