import { type Cloud, findId, createResource } from "../../support/openstack";
import { waitUntil } from "../../support/wait";
import { findExternalNetwork } from "./existing-network";

/** Where the load balancer of a Service gets its address. */
export interface ServiceSubnet {
  readonly subnetId: string;
  /** Whether a router connects the subnet with the external network. */
  readonly isRouted: boolean;
}

/** The subnet of a cluster with a network of its own. */
export const findClusterSubnet = async (cloud: Cloud, cluster: string): Promise<ServiceSubnet> => ({
  subnetId: await findId(cloud, "network", `/v2.0/subnets?project_id=${cloud.projectId}`, "subnets", cluster),
  isRouted: true,
});

/** IDs of what a cloud controller has made for a Service. */
export interface ServiceResources {
  readonly loadBalancer: string;
  readonly port: string;
  readonly floatingIp: string;
  readonly securityGroup: string;
}

/** Makes what the cloud controller of a cluster makes for a Service, in the order and with the names of its release 1.36. */
export async function makeService(
  cloud: Cloud,
  cluster: string,
  { subnetId, isRouted }: ServiceSubnet,
  service = "web",
): Promise<ServiceResources> {
  const name = `kube_service_${cluster}_default_${service}`;
  const { loadbalancer } = await cloud.send<{ loadbalancer: { id: string; vip_port_id: string } }>(
    ...(["POST", "load-balancer", "/v2/lbaas/loadbalancers"] as const),
    { loadbalancer: { name, vip_subnet_id: subnetId, tags: [name] } },
  );
  await waitUntil(`${name} to be ACTIVE`, 300, async () => {
    const path = `/v2/lbaas/loadbalancers/${loadbalancer.id}`;
    const seen = await cloud.get<{ loadbalancer: { provisioning_status: string } }>("load-balancer", path);
    return seen.loadbalancer.provisioning_status === "ACTIVE" ? true : undefined;
  });
  await createResource(cloud, "load-balancer", "/v2/lbaas/listeners", {
    listener: { name: `listener_0_${name}`, loadbalancer_id: loadbalancer.id, protocol: "TCP", protocol_port: 80 },
  });
  const floatingIp = await createResource(cloud, "network", "/v2.0/floatingips", {
    floatingip: {
      floating_network_id: await findExternalNetwork(cloud),
      ...(isRouted ? { port_id: loadbalancer.vip_port_id } : {}),
      description: `Floating IP for Kubernetes external service default/${service} from cluster ${cluster}`,
    },
  });
  const securityGroup = await createResource(cloud, "network", "/v2.0/security-groups", {
    security_group: {
      name: `lb-sg-${cluster}-default-${service}`,
      description: `Security Group for default/${service} Service LoadBalancer in cluster ${cluster}`,
    },
  });
  return { loadBalancer: loadbalancer.id, port: loadbalancer.vip_port_id, floatingIp, securityGroup };
}

/** Deletes what `makeService` has made. */
export async function deleteService(cloud: Cloud, made: ServiceResources): Promise<void> {
  await cloud.send("DELETE", "network", `/v2.0/floatingips/${made.floatingIp}`);
  await cloud.send("DELETE", "network", `/v2.0/security-groups/${made.securityGroup}`);
  await cloud.send("DELETE", "load-balancer", `/v2/lbaas/loadbalancers/${made.loadBalancer}?cascade=true`);
  await waitUntil(`load balancer ${made.loadBalancer} to be deleted`, 300, async () => {
    const all = await cloud.get<{ loadbalancers: { id: string }[] }>("load-balancer", "/v2/lbaas/loadbalancers");
    return all.loadbalancers.some(({ id }) => id === made.loadBalancer) ? undefined : true;
  });
}

/** Makes a volume and its snapshot, as Cinder's storage driver does for a claim; their names begin with this one. */
export async function makeClaim(cloud: Cloud, cluster: string, name: string): Promise<void> {
  const metadata = { "cinder.csi.openstack.org/cluster": cluster };
  const claim = { "csi.storage.k8s.io/pvc/namespace": "default", "csi.storage.k8s.io/pvc/name": "data" };
  const id = await createResource(cloud, "volumev3", "/volumes", {
    volume: { name: `${name}-volume`, size: 1, metadata: { ...metadata, ...claim } },
  });
  await waitUntil(`volume ${name} to be available`, 120, async () => {
    const { volume } = await cloud.get<{ volume: { status: string } }>("volumev3", `/volumes/${id}`);
    return volume.status === "available" ? true : undefined;
  });
  await createResource(cloud, "volumev3", "/snapshots", {
    snapshot: { name: `${name}-snapshot`, volume_id: id, metadata },
  });
}

/** Makes a network without a router, as another cluster may have. */
export async function createIsolatedSubnet(cloud: Cloud, name: string): Promise<ServiceSubnet> {
  const network = await createResource(cloud, "network", "/v2.0/networks", { network: { name } });
  const subnet = { name, network_id: network, ip_version: 4, cidr: "10.77.0.0/24" };
  return { subnetId: await createResource(cloud, "network", "/v2.0/subnets", { subnet }), isRouted: false };
}
