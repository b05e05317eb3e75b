import { Construct } from "constructs";
import type { INodePool } from "../../contracts";
import type { SecurityGroups } from "../firewall/groups";
import { type ImageSource, NodeImage } from "../image";
import { NodePool, type NodePoolProps } from "./node-pool";

type SharedKeys = "cluster" | "network" | "image" | "userData" | "forceDelete" | "detachPorts";
/** Props that depend on the role: security groups, the shared address of control planes, and those that workers have for Services. */
type RoleKeys = "securityGroupIds" | "addedSecurityGroupIds" | "sharedAddress" | "serviceAddresses";

/** Settings of one pool. */
export interface PoolSettings extends Omit<NodePoolProps, SharedKeys | RoleKeys | "configDrive"> {
  /**
   * Source of the pool's own image.
   *
   * @default - the image of the cluster
   */
  readonly image?: ImageSource | undefined;
}

/** Settings that all pools of a cluster have in common. */
export interface SharedPoolProps extends Pick<NodePoolProps, SharedKeys | "sharedAddress" | "serviceAddresses"> {
  readonly talos: {
    /** With a leading "v". */
    readonly version: string;
    /** True if servers get a config drive in addition to the metadata service. */
    readonly configDrive: boolean;
  };
  /** Timeout for the image of a pool, in seconds. */
  readonly imageTimeoutSeconds: number;
  /** The cluster's security groups. */
  readonly groups: Pick<SecurityGroups, "controlPlane" | "worker" | "workersOnly">;
  /** IDs of additional security groups, by role. */
  readonly extraGroupIds: Readonly<Partial<Record<INodePool["machineType"], readonly string[]>>>;
}

/**
 * Creates all pools of a cluster, in a separate scope: users choose their names, which must not collide with other ids.
 */
export function createNodePools(
  scope: Construct,
  id: string,
  pools: readonly PoolSettings[],
  props: SharedPoolProps,
): NodePool[] {
  const { groups, extraGroupIds, sharedAddress, serviceAddresses, talos, imageTimeoutSeconds, ...shared } = props;
  const namespace = new Construct(scope, id);
  const images = new Construct(scope, `${id}-images`);
  const propsByRole = {
    controlplane: { securityGroupIds: groups.controlPlane, addedSecurityGroupIds: [], sharedAddress },
    worker: { securityGroupIds: groups.worker, addedSecurityGroupIds: groups.workersOnly, serviceAddresses },
  };
  return pools.map(({ image: source, ...pool }) => {
    const { securityGroupIds, addedSecurityGroupIds, ...rest } = propsByRole[pool.machineType];
    const extra = extraGroupIds[pool.machineType] ?? [];
    return new NodePool(namespace, pool.name, {
      ...shared,
      ...pool,
      ...(source && {
        image: new NodeImage(images, pool.name, {
          source,
          talosVersion: talos.version,
          timeoutSeconds: imageTimeoutSeconds,
        }),
      }),
      configDrive: talos.configDrive,
      securityGroupIds: [...securityGroupIds, ...extra],
      // Here, too: when the list above changes, the provider removes all other groups of a port. Because this one changes
      // with it, the same apply adds them again.
      addedSecurityGroupIds: [...addedSecurityGroupIds, ...extra],
      ...rest,
    });
  });
}
