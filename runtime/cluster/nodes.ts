/** Properties of a node that an apply needs. */
export interface ClusterNode {
  readonly name: string;
  readonly machineType: "controlplane" | "worker";
  readonly pool: string;
  readonly address: string;
}

/** True for control planes, which are the members of etcd. */
export const isControlPlane = ({ machineType }: ClusterNode): boolean => machineType === "controlplane";
