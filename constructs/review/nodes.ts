import type { ResolvedClusterConfig } from "../config/cluster";
import { listNodeNames, listPools } from "../config/nodes";
import { toMapping, toText } from "./changes";
import type { Plan } from "./plan";
import type { ReviewedPlan } from "./policy";
import {
  type ChangeDescription,
  describeKubernetesRollout,
  describeNodeRollout,
  findRollout,
  listRolloutNotes,
} from "./rollout";
import { compareSettings, describeSettingDifferences } from "./server-settings";
import { findNodeConfig, isControlPlane, LOST, type PlannedServer, type ServerFate } from "./servers";

/** Changes of what is installed in Kubernetes, from the output `manifests`. Releases up to 60e8eaa had none. */
function listManifestChanges({ output_changes = {} }: Plan): readonly ChangeDescription[] {
  const { before, after } = output_changes["manifests"] ?? {};
  if (before === undefined || before === null) return [];
  const [was, is] = [toMapping(before), toMapping(after)];
  return [...new Set([...Object.keys(was), ...Object.keys(is)])]
    .filter((name) => was[name] !== is[name])
    .map((name) => {
      if (!(name in is)) return { what: `${name} stays as it is`, why: "no longer in the file: yours to manage" };
      const why = name in was ? `${toText(was[name])} -> ${toText(is[name])}` : toText(is[name]);
      return { what: `${name} ${name in was ? "changed" : "installed"}`, why };
    });
}

/** Change of a node, or of all nodes. */
export interface NodeChange {
  /** Name of the node; null for all nodes of the cluster. */
  readonly node: string | null;
  /**
   * Step of the apply: 1 servers, 2 configs of control planes, 3 configs of workers, 4 Kubernetes and its manifests. Null
   * without a change.
   *
   * Within a step, existing nodes change one at a time; in a pool of workers, up to `maxUnavailable` at a time.
   */
  readonly step: 1 | 2 | 3 | 4 | null;
  readonly what: string;
  /** Empty without a change. */
  readonly why: string;
}

const FATE_DESCRIPTIONS: Readonly<Record<ServerFate, string>> = {
  stays: "no change",
  new: "new server",
  changed: "server changed in place",
  replaced: "leaves the cluster, and returns with a new server",
  rebuilt: "server rebuilt",
  resized: "server resized",
  stopped: "server stopped or started",
  destroyed: "leaves the cluster, then its server is deleted",
};

/** Changes of all nodes, in the order of the apply, and notes about their new versions. */
export function listNodeChanges(reviewed: ReviewedPlan): { nodes: readonly NodeChange[]; notes: readonly string[] } {
  const { plan, changes, servers, config } = reviewed;
  const nodes = servers.filter(({ pool }) => pool !== undefined);
  const order = listNodeNames(config);
  // Removed nodes come last, since they are not in the file.
  const getPosition = ({ name }: PlannedServer) => (order.includes(name) ? order.indexOf(name) : order.length);
  const rollout = findRollout(reviewed, order);
  const rows = [...nodes]
    .sort((a, b) => getPosition(a) - getPosition(b))
    .flatMap((server) => {
      const { name: node, pool = "", fate, why } = server;
      const found: NodeChange[] = fate === "stays" ? [] : [{ node, step: 1, what: FATE_DESCRIPTIONS[fate], why }];
      // A new server boots with its config, and a removed one does not need one.
      if (fate === "new" || LOST.includes(fate)) return found;
      const update = rollout && describeNodeRollout(rollout, node, findNodeConfig(changes, pool, node));
      if (update !== undefined) found.push({ node, step: isControlPlane(server) ? 2 : 3, ...update });
      const kept = describeKeptSettings(server, config);
      if (kept.length > 0) found.push({ node, step: null, what: "server does not change", why: kept.join("; ") });
      return found.length > 0 ? found : [{ node, step: null, what: FATE_DESCRIPTIONS.stays, why: "" }];
    });
  // In a first apply, nodes boot with their version.
  const upgraded = nodes.some(({ existed }) => existed) ? rollout : undefined;
  const upgrade = upgraded && describeKubernetesRollout(upgraded);
  const last = [...(upgrade === undefined ? [] : [upgrade]), ...listManifestChanges(plan)].map(
    (description): NodeChange => ({ node: null, step: 4, ...description }),
  );
  return {
    nodes: [...rows, ...last].sort((a, b) => (a.step ?? 5) - (b.step ?? 5)),
    notes: upgraded === undefined ? [] : listRolloutNotes(upgraded),
  };
}

/** Settings such as the flavor apply to new servers only, so a plan does not show that they changed. */
function describeKeptSettings(server: PlannedServer, config: ResolvedClusterConfig): readonly string[] {
  const pool = listPools(config).find(({ name }) => name === server.pool);
  const node = pool?.nodes.find(({ name }) => name === server.name);
  return pool && node ? describeSettingDifferences(compareSettings(server, pool, node)) : [];
}
