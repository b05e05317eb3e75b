import type { LocalExecProvisioner } from "cdktf";
import type { Construct } from "constructs";
import type { StepInput } from "../../../steps";
import type { NodeRange } from "../../../steps/leave";
import type { INode } from "../../contracts";
import { step } from "../../core/step";
import { getClusterInput, type IClusterApi } from "../cluster-api";

/** Settings for the removal of a node from the cluster. */
export interface LeaveProps {
  readonly api: IClusterApi;
  /** How long to wait for the API, for pods to move, and for the other nodes to be healthy, in seconds. */
  readonly timeouts: { readonly kubernetesApi: number; readonly drain: number; readonly nodesReady: number };
  /** Address in the state of the resource that is missing only if the complete cluster is destroyed, see `Members`. */
  readonly clusterMarker: string;
  /** The nodes of the cluster file, as `toRanges` returns them. */
  readonly nodes: readonly NodeRange[];
}

/** Joins nodes with consecutive names. */
export function toRanges(nodes: readonly Pick<INode, "name" | "machineType" | "pool">[]): readonly NodeRange[] {
  const ranges: (NodeRange & { readonly indexes?: [number, number] })[] = [];
  for (const { name, machineType, pool } of nodes) {
    const [, prefix = name, index] = /^(.*-)(0|[1-9]\d*)$/.exec(name) ?? [];
    const [last, at] = [ranges.at(-1), Number(index)];
    if (last?.prefix === prefix && last.pool === pool && last.indexes?.[1] === at - 1) last.indexes[1] = at;
    else ranges.push({ prefix, machineType, pool, ...(index === undefined ? {} : { indexes: [at, at] }) });
  }
  return ranges;
}

/** Data about a node that the state stores, since a step in a destroy can only use data of its own resource. */
export function buildMemberInput(api: IClusterApi, { address, machineType }: INode) {
  const { endpoint, secrets } = getClusterInput(api);
  return { address, machine_type: machineType, endpoint, secrets };
}

/**
 * Provisioner that removes a node from the cluster when its resource is destroyed. The resource's input must be a
 * `buildMemberInput`.
 */
export function createLeaveStep(
  scope: Construct,
  { api, timeouts, clusterMarker, nodes }: LeaveProps,
  leaving: Pick<StepInput<"leave-cluster">, "node" | "isReplaced" | "maxOthersDown" | "volumes">,
): LocalExecProvisioner {
  const input: StepInput<"leave-cluster"> = {
    ...leaving,
    nodes,
    clusterMarker,
    cluster: api.cluster,
    podNetwork: getClusterInput(api).podNetwork,
    timeoutSeconds: timeouts.nodesReady,
    kubernetesApiSeconds: timeouts.kubernetesApi,
    drainSeconds: timeouts.drain,
    address: "${self.input.address}",
    machineType: "${self.input.machine_type}",
    endpoint: "${self.input.endpoint}",
    secrets: "${self.input.secrets}",
  };
  return step(scope, "leave-cluster", input, { when: "destroy" });
}
