import { Construct } from "constructs";
import type { ResolvedClusterConfig } from "../config/cluster";
import { formatVolumeName } from "../config/names";
import type { ResolvedPool } from "../config/nodes";
import { stripBraces } from "../core/expression";
import { overrideNatively } from "../core/native-override";
import { TerraformData } from "../core/terraform-data";
import type { ClusterGuardProps } from "./props";

export interface ProtectionProps extends ClusterGuardProps {
  /** Expression for the number of control planes in OpenStack, without braces. */
  readonly existingControlPlanes: string;
  /** Reference to the ID of the project in which the cluster was created, without braces. */
  readonly projectId: string;
}

/**
 * One instance for each control plane, each pool with nodes, its server groups, its additional networks and each data
 * volume. Plans that destroy an instance fail.
 *
 * The block stays in the configuration when a name is removed from it, so that OpenTofu refuses to destroy the
 * instance; a rule on the server itself would be removed together with the server. With credentials for another project
 * all plans that destroy something fail as well: OpenTofu would find no resources, and remove a running cluster from
 * the state.
 */
export class Protection extends Construct {
  /** The resource, which gets a short name in the state. */
  public readonly resource: TerraformData;

  public constructor(scope: Construct, id: string, props: ProtectionProps) {
    super(scope, id);
    const { config, protect } = props;
    const chosen = protect === null ? "null" : stripBraces(protect);
    const protects = config.protectIfSeveral ? `coalesce(${chosen}, ${props.existingControlPlanes} > 1)` : chosen;
    this.resource = new TerraformData(this, "Resource", {
      // The expression below replaces it; the JSON alone protects according to the file.
      lifecycle: { preventDestroy: config.protect },
      dependsOn: [...props.servers],
    });
    this.resource.addOverride("for_each", `\${toset(${JSON.stringify(listProtectedKeys(config))})}`);
    overrideNatively(this, "terraform_data", this.resource, {
      prevent_destroy: `${protects} || ${props.projectId} != ${stripBraces(props.cloud.projectId)}`,
    });
  }
}

/** Names of everything that is protected: names in OpenStack, and for pools names in the file. The state has them. */
function listProtectedKeys({ controlPlane, workers }: ResolvedClusterConfig): readonly string[] {
  const pools = workers.filter(({ nodes }) => nodes.length > 0);
  const listVolumeNames = ({ nodes, volumes }: ResolvedPool) =>
    nodes.flatMap((node) => volumes.map(({ name }) => formatVolumeName(node.name, name)));
  return [
    ...controlPlane.nodes.map(({ name }) => name),
    ...pools.map(({ name }) => `pool ${name}`),
    // Without its server groups, Nova may put running nodes on the same host.
    ...[controlPlane, ...pools]
      .filter(({ serverGroupPolicy }) => serverGroupPolicy !== "none")
      .map(({ name }) => `server groups of ${name}`),
    ...[controlPlane, ...pools].flatMap(listVolumeNames),
    // Running nodes lose an interface with each port.
    ...[controlPlane, ...pools].flatMap(({ name, networks }) =>
      networks.map((one) => `network ${one.name} of ${name}`),
    ),
  ];
}
