/** Taints of a node: a KubeNodeConfig overrides and deletes them by key, while Talos would append to the kubelet's list. */
import { valueAt } from "../../../runtime/common/json";
import type { ResolvedPool } from "../nodes";
import type { ResolvedNode } from "../sections/pool";
import { kindOf, standsAlone } from "./patch-fitting";
import { CONTROL_PLANE, isDeletion, taintOf, taintsIn } from "./patch-forms";
import { deletes, itemsAt, lastAt, type Patched, patchedNodes } from "./patch-order";
import type { PatchDocument } from "./patches";

/** Taint that a node ends up with. */
export interface NodeTaint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
  /** True if it is from a patch, false if from the pool. */
  readonly isPatched?: boolean;
}

const REGISTERED = ["machine", "kubelet", "extraConfig", "registerWithTaints"];
const NODE_CONFIG = { kind: "KubeNodeConfig" };

const isTranslated = (one: PatchDocument): boolean => one.translation !== undefined && kindOf(one) === NODE_CONFIG.kind;

const overridden = (taints: readonly NodeTaint[], later: readonly Pick<NodeTaint, "key">[]): readonly NodeTaint[] =>
  taints.filter(({ key }) => !later.some((one) => one.key === key));

function withDocument(taints: readonly NodeTaint[], { patch, index }: PatchDocument): readonly NodeTaint[] {
  const content = patch.documents[index] as PatchDocument["content"];
  if (deletes({ content }, ["taints"])) return [];
  const written = taintsIn(content["taints"]);
  const added = written.flatMap(({ key, text }) =>
    isDeletion(text) ? [] : { key, ...taintOf(text), isPatched: true },
  );
  return [...overridden(taints, written), ...added];
}

/** Merges taints in the order of labels: the patches of the role, the pool's key, the patches of the pool and the node. */
export function taintsOf(config: Patched, pool: ResolvedPool, node: ResolvedNode): readonly NodeTaint[] {
  const isLike = (other: ResolvedNode) => other.name === node.name || other.patches.length + node.patches.length === 0;
  const { documents = [] } = patchedNodes(config).find((one) => one.pool.name === pool.name && isLike(one.node)) ?? {};
  const translated = documents.filter((one) => isTranslated(one) && !standsAlone(one, config));
  const own = translated.filter(({ patch }) => [...pool.patches, ...node.patches].includes(patch));
  const ofRole = translated.filter((one) => !own.includes(one)).reduce(withDocument, []);
  // As in Talos, a taint that a patch writes into the kubelet's configuration wins.
  const registered = itemsAt(documents, REGISTERED).map(({ value }) => valueAt(value, ["key"]));
  return own
    .reduce(withDocument, [...overridden(ofRole, pool.taints), ...pool.taints])
    .filter(({ key, isPatched = false }) => !isPatched || !registered.includes(key));
}

/** Warnings about a KubeNodeConfig that reaches control planes as it is written: Talos then adds neither their label nor their taint. */
export function roleWarnings(config: Patched): readonly string[] {
  const warnings = patchedNodes(config).flatMap(({ pool, documents }) => {
    const alone = documents.filter((one) => isTranslated(one) && standsAlone(one, config)).at(-1);
    if (alone === undefined || pool.machineType === "worker" || isDeletion(alone.patch.documents[alone.index]))
      return [];
    const lacking = ["labels", "taints"].filter(
      (key) => lastAt(documents, [key, CONTROL_PLANE], NODE_CONFIG) === undefined,
    );
    return lacking.length === 0
      ? []
      : `${alone.patch.source}: since a patch deletes machine.nodeLabels, this KubeNodeConfig replaces Talos' own settings, and control planes lose ${CONTROL_PLANE} from their ${lacking.join(" and ")}; add it there, or delete single labels instead`;
  });
  return [...new Set(warnings)];
}
