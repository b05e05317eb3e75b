import type { IResolvable, ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import type { ResolvedClusterConfig } from "../config/cluster";
import type { ICloud, KnownResources } from "../contracts";
import type { TerraformData } from "../core/terraform-data";
import { ControlPlaneRemovalGuard } from "./control-planes";
import { type CaFingerprint, ClusterFacts } from "./facts";
import { Orphans } from "./orphans";
import { Protection } from "./protection";

export interface ClusterGuardProps {
  readonly config: ResolvedClusterConfig;
  readonly cloud: ICloud;
  /** ID of the network of the nodes; may be a token. */
  readonly networkId: string;
  /** New subnets for the nodes. */
  readonly subnets: readonly ITerraformDependable[];
  readonly ca: CaFingerprint;
  /** ID of the security group of the control planes. A token. */
  readonly controlPlaneGroupId: string;
  /**
   * True to refuse plans that destroy control planes or data volumes; may be a token. Null protects a cluster that has
   * several control planes.
   */
  readonly protect: boolean | IResolvable | null;
  /** The servers of all nodes. */
  readonly servers: readonly ITerraformDependable[];
  /** Resources that remove control planes from etcd before their servers are deleted. */
  readonly leaving: readonly ITerraformDependable[];
}

/** Conditions that prevent accidents: a plan that violates one fails with an explanation. */
export class ClusterGuard extends Construct {
  public readonly known: KnownResources & Readonly<Record<"facts", TerraformData>>;
  /** Resource that depends on `leaving` in the states of all releases; replacing it changes nothing. */
  public readonly counted: TerraformData;

  public constructor(scope: Construct, id: string, props: ClusterGuardProps) {
    super(scope, id);
    const { config } = props;
    const ports = { cluster: config.name, tagged: config.openstack.tags !== false };
    const orphans = new Orphans(this, "orphans", {
      ...ports,
      projectId: props.cloud.projectId,
      resourceScope: scope,
      subnets: props.subnets,
      reusedNames: listServerNames(config.loadBalancer),
    });
    const facts = new ClusterFacts(this, "facts", { ...props, checks: [orphans.check] });
    const controlPlanes = new ControlPlaneRemovalGuard(this, "control-planes", {
      ...ports,
      count: config.controlPlane.nodes.length,
      securityGroupId: props.controlPlaneGroupId,
      leaving: props.leaving,
    });
    this.counted = controlPlanes.counted;
    const protection = new Protection(this, "protected", {
      ...props,
      projectId: facts.projectId,
      existingControlPlanes: controlPlanes.existing,
    });
    this.known = {
      facts: facts.resource,
      // OpenTofu prints this name when it refuses a plan.
      protected_unless_var_protect_is_false: protection.resource,
    };
  }
}

/** Servers of a load balancer have different ports with and without a virtual address, but with the same names. */
const listServerNames = (loadBalancer: ResolvedClusterConfig["loadBalancer"]): readonly string[] =>
  loadBalancer.kind === "haproxy"
    ? loadBalancer.servers.flatMap(({ suffix }) => (suffix === "" ? [] : loadBalancer.name + suffix))
    : [];
