import { Fn, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import type { INode } from "../contracts";
import type { ITalosSecrets } from "./talos-secrets";

/** Node in the environment of a step. */
export type NodeRow = Pick<INode, "name" | "machineType" | "pool" | "address">;

/** Access of steps to a cluster, and its nodes. */
export interface IClusterApi {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Host of the Talos API and the Kubernetes API. */
  readonly endpoint: string;
  /** Control planes first. */
  readonly nodes: readonly INode[];
  /** Environment variables that describe the cluster. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface ClusterApiProps {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Host of the Talos API and the Kubernetes API: a name or an address; may be a token. */
  readonly endpoint: string;
  readonly secrets: ITalosSecrets;
  /** Version contract, for example v1.13. */
  readonly contract: string;
  /** All nodes: control planes first, in the order of their indexes. */
  readonly nodes: readonly INode[];
  /** True if a node needs a pod network to count as Ready. */
  readonly podNetwork: boolean;
  /**
   * True if `endpoint` is an address that control planes share, see `apiEnvironment`.
   *
   * @default false
   */
  readonly shared?: boolean;
}

/** Access of steps to a cluster. The table of nodes is a local, so that the JSON contains it only once. */
export class ClusterApi extends Construct implements IClusterApi {
  public readonly cluster: string;
  public readonly endpoint: string;
  public readonly nodes: readonly INode[];
  public readonly environment: Readonly<Record<string, string>>;

  public constructor(scope: Construct, id: string, props: ClusterApiProps) {
    super(scope, id);
    this.cluster = props.cluster;
    this.endpoint = props.endpoint;
    this.nodes = props.nodes;
    // A list, since cdktf is slow with a thousand tokens in one text.
    const table = new TerraformLocal(this, "Resource", props.nodes.map(nodeRow));
    this.environment = apiEnvironment({
      cluster: props.cluster,
      endpoint: props.endpoint,
      secretsFile: props.secrets.file,
      contract: props.contract,
      table: Fn.join("\n", table.asList),
      podNetwork: props.podNetwork,
      shared: props.shared,
    });
  }
}

/** Line of the table of nodes, for `nodesIn` in runtime/cluster/nodes.ts. */
export const nodeRow = ({ name, machineType, pool, address }: NodeRow): string =>
  [name, machineType, pool, address].join(" ");

/** Arguments of `apiEnvironment`; all of them may be tokens. */
export interface ApiEnvironment {
  readonly cluster: string;
  readonly endpoint: string;
  readonly secretsFile: string;
  readonly contract: string;
  /** Lines of `nodeRow`. */
  readonly table: string;
  readonly podNetwork: boolean;
  /**
   * True if control planes share the address of the endpoint; steps then use the nodes' own addresses for the Talos
   * API.
   *
   * @default false
   */
  readonly shared?: boolean | undefined;
}

/** Environment variables that describe a cluster; `clusterInput` converts them to the input of a step. */
export const apiEnvironment = (api: ApiEnvironment): Record<string, string> => ({
  CLUSTER: api.cluster,
  API_ENDPOINT: api.endpoint,
  SECRETS: api.secretsFile,
  TALOS_CONTRACT: api.contract,
  NODES: api.table,
  POD_NETWORK: String(api.podNetwork),
  ...(api.shared ? { SHARED_ADDRESS: "true" } : {}),
});
