import type { IResolvable, ITerraformDependable } from "cdktf";
import type { ResolvedClusterConfig } from "../config/cluster";
import type { ICloud } from "../contracts";

/** SHA-256 of the certificate of the cluster's OS CA; empty on a machine without secrets.yaml. */
export interface CaFingerprint {
  /** Expression that is known while planning, after the secrets have been created. */
  readonly now: string;
  /** Expression that is never known while planning. */
  readonly late: string;
}

/** The cluster, as all conditions of the guard get it. */
export interface ClusterGuardProps {
  readonly config: ResolvedClusterConfig;
  readonly cloud: ICloud;
  /** ID of the network of the nodes; may be a token. */
  readonly networkId: string;
  /** New subnets for the nodes. */
  readonly subnets: readonly ITerraformDependable[];
  readonly ca: CaFingerprint;
  /** ID of the security group that only the ports of control planes have. A token. */
  readonly controlPlaneGroupId: string;
  /**
   * True to refuse plans that destroy control planes or data volumes; may be a token. Null protects a cluster that has
   * several control planes.
   */
  readonly protect: boolean | IResolvable | null;
  /** The servers of all nodes, which OpenTofu does not destroy without the protection, even if `-exclude` skips it. */
  readonly servers: readonly ITerraformDependable[];
  /** Resources that remove control planes from etcd before their servers are deleted. */
  readonly leaving: readonly ITerraformDependable[];
}
