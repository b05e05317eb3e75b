import type { OpenStack } from "../../../runtime/openstack/client";
import {
  type CinderResource,
  getAttachedServers,
  getClaimName,
  isClusterBalancer,
  isClusterFloatingIp,
  isMarked,
  listClusterSnapshots,
  listKubernetesFloatingIps,
  listVolumes,
  type Timestamped,
} from "../../../runtime/openstack/made-by-kubernetes";
import { EMPTY_FOOTPRINT, examineBalancers, listLiveClusters, mayPredate } from "../../../runtime/openstack/ownership";

/** Cloud resources that Kubernetes has created for a cluster; they are not in the state. */
export interface KubernetesResources {
  readonly loadBalancers: readonly {
    readonly id: string;
    readonly name: string;
    readonly status: string;
    readonly address: string;
  }[];
  readonly floatingIps: readonly { readonly id: string; readonly address: string }[];
  readonly volumes: readonly CinderStatus[];
  readonly snapshots: readonly CinderStatus[];
}

interface CinderStatus {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly sizeGiB: number;
  /** Namespace and name in Kubernetes; null if the storage driver does not record them. */
  readonly claim: string | null;
}

/** Lists what Kubernetes has created for this cluster, but not for another one with the same name; null if that is unknown. */
export async function listKubernetesResources(
  login: Promise<OpenStack>,
  cluster: string,
): Promise<KubernetesResources | null> {
  try {
    const cloud = await login;
    const [footprint = EMPTY_FOOTPRINT, ...sameNamed] = await listLiveClusters(cloud, cluster);
    if (sameNamed.length > 0) return null;
    const [named, addresses, disks, copies] = await Promise.all([
      examineBalancers(cloud, footprint, (one) => isClusterBalancer(one, cluster)),
      listKubernetesFloatingIps(cloud),
      listVolumes(cloud),
      listClusterSnapshots(cloud, cluster),
    ]);
    const balancers = named.filter(({ doubt }) => doubt === undefined);
    const isNew = (one: Timestamped) => !mayPredate(one, footprint.since);
    const isNode = (server: string) => footprint.ports.some(({ device_id: own }) => own === server);
    // A cluster that was restored from a backup uses volumes that are older than it.
    const isOwn = (one: CinderResource) =>
      getAttachedServers(one).length === 0 ? isNew(one) : getAttachedServers(one).some(isNode);
    const hasOwnSource = ({ volume_id: source }: CinderResource) =>
      disks.every((one) => one.id !== source || isOwn(one));
    return {
      loadBalancers: balancers.map(({ id, name, provisioning_status: status, vip_address: address }) => ({
        id,
        name,
        status,
        address,
      })),
      floatingIps: addresses
        .filter((one) => isClusterFloatingIp(one, cluster))
        .filter((one) => (one.port_id === null ? isNew(one) : balancers.some((own) => own.vip_port_id === one.port_id)))
        .map(({ id, floating_ip_address: address }) => ({ id, address })),
      volumes: disks.filter((one) => isMarked(one, cluster) && isOwn(one)).map(toCinderStatus),
      snapshots: copies.filter((one) => isNew(one) && hasOwnSource(one)).map(toCinderStatus),
    };
  } catch {
    return null;
  }
}

const toCinderStatus = (one: CinderResource): CinderStatus => ({
  id: one.id,
  name: one.name ?? "",
  status: one.status,
  sizeGiB: one.size,
  claim: getClaimName(one) ?? null,
});
