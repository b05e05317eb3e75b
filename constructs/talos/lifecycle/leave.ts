import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import type { INode } from "../../contracts";
import { step } from "../../core/step";
import type { IClusterApi } from "../cluster-api";
import { clusterInput } from "../step-inputs";

/** Settings for the removal of a node from the cluster. */
export interface LeaveProps {
  readonly api: IClusterApi;
  /** How long to wait for the API, for pods to move, and for the other nodes to be healthy, in seconds. */
  readonly timeouts: { readonly kubernetesApi: number; readonly drain: number; readonly nodesReady: number };
  /** Address in the state of the resource that is missing only if the complete cluster is destroyed, see `Members`. */
  readonly whole: string;
  /** The nodes of the cluster file, as `nodeNames` returns them. */
  readonly nodes: string;
}

/** Table of nodes without their addresses, which a step in a destroy cannot get. Each node has the table, so names are joined to ranges. */
export function nodeNames(nodes: readonly Pick<INode, "name" | "machineType" | "pool">[]): string {
  const rows: { first: string; last: string; next: string; readonly rest: string }[] = [];
  for (const { name, machineType, pool } of nodes) {
    const [, prefix, index = ""] = /^(.*-)(0|[1-9]\d*)$/.exec(name) ?? [];
    const next = prefix === undefined ? "" : `${prefix}${Number(index) + 1}`;
    const [row, rest] = [rows.at(-1), `${machineType} ${pool}`];
    if (row?.next === name && row.rest === rest) Object.assign(row, { last: `..${index}`, next });
    else rows.push({ first: name, last: "", next, rest });
  }
  return rows.map(({ first, last, rest }) => `${first}${last} ${rest}`).join("\n");
}

/** Data about a node that the state stores, since a step in a destroy can only use data of its own resource. */
export const memberInput = ({ environment }: IClusterApi, { address, machineType }: INode) => ({
  address,
  machine_type: machineType,
  endpoint: environment["API_ENDPOINT"],
  secrets: environment["SECRETS"],
});

/** Node to remove from the cluster. */
export interface LeavingNode {
  /** Name of the node, or `each.key` as an expression. */
  readonly node: string;
  /** True if a new server replaces it. */
  readonly returns: boolean;
  /** Number of other nodes in its pool that may be missing or unhealthy at the same time. */
  readonly besides: number;
  /** Names of the data volumes that its new server takes over. */
  readonly volumes?: readonly string[];
}

/**
 * Provisioner that removes a node from the cluster when its resource is destroyed. The resource's input must be a
 * `memberInput`.
 */
export const leave = (
  scope: Construct,
  { api, timeouts, whole, nodes }: LeaveProps,
  leaving: LeavingNode,
): LocalExecProvisioner =>
  step(
    scope,
    "leave-cluster",
    {
      ...leaving,
      nodes,
      whole,
      cluster: api.cluster,
      podNetwork: clusterInput(api).podNetwork,
      seconds: timeouts.nodesReady,
      kubernetesApiSeconds: timeouts.kubernetesApi,
      drainSeconds: timeouts.drain,
      address: "${self.input.address}",
      machineType: "${self.input.machine_type}",
      endpoint: "${self.input.endpoint}",
      secrets: "${self.input.secrets}",
    },
    { when: "destroy" },
  );
