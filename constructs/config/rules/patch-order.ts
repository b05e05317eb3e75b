/** The result of each node's patches after Talos has merged them. */
import { getValueAt, isMapping, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { listPools, type ResolvedPool } from "../nodes";
import type { MachineType, ResolvedNode } from "../sections/pool";
import { isDeletion } from "./patch-forms";
import { type PatchDocument, type PatchSection, toPatchDocuments } from "./patches";

/** Sections that define patches and the nodes that they apply to. */
export type Patched = Pick<ResolvedClusterConfig, PatchSection>;

/** A node that stands for all nodes of its pool with the same patches. */
export interface PatchedNode {
  readonly pool: ResolvedPool;
  readonly node: ResolvedNode;
  /** Documents of its patches, in the order in which Talos merges them. */
  readonly documents: readonly PatchDocument[];
}

const cache = new WeakMap<Patched, readonly PatchedNode[]>();

/** One node for each distinct set of patches in a pool. Cached by config, since rules ask once for each document. */
export function listPatchedNodes(config: Patched): readonly PatchedNode[] {
  const nodes = cache.get(config) ?? findDistinctNodes(config);
  cache.set(config, nodes);
  return nodes;
}

const findDistinctNodes = (config: Patched): readonly PatchedNode[] =>
  listPools(config).flatMap((pool) => {
    const { machineType, nodes } = pool;
    const { global, worker, controlPlane } = config.patches;
    const rolePatches = machineType === "worker" ? worker : controlPlane;
    const shared = [
      ...global.flatMap(toPatchDocuments(["controlplane", "worker"])),
      ...[...rolePatches, ...pool.patches].flatMap(toPatchDocuments([machineType])),
    ];
    const plain = nodes.find(({ patches }) => patches.length === 0);
    return nodes
      .filter((node) => node === plain || node.patches.length > 0)
      .map((node) => ({
        pool,
        node,
        documents: [...shared, ...node.patches.flatMap(toPatchDocuments([machineType], node))],
      }));
  });

/** Documents of each such node, or of those of one type. */
export const listDocumentsByNode = (config: Patched, only?: MachineType): readonly (readonly PatchDocument[])[] =>
  listPatchedNodes(config).flatMap(({ pool, documents }) =>
    (only ?? pool.machineType) === pool.machineType ? [documents] : [],
  );

/** True if a document deletes a key, or a mapping above it. */
export const deletes = ({ content }: Pick<PatchDocument, "content">, path: KeyPath): boolean =>
  [...path.keys(), path.length].some((length) => isDeletion(getValueAt(content, path.slice(0, length))));

/** The last of a node's documents that sets or deletes a key in a document of this kind and name; by default in the main one. */
export const findLastSetter = (
  documents: readonly PatchDocument[],
  path: KeyPath,
  { kind, name }: PatchDocument["content"] = {},
): PatchDocument | undefined =>
  documents
    .filter(({ content }) => content["kind"] === kind && content["name"] === name)
    .filter((document) => (getValueAt(document.content, path) ?? null) !== null || deletes(document, path))
    .at(-1);

/** Value of a key that a node's documents leave; undefined if they set none, or delete it. */
export function getMergedValue(
  documents: readonly PatchDocument[],
  path: KeyPath,
  selector?: PatchDocument["content"],
): unknown {
  const last = findLastSetter(documents, path, selector);
  return last === undefined || deletes(last, path) ? undefined : getValueAt(last.content, path);
}

/** Item of a merged list, with the place where it is written. */
export interface Item {
  readonly value: unknown;
  readonly document: PatchDocument;
  readonly path: KeyPath;
}

/** Items that a node's documents leave in a list: Talos deletes the items that a document names, then appends its others. */
export function listMergedItems(
  documents: readonly PatchDocument[],
  list: KeyPath,
  { kind, name }: PatchDocument["content"] = {},
): readonly Item[] {
  let items: readonly Item[] = [];
  for (const document of documents.filter(({ content }) => content["kind"] === kind && content["name"] === name)) {
    const written = getValueAt(document.content, list);
    const own = (Array.isArray(written) ? written : []).map((value: unknown, i) => ({
      value,
      document,
      path: [...list, i],
    }));
    const deletions = own.map(({ value }) => value).filter(isDeletion);
    const kept = deletes(document, list)
      ? []
      : items.filter(({ value }) => !deletions.some((one) => selects(one, value)));
    items = [...kept, ...own.filter(({ value }) => !isDeletion(value))];
  }
  return items;
}

const selects = (deletion: unknown, item: unknown): boolean =>
  isMapping(deletion) && Object.entries(deletion).some(([key, value]) => getValueAt(item, [key]) === value);

/** Documents of a kind that a node ends up with: the last one of each name, unless it is a deletion. */
export const listDocumentsOfKind = (documents: readonly PatchDocument[], kind: string): readonly PatchDocument[] =>
  [
    ...new Map(
      documents.filter(({ content }) => content["kind"] === kind).map((one) => [one.content["name"], one]),
    ).values(),
  ].filter(({ content }) => !isDeletion(content));

/** True if some node, or some node of one type, ends up with what a document does to a key. */
export const takesEffect = (document: PatchDocument, path: KeyPath, config: Patched, only?: MachineType): boolean =>
  listDocumentsByNode(config, only).some((documents) => {
    const last = findLastSetter(documents, path, document.content);
    return last?.patch === document.patch && last.index === document.index;
  });

/** `takesEffect` for a key of a component of Kubernetes: workers ignore those of all but the kubelet. */
export const reachesComponent = (document: PatchDocument, path: KeyPath, config: Patched): boolean =>
  takesEffect(document, path, config, path[1] === "kubelet" ? undefined : "controlplane");
