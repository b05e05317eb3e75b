import type { ResolvedClusterConfig } from "../config/cluster";
import { formatPortName } from "../config/names";
import { listPools } from "../config/nodes";
import { getText, hasUnknown, listReferences, type PlannedChange, toMapping, toText } from "./changes";
import type { Plan } from "./plan";
import type { ReviewedPlan } from "./policy";

/** What a port gets or loses, besides rules of the cluster's own security groups. */
export interface PortChange {
  /** Name of the port, which is that of its node. */
  readonly port: string;
  /** The change, as text. */
  readonly what: string;
}

const PORT = "openstack_networking_port_v2";
const ADDED_GROUPS = "openstack_networking_port_secgroup_associate_v2";
const GROUP = "openstack_networking_secgroup_v2";

/** Changes of the security groups and of the addresses that ports may use. A plan does not have the rules of other groups. */
export function listPortChanges({ plan, changes, config }: ReviewedPlan): readonly PortChange[] {
  const own = new Set(changes.filter(({ type }) => type === GROUP).flatMap(listIds));
  const groups = mapGroupNames(plan);
  const findGroupId = (group: string) => [...groups].find(([, name]) => name === group)?.[0] ?? group;
  const found = changes.flatMap((change) => {
    const port = findPort(plan, changes, change);
    if (port === undefined || port.action === "destroy") return [];
    const name = getText(port, "name");
    const added = diffList(change, "security_group_ids", toTexts);
    const pairs = diffList(change, "allowed_address_pairs", (value) =>
      toList(value).map((pair) => toText(toMapping(pair)["ip_address"])),
    );
    const fromFile =
      change.type === ADDED_GROUPS && added.isUnknown ? listGroupsInFile(config, name).map(findGroupId) : [];
    // A group of the port may be new in one resource only.
    const had = [port.before["all_security_group_ids"], change.before["security_group_ids"]].flatMap(toTexts);
    const group = (id: string) => `security group ${groups.get(id) ?? id}`;
    const excludeOwn = (ids: readonly string[]) => ids.filter((id) => !own.has(id));
    return [
      ...excludeOwn([...added.got, ...fromFile])
        .filter((id) => !had.includes(id))
        .map((id) => `gets ${group(id)}, whose rules are not in this plan`),
      ...excludeOwn(added.lost).map((id) => `loses ${group(id)}`),
      ...pairs.got.map((address) => `may use the address ${address}, and counts as it in rules for its groups`),
      ...pairs.lost.map((address) => `may no longer use the address ${address}`),
    ].map((what) => ({ port: name, what }));
  });
  // Two resources may give a port the same group.
  return found.filter(({ port, what }, i) => found.findIndex((one) => one.port === port && one.what === what) === i);
}

/** Differences of a list. A plan has nothing of it if a single value is known only after the apply. */
function diffList(change: PlannedChange, key: string, extractTexts: (value: unknown) => readonly string[]) {
  const [before, after] = [extractTexts(change.before[key]), extractTexts(change.after[key])];
  const isUnknown = hasUnknown(change.unknown[key]);
  return {
    isUnknown,
    got: after.filter((one) => !before.includes(one)),
    lost: isUnknown ? [] : before.filter((one) => !after.includes(one)),
  };
}

/** Existing security groups that the file gives to a port, by name or ID. */
const listGroupsInFile = (config: ResolvedClusterConfig, port: string): readonly string[] =>
  listPools(config).find(({ nodes, networks }) =>
    nodes.some(({ name }) => [name, ...networks.map((network) => formatPortName(name, network.name))].includes(port)),
  )?.securityGroups ?? [];

const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const toTexts = (value: unknown): readonly string[] => toList(value).filter((one) => typeof one === "string");

const listIds = ({ before, after }: PlannedChange): readonly string[] =>
  [before, after].map(({ id }) => toText(id)).filter((id) => id !== "");

function findPort(plan: Plan, changes: readonly PlannedChange[], change: PlannedChange): PlannedChange | undefined {
  if (change.type === PORT) return change;
  if (change.type !== ADDED_GROUPS) return undefined;
  const id = getText(change, "port_id");
  const named = listReferences(plan, change, "port_id");
  return changes.find((port) => port.type === PORT && (listIds(port).includes(id) || named.includes(port.address)));
}

/** Names of security groups by ID, also of those that were only looked up. */
const mapGroupNames = ({ prior_state: state }: Plan): ReadonlyMap<string, string> =>
  new Map(
    (state?.values?.root_module?.resources ?? [])
      .filter(({ type }) => type === GROUP)
      .map(({ values = {} }) => [toText(values["id"]), toText(values["name"])]),
  );
