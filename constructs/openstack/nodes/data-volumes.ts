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

interface DataVolumesProps {
  readonly node: { readonly name: string; readonly zone?: string | undefined };
  readonly serverId: string;
  readonly volumes: readonly DataVolume[];
}

/** Creates the data volumes of a node in the node's scope, and attaches them to its server. */
export function createDataVolumes(
  scope: Construct,
  { volumes, ...owner }: DataVolumesProps,
): Pick<INode, "attachments" | "volumeIds"> {
  const attached = volumes.map((volume) => add(scope, owner, volume));
  return {
    attachments: attached.map(({ attachment }) => attachment),
    volumeIds: Object.fromEntries(attached.map(({ name, id }) => [name, id])),
  };
}

/** Returns plain data for the attachment, not its construct. */
function add(scope: Construct, { node, serverId }: Omit<DataVolumesProps, "volumes">, props: DataVolume) {
  const volumes = scope.node.tryFindChild("volumes") ?? new Construct(scope, "volumes");
  const zone = props.zone ?? node.zone;
  const volume = new BlockstorageVolumeV3(volumes, props.name, {
    name: formatVolumeName(node.name, props.name),
    size: props.sizeGiB,
    enableOnlineResize: true,
    ...(props.type === undefined ? {} : { volumeType: props.type }),
    ...(zone === undefined ? {} : { availabilityZone: zone }),
    // Another zone, and in some versions of the provider another type, would mean a new volume without the data.
    lifecycle: { ignoreChanges: ["availability_zone", "volume_type"] },
  });
  if (props.keep ?? true) keepInCloud(volume);
  const { fqn } = new ComputeVolumeAttachV2(new Construct(volumes, `${props.name}-attachment`), "Resource", {
    instanceId: serverId,
    volumeId: volume.id,
  });
  return { name: props.name, id: volume.id, attachment: { fqn } };
}
