import type { OpenStack } from "../../../runtime/openstack/client";
import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";
import { listFlavors } from "../openstack/lists";
import { toObjects } from "../openstack/resources/kind";
import type { JsonObject } from "../tofu/stack";
import {
  type CheckContext,
  type CloudCheck,
  filterByType,
  listDesiredServers,
  listDesiredVolumes,
  listProblems,
  sortUnique,
} from "./check";
import { findFlavor } from "./flavors";

/** Use of one quota of the project. */
interface QuotaUse {
  readonly what: string;
  /** Number of new resources. */
  readonly needed: number;
  /** Quota; -1 means no limit. */
  readonly limit: number | undefined;
  readonly used: number | undefined;
}

/** Problems of quotas that an apply would exceed. */
export const findExceededQuotas = (uses: readonly QuotaUse[]): readonly Problem[] =>
  uses.flatMap(({ what, needed, limit = -1, used = 0 }) => {
    if (needed === 0 || limit < 0 || used + needed <= limit) return [];
    return [
      {
        text: `${what}: ${needed} more needed, ${Math.max(limit - used, 0)} of ${limit} free`,
        remedy: `ask the cloud's operator for ${used + needed}, free some, or make the cluster smaller`,
      },
    ];
  });

const checkQuotas = (uses: readonly QuotaUse[]): CheckOutcome =>
  toOutcome(
    findExceededQuotas(uses),
    uses.every(({ needed }) => needed === 0)
      ? "nothing more is needed"
      : `there is room: ${uses.flatMap(({ what, needed }) => (needed > 0 ? [`${what} ${needed}`] : [])).join(", ")}`,
  );

const sum = (numbers: readonly number[]) => numbers.reduce((all, one) => all + one, 0);

/** Checks the largest of some sizes against a limit; a missing or negative one means no limit. */
export function checkLargest(
  sizes: readonly number[],
  max: number | undefined,
  toProblem: (largest: number, max: number) => Problem,
): readonly Problem[] {
  const largest = Math.max(0, ...sizes);
  return max === undefined || max < 0 || largest <= max ? [] : [toProblem(largest, max)];
}

/** https://docs.openstack.org/api-ref/compute/#limits-limits */
type ComputeLimits = Readonly<Record<string, number | undefined>>;

/** Checks Nova's quota. */
export const computeQuota: CloudCheck = {
  name: "compute quota",
  run: async ({ missing, servers }, cloud) => {
    const [{ limits }, flavors] = await Promise.all([
      cloud.get<{ limits: { absolute: ComputeLimits } }>("compute", "/limits"),
      listFlavors(cloud),
    ]);
    const { absolute } = limits;
    const newServers = listDesiredServers(missing);
    const newFlavors = newServers.flatMap(({ flavor }) => findFlavor(flavor, flavors) ?? []);
    const members = sortUnique(servers.flatMap(({ group }) => group ?? [])).map(
      (name) => servers.filter(({ group }) => group === name).length,
    );
    const toQuotaUse = (what: string, needed: number, limit: string, used: string): QuotaUse => ({
      what,
      needed,
      limit: absolute[limit],
      used: absolute[used],
    });
    const groups = filterByType(missing, "openstack_compute_servergroup_v2").length;
    const outcome = checkQuotas([
      toQuotaUse("servers", newServers.length, "maxTotalInstances", "totalInstancesUsed"),
      toQuotaUse("cores", sum(newFlavors.map(({ vcpus }) => vcpus)), "maxTotalCores", "totalCoresUsed"),
      toQuotaUse("MiB of memory", sum(newFlavors.map(({ ram }) => ram)), "maxTotalRAMSize", "totalRAMUsed"),
      toQuotaUse("server groups", groups, "maxServerGroups", "totalServerGroupsUsed"),
    ]);
    const keys = newServers.map(({ body }) => Object.keys((body["metadata"] ?? {}) as JsonObject).length);
    const problems = [
      ...listProblems(outcome),
      ...checkLargest(keys, absolute["maxServerMeta"], (largest, max) => ({
        text: `a server would have ${largest} keys of metadata, but the cloud allows ${max}`,
        remedy: "remove keys from the pools' metadata",
      })),
      ...checkLargest(members, absolute["maxServerGroupMembers"] ?? -1, (largest, max) => ({
        text: `a server group would have ${largest} members, but the cloud allows ${max}`,
        remedy: `set openstack.serverGroupSize to ${max}`,
        changes: [{ path: ["openstack", "serverGroupSize"], value: max }],
      })),
    ];
    return problems.length > 0 ? problems : outcome;
  },
};

type Usage = Readonly<Record<string, { readonly limit: number; readonly in_use: number; readonly reserved: number }>>;

