/** The result of each node's patches after Talos has merged them. */
import { isMapping, type KeyPath, valueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { allPools, type ResolvedPool } from "../nodes";
import type { MachineType, ResolvedNode } from "../sections/pool";
import { isDeletion } from "./patch-forms";
import { type PatchDocument, type PatchSection, reach } from "./patches";

/** Sections that define patches and the nodes that they apply to. */
export type Patched = Pick<ResolvedClusterConfig, PatchSection>;

/** A node that stands for all nodes of its pool with the same patches. */
export interface PatchedNode {
  readonly pool: ResolvedPool;
  readonly node: ResolvedNode;
  /** Documents of its patches, in the order in which Talos merges them. */
  readonly documents: readonly PatchDocument[];
}

const known = new WeakMap<Patched, readonly PatchedNode[]>();

/** One node for each distinct set of patches in a pool. Cached by config, since rules ask once for each document. */
export function patchedNodes(config: Patched): readonly PatchedNode[] {
  const nodes = known.get(config) ?? distinctNodes(config);
  known.set(config, nodes);
  return nodes;
}

const distinctNodes = (config: Patched): readonly PatchedNode[] =>
  allPools(config).flatMap((pool) => {
    const { machineType, nodes } = pool;
    const { global, worker, controlPlane } = config.patches;
    const ofRole = machineType === "worker" ? worker : controlPlane;
    const shared = [
      ...global.flatMap(reach(["controlplane", "worker"])),
      ...[...ofRole, ...pool.patches].flatMap(reach([machineType])),
    ];
    const plain = nodes.find(({ patches }) => patches.length === 0);
    return nodes
      .filter((node) => node === plain || node.patches.length > 0)
      .map((node) => ({
        pool,
        node,
        documents: [...shared, ...node.patches.flatMap(reach([machineType], node))],
      }));
  });

/** Documents of each such node, or of those of one type. */
export const documentsByNode = (config: Patched, only?: MachineType): readonly (readonly PatchDocument[])[] =>
  patchedNodes(config).flatMap(({ pool, documents }) =>
    (only ?? pool.machineType) === pool.machineType ? [documents] : [],
  );

/** True if a document deletes a key, or a mapping above it. */
export const deletes = ({ content }: Pick<PatchDocument, "content">, path: KeyPath): boolean =>
  [...path.keys(), path.length].some((length) => isDeletion(valueAt(content, path.slice(0, length))));

/** The last of a node's documents that sets or deletes a key in a document of this kind and name; by default in the main one. */
export const lastAt = (
  documents: readonly PatchDocument[],
  path: KeyPath,
  { kind, name }: PatchDocument["content"] = {},
): PatchDocument | undefined =>
  documents
    .filter(({ content }) => content["kind"] === kind && content["name"] === name)
    .filter((document) => (valueAt(document.content, path) ?? null) !== null || deletes(document, path))
    .at(-1);

/** Value of a key that a node's documents leave; undefined if they set none, or delete it. */
export function lastValue(documents: readonly PatchDocument[], path: KeyPath, of?: PatchDocument["content"]): unknown {
  const last = lastAt(documents, path, of);
  return last === undefined || deletes(last, path) ? undefined : valueAt(last.content, path);
}

/** Item of a merged list, with the place where it is written. */
export interface Item {
  readonly value: unknown;
  readonly document: PatchDocument;
  readonly path: KeyPath;
}

/** Items that a node's documents leave in a list: Talos deletes the items that a document names, then appends its others. */
export function itemsAt(
  documents: readonly PatchDocument[],
  list: KeyPath,
  { kind, name }: PatchDocument["content"] = {},
): readonly Item[] {
  let items: readonly Item[] = [];
  for (const document of documents.filter(({ content }) => content["kind"] === kind && content["name"] === name)) {
    const written = valueAt(document.content, list);
    const own = (Array.isArray(written) ? written : []).map((value: unknown, i) => ({
      value,
      document,
      path: [...list, i],
    }));
    const gone = own.map(({ value }) => value).filter(isDeletion);
    const kept = deletes(document, list) ? [] : items.filter(({ value }) => !gone.some((one) => selects(one, value)));
    items = [...kept, ...own.filter(({ value }) => !isDeletion(value))];
  }
  return items;
}

const selects = (deletion: unknown, item: unknown): boolean =>
  isMapping(deletion) && Object.entries(deletion).some(([key, value]) => valueAt(item, [key]) === value);

/** Documents of a kind that a node ends up with: the last one of each name, unless it is a deletion. */
export const ofKind = (documents: readonly PatchDocument[], kind: string): readonly PatchDocument[] =>
  [
    ...new Map(
      documents.filter(({ content }) => content["kind"] === kind).map((one) => [one.content["name"], one]),
    ).values(),
  ].filter(({ content }) => !isDeletion(content));

/** True if some node, or some node of one type, ends up with what a document does to a key. */
export const takesEffect = (document: PatchDocument, path: KeyPath, config: Patched, only?: MachineType): boolean =>
  documentsByNode(config, only).some((documents) => {
    const last = lastAt(documents, path, document.content);
    return last?.patch === document.patch && last.index === document.index;
  });

/** `takesEffect` for a key of a component of Kubernetes: workers ignore those of all but the kubelet. */
export const reachesComponent = (document: PatchDocument, path: KeyPath, config: Patched): boolean =>
  takesEffect(document, path, config, path[1] === "kubelet" ? undefined : "controlplane");
