import { type Cloud, createResource } from "../../support/openstack";

/** A network as a team finds it in its project. */
export interface TeamNetwork {
  readonly id: string;
  readonly name: string;
  readonly subnetId: string;
  readonly cidr: string;
}

/** A network with a way out. */
export interface ExistingNetwork extends TeamNetwork {
  /** Makes another network behind the same router. */
  addNeighbour(name: string, cidr: string): Promise<TeamNetwork>;
  /** Deletes the networks and their router. */
  delete(): Promise<void>;
}

/** Makes a network, a subnet and a router to the external network, by hand. */
export async function createExistingNetwork(cloud: Cloud, name: string, nameServer: string): Promise<ExistingNetwork> {
  const router = await createResource(cloud, "network", "/v2.0/routers", {
    router: { name, external_gateway_info: { network_id: await findExternalNetwork(cloud) } },
  });
  const onRouter = (action: string, subnetId: string) =>
    cloud.send("PUT", "network", `/v2.0/routers/${router}/${action}_router_interface`, { subnet_id: subnetId });
  const made: TeamNetwork[] = [];
  const add = async (called: string, cidr: string): Promise<TeamNetwork> => {
    const id = await createResource(cloud, "network", "/v2.0/networks", { network: { name: called } });
    const subnetId = await createResource(cloud, "network", "/v2.0/subnets", {
      subnet: { name: called, network_id: id, ip_version: 4, cidr, dns_nameservers: [nameServer] },
    });
    await onRouter("add", subnetId);
    const one = { id, name: called, subnetId, cidr };
    made.push(one);
    return one;
  };
  return {
    ...(await add(name, "10.66.0.0/24")),
    addNeighbour: add,
    delete: async () => {
      for (const { id, subnetId } of made) {
        await onRouter("remove", subnetId);
        await cloud.send("DELETE", "network", `/v2.0/networks/${id}`);
      }
      await cloud.send("DELETE", "network", `/v2.0/routers/${router}`);
    },
  };
}

/** Makes a floating IP of the external network, for a port or for later. */
export async function addFloatingIp(cloud: Cloud, portId?: string): Promise<{ id: string; address: string }> {
  const { floatingip } = await cloud.send<{ floatingip: { id: string; floating_ip_address: string } }>(
    "POST",
    "network",
    "/v2.0/floatingips",
    { floatingip: { floating_network_id: await findExternalNetwork(cloud), port_id: portId } },
  );
  return { id: floatingip.id, address: floatingip.floating_ip_address };
}

/** ID of the external network. */
export async function findExternalNetwork(cloud: Cloud): Promise<string | undefined> {
  const { networks } = await cloud.get<{ networks: { id: string }[] }>("network", "/v2.0/networks?name=external");
  return networks[0]?.id;
}
