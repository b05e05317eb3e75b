import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { DataOpenstackNetworkingPortIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-port-ids-v2";
import { stripBraces } from "../core/expression";
import { TerraformData } from "../core/terraform-data";

export interface ControlPlaneRemovalGuardProps {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Whether their ports have the cluster's tag. */
  readonly tagged: boolean;
  /** Number of control planes in the file. */
  readonly count: number;
  /** ID of the security group that only the ports of control planes have. A token. */
  readonly securityGroupId: string;
  /** Resources that remove control planes from etcd before their servers are deleted. */
  readonly leaving: readonly ITerraformDependable[];
}

/**
 * Refuses plans that remove control planes as long as the state lacks the resources that remove them from etcd first.
 * The first apply creates these, as does the first apply after an upgrade from an older release.
 *
 * Control planes are counted by their ports in OpenStack, since an OpenTofu condition cannot see what will be deleted.
 * The first count is kept, so that the condition holds from then on.
 */
export class ControlPlaneRemovalGuard extends Construct {
  /** Expression for the number of control planes in OpenStack, without braces. */
  public readonly existing: string;
  /** Resource that depends on `leaving`; replacing it changes nothing. */
  public readonly counted: TerraformData;

  public constructor(
    scope: Construct,
    id: string,
    { cluster, tagged, count, securityGroupId, leaving }: ControlPlaneRemovalGuardProps,
  ) {
    super(scope, id);
    const ports = new DataOpenstackNetworkingPortIdsV2(this, "Resource", {
      // The tag only shortens Neutron's answer; the group identifies the ports.
      ...(tagged ? { tags: [`cluster=${cluster}`] } : {}),
      securityGroupIds: [securityGroupId],
    });
    this.existing = `length(${stripBraces(ports.fqn)}.ids)`;
    this.counted = new TerraformData(this, "counted", {
      input: { too_many: `\${${this.existing} - ${count}}` },
      dependsOn: [...leaving],
      lifecycle: { ignoreChanges: ["input"] },
    });
    new TerraformData(this, "first-count", {
      input: { too_many: `\${${this.counted.address}.input.too_many}` },
      lifecycle: {
        ignoreChanges: ["input"],
        postcondition: [
          {
            condition: "${self.input.too_many <= 0}",
            errorMessage:
              `cluster ${cluster} has \${self.input.too_many + ${count}} control planes, but the file has ${count}, and the others cannot leave etcd before the next apply: set controlPlane.count back, apply, then reduce it. ` +
              `Control planes are counted by their ports; to delete the port of a node that no longer exists: openstack port list ${tagged ? `--tags cluster=${cluster}` : "--long"}, openstack port delete`,
          },
        ],
      },
    });
  }
}
