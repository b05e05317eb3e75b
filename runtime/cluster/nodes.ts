/** Properties of a node that an apply needs. */
export interface ClusterNode {
  readonly name: string;
  readonly machineType: "controlplane" | "worker";
  readonly pool: string;
  readonly address: string;
}

/** Parses a table of nodes, one per line: name, machine type, pool and address. A name such as `demo-db-0..2` stands for three. */
export const nodesIn = (table: string): readonly ClusterNode[] =>
  table.split("\n").flatMap((line) => {
    const [name, machineType, pool = "", address = ""] = line.split(" ");
    if (name === undefined || name === "") return [];
    const node = { machineType: machineType === "controlplane" ? machineType : "worker", pool, address } as const;
    const [, prefix, first = "0", last = "0"] = /^(.*-)(\d+)\.\.(\d+)$/.exec(name) ?? [];
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => ({
      name: prefix === undefined ? name : `${prefix}${Number(first) + i}`,
      ...node,
    }));
  });

/** True for control planes, which are the members of etcd. */
export const isControlPlane = ({ machineType }: ClusterNode): boolean => machineType === "controlplane";

/** Names of nodes, separated by commas. */
export const named = (nodes: readonly ClusterNode[]): string => nodes.map(({ name }) => name).join(", ");
