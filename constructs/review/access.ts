import { formatLoadBalancerName } from "../config/names";
import type { GroupName } from "../openstack/firewall/rules";
import { type PlannedChange, toText } from "./changes";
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
  const groups = new Groups(plan, changes, cluster);
  const openings = changes.flatMap((change) => [
    ...listRuleOpenings(change, groups),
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

const listSides = ({ before, after }: PlannedChange) =>
  (
    [
      ["before", before],
      ["after", after],
    ] as const
  ).filter(([, values]) => Object.keys(values).length > 0);

function listRuleOpenings(change: PlannedChange, groups: Groups): Opening[] {
  if (change.type !== "openstack_networking_secgroup_rule_v2") return [];
  return listSides(change)
    .filter(([, values]) => values["direction"] === "ingress")
    .map(([side, values]) => {
      // A plan has the configuration after the apply only.
      const findGroupName = (attribute: string) =>
        groups.findGroupName(side === "after" ? change.address : "", attribute, values);
      return {
        side,
        of: findGroupName("security_group_id") ?? "a new group",
        service: toText(values["description"]) || "a rule without a description",
        port: formatPort(values),
        to:
          toText(values["remote_ip_prefix"]) ||
          (findGroupName("remote_group_id") ?? ANY_ADDRESS[toText(values["ethertype"])] ?? "anybody"),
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
  return listSides(change).flatMap(([side, values]) => {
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

/** Security groups of a plan. Rules refer to them by ID, which new groups do not have yet. */
class Groups {
  private readonly byId = new Map<string, string>();
  private readonly byAddress = new Map<string, string>();
  private readonly references: Plan["configuration"];

  public constructor(plan: Plan, changes: readonly PlannedChange[], cluster: string) {
    this.references = plan.configuration;
    const labels = new Map<string, string>(Object.entries(GROUPS).map(([name, text]) => [`${cluster}-${name}`, text]));
    for (const { type, address, before, after } of changes) {
      if (type !== "openstack_networking_secgroup_v2") continue;
      const name = toText(after["name"]) || toText(before["name"]);
      const label = labels.get(name) ?? `group ${name}`;
      this.byAddress.set(address, label);
      for (const values of [before, after]) this.byId.set(toText(values["id"]), label);
    }
  }

  /** Name of the group in an attribute of a rule; undefined if there is none. */
  public findGroupName(rule: string, attribute: string, values: Values): string | undefined {
    const id = toText(values[attribute]);
    if (id !== "") return this.byId.get(id) ?? `group ${id}`;
    const block = this.references?.root_module?.resources?.find(({ address }) => address === rule);
    const named = block?.expressions?.[attribute]?.references ?? [];
    return named.map((address) => this.byAddress.get(address)).find((found) => found !== undefined);
  }
}
