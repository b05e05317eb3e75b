/** Properties of a node that an apply needs. */
export interface ClusterNode {
  readonly name: string;
  readonly machineType: "controlplane" | "worker";
  readonly pool: string;
  readonly address: string;
}

/** True for control planes, which are the members of etcd. */
export const isControlPlane = ({ machineType }: ClusterNode): boolean => machineType === "controlplane";

/** Names of nodes, separated by commas. */
export const formatNodeNames = (nodes: readonly ClusterNode[]): string => nodes.map(({ name }) => name).join(", ");
