/** What nodes get of their patches: a later patch replaces the value of an earlier one. */
import type { ResolvedClusterConfig } from "../cluster";
import { allPools } from "../nodes";
import { type KeyPath, valueAt } from "../reader/key-path";
import type { MachineType } from "../sections/pool";
import { type PatchDocument, type PatchSection, reach } from "./patches";

/** Sections that define patches and the nodes that they apply to. */
export type Patched = Pick<ResolvedClusterConfig, PatchSection>;

/** Documents of each node, or of each node of one type, in the order in which Talos merges them. */
export const documentsByNode = (config: Patched, only?: MachineType): readonly (readonly PatchDocument[])[] =>
  allPools(config).flatMap(({ machineType, patches, nodes }) => {
    if (only !== undefined && machineType !== only) return [];
    const ofRole = machineType === "worker" ? config.patches.worker : config.patches.controlPlane;
    const shared = [...config.patches.global, ...ofRole, ...patches].flatMap(reach([machineType]));
    return nodes.map((node) => [...shared, ...node.patches.flatMap(reach([machineType], node))]);
  });

/** True if a document deletes a key, or a mapping above it. */
export const deletes = ({ content }: PatchDocument, path: KeyPath): boolean =>
  [...path.keys(), path.length].some((length) => valueAt(content, [...path.slice(0, length), "$patch"]) === "delete");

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

/** True if some node, or some node of one type, ends up with what a document does to a key. */
export const takesEffect = (document: PatchDocument, path: KeyPath, config: Patched, only?: MachineType): boolean =>
  documentsByNode(config, only).some((documents) => {
    const last = lastAt(documents, path, document.content);
    return last?.patch === document.patch && last.index === document.index;
  });

/** `takesEffect` for a key of a component of Kubernetes: workers ignore those of all but the kubelet. */
export const reachesComponent = (document: PatchDocument, path: KeyPath, config: Patched): boolean =>
  takesEffect(document, path, config, path[1] === "kubelet" ? undefined : "controlplane");
