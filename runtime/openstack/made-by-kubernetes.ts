import type { OpenStack } from "./client";

/**
 * What programs in a cluster make in its cloud. They mark it with the name of the cluster:
 * https://github.com/kubernetes/cloud-provider-openstack/tree/v1.36.0/pkg (openstack/loadbalancer.go, openstack/loadbalancer_sg.go,
 * ingress/controller/controller.go, csi/cinder/controllerserver.go)
 */

/** Anything with the time of its creation; Neutron has it only with an extension. */
export interface Timestamped {
  readonly created_at?: string;
}

/** Load balancer of Octavia. */
export interface LoadBalancer extends Timestamped {
  readonly id: string;
  readonly name: string;
  readonly provisioning_status: string;
  readonly vip_address: string;
  readonly vip_port_id: string | null;
  readonly vip_network_id: string | null;
  readonly vip_subnet_id: string | null;
  readonly pools?: readonly { readonly id: string }[];
  /** Names of all Services that share it; missing before version 2.5 of the API. */
  readonly tags?: readonly string[];
}

/** Floating IP of Neutron. */
export interface FloatingIp extends Timestamped {
  readonly id: string;
  readonly floating_ip_address: string;
  readonly port_id: string | null;
  readonly description: string;
}

/** Security group of Neutron. */
export interface SecurityGroup extends Timestamped {
  readonly id: string;
  readonly name: string;
  readonly description: string;
}

/** Port of Neutron. */
export interface Port {
  readonly id: string;
  readonly network_id: string;
  readonly device_id: string;
  readonly device_owner?: string;
  readonly fixed_ips?: readonly { readonly subnet_id: string; readonly ip_address: string }[];
  readonly security_groups?: readonly string[];
}

/** Volume or snapshot of Cinder. */
export interface CinderResource extends Timestamped {
  readonly id: string;
  readonly name: string | null;
  /** In GiB. */
  readonly size: number;
  readonly status: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** Only of a volume. */
  readonly attachments?: readonly { readonly server_id: string | null }[];
  /** Only of a snapshot. */
  readonly volume_id?: string;
}

/** All load balancers of the project. */
export const listLoadBalancers = (cloud: OpenStack): Promise<readonly LoadBalancer[]> =>
  listInProject(cloud, "load-balancer", "/v2.0/lbaas/loadbalancers", "loadbalancers");

/** Addresses to which a load balancer sends connections. A member without a subnet is in that of the load balancer. */
export async function listPoolMembers(cloud: OpenStack, { pools = [], vip_subnet_id: own }: LoadBalancer) {
  type Member = { readonly address: string; readonly subnet_id: string | null };
  const lists = pools.map(({ id }) =>
    cloud.list<Member>("load-balancer", `/v2.0/lbaas/pools/${id}/members`, "members"),
  );
  return (await Promise.all(lists)).flat().map((one) => ({ address: one.address, subnet: one.subnet_id ?? own ?? "" }));
}

/** All ports of the project. */
export const listPorts = (cloud: OpenStack): Promise<readonly Port[]> =>
  listInProject(cloud, "network", "/v2.0/ports", "ports");

/** All security groups of the project. */
export const listSecurityGroups = (cloud: OpenStack): Promise<readonly SecurityGroup[]> =>
  listInProject(cloud, "network", "/v2.0/security-groups", "security_groups");

/** Floating IPs that Kubernetes has made, for all clusters of the project. */
export const listKubernetesFloatingIps = async (cloud: OpenStack): Promise<readonly FloatingIp[]> =>
  (await listInProject<FloatingIp>(cloud, "network", "/v2.0/floatingips", "floatingips")).filter(({ description }) =>
    description.startsWith("Floating IP for Kubernetes "),
  );

/** Security groups that Kubernetes has made for the load balancers of any cluster with this name. */
export const listKubernetesSecurityGroups = async (
  cloud: OpenStack,
  cluster: string,
): Promise<readonly SecurityGroup[]> =>
  (await listSecurityGroups(cloud)).filter(
    ({ description }) =>
      (description.startsWith("Security Group for ") && description.endsWith(` in cluster ${cluster}`)) ||
      (description.startsWith("Security group created for Ingress ") && isFromCluster(description, cluster)),
  );

