import { Construct } from "constructs";
import { DataOpenstackNetworkingSecgroupV2 } from "@cdktf/provider-openstack/data-openstack-networking-secgroup-v2";
import { NetworkingPortSecgroupAssociateV2 } from "@cdktf/provider-openstack/networking-port-secgroup-associate-v2";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { formatPortName } from "../../config/names";
import { isUuid } from "../../config/texts";
import type { INodeNetwork } from "../../contracts";
import { selectByNameOrId } from "../by-name-or-id";
import { ExistingNetwork } from "../network/existing";
import { buildPortArguments, PORT_ADDRESS_ATTRIBUTES } from "../port";

/** Additional network of each node in a pool. */
export interface FurtherNetwork {
  /** Name of the network on the node. */
  readonly name: string;
  /**
   * Existing network, by name or ID.
   *
   * @default - the network with this `name`
   */
  readonly network?: string | undefined;
  /**
   * Subnet for the addresses of new ports, by name or ID.
   *
   * @default - Neutron's choice
   */
  readonly subnet?: string | undefined;
  /**
   * Apply the nodes' security groups to the ports; "of-network" creates ports without groups, for a network without
   * port security.
   *
   * @default true
   */
  readonly portSecurity?: boolean | "of-network";
  /**
   * Neutron's type of the port.
   *
   * @default "normal"
   */
  readonly vnicType?: string;
}

/** Settings that all ports of a pool have in common. */
export interface NodePortsProps {
  readonly network: INodeNetwork;
  /** IDs of the security groups of each new port; a change of this list removes groups that others have added. */
  readonly securityGroupIds: readonly string[];
  /**
   * IDs of security groups that are added to those of each port; may be tokens.
   *
   * @default - none
   */
  readonly addedSecurityGroupIds?: readonly string[];
  /**
   * Existing security groups that are added to those of each port, by name or ID.
   *
   * @default - none
   */
  readonly securityGroups?: readonly string[];
  /**
   * IPv4 networks whose addresses the nodes may use in addition to their own; /32 for one address.
   *
   * @default - pairs that were set outside this program stay
   */
  readonly addressPairs?: readonly string[] | undefined;
  /**
   * Virtual IP that the nodes share; may be a token.
   *
   * @default - none
   */
  readonly sharedAddress?: string | undefined;
  /**
   * Addresses of Services for which the nodes may answer; may be tokens.
   *
   * @default - none. Otherwise the ports get exactly these pairs and those of `addressPairs`
   */
  readonly serviceAddresses?: readonly string[] | undefined;
  /**
   * Additional networks of each node.
   *
   * @default - none
   */
  readonly networks?: readonly FurtherNetwork[];
}

/** Ports of a node, which are kept when its server is replaced. */
export interface NodePorts {
  /** In the network of the cluster. */
  readonly port: NetworkingPortV2;
  /** In additional networks, by the name of the network on the node. */
  readonly further: Readonly<Record<string, NetworkingPortV2>>;
}

/** Creates the ports of a node in the node's scope. */
export type AddPorts = (scope: Construct, node: { readonly name: string; readonly address?: string }) => NodePorts;

/** Looks up security groups and networks, and returns a function that creates the ports of a node. */
export function prepareNodePorts(scope: Construct, id: string, props: NodePortsProps): AddPorts {
  const { network, securityGroupIds, addedSecurityGroupIds = [], securityGroups = [], serviceAddresses } = props;
  const addressPairs = props.addressPairs ?? (serviceAddresses && []);
  const lookups = new Construct(scope, id);
  const find = (name: string, i: number) => new DataOpenstackNetworkingSecgroupV2(lookups, String(i), { name }).id;
  const added = [...addedSecurityGroupIds, ...securityGroups.map((one, i) => (isUuid(one) ? one : find(one, i)))];
  const addGroups = (port: NetworkingPortV2, portScope: Construct) => {
    // Added one by one: the port's own list would replace all groups, including those that a cloud controller has
    // added.
    if (added.length > 0)
      new NetworkingPortSecgroupAssociateV2(portScope, "added-groups", { portId: port.id, securityGroupIds: added });
  };
  const furtherLookups = new Construct(scope, `${id}-further`);
  const networks = (props.networks ?? []).map((one) => {
    const which = selectByNameOrId(one.network ?? one.name, "networkId", "name");
    return { ...one, network: new ExistingNetwork(furtherLookups, one.name, { ...which, subnet: one.subnet }) };
  });
  const addFurther = (node: Construct, nodeName: string): NodePorts["further"] => {
    if (networks.length === 0) return {};
    const namespace = new Construct(node, "networks");
    const ports = networks.map(({ name, network, portSecurity = true, vnicType = "normal" }) => {
      const portScope = new Construct(namespace, name);
      const port = new NetworkingPortV2(portScope, "port", {
        ...buildPortArguments(network),
        name: formatPortName(nodeName, name),
        ...(portSecurity === true ? { securityGroupIds: [...securityGroupIds] } : { noSecurityGroups: true }),
        ...(portSecurity === false ? { portSecurityEnabled: false } : {}),
        ...(vnicType === "normal" ? {} : { binding: { vnicType } }),
        // The binding of a port can change only while it has no server.
        lifecycle: { ignoreChanges: [...PORT_ADDRESS_ATTRIBUTES, "allowed_address_pairs", "binding"] },
      });
      if (portSecurity === true) addGroups(port, portScope);
      return [name, port] as const;
    });
    return Object.fromEntries(ports);
  };
  return (node, { name, address }) => {
    const port = new NetworkingPortV2(node, "port", {
      ...buildPortArguments(network, address),
      name,
      securityGroupIds: [...securityGroupIds],
      ...buildAddressPairs(addressPairs, [props.sharedAddress ?? [], serviceAddresses ?? []].flat()),
      lifecycle: {
        // The provider would remove pairs that are not in its arguments, for example those of a controller, or set by
        // hand.
        ignoreChanges: [...PORT_ADDRESS_ATTRIBUTES, ...(addressPairs === undefined ? ["allowed_address_pairs"] : [])],
        ...(address === undefined ? {} : { postcondition: [buildAddressCheck(name, address)] }),
      },
    });
    addGroups(port, node);
    return { port, further: addFurther(node, name) };
  };
}

/** Neutron and the provider write a single address without its prefix. */
function buildAddressPairs(cidrs: NodePortsProps["addressPairs"], more: readonly string[]) {
  if (cidrs === undefined && more.length === 0) return {};
  const addresses = [...(cidrs ?? []).map((cidr) => cidr.replace(/\/32$/, "")), ...more];
  return { allowedAddressPairs: addresses.map((ipAddress) => ({ ipAddress })) };
}

/**
 * The provider would change the address of a running node in place and disconnect it, so the plan fails with a remedy.
 */
const buildAddressCheck = (node: string, address: string) => ({
  condition: `\${contains(self.all_fixed_ips, "${address}")}`,
  errorMessage: `node ${node} has the address \${join(" and ", self.all_fixed_ips)} until it is removed, but the file has ${address}: set addresses back; or remove the node with "without" in one apply, and add it again with its new address in the next`,
});
