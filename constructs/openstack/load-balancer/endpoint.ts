import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import type { IApiEndpoint, INodeNetwork } from "../../contracts";
import { adoptStack } from "../../core/adopt-stack";
import { TerraformData } from "../../core/terraform-data";
import {
  buildIpv4Expression,
  buildIpv6Expression,
  buildPortArguments,
  HAS_IPV6,
  PORT_ADDRESS_ATTRIBUTES,
} from "../port";
import { attachFloatingIp } from "./floating-ip";

/** Endpoint with the address of a port, which a server can use. */
export interface IPortEndpoint extends IApiEndpoint {
  /** ID of the port. A token. */
  readonly portId: string;
  /**
   * Resources that the port's server must wait for: the network connection, and the deletion of the previous server.
   */
  readonly ready: readonly ITerraformDependable[];
}

export interface PortEndpointProps {
  /** Name of the port. */
  readonly name: string;
  readonly network: INodeNetwork;
  readonly securityGroupIds: readonly string[];
  /** Program that serves the endpoint. After a change, the new server waits until the old one is deleted. */
  readonly servedBy: string;
  /**
   * External network of a floating IP, by name or ID.
   *
   * @default - no floating IP; clients use the port's own address
   */
  readonly floatingIpPool?: string | undefined;
  /**
   * Address of an existing floating IP.
   *
   * @default - a new one from `floatingIpPool`
   */
  readonly floatingIp?: string | undefined;
  /**
   * Additional IPv4 address that the port may use; may be a token.
   *
   * Neutron allows this only to the owner of the network and to administrators.
   *
   * @default - none
   */
  readonly mayUse?: string | undefined;
  /**
   * True if clients use the port's IPv6 address too; the port itself stays as it is.
   *
   * @default false
   */
  readonly ipv6?: boolean | undefined;
}

/** Port with an optional floating IP: the address for certificates, DNS and clients, which does not change. */
export class PortEndpoint extends Construct implements IPortEndpoint {
  public readonly addresses: readonly string[];
  public readonly ipv6Addresses?: readonly string[];
  public readonly nodeAddress: string;
  public readonly portId: string;
  public readonly ready: readonly ITerraformDependable[];

  public constructor(scope: Construct, id: string, props: PortEndpointProps) {
    super(scope, id);
    adoptStack(this);
    const port = new NetworkingPortV2(this, "port", {
      ...buildPortArguments(props.network),
      name: props.name,
      securityGroupIds: [...props.securityGroupIds],
      ...(props.mayUse === undefined ? {} : { allowedAddressPairs: [{ ipAddress: props.mayUse }] }),
      // Clients, DNS and certificates have this address.
      lifecycle: { ignoreChanges: PORT_ADDRESS_ATTRIBUTES, ...(props.ipv6 ? { postcondition: [HAS_IPV6] } : {}) },
    });
    this.portId = port.id;
    // Keeps the old and the new server of the port apart, which do not depend on each other. OpenTofu destroys the
    // dependents of a replaced resource before the resource itself, and creates their successors after the new one.
    const handover = new TerraformData(this, "turn", { triggersReplace: props.servedBy });
    this.ready = [...props.network.ready, handover];
    this.nodeAddress = buildIpv4Expression(port);
    const floatingAddress = attachFloatingIp(this, { ...props, portId: port.id, ready: props.network.ready });
    this.addresses = [floatingAddress ?? this.nodeAddress];
    if (props.ipv6) this.ipv6Addresses = [buildIpv6Expression(port)];
  }
}
