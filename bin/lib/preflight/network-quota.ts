import type { OpenStack } from "../../../runtime/openstack/client";
import type { CheckContext, CloudCheck } from "./check";
import { type QuotaUse, quotaVerdict, sum } from "./quota-use";
import { ofType } from "./wanted";

/** A quota of Neutron. */
interface Counted {
  readonly what: string;
  /** Name in a quota. */
  readonly name: string;
  /** Types of the stack's resources that count as one each. */
  readonly types: readonly string[];
  /** Name of the list of existing ones. */
  readonly list: string;
}

const COUNTED: readonly Counted[] = [
  { what: "networks", name: "network", types: ["network"], list: "networks" },
  { what: "subnets", name: "subnet", types: ["subnet"], list: "subnets" },
  { what: "routers", name: "router", types: ["router"], list: "routers" },
  // Each subnet has a port for DHCP.
  { what: "ports", name: "port", types: ["port", "router_interface", "subnet"], list: "ports" },
  { what: "security groups", name: "security_group", types: ["secgroup"], list: "security-groups" },
  { what: "security group rules", name: "security_group_rule", types: ["secgroup_rule"], list: "security-group-rules" },
  { what: "floating IPs", name: "floatingip", types: ["floatingip"], list: "floatingips" },
];

const neededOf = ({ missing }: CheckContext, { types }: Counted) =>
  sum(types.map((type) => ofType(missing, `openstack_networking_${type}_v2`).length));

interface Details {
  readonly quota: Readonly<
    Record<string, { readonly limit: number; readonly used: number; readonly reserved: number } | undefined>
  >;
}

/** Checks Neutron's quota. */
export const networkQuota: CloudCheck = {
  name: "network quota",
  ask: async (context, cloud) => {
    const details = await cloud.find<Details>("network", `/v2.0/quotas/${cloud.project.id}/details`);
    if (details === undefined) return quotaVerdict(await usesByCount(context, cloud));
    return quotaVerdict(
      COUNTED.map((counted) => {
        const { limit, used = 0, reserved = 0 } = details.quota[counted.name] ?? {};
        return { what: counted.what, needed: neededOf(context, counted), limit, used: used + reserved };
      }),
    );
  },
};

/** Counts existing resources, since some releases report their use only with one of the quota drivers. */
async function usesByCount(context: CheckContext, cloud: OpenStack): Promise<readonly QuotaUse[]> {
  const { id } = cloud.project;
  const { quota } = await cloud.get<{ quota: Readonly<Record<string, number>> }>("network", `/v2.0/quotas/${id}`);
  return Promise.all(
    COUNTED.map(async (counted) => {
      const key = counted.list.replaceAll("-", "_");
      const there = await cloud.list("network", `/v2.0/${counted.list}?project_id=${id}&fields=id`, key);
      return { what: counted.what, needed: neededOf(context, counted), limit: quota[counted.name], used: there.length };
    }),
  );
}