/** All volumes of the project. */
export const listVolumes = (cloud: OpenStack): Promise<readonly CinderResource[]> =>
  listIfAvailable(cloud, "volumev3", "/volumes/detail", "volumes");

/** Snapshots that any cluster with this name has taken. */
export const listClusterSnapshots = async (cloud: OpenStack, cluster: string): Promise<readonly CinderResource[]> =>
  (await listIfAvailable<CinderResource>(cloud, "volumev3", "/snapshots/detail", "snapshots")).filter((one) =>
    isMarked(one, cluster),
  );

/** Whether a cluster with this name has made a volume or a snapshot. */
export const isMarked = ({ metadata }: CinderResource, cluster: string): boolean =>
  metadata["cinder.csi.openstack.org/cluster"] === cluster;

/** IDs of the servers to which a volume is attached. */
export const getAttachedServers = ({ attachments = [] }: CinderResource): readonly string[] =>
  attachments.flatMap(({ server_id: server }) => server ?? []);

/** Whether a load balancer was made for a Service or an Ingress, of any cluster. */
export const isKubernetesBalancer = ({ name }: LoadBalancer): boolean => PREFIX.test(name);

/** Whether a load balancer was made for a Service or an Ingress of a cluster with this name. */
export const isClusterBalancer = ({ name }: LoadBalancer, cluster: string): boolean =>
  isClusterServiceName(name, cluster);

/** Whether Services of this cluster and of others use a load balancer, or Services use one that a person made. */
export const isShared = ({ name, tags = [] }: LoadBalancer, cluster: string): boolean => {
  const users = [...tags, name].filter((user) => PREFIX.test(user));
  const own = users.filter((user) => isClusterServiceName(user, cluster));
  return own.length > 0 && (own.length < users.length || !PREFIX.test(name));
};

/** Whether a load balancer has a floating IP, and a cluster of the same name has made both. */
export const isCreatedFor = ({ port_id: port, description }: FloatingIp, one: LoadBalancer): boolean =>
  port !== null && port === one.vip_port_id && isClusterBalancer(one, description.split(" from cluster ").at(-1) ?? "");

/** Whether a floating IP was made for a cluster with this name. */
export const isClusterFloatingIp = ({ description }: FloatingIp, cluster: string): boolean =>
  isFromCluster(description, cluster);

/** Namespace and name of a volume's claim or of a snapshot in Kubernetes, if the storage driver notes them. */
export const getClaimName = ({ metadata }: CinderResource): string | undefined =>
  ["pvc", "volumesnapshot"]
    .map((kind) => ["namespace", "name"].map((key) => metadata[`csi.storage.k8s.io/${kind}/${key}`]))
    .find((names) => !names.includes(undefined))
    ?.join("/");

/** Name, size and claim of a volume or a snapshot. */
export const describeCinderResource = (one: CinderResource): string =>
  `${one.name || one.id} (${[`${one.size} GiB`, getClaimName(one) ?? []].flat().join(", ")})`;

const PREFIX = /^kube_(service|ingress)_/;

/**
 * True for `kube_service_<cluster>_<namespace>_<name>`. Namespaces and names have no underscore, but the names of other clusters
 * may: one of `demo_x` is not of `demo`.
 */
function isClusterServiceName(name: string, cluster: string): boolean {
  const rest = name.replace(PREFIX, "");
  return rest !== name && rest.startsWith(`${cluster}_`) && rest.slice(cluster.length + 1).split("_").length === 2;
}

const isFromCluster = (description: string, cluster: string): boolean =>
  description.endsWith(` from cluster ${cluster}`);

/** An administrator would see the entries of all projects. */
const listInProject = <T>(cloud: OpenStack, service: string, path: string, key: string): Promise<readonly T[]> =>
  listIfAvailable(cloud, service, `${path}?project_id=${cloud.project.id}`, key);

/** A list of a service; empty if the cloud has no such service. */
const listIfAvailable = async <T>(
  cloud: OpenStack,
  service: string,
  path: string,
  key: string,
): Promise<readonly T[]> => (cloud.has(service) ? cloud.list<T>(service, path, key) : []);