/** Checks Cinder's quota, for all volumes and for each volume type of the cluster file. */
export const volumeQuota: CloudCheck = {
  name: "volume quota",
  isNeeded: ({ missing }) => listDesiredVolumes(missing).length > 0,
  run: async ({ missing }, cloud) => {
    const path = `/os-quota-sets/${cloud.project.id}?usage=true`;
    const { quota_set: quota } = await cloud.get<{ quota_set: Usage }>("volumev3", path);
    const volumes = listDesiredVolumes(missing);
    const toQuotaUse = (what: string, needed: number, name: string): QuotaUse => {
      const { limit, in_use = 0, reserved = 0 } = quota[name] ?? {};
      return { what, needed, limit, used: in_use + reserved };
    };
    const toQuotaUses = (subset: typeof volumes, label: string, suffix: string) => [
      toQuotaUse(`volumes${label}`, subset.length, `volumes${suffix}`),
      toQuotaUse(`GiB of volumes${label}`, sum(subset.map(({ sizeGiB }) => sizeGiB)), `gigabytes${suffix}`),
    ];
    const all = toQuotaUses(volumes, "", "");
    const ofTypes = sortUnique(volumes.flatMap(({ type }) => type ?? [])).flatMap((type) =>
      toQuotaUses(
        volumes.filter((volume) => volume.type === type),
        ` of type ${type}`,
        `_${type}`,
      ),
    );
    const sizes = volumes.map(({ sizeGiB }) => sizeGiB);
    const problems = [
      ...findExceededQuotas([...all, ...ofTypes]),
      ...checkLargest(sizes, quota["per_volume_gigabytes"]?.limit, (largest, max) => ({
        text: `a volume would have ${largest} GiB, but the cloud allows ${max}`,
        remedy: `set sizeGiB of rootVolume and of volumes to ${max} at most, or ask the cloud's operator for more`,
      })),
    ];
    return problems.length > 0 ? problems : checkQuotas(all);
  },
};

/** Quotas of Neutron: the `name` in a quota, the `types` of the stack that count as one each, and the `list` of existing ones. */
const NEUTRON_QUOTAS = [
  { what: "networks", name: "network", types: ["network"], list: "networks" },
  { what: "subnets", name: "subnet", types: ["subnet"], list: "subnets" },
  { what: "routers", name: "router", types: ["router"], list: "routers" },
  // Each subnet has a port for DHCP.
  { what: "ports", name: "port", types: ["port", "router_interface", "subnet"], list: "ports" },
  { what: "security groups", name: "security_group", types: ["secgroup"], list: "security-groups" },
  { what: "security group rules", name: "security_group_rule", types: ["secgroup_rule"], list: "security-group-rules" },
  { what: "floating IPs", name: "floatingip", types: ["floatingip"], list: "floatingips" },
];

const countNeeded = ({ missing }: CheckContext, types: readonly string[]) =>
  sum(types.map((type) => filterByType(missing, `openstack_networking_${type}_v2`).length));

interface Details {
  readonly quota: Readonly<
    Record<string, { readonly limit: number; readonly used: number; readonly reserved: number } | undefined>
  >;
}

/** Checks Neutron's quota. */
export const networkQuota: CloudCheck = {
  name: "network quota",
  run: async (context, cloud) => {
    const details = await cloud.find<Details>("network", `/v2.0/quotas/${cloud.project.id}/details`);
    if (details === undefined) return checkQuotas(await countUsage(context, cloud));
    return checkQuotas(
      NEUTRON_QUOTAS.map((kind) => {
        const { limit, used = 0, reserved = 0 } = details.quota[kind.name] ?? {};
        return { what: kind.what, needed: countNeeded(context, kind.types), limit, used: used + reserved };
      }),
    );
  },
};

/** Counts existing resources, since some releases report their use only with one of the quota drivers. */
async function countUsage(context: CheckContext, cloud: OpenStack): Promise<readonly QuotaUse[]> {
  const { id } = cloud.project;
  const { quota } = await cloud.get<{ quota: Readonly<Record<string, number>> }>("network", `/v2.0/quotas/${id}`);
  return Promise.all(
    NEUTRON_QUOTAS.map(async ({ what, name, types, list }) => {
      const key = list.replaceAll("-", "_");
      const existing = await cloud.list("network", `/v2.0/${list}?project_id=${id}&fields=id`, key);
      return { what, needed: countNeeded(context, types), limit: quota[name], used: existing.length };
    }),
  );
}

/** Quotas of Octavia, like those of Neutron. Some releases have an underscore in a name. */
const OCTAVIA_QUOTAS = [
  { what: "load balancers", name: /^load_?balancer$/, type: "loadbalancer", list: "loadbalancers" },
  { what: "listeners", name: /^listener$/, type: "listener", list: "listeners" },
  { what: "pools", name: /^pool$/, type: "pool", list: "pools" },
  { what: "members of pools", name: /^member$/, type: "members", list: "pools" },
  { what: "health monitors", name: /^health_?monitor$/, type: "monitor", list: "healthmonitors" },
];

/** Checks Octavia's quota. It has the limits only, so existing resources are counted from their lists. */
export const balancerQuota: CloudCheck = {
  name: "load balancer quota",
  isNeeded: ({ config }) => config.loadBalancer.kind === "octavia",
  run: async ({ missing }, cloud) => {
    const { id } = cloud.project;
    const path = `/v2.0/lbaas/quotas/${id}`;
    const { quota } = await cloud.get<{ quota: Readonly<Record<string, number | null>> }>("load-balancer", path);
    const uses = OCTAVIA_QUOTAS.map(async ({ what, name, type, list }) => {
      const desired = filterByType(missing, `openstack_lb_${type}_v2`);
      const existing = await cloud.list<JsonObject>("load-balancer", `/v2.0/lbaas/${list}?project_id=${id}`, list);
      // The members of a pool are a single resource, but the quota counts each member.
      const areMembers = type === "members";
      return {
        what,
        needed: areMembers ? sum(desired.map(({ member }) => toObjects(member).length)) : desired.length,
        limit: Object.entries(quota).find(([key, limit]) => name.test(key) && limit !== null)?.[1] ?? undefined,
        used: areMembers ? sum(existing.map(({ members }) => toObjects(members).length)) : existing.length,
      };
    });
    return checkQuotas(await Promise.all(uses));
  },
};
