import { Construct } from "constructs";
import { DataOpenstackNetworkingPortIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-port-ids-v2";
import { stripBraces } from "../core/expression";
import { TerraformData } from "../core/terraform-data";
import type { ClusterGuardProps } from "./props";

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

  public constructor(scope: Construct, id: string, { config, controlPlaneGroupId, leaving }: ClusterGuardProps) {
    super(scope, id);
    const cluster = config.name;
    const tagged = config.openstack.tags !== false;
    const count = config.controlPlane.nodes.length;
    const ports = new DataOpenstackNetworkingPortIdsV2(this, "Resource", {
      // The tag only shortens Neutron's answer; the group identifies the ports.
      ...(tagged ? { tags: [`cluster=${cluster}`] } : {}),
      securityGroupIds: [controlPlaneGroupId],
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
