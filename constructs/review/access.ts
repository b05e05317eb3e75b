import { formatLoadBalancerName } from "../config/names";
import type { GroupName } from "../openstack/firewall/rules";
import { getText, listReferences, type PlannedChange, toText } from "./changes";
import type { Plan, Values } from "./plan";

/** Clients of a port before and after an apply. */
export interface PortAccess {
  /** Owner of the port, for example "the control planes". */
  readonly of: string;
  /** Service on the port, as its rule says. */
  readonly service: string;
  /** For example `tcp 6443`. */
  readonly port: string;
  /** Networks in CIDR notation, and names of groups; empty if no client has access. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

const GROUPS: Readonly<Record<GroupName, string>> = {
  "load-balancer": "the load balancer",
  nodes: "the nodes",
  "control-plane": "the control planes",
  workers: "the workers",
};

/** Networks of a rule without a network and a group. */
const ANY_ADDRESS: Readonly<Record<string, string>> = { IPv4: "0.0.0.0/0", IPv6: "::/0" };

/** One rule on one side of an apply. */
interface Opening extends Pick<PortAccess, "of" | "service" | "port"> {
  readonly side: "before" | "after";
  readonly to: string;
}

/** Clients of all ports before and after an apply, from the rules of security groups and from Octavia's listeners. */
export function collectPortAccess(
  plan: Plan,
  changes: readonly PlannedChange[],
  cluster: string,
): readonly PortAccess[] {
  const groups = mapGroupLabels(changes, cluster);
  const openings = changes.flatMap((change) => [
    ...listRuleOpenings(plan, change, groups),
    ...listListenerOpenings(change, cluster),
  ]);
  const ports = new Map<string, PortAccess>();
  for (const { side, to, ...port } of openings) {
    const key = Object.values(port).join("\n");
    const known = ports.get(key) ?? { ...port, before: [], after: [] };
    ports.set(key, { ...known, [side]: [...new Set([...known[side], to])].sort() });
  }
  return [...ports.values()];
}

/** True if an apply changes the clients of a port. */
export const differs = ({ before, after }: PortAccess): boolean => before.join() !== after.join();

const listSides = (change: PlannedChange) =>
  (["before", "after"] as const).filter((side) => Object.keys(change[side]).length > 0);

function listRuleOpenings(plan: Plan, change: PlannedChange, groups: ReadonlyMap<string, string>): Opening[] {
  if (change.type !== "openstack_networking_secgroup_rule_v2") return [];
  return listSides(change).flatMap((side) => {
    const values = change[side];
    if (values["direction"] !== "ingress") return [];
    const findGroup = (attribute: string) => {
      const id = toText(values[attribute]);
      if (id !== "") return groups.get(id) ?? `group ${id}`;
      // A plan has the configuration after the apply only.
      const addresses = side === "after" ? listReferences(plan, change, attribute) : [];
      return addresses.map((address) => groups.get(address)).find((label) => label !== undefined);
    };
    return {
      side,
      of: findGroup("security_group_id") ?? "a new group",
      service: toText(values["description"]) || "a rule without a description",
      port: formatPort(values),
      to:
        toText(values["remote_ip_prefix"]) ||
        (findGroup("remote_group_id") ?? ANY_ADDRESS[toText(values["ethertype"])] ?? "anybody"),
    };
  });
}

/**
 * A listener without networks accepts all clients, or leaves the check to the nodes' rules; so only listeners with
 * networks are shown.
 */
function listListenerOpenings(change: PlannedChange, cluster: string): Opening[] {
  const getCidrs = (values: Values) => (values["allowed_cidrs"] ?? []) as readonly string[];
  if (change.type !== "openstack_lb_listener_v2" || ![change.before, change.after].some((v) => getCidrs(v).length > 0))
    return [];
  return listSides(change).flatMap((side) => {
    const values = change[side];
    const cidrs = getCidrs(values);
    return (cidrs.length > 0 ? cidrs : [ANY_ADDRESS["IPv4"] ?? ""]).map((to) => ({
      side,
      of: GROUPS["load-balancer"],
      service: toText(values["name"]).replace(`${formatLoadBalancerName(cluster)}-`, ""),
      port: `tcp ${String(values["protocol_port"])}`,
      to,
    }));
  });
}

function formatPort(values: Values): string {
  const [first, last] = [Number(values["port_range_min"] ?? 0), Number(values["port_range_max"] ?? 0)];
  const protocol = toText(values["protocol"]) || "any protocol";
  if (first === 0 && last === 0) return protocol;
  return `${protocol} ${first}${first === last ? "" : `-${last}`}`;
}

/** Labels of security groups by ID, and by address in the state, since new groups have no ID yet. */
function mapGroupLabels(changes: readonly PlannedChange[], cluster: string): ReadonlyMap<string, string> {
  const own = new Map<string, string>(Object.entries(GROUPS).map(([name, text]) => [`${cluster}-${name}`, text]));
  const labels = new Map<string, string>();
  for (const group of changes.filter(({ type }) => type === "openstack_networking_secgroup_v2")) {
    const name = getText(group, "name");
    const label = own.get(name) ?? `group ${name}`;
    for (const key of [group.address, group.before["id"], group.after["id"]]) labels.set(toText(key), label);
  }
  return labels;
}
