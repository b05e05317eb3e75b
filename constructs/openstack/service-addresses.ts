import { TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import type { INodeNetwork, IServiceAddress } from "../contracts";
import { createFloatingIp, resolveFloatingIpPool } from "./load-balancer/floating-ip";
import { buildIpv4Expression, buildPortArguments, PORT_ADDRESS_ATTRIBUTES } from "./port";

export interface ServiceAddressesProps {
  /** Names of the ports. The last letter is part of the address in the state. */
  readonly names: readonly string[];
  readonly network: INodeNetwork;
  /** IDs of the ports' security groups. */
  readonly securityGroupIds: readonly string[];
  /**
   * External network for a floating IP each, by name or ID.
   *
   * @default - no floating IPs
   */
  readonly floatingIpPool?: string | undefined;
}

/**
 * Reserves addresses in the network of the nodes, which answer for them in turn. Each belongs to a port without a server, so that OVN
 * allows it to move.
 * https://docs.openstack.org/neutron/latest/admin/ovn/virtual_ips.html
 */
export class ServiceAddresses extends Construct {
  public readonly all: readonly IServiceAddress[];

  public constructor(scope: Construct, id: string, props: ServiceAddressesProps) {
    super(scope, id);
    const { names, network, securityGroupIds, floatingIpPool: external } = props;
    const pool = external === undefined || names.length === 0 ? undefined : resolveFloatingIpPool(this, external);
    this.all = names.map((name) => {
      const portScope = new Construct(this, name.slice(-1));
      const port = new NetworkingPortV2(portScope, "port", {
        ...buildPortArguments(network),
        name,
        securityGroupIds: [...securityGroupIds],
        lifecycle: { ignoreChanges: PORT_ADDRESS_ATTRIBUTES },
      });
      // In a local, since the port of every worker has it.
      const address = new TerraformLocal(portScope, "address", buildIpv4Expression(port)).asString;
      if (pool === undefined) return { name, address };
      const floatingIp = createFloatingIp(portScope, pool, { name, portId: port.id, ready: network.ready });
      return { name, address, floatingIp };
    });
  }
}
