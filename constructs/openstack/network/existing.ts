import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { DataOpenstackNetworkingNetworkV2 } from "@cdktf/provider-openstack/data-openstack-networking-network-v2";
import { DataOpenstackNetworkingSubnetIdsV2 } from "@cdktf/provider-openstack/data-openstack-networking-subnet-ids-v2";
import { DataOpenstackNetworkingSubnetV2 } from "@cdktf/provider-openstack/data-openstack-networking-subnet-v2";
import type { INodeNetwork } from "../../contracts";
import { adoptStack } from "../../core/adopt-stack";
import { stripBraces } from "../../core/expression";
import { lookupBy } from "../by-name-or-id";

/** One of `name` and `networkId`. */
export type ExistingNetworkProps = (
  | {
      /** Name of the network; it must be unique among the networks that the project can see. */
      readonly name: string;
    }
  | {
      /** ID of the network; may be a token. */
      readonly networkId: string;
    }
) & {
  /**
   * Subnet for the addresses of ports, by name or ID; a token is an ID.
   *
   * @default - Neutron's choice
   */
  readonly subnet?: string | undefined;
};

/** Existing network: a tenant network, or a provider network of a cloud without routers. */
export class ExistingNetwork extends Construct implements INodeNetwork {
  public readonly networkId: string;
  public readonly subnetId: string | undefined;
  public readonly subnets: readonly ITerraformDependable[] = [];
  public readonly ready: readonly ITerraformDependable[] = [];

  public constructor(scope: Construct, id: string, props: ExistingNetworkProps) {
    super(scope, id);
    adoptStack(this);
    this.networkId =
      "networkId" in props
        ? props.networkId
        : new DataOpenstackNetworkingNetworkV2(this, "Resource", { name: props.name }).id;
    if (props.subnet === undefined) this.refuseIpv6Only();
    else this.subnetId = this.findSubnet(props.subnet);
  }

  private findSubnet(subnet: string): string {
    return new DataOpenstackNetworkingSubnetV2(this, "subnet", {
      networkId: this.networkId,
      ...lookupBy(subnet, "subnetId"),
      lifecycle: {
        postcondition: [
          {
            condition: "${self.ip_version == 4}",
            errorMessage:
              "subnet ${self.name} (${self.cidr}) has IPv6 addresses, but a cluster needs IPv4: use another subnet of its network",
          },
        ],
      },
    }).id;
  }

  /**
   * Fails the plan for a network with IPv6 subnets only. If the project may not see the subnets, nothing is refused.
   */
  private refuseIpv6Only(): void {
    const ipv4 = new DataOpenstackNetworkingSubnetIdsV2(this, "ipv4", { networkId: this.networkId, ipVersion: 4 });
    new DataOpenstackNetworkingSubnetIdsV2(this, "ipv6", {
      networkId: this.networkId,
      ipVersion: 6,
      lifecycle: {
        postcondition: [
          {
            condition: `\${length(self.ids) == 0 || length(${stripBraces(ipv4.fqn)}.ids) > 0}`,
            errorMessage:
              "network ${self.network_id} has IPv6 subnets only, but a cluster needs IPv4: add an IPv4 subnet, or use another network",
          },
        ],
      },
    });
  }
}
