/** Adapts patches written as in Talos' manual to the machine configs of this program. */
import { getValueAt, isMapping, type Json, type KeyPath, updateAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import type { ResolvedPatch } from "../reader/patches";
import { API_ARGUMENTS, type Content, isDeletion } from "./patch-forms";
import { deletes, findLastSetter, listDocumentsByNode, type Patched } from "./patch-order";
import { listPatchDocuments, type PatchDocument } from "./patches";

/** List of the API server's admission plugins in the main document. */
export const ADMISSION = ["cluster", "apiServer", "admissionControl"];
/** Namespaces that the plugin PodSecurity ignores, from the top of its item. */
export const EXEMPT = ["configuration", "exemptions", "namespaces"];

const CNI = ["cluster", "network", "cni"];

const AUTHENTICATION = "KubeAuthenticationConfig";

/** Kind of a document as it is written. */
export const getDocumentKind = ({ patch, index }: PatchDocument): unknown =>
  getValueAt(patch.documents[index], ["kind"]);

const findNodesWithPatch = ({ patch }: PatchDocument, config: Patched) =>
  listDocumentsByNode(config).filter((documents) => documents.some((one) => one.patch === patch));

/** False for a translation whose arguments of the API server follow from other keys. */
const namesArguments = (document: PatchDocument): boolean =>
  document.translation === undefined || getDocumentKind(document) === "KubeAPIServerConfig";

/** The last of a node's documents that names an argument of the API server itself, or deletes it. */
export const findLastArgumentSetter = (
  documents: readonly PatchDocument[],
  name: string,
): PatchDocument | undefined => {
  const path = [...API_ARGUMENTS, name];
  return documents
    .filter((one) => one.isMain && namesArguments(one))
    .filter((one) => getValueAt(one.content, path) !== undefined || deletes(one, path))
    .at(-1);
};

/** True if patches name an argument on all control planes of a document. */
const isNamed = (name: string, { patch }: PatchDocument, config: Patched): boolean => {
  const nodes = listDocumentsByNode(config, "controlplane").filter((all) => all.some((one) => one.patch === patch));
  return nodes.length > 0 && nodes.every((documents) => findLastArgumentSetter(documents, name) !== undefined);
};

/** True if a node's patches leave a key of the main document deleted. */
export function isDeleted(documents: readonly PatchDocument[], path: KeyPath): boolean {
  const last = findLastSetter(
    documents.filter((one) => one.translation === undefined),
    path,
  );
  return last !== undefined && deletes(last, path);
}

/**
 * True if Talos takes a document as it is written: patches delete the key that it replaces on all of its nodes, or name the file
 * of authentication themselves.
 */
export function standsAlone(document: PatchDocument, config: Patched): boolean {
  const { translation } = document;
  if (translation === undefined) return true;
  if (getDocumentKind(document) === AUTHENTICATION && isNamed("authentication-config", document, config)) return true;
  return findNodesWithPatch(document, config).every((documents) => isDeleted(documents, translation.replaces));
}

/** As in Talos, extraArgs win over the arguments that follow from other keys, in any order. */
const omitNamedArguments = (document: PatchDocument, config: Patched): Content =>
  Object.keys(Object(getValueAt(document.content, API_ARGUMENTS)) as object)
    .filter((name) => !namesArguments(document) && isNamed(name, document, config))
    .reduce(
      (content, name) => updateAt(content, [...API_ARGUMENTS, name], () => undefined) as Content,
      document.content,
    );

/** True for the deletion of a document that a config of Talos 1.14 would have, and that no patch adds. */
const deletesNothing = (document: PatchDocument, config: Patched): boolean =>
  getDocumentKind(document) === AUTHENTICATION &&
  findNodesWithPatch(document, config)
    .flat()
    .every(({ content }) => content["kind"] !== AUTHENTICATION || isDeletion(content));

const listAdmissionPlugins = (content: Content): readonly unknown[] => [getValueAt(content, ADMISSION)].flat();
const isPodSecurity = (plugin: unknown): boolean => getValueAt(plugin, ["name"]) === "PodSecurity";

/** True unless a patch deletes Talos' own settings of PodSecurity, which exempt kube-system. */
export const keepsPodSecurity = (documents: readonly PatchDocument[]): boolean =>
  !documents.some(
    (document) =>
      document.isMain &&
      (deletes(document, ADMISSION) || listAdmissionPlugins(document.content).filter(isPodSecurity).some(isDeletion)),
  );

/** Talos appends to its list, and the API server does not start with a namespace that is there twice. */
const omitKubeSystem = (content: Content): unknown =>
  listAdmissionPlugins(content).reduce<unknown>((result, plugin, i) => {
    const namespaces = getValueAt(plugin, EXEMPT);
    if (!isPodSecurity(plugin) || !Array.isArray(namespaces) || !namespaces.includes("kube-system")) return result;
    return updateAt(result, [...ADMISSION, i, ...EXEMPT], (): unknown =>
      namespaces.filter((name) => name !== "kube-system"),
    );
  }, content);

/** Talos refuses options of Flannel without its name, although Flannel is its default. */
const addFlannelName = (content: unknown): unknown =>
  isMapping(getValueAt(content, [...CNI, "flannel"])) && !deletes({ content: content as Content }, [...CNI, "flannel"])
    ? updateAt(content, [...CNI, "name"], (name) => name ?? "flannel")
    : content;

/** What Talos gets for each document of a patch, for the patches in which that differs from what is written. */
export function fitPatches(
  config: Patched & Pick<ResolvedClusterConfig, "cni">,
): ReadonlyMap<ResolvedPatch, readonly (readonly Json[])[]> {
  const fitted = new Map<ResolvedPatch, (readonly Json[])[]>();
  const exemptsKubeSystem = listDocumentsByNode(config, "controlplane").every(keepsPodSecurity);
  for (const document of listPatchDocuments(config).filter(({ isMain }) => isMain)) {
    const { patch, index, translation, machineTypes } = document;
    if (translation !== undefined && standsAlone(document, config)) continue;
    const content = omitNamedArguments(document, config);
    const deduplicated = exemptsKubeSystem && machineTypes.includes("controlplane") ? omitKubeSystem(content) : content;
    const main = config.cni.kind === "flannel" ? addFlannelName(deduplicated) : deduplicated;
    if (translation === undefined && main === content) continue;
    const documents = fitted.get(patch) ?? patch.documents.map((written) => [written]);
    const parts = (deletesNothing(document, config) ? [] : [main, ...(translation?.rest ?? [])]) as readonly Json[];
    documents[index] = parts.filter((part) => JSON.stringify(part) !== "{}");
    fitted.set(patch, documents);
  }
  return fitted;
}

/**
 * Talos' default of discovery as a document, for files whose patches add or delete a service: the main document has room
 * for only one.
 */
export function buildDiscoveryDocuments(config: Patched & Pick<ResolvedClusterConfig, "talos">): readonly Json[] {
  const documents = listPatchDocuments(config);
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
