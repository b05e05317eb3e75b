import type { OpenStack } from "../../runtime/openstack/client";
import type { Port } from "../../runtime/openstack/made-by-kubernetes";

type NamedPort = Required<Port> & { readonly name: string };

/** Name of the port with a load balancer's address, which contains the load balancer's ID. */
const BALANCER = /^(?:octavia-lb|ovn-lb-vip)-([0-9a-f]{8}-[0-9a-f-]{27})$/;

/** What keeps Neutron from deleting a network. */
export interface NetworkUser {
  /** Whether it is a load balancer, or a part of one. */
  readonly isLoadBalancer: boolean;
  /** What it is, with the command that deletes it. */
  readonly text: string;
}

/**
 * Ports in a network, without Neutron's own: those for DHCP and metadata go with the network, and that of the router before it. The
 * owner of a network sees the ports of all projects, such as Octavia's.
 */
export async function listNetworkUsers(cloud: OpenStack, network: string): Promise<readonly NetworkUser[]> {
  const ports = await cloud.list<NamedPort>("network", `/v2.0/ports?network_id=${network}`, "ports");
  const hasBalancer = ports.some(({ name }) => BALANCER.test(name));
  return ports
    .filter(({ device_owner: owner }) => !owner.startsWith("network:"))
    .map((one) => toNetworkUser(one, hasBalancer));
}

/**
 * Octavia names its ports, and so does its driver for OVN; the port of an amphora belongs to Nova once it is attached:
 * https://github.com/openstack/octavia/blob/000b577f3e9c/octavia/network/drivers/neutron/allowed_address_pairs.py
 */
function toNetworkUser(port: NamedPort, hasBalancer: boolean): NetworkUser {
  const { id, name, device_id: device, device_owner: owner } = port;
  const balancer = BALANCER.exec(name)?.[1];
  if (balancer !== undefined) {
    const removal = `openstack loadbalancer delete --cascade ${balancer}`;
    return { isLoadBalancer: true, text: `load balancer ${balancer} (${removal})` };
  }
  if (owner === "Octavia" || /^(octavia|ovn)-lb-/.test(name)) {
    const removal = hasBalancer ? "" : ` (if that is gone: openstack port delete ${id})`;
    return { isLoadBalancer: true, text: `port ${name || id} of a load balancer${removal}` };
  }
  const text = owner.startsWith("compute:")
    ? `server ${device} (openstack server delete ${device})`
    : `port ${name || id} (openstack port delete ${id})`;
  return { isLoadBalancer: false, text };
}
