import type { OpenStack } from "../../../runtime/openstack/client";
import {
  allVolumes,
  claimOf,
  type Dated,
  floatingIps,
  isAddressOf,
  isMarked,
  isOf,
  serversOf,
  snapshots,
  type Stored,
} from "../../../runtime/openstack/made-by-kubernetes";
import { examine, livingClusters, mayPredate, NOWHERE } from "../../../runtime/openstack/ownership";

/** Cloud resources that Kubernetes has created for a cluster; they are not in the state. */
export interface MadeByKubernetes {
  readonly loadBalancers: readonly {
    readonly id: string;
    readonly name: string;
    readonly status: string;
    readonly address: string;
  }[];
  readonly floatingIps: readonly { readonly id: string; readonly address: string }[];
  readonly volumes: readonly StoredInCinder[];
  readonly snapshots: readonly StoredInCinder[];
}

interface StoredInCinder {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  readonly sizeGiB: number;
  /** Namespace and name in Kubernetes; null if the storage driver does not record them. */
  readonly claim: string | null;
}

/** Lists what Kubernetes has created for this cluster, but not for another one with the same name; null if that is unknown. */
export async function askMadeByKubernetes(
  login: Promise<OpenStack>,
  cluster: string,
): Promise<MadeByKubernetes | null> {
  try {
    const cloud = await login;
    const [footprint = NOWHERE, ...namesakes] = await livingClusters(cloud, cluster);
    if (namesakes.length > 0) return null;
    const [named, addresses, disks, copies] = await Promise.all([
      examine(cloud, footprint, (one) => isOf(one, cluster)),
      floatingIps(cloud),
      allVolumes(cloud),
      snapshots(cloud, cluster),
    ]);
    const balancers = named.filter(({ doubt }) => doubt === undefined);
    const isNew = (one: Dated) => !mayPredate(one, footprint.since);
    const isNode = (server: string) => footprint.ports.some(({ device_id: own }) => own === server);
    // A cluster that was restored from a backup uses volumes that are older than it.
    const isOwn = (one: Stored) => (serversOf(one).length === 0 ? isNew(one) : serversOf(one).some(isNode));
    const isOfOwn = ({ volume_id: source }: Stored) => disks.every((one) => one.id !== source || isOwn(one));
    return {
      loadBalancers: balancers.map(({ id, name, provisioning_status: status, vip_address: address }) => ({
        id,
        name,
        status,
        address,
      })),
      floatingIps: addresses
        .filter((one) => isAddressOf(one, cluster))
        .filter((one) => (one.port_id === null ? isNew(one) : balancers.some((own) => own.vip_port_id === one.port_id)))
        .map(({ id, floating_ip_address: address }) => ({ id, address })),
      volumes: disks.filter((one) => isMarked(one, cluster) && isOwn(one)).map(inCinder),
      snapshots: copies.filter((one) => isNew(one) && isOfOwn(one)).map(inCinder),
    };
  } catch {
    return null;
  }
}

const inCinder = (one: Stored): StoredInCinder => ({
  id: one.id,
  name: one.name ?? "",
  status: one.status,
  sizeGiB: one.size,
  claim: claimOf(one) ?? null,
});
