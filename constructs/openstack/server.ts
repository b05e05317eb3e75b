/** Arguments that servers of nodes and of load balancers have in common. */
import type { Construct } from "constructs";
import type { ComputeInstanceV2Config } from "@cdktf/provider-openstack/compute-instance-v2";
import { ComputeServergroupV2 } from "@cdktf/provider-openstack/compute-servergroup-v2";
import { isUuid } from "../config/texts";
import { selectByNameOrId } from "./by-name-or-id";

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
  volumeType: type,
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

interface ServerSettings extends Deletion {
  /** By name or ID. */
  readonly flavor: string;
}

/** Arguments for flavor and deletion. The provider reads those for the deletion from the state, so they apply from the next apply on. */
export const buildServerArguments = ({ flavor, forceDelete = true, detachPorts = false }: ServerSettings) => ({
  ...selectByNameOrId(flavor, "flavorId", "flavorName"),
  ...(forceDelete ? { forceDelete } : {}),
  ...(detachPorts ? { vendorOptions: { detachPortsBeforeDestroy: true } } : {}),
});

/** Further attributes that an existing server keeps, depending on the cluster file. */
export const listIgnoredAttributes = ({ flavor, forceDelete }: ServerSettings): readonly string[] => [
  // A change from the name to the ID must not resize it.
  ...(isUuid(flavor) ? ["flavor_id"] : []),
  ...(forceDelete === undefined ? ["force_delete"] : []),
];

/** Creates a server group, and returns its ID. */
export const createServerGroup = (scope: Construct, id: string, name: string, policy: string): string =>
  new ComputeServergroupV2(scope, id, {
    name,
    policies: [policy],
    // A new group would not contain the running servers.
    lifecycle: { ignoreChanges: ["policies", "name"] },
  }).id;
