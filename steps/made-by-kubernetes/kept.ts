import { say } from "../../runtime/log";
import type { OpenStack } from "../../runtime/openstack/client";
import {
  allVolumes,
  describe,
  floatingIps,
  isAddressOf,
  isMarked,
  isOf,
  isShared,
  ports,
  securityGroups,
  serversOf,
  snapshots,
  type Stored,
} from "../../runtime/openstack/made-by-kubernetes";
import { examine, type Footprint, isLeaving, mayPredate } from "../../runtime/openstack/ownership";
import { messageOf } from "../../runtime/result";
import { isAttached } from "./volume-removal";

/** Names everything with the cluster's name that a destroy leaves. Unused resources come with the command that deletes them. */
export async function listKept(cloud: OpenStack, cluster: string, footprint: Footprint): Promise<void> {
  const lists = {
    "load balancers": keptBalancers,
    "security groups": keptGroups,
    "floating IPs": keptAddresses,
    "volumes and snapshots": keptVolumes,
  };
  for (const [what, list] of Object.entries(lists)) {
    const lines = await list(cloud, cluster, footprint).catch((error: unknown) => [
      `warning: ${what} that stay cannot be listed: ${messageOf(error)}`,
    ]);
    for (const line of lines) say(line);
  }
}

/** A name alone does not show that the cluster owns a resource. */
const IF_UNNEEDED = "; if no other cluster needs it";

type Lister = (cloud: OpenStack, cluster: string, footprint: Footprint) => Promise<readonly string[]>;

const keptBalancers: Lister = async (cloud, cluster, footprint) =>
  (await examine(cloud, footprint, (one) => (isOf(one, cluster) || isShared(one, cluster)) && !isLeaving(one))).map(
    (one) => {
      const { id, name, tags = [], doubt } = one;
      const stays = `load balancer ${name} stays`;
      if (isShared(one, cluster)) return `${stays}, since not only this cluster uses it: ${tags.join(" ")}`;
      const removal = `openstack loadbalancer delete --cascade ${id}`;
      if (doubt === undefined) return `${stays}: ${removal}`;
      return `${stays}, since ${doubt}${one.isInForeignUse ? "" : `${IF_UNNEEDED}: ${removal}`}`;
    },
  );

const keptGroups: Lister = async (cloud, cluster) => {
  const groups = await securityGroups(cloud, cluster);
  const used = (groups.length === 0 ? [] : await ports(cloud)).flatMap(({ security_groups: ids = [] }) => ids);
  return groups.map(
    ({ id, name }) =>
      `security group ${name} stays${used.includes(id) ? ", since it is in use" : `${IF_UNNEEDED}: openstack security group delete ${id}`}`,
  );
};

const keptAddresses: Lister = async (cloud, cluster) =>
  (await floatingIps(cloud))
    .filter((one) => isAddressOf(one, cluster))
    .map(
      ({ id, floating_ip_address: address, port_id: port }) =>
        `floating IP ${address} stays${port === null ? `${IF_UNNEEDED}: openstack floating ip delete ${id}` : `, since port ${port} has it`}`,
    );

const keptVolumes: Lister = async (cloud, cluster, { since }) => {
  const disks = await allVolumes(cloud);
  const ending = (one: Stored, disk: Stored | undefined, command: string) => {
    if (disk !== undefined && isAttached(disk)) {
      const where = serversOf(disk).join(", ") || "a server";
      return `, since ${disk === one ? "it" : "its volume"} is attached to ${where}`;
    }
    const isOld = since !== undefined && mayPredate(one, since);
    return `${isOld ? ", and is older than the cluster" : ""}${IF_UNNEEDED}: openstack volume ${command} ${one.id}`;
  };
  const sourceOf = ({ volume_id: source }: Stored) => disks.find(({ id }) => id === source);
  return [
    ...(await snapshots(cloud, cluster)).map(
      (one) => `snapshot ${describe(one)} stays${ending(one, sourceOf(one), "snapshot delete")}`,
    ),
    ...disks
      .filter((one) => isMarked(one, cluster))
      .map((one) => `volume ${describe(one)} stays${ending(one, one, "delete")}`),
  ];
};
