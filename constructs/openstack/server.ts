/** Arguments that servers of nodes and of load balancers have in common. */
import type { ComputeInstanceV2Config } from "@cdktf/provider-openstack/compute-instance-v2";
import { isUuid } from "../config/texts";
import { selectByNameOrId } from "./by-name-or-id";

/** The flavor of a server, by name or ID. */
export const selectFlavor = (flavor: string) => selectByNameOrId(flavor, "flavorId", "flavorName");

/**
 * Further attributes to ignore for a server that keeps its flavor: a change from the name to the ID must not resize it.
 */
export const listIgnoredFlavorAttributes = (flavor: string): readonly string[] => (isUuid(flavor) ? ["flavor_id"] : []);

/** The root disk as a Cinder volume. */
export interface RootVolume {
  readonly sizeGiB: number;
  /**
   * Volume type.
   *
   * @default - the cloud's default volume type
   */
  readonly type?: string | undefined;
}

/**
 * Boot source of a server: the image on the flavor's local disk, or a volume made from it; never both.
 *
 * `empty` is an additional blank volume, which is created and deleted with the server, like the root disk.
 */
export function buildRootDisk(
  imageId: string,
  volume: RootVolume | undefined,
  empty?: RootVolume,
): Pick<ComputeInstanceV2Config, "imageId" | "blockDevice"> {
  const root = { sourceType: "image", uuid: imageId, bootIndex: 0, deleteOnTermination: true };
  const more = empty === undefined ? [] : [{ sourceType: "blank", bootIndex: -1, ...toBlockDevice(empty) }];
  if (volume !== undefined) return { blockDevice: [{ ...root, ...toBlockDevice(volume) }, ...more] };
  return { imageId, ...(more.length > 0 ? { blockDevice: [{ ...root, destinationType: "local" }, ...more] } : {}) };
}

const toBlockDevice = ({ sizeGiB, type }: RootVolume) => ({
  destinationType: "volume",
  volumeSize: sizeGiB,
  deleteOnTermination: true,
  ...(type === undefined ? {} : { volumeType: type }),
});

/** Deletion of servers, whose ports the next servers need. */
export interface Deletion {
  /**
   * Delete servers immediately, even if Nova keeps deleted ones for a while, which would keep their ports as well.
   *
   * @default - true for new servers; existing ones keep their setting
   */
  readonly forceDelete?: boolean | undefined;
  /**
   * Detach the ports of a server before its deletion, for clouds that would delete them too.
   *
   * @default false
   */
  readonly detachPorts?: boolean;
}

/** Arguments for the deletion. The provider reads them from the state, so they apply from the next apply on. */
export const buildDeletionArguments = ({
  forceDelete = true,
  detachPorts = false,
}: Deletion): Pick<ComputeInstanceV2Config, "forceDelete" | "vendorOptions"> => ({
  ...(forceDelete ? { forceDelete } : {}),
  ...(detachPorts ? { vendorOptions: { detachPortsBeforeDestroy: true } } : {}),
});

/** Arguments for the deletion that an existing server keeps, unless the cluster file has them. */
export const listIgnoredDeletionAttributes = ({ forceDelete }: Deletion): readonly string[] =>
  forceDelete === undefined ? ["force_delete"] : [];
