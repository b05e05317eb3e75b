/** Taints of a node: a KubeNodeConfig overrides and deletes them by key, while Talos would append to the kubelet's list. */
import { getValueAt } from "../../../runtime/common/json";
import type { ResolvedPool } from "../nodes";
import type { ResolvedNode } from "../sections/pool";
import { getDocumentKind, standsAlone } from "./patch-fitting";
import { CONTROL_PLANE, isDeletion, listTaintEntries, parseTaint } from "./patch-forms";
import { deletes, findLastSetter, listMergedItems, listPatchedNodes, type Patched } from "./patch-order";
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

const isTranslated = (one: PatchDocument): boolean =>
  one.translation !== undefined && getDocumentKind(one) === NODE_CONFIG.kind;

const omitOverridden = (taints: readonly NodeTaint[], later: readonly Pick<NodeTaint, "key">[]): readonly NodeTaint[] =>
  taints.filter(({ key }) => !later.some((one) => one.key === key));

function applyDocument(taints: readonly NodeTaint[], { patch, index }: PatchDocument): readonly NodeTaint[] {
  const content = patch.documents[index] as PatchDocument["content"];
  if (deletes({ content }, ["taints"])) return [];
  const written = listTaintEntries(content["taints"]);
  const added = written.flatMap(({ key, text }) =>
    isDeletion(text) ? [] : { key, ...parseTaint(text), isPatched: true },
  );
  return [...omitOverridden(taints, written), ...added];
}

/** Merges taints in the order of labels: the patches of the role, the pool's key, the patches of the pool and the node. */
export function mergeTaints(config: Patched, pool: ResolvedPool, node: ResolvedNode): readonly NodeTaint[] {
  const isLike = (other: ResolvedNode) => other.name === node.name || other.patches.length + node.patches.length === 0;
  const { documents = [] } =
    listPatchedNodes(config).find((one) => one.pool.name === pool.name && isLike(one.node)) ?? {};
  const translated = documents.filter((one) => isTranslated(one) && !standsAlone(one, config));
  const own = translated.filter(({ patch }) => [...pool.patches, ...node.patches].includes(patch));
  const roleTaints = translated.filter((one) => !own.includes(one)).reduce(applyDocument, []);
  // As in Talos, a taint that a patch writes into the kubelet's configuration wins.
  const registered = listMergedItems(documents, REGISTERED).map(({ value }) => getValueAt(value, ["key"]));
  return own
    .reduce(applyDocument, [...omitOverridden(roleTaints, pool.taints), ...pool.taints])
    .filter(({ key, isPatched = false }) => !isPatched || !registered.includes(key));
}

/** Warnings about a KubeNodeConfig that reaches control planes as it is written: Talos then adds neither their label nor their taint. */
export function listRoleWarnings(config: Patched): readonly string[] {
  const warnings = listPatchedNodes(config).flatMap(({ pool, documents }) => {
    const standalone = documents.filter((one) => isTranslated(one) && standsAlone(one, config)).at(-1);
    if (
      standalone === undefined ||
      pool.machineType === "worker" ||
      isDeletion(standalone.patch.documents[standalone.index])
    )
      return [];
    const missing = ["labels", "taints"].filter(
      (key) => findLastSetter(documents, [key, CONTROL_PLANE], NODE_CONFIG) === undefined,
    );
    return missing.length === 0
      ? []
      : `${standalone.patch.source}: since a patch deletes machine.nodeLabels, this KubeNodeConfig replaces Talos' own settings, and control planes lose ${CONTROL_PLANE} from their ${missing.join(" and ")}; add it there, or delete single labels instead`;
  });
  return [...new Set(warnings)];
}
