import { log } from "../../runtime/log";
import type { OpenStack } from "../../runtime/openstack/client";
import {
  type CinderResource,
  describeCinderResource,
  getAttachedServers,
  isClusterBalancer,
  isClusterFloatingIp,
  isMarked,
  isShared,
  listClusterSnapshots,
  listKubernetesFloatingIps,
  listKubernetesSecurityGroups,
  listPorts,
  listVolumes,
} from "../../runtime/openstack/made-by-kubernetes";
import { examineBalancers, type Footprint, isPendingDelete, mayPredate } from "../../runtime/openstack/ownership";
import { getMessage } from "../../runtime/result";
import { isAttached } from "./volume-removal";

/** Names everything with the cluster's name that a destroy leaves. Unused resources come with the command that deletes them. */
export async function reportLeftovers(cloud: OpenStack, cluster: string, footprint: Footprint): Promise<void> {
  const lists = {
    "load balancers": listLeftoverBalancers,
    "security groups": listLeftoverGroups,
    "floating IPs": listLeftoverAddresses,
    "volumes and snapshots": listLeftoverVolumes,
  };
  for (const [what, list] of Object.entries(lists)) {
    const lines = await list(cloud, cluster, footprint).catch((error: unknown) => [
      `warning: ${what} that stay cannot be listed: ${getMessage(error)}`,
    ]);
    for (const line of lines) log.info(line);
  }
}

/** A name alone does not show that the cluster owns a resource. */
const IF_UNNEEDED = "; if no other cluster needs it";

type Lister = (cloud: OpenStack, cluster: string, footprint: Footprint) => Promise<readonly string[]>;

const listLeftoverBalancers: Lister = async (cloud, cluster, footprint) =>
  (
    await examineBalancers(
      cloud,
      footprint,
      (one) => (isClusterBalancer(one, cluster) || isShared(one, cluster)) && !isPendingDelete(one),
    )
  ).map((one) => {
    const { id, name, tags = [], doubt } = one;
    const stays = `load balancer ${name} stays`;
    if (isShared(one, cluster)) return `${stays}, since not only this cluster uses it: ${tags.join(" ")}`;
    const removal = `openstack loadbalancer delete --cascade ${id}`;
    if (doubt === undefined) return `${stays}: ${removal}`;
    return `${stays}, since ${doubt}${one.isInForeignUse ? "" : `${IF_UNNEEDED}: ${removal}`}`;
  });

const listLeftoverGroups: Lister = async (cloud, cluster) => {
  const groups = await listKubernetesSecurityGroups(cloud, cluster);
  const used = (groups.length === 0 ? [] : await listPorts(cloud)).flatMap(({ security_groups: ids = [] }) => ids);
  return groups.map(
    ({ id, name }) =>
      `security group ${name} stays${used.includes(id) ? ", since it is in use" : `${IF_UNNEEDED}: openstack security group delete ${id}`}`,
  );
};

const listLeftoverAddresses: Lister = async (cloud, cluster) =>
  (await listKubernetesFloatingIps(cloud))
    .filter((one) => isClusterFloatingIp(one, cluster))
    .map(
      ({ id, floating_ip_address: address, port_id: port }) =>
        `floating IP ${address} stays${port === null ? `${IF_UNNEEDED}: openstack floating ip delete ${id}` : `, since port ${port} has it`}`,
    );

const listLeftoverVolumes: Lister = async (cloud, cluster, { since }) => {
  const disks = await listVolumes(cloud);
  const formatSuffix = (one: CinderResource, disk: CinderResource | undefined, command: string) => {
    if (disk !== undefined && isAttached(disk)) {
      const where = getAttachedServers(disk).join(", ") || "a server";
      return `, since ${disk === one ? "it" : "its volume"} is attached to ${where}`;
    }
    const isOld = since !== undefined && mayPredate(one, since);
    return `${isOld ? ", and is older than the cluster" : ""}${IF_UNNEEDED}: openstack volume ${command} ${one.id}`;
  };
  const findSourceVolume = ({ volume_id: source }: CinderResource) => disks.find(({ id }) => id === source);
  return [
    ...(await listClusterSnapshots(cloud, cluster)).map(
      (one) =>
        `snapshot ${describeCinderResource(one)} stays${formatSuffix(one, findSourceVolume(one), "snapshot delete")}`,
    ),
    ...disks
      .filter((one) => isMarked(one, cluster))
      .map((one) => `volume ${describeCinderResource(one)} stays${formatSuffix(one, one, "delete")}`),
  ];
};
