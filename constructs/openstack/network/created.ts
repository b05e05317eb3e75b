import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { DataOpenstackNetworkingNetworkV2 } from "@cdktf/provider-openstack/data-openstack-networking-network-v2";
import { DataOpenstackNetworkingRouterV2 } from "@cdktf/provider-openstack/data-openstack-networking-router-v2";
import { NetworkingNetworkV2 } from "@cdktf/provider-openstack/networking-network-v2";
import { NetworkingRouterInterfaceV2 } from "@cdktf/provider-openstack/networking-router-interface-v2";
import { NetworkingRouterV2 } from "@cdktf/provider-openstack/networking-router-v2";
import { NetworkingSubnetV2 } from "@cdktf/provider-openstack/networking-subnet-v2";
import { listFreeRanges } from "../../config/ip";
import type { INodeNetwork } from "../../contracts";
import { adoptStack } from "../../core/adopt-stack";
import { stripBraces } from "../../core/expression";
import { lookupBy } from "../by-name-or-id";

export interface CreatedNetworkProps {
  /** Name of the network, the subnet and the router. */
  readonly name: string;
  /** Address range of the subnet, an IPv4 network in CIDR notation. */
  readonly cidr: string;
  /** External network for the router's gateway, by name or ID. */
  readonly externalNetwork: string;
  /**
   * Existing router, by name or ID.
   *
   * @default - a new router
   */
  readonly router?: string | undefined;
  /**
   * DNS servers of the subnet.
   *
   * @default - Neutron's own
   */
  readonly dnsServers?: readonly string[];
  /**
   * MTU of the network, in bytes.
   *
   * @default - the cloud's
   */
  readonly mtu?: number | undefined;
  /**
   * Enable port security, for clouds that create networks without it.
   *
   * @default false
   */
  readonly portSecurity?: boolean;
  /**
   * Fixed addresses, which Neutron must not assign to other ports.
   *
   * @default - none
   */
  readonly fixedAddresses?: readonly string[];
}

/** A network with a subnet, and a router to an external network. */
export class CreatedNetwork extends Construct implements INodeNetwork {
  public readonly networkId: string;
  public readonly fixedSubnetId: string;
  public readonly cidr: string;
  public readonly subnets: readonly ITerraformDependable[];
  public readonly ready: readonly ITerraformDependable[];

  public constructor(scope: Construct, id: string, props: CreatedNetworkProps) {
    super(scope, id);
    adoptStack(this);
    const { name, cidr, dnsServers = [], fixedAddresses = [] } = props;
    const external = new DataOpenstackNetworkingNetworkV2(this, "external", {
      ...lookupBy(props.externalNetwork, "networkId"),
      external: true,
    });
    const network = new NetworkingNetworkV2(this, "Resource", {
      name,
      adminStateUp: true,
      mtu: props.mtu,
      ...(props.portSecurity ? { portSecurityEnabled: true } : {}),
    });
    const subnet = new NetworkingSubnetV2(this, "subnet", {
      name,
      networkId: network.id,
      cidr,
      ipVersion: 4,
      ...(fixedAddresses.length > 0 ? { allocationPool: listFreeRanges(cidr, fixedAddresses) } : {}),
      ...(dnsServers.length > 0 ? { dnsNameservers: [...dnsServers] } : {}),
    });
    const router =
      props.router === undefined
        ? new NetworkingRouterV2(this, "router", { name, externalNetworkId: external.id })
        : this.findRouter(props.router, external);
    const gateway = new NetworkingRouterInterfaceV2(this, "interface", { routerId: router.id, subnetId: subnet.id });
    this.networkId = network.id;
    this.fixedSubnetId = subnet.id;
    this.cidr = cidr;
    this.subnets = [subnet];
    this.ready = [gateway];
  }

  /** Floating IPs work only behind a router with a gateway in their own external network. */
  private findRouter(router: string, external: DataOpenstackNetworkingNetworkV2): DataOpenstackNetworkingRouterV2 {
    return new DataOpenstackNetworkingRouterV2(this, "existing-router", {
      ...lookupBy(router, "routerId"),
      lifecycle: {
        postcondition: [
          {
            condition: `\${self.external_network_id == ${stripBraces(external.id)}}`,
            errorMessage: `router \${self.name} has no gateway in the external network ${external.name}: set network.create.externalNetwork to the network of its gateway, or use another router`,
          },
        ],
      },
    });
  }
}
