import { Construct } from "constructs";
import type { ClusterInput } from "../../runtime/cluster/cluster";
import type { INode } from "../contracts";
import { stripBraces, toLocal } from "../core/expression";
import { parseTable } from "./tables";
import type { ITalosSecrets } from "./talos-secrets";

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
   * True if `endpoint` is an address that control planes share; steps then use their own addresses for the Talos API.
   *
   * @default false
   */
  readonly shared?: boolean;
  /**
   * Path of the kubeconfig that the apply writes, for the messages of steps; may be a token.
   *
   * @default - messages name only the talosconfig
   */
  readonly kubeconfigPath?: string;
}

/** Access of steps to a cluster. The list of nodes is a local, so that the JSON contains it only once. */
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
    const nodes = props.nodes.map(({ name, machineType, pool, address }) => ({ name, machineType, pool, address }));
    const input: ClusterInput = {
      cluster: props.cluster,
      endpoint: props.endpoint,
      secrets: props.secrets.file,
      ...(props.kubeconfigPath === undefined ? {} : { kubeconfig: props.kubeconfigPath }),
      nodes: toLocal(this, "Resource", nodes),
      podNetwork: props.podNetwork,
      sharedAddress: props.shared ?? false,
    };
    const row = '"${node.name} ${node.machineType} ${node.pool} ${node.address}"';
    this.environment = {
      CLUSTER: props.cluster,
      API_ENDPOINT: props.endpoint,
      SECRETS: props.secrets.file,
      TALOS_CONTRACT: props.contract,
      NODES: `\${join("\\n", [for node in ${stripBraces(input.nodes)} : ${row}])}`,
      POD_NETWORK: String(props.podNetwork),
      ...(props.shared ? { SHARED_ADDRESS: "true" } : {}),
    };
    INPUTS.set(this, input);
  }
}

/** Beside the class, since the released `IClusterApi` has only variables. */
const INPUTS = new WeakMap<IClusterApi, ClusterInput>();

/** Input of steps about a cluster. An `IClusterApi` of another program has it in its variables. */
export const getClusterInput = (api: IClusterApi): ClusterInput =>
  INPUTS.get(api) ?? {
    cluster: api.environment["CLUSTER"] ?? "",
    endpoint: api.environment["API_ENDPOINT"] ?? "",
    secrets: api.environment["SECRETS"] ?? "",
    nodes: parseTable("nodes", api.environment["NODES"]),
    podNetwork: api.environment["POD_NETWORK"] === "true",
    sharedAddress: api.environment["SHARED_ADDRESS"] === "true",
  };
