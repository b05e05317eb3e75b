import { OPERATOR, type LabProject } from "../../lab/project";
import { createResource } from "../../support/openstack";
import type { TeamNetwork } from "./existing-network";

/** Networks that a cloud's administrator has made for everybody. */
export interface ProviderNetworks {
  /** For nodes. */
  readonly nodes: TeamNetwork;
  /** The one with public addresses. */
  readonly front: TeamNetwork;
  delete(): Promise<void>;
}

/** Makes networks that servers are in directly: there are no routers, and each network reaches the others. */
export async function createProviderNetworks(project: LabProject): Promise<ProviderNetworks> {
  const nodes = await createProviderNetwork(project, "nodes", "100.64.80.0/24");
  const front = await createProviderNetwork(project, "public", "100.64.81.0/24");
  return {
    nodes,
    front,
    delete: async () => {
      for (const { id } of [nodes, front]) await project.admin.send("DELETE", "network", `/v2.0/networks/${id}`);
    },
  };
}

/** Makes one of them. Its IPv6 subnet is stateful, as in clouds with Calico: only a port that names no subnet gets an address. */
export async function createProviderNetwork(
  { admin, cloud, name }: LabProject,
  called: string,
  cidr: string,
  ipv6Cidr?: string,
): Promise<TeamNetwork> {
  const own = { name: `${name}-${called}`, project_id: cloud.projectId };
  const id = await createResource(admin, "network", "/v2.0/networks", {
    network: { ...own, "router:external": true, shared: true },
  });
  const addSubnet = (subnet: object) =>
    createResource(admin, "network", "/v2.0/subnets", { subnet: { ...own, network_id: id, ...subnet } });
  const subnetId = await addSubnet({ ip_version: 4, cidr, dns_nameservers: [OPERATOR] });
  if (ipv6Cidr !== undefined) {
    const mode = "dhcpv6-stateful";
    await addSubnet({
      name: `${own.name}-ipv6`,
      ip_version: 6,
      cidr: ipv6Cidr,
      ipv6_address_mode: mode,
      ipv6_ra_mode: mode,
    });
  }
  return { id, name: own.name, subnetId, cidr };
}
