/** Patches as Talos' manual prints them, made to fit the machine configs of this program. */
import type { ResolvedClusterConfig } from "../cluster";
import type { Json } from "../json";
import { changed, isMapping, valueAt } from "../reader/key-path";
import type { ResolvedPatch } from "../reader/patches";
import { type Content, isDeletion } from "./patch-forms";
import { deletes, documentsByNode, lastAt, type Patched } from "./patch-order";
import { type PatchDocument, patchDocuments } from "./patches";

/** List of the API server's admission plugins in the main document. */
export const ADMISSION = ["cluster", "apiServer", "admissionControl"];
/** Namespaces that the plugin PodSecurity ignores, from the top of its item. */
export const EXEMPT = ["configuration", "exemptions", "namespaces"];

const CNI = ["cluster", "network", "cni"];

/** True if patches delete the key that a document replaces on all of its nodes, so that Talos takes it as it is written. */
export function standsAlone({ patch, translation }: PatchDocument, config: Patched): boolean {
  if (translation === undefined) return true;
  const nodes = documentsByNode(config).filter((documents) => documents.some((one) => one.patch === patch));
  return nodes.every((documents) => {
    const last = lastAt(
      documents.filter((one) => one.translation === undefined),
      translation.replaces,
    );
    return last !== undefined && deletes(last, translation.replaces);
  });
}

const pluginsIn = (content: Content): readonly unknown[] => [valueAt(content, ADMISSION)].flat();
const isPodSecurity = (plugin: unknown): boolean => valueAt(plugin, ["name"]) === "PodSecurity";

/** True unless a patch deletes Talos' own settings of PodSecurity, which exempt kube-system. */
export const keepsPodSecurity = (documents: readonly PatchDocument[]): boolean =>
  !documents.some(
    (document) =>
      document.isMain &&
      (deletes(document, ADMISSION) || pluginsIn(document.content).filter(isPodSecurity).some(isDeletion)),
  );

/** Talos appends to its list, and the API server does not start with a namespace that is there twice. */
const withoutKubeSystem = (content: Content): unknown =>
  pluginsIn(content).reduce<unknown>((result, plugin, i) => {
    const namespaces = valueAt(plugin, EXEMPT);
    if (!isPodSecurity(plugin) || !Array.isArray(namespaces) || !namespaces.includes("kube-system")) return result;
    return changed(result, [...ADMISSION, i, ...EXEMPT], (): unknown =>
      namespaces.filter((name) => name !== "kube-system"),
    );
  }, content);

/** Talos refuses options of Flannel without its name, although Flannel is its default. */
const withFlannelsName = (content: unknown): unknown =>
  isMapping(valueAt(content, [...CNI, "flannel"])) && !deletes({ content: content as Content }, [...CNI, "flannel"])
    ? changed(content, [...CNI, "name"], (name) => name ?? "flannel")
    : content;

/** What Talos gets for each document of a patch, for the patches in which that differs from what is written. */
export function fittedPatches(
  config: Patched & Pick<ResolvedClusterConfig, "cni">,
): ReadonlyMap<ResolvedPatch, readonly (readonly Json[])[]> {
  const fitted = new Map<ResolvedPatch, (readonly Json[])[]>();
  const exemptsKubeSystem = documentsByNode(config, "controlplane").every(keepsPodSecurity);
  for (const document of patchDocuments(config).filter(({ isMain }) => isMain)) {
    const { patch, index, content, translation, machineTypes } = document;
    if (translation !== undefined && standsAlone(document, config)) continue;
    const once = exemptsKubeSystem && machineTypes.includes("controlplane") ? withoutKubeSystem(content) : content;
    const main = config.cni.kind === "flannel" ? withFlannelsName(once) : once;
    if (translation === undefined && main === content) continue;
    const documents = fitted.get(patch) ?? patch.documents.map((written) => [written]);
    const parts = [main, ...(translation?.rest ?? [])] as readonly Json[];
    documents[index] = parts.filter((part) => JSON.stringify(part) !== "{}");
    fitted.set(patch, documents);
  }
  return fitted;
}

/**
 * Talos' default of discovery as a document, for files whose patches add or delete a service: the main document has room
 * for only one.
 */
export function discoveryAsDocument(config: Patched & Pick<ResolvedClusterConfig, "talos">): readonly Json[] {
  const documents = patchDocuments(config);
  const kind = "DiscoveryServiceConfig";
  if (!documents.some(({ content }) => content["kind"] === kind)) return [];
  if (documents.some((document) => document.isMain && deletes(document, ["cluster", "discovery"]))) return [];
  return [
    { cluster: { discovery: { $patch: "delete" } } },
    ...(config.talos.discovery
      ? [{ apiVersion: "v1alpha1", kind, name: "default", endpoint: "https://discovery.talos.dev/" }]
      : []),
  ];
}
