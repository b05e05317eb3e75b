/** Rules about what a node ends up with, where talosctl accepts a config that does not work, or a patch without an effect. */
import { getValueAt, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { getPrefixLength } from "../ip";
import { countNodes } from "../nodes";
import { parseForeign } from "../reader/yaml";
import {
  ADMISSION,
  EXEMPT,
  findLastArgumentSetter,
  getDocumentKind,
  isDeleted,
  keepsPodSecurity,
  standsAlone,
} from "./patch-fitting";
import { API_ARGUMENTS, AUTHENTICATION_FILE, FORMS, isDeletion, setsAnonymous } from "./patch-forms";
import {
  findLastSetter,
  getMergedValue,
  type Item,
  listDocumentsByNode,
  listDocumentsOfKind,
  listMergedItems,
  listPatchedNodes,
  type PatchedNode,
} from "./patch-order";
import { createViolation, definePatchRule, getPatchValue, type PatchDocument } from "./patches";
import type { Rule, Violation } from "./rule";

/** Rule about the merged patches of each node. */
export const defineNodeRule = (
  id: string,
  check: (node: PatchedNode, config: ResolvedClusterConfig) => Iterable<Violation>,
): Rule => ({ id, check: (config) => listPatchedNodes(config).flatMap((node) => [...check(node, config)]) });

const patchForm = definePatchRule("patch-form", function* (document, config) {
  const { translation, patch, index, machineTypes } = document;
  if (translation === undefined || standsAlone(document, config)) return;
  const inPatch = { patch, document: index };
  // The first one is enough for a document that must be removed.
  for (const [path, message] of translation.refused.slice(0, 1)) yield { path, message, inPatch };
  if (!machineTypes.includes("controlplane") && FORMS.get(getDocumentKind(document))?.isForControlPlanes) {
    yield { path: ["kind"], message: "has no effect on workers; move it to patches.controlPlane", inPatch };
  }
});

/** Talos validates the size in its document only, not as an argument. */
const patchNodeRange = defineNodeRule("patch-node-range", function* ({ pool, documents }, config) {
  const path = ["cluster", "controllerManager", "extraArgs", "node-cidr-mask-size-ipv4"];
  const document = findLastSetter(documents, path);
  if (pool.machineType === "worker" || document === undefined || getDocumentKind(document) !== "KubeNetworkConfig")
    return;
  const [{ podCidr }, nodes, size] = [config.kubernetes, countNodes(config), Number(getMergedValue(documents, path))];
  const [min, max] = [
    getPrefixLength(podCidr) + Math.ceil(Math.log2(nodes)),
    Math.min(32, getPrefixLength(podCidr) + 16),
  ];
  if (size < min || size > max) {
    const message = `must be from ${min} to ${max} for ${nodes} nodes in ${podCidr} of kubernetes.podCidr; got ${size}; correct or remove it`;
    yield createViolation(document, path, message);
  }
});

/** The API server does not start with both a file and arguments for the same thing. */
const patchAuthentication = defineNodeRule("patch-authentication", function* ({ pool, documents }, config) {
  const [document] = listDocumentsOfKind(documents, "KubeAuthenticationConfig");
  if (pool.machineType === "worker" || document === undefined || isDeleted(documents, ["cluster", "apiServer"])) return;
  const isFitted = documents.some(
    (one) => one.patch === document.patch && one.index === document.index && !standsAlone(one, config),
  );
  /** Text of an argument that a patch names; empty if that removes it from the API server. */
  const getNamedArgument = (name: string): string | undefined => {
    const last = findLastArgumentSetter(documents, name);
    const value = getValueAt(last?.content, [...API_ARGUMENTS, name]);
    return value === undefined || isDeletion(value) ? undefined : [value].flat().map(String).join(",");
  };
  const place = API_ARGUMENTS.join(".");
  const oidc = documents
    .flatMap((one) => Object.keys(Object(getPatchValue(one, API_ARGUMENTS)) as object))
    .find((name) => name.startsWith("oidc-") && (getNamedArgument(name) ?? "") !== "");
  if (!isFitted && getNamedArgument("authentication-config") !== AUTHENTICATION_FILE) {
    const message = `has no effect unless ${place}.authentication-config is ${AUTHENTICATION_FILE}; set that, or remove the document`;
    yield createViolation(document, ["kind"], message);
  } else if (config.kubernetes.oidc !== undefined || oidc !== undefined) {
    const other = oidc === undefined ? "kubernetes.oidc" : `${place}.${oidc}`;
    yield createViolation(
      document,
      ["kind"],
      `the API server does not start with both this and ${other}; keep one of them`,
    );
  } else if (
    setsAnonymous(document.content["configuration"]) &&
    (getNamedArgument("anonymous-auth") ?? (isFitted ? "" : "false")) !== ""
  ) {
    const message = `the API server does not start with both this and --anonymous-auth; remove it, or set ${place}.anonymous-auth to []`;
    yield createViolation(document, ["configuration", "anonymous"], message);
  }
});

const patchNoEffect = defineNodeRule("patch-no-effect", function* ({ pool, documents }, config) {
  const { cni } = config;
  function* refuse(path: KeyPath, message: string): Iterable<Violation> {
    const [document, value] = [findLastSetter(documents, path), getMergedValue(documents, path) ?? ""];
    if (document !== undefined && !/^(""|\[]|{})$/.test(JSON.stringify(value)))
      yield createViolation(document, path, message);
  }
  for (const key of ["extensions", "extraKernelArgs"]) {
    yield* refuse(
      ["machine", "install", key],
      "has no effect, since servers boot from an installed image; remove it, and put it into image.schematic",
    );
  }
  if (pool.machineType === "worker") return;
  if (cni.kind === "cilium" && getMergedValue(documents, ["cluster", "network", "cni", "name"]) !== "flannel") {
    yield* refuse(
      ["cluster", "network", "cni", "flannel"],
      "has no effect with Cilium; remove it, or set cni.kind: flannel",
    );
  }
  const disabled = ["cluster", "proxy", "disabled"];
  const isOff =
    findLastSetter(documents, disabled) === undefined ? cni.kind === "cilium" : getMergedValue(documents, disabled);
  // Talos installs what any control plane has.
  const runsSomewhere = () =>
    listDocumentsByNode(config, "controlplane").some((all) => getMergedValue(all, disabled) === false);
  for (const key of isOff === true && !runsSomewhere() ? ["mode", "extraArgs"] : []) {
    yield* refuse(["cluster", "proxy", key], "has no effect, since this cluster runs no kube-proxy; remove it");
  }
});

/** Where Talos creates files: see WriteUserFiles in its v1alpha1_sequencer_tasks.go. */
const CREATED = /^\/*var\/|^\/etc\/kubernetes\/manifests\/[^/]+$|^\/etc\/cri\/conf\.d\/20-customization\.part$/;

const patchFiles = defineNodeRule("patch-files", function* ({ documents }) {
  for (const { value, document, path } of listMergedItems(documents, ["machine", "files"])) {
    const file = getValueAt(value, ["path"]);
    if (getValueAt(value, ["op"]) !== "create" || typeof file !== "string" || CREATED.test(file)) continue;
    yield createViolation(
      document,
      [...path, "path"],
      "Talos creates files below /var only, and stops its boot for any other; use a path there, or /etc/cri/conf.d/20-customization.part for containerd",
    );
  }
});

/** Items whose name an earlier one has. */
const findDuplicates = (items: readonly Item[], taken: readonly unknown[] = []): readonly Item[] =>
  items.filter(({ value }, i) => [...taken, ...items.slice(0, i).map((item) => item.value)].includes(value));

const getChildItem = ({ value, document, path }: Item, ...keys: KeyPath): Item => ({
  value: getValueAt(value, keys),
  document,
  path: [...path, ...keys],
});

const patchDuplicates = defineNodeRule("patch-duplicates", function* ({ pool, documents }, config) {
  if (pool.machineType === "worker") return;
  const plugins = listMergedItems(documents, ADMISSION).filter(
    ({ value }) => getValueAt(value, ["name"]) === "PodSecurity",
  );
  const listExemptions = (key: string) =>
    plugins.flatMap((plugin) => {
      const path = [...EXEMPT.slice(0, -1), key];
      const list = getValueAt(plugin.value, path);
      return Array.isArray(list) ? list.map((_, i) => getChildItem(plugin, ...path, i)) : [];
    });
  // Where all control planes keep Talos' list, kube-system is taken out of the patches.
  const isFitted = listDocumentsByNode(config, "controlplane").every(keepsPodSecurity);
  const namespaces = listExemptions("namespaces").filter(({ value }) => !isFitted || value !== "kube-system");
  const authorizers = listMergedItems(documents, ["cluster", "apiServer", "authorizationConfig"]);
  for (const { document, path } of [
    ...findDuplicates(namespaces, keepsPodSecurity(documents) ? ["kube-system"] : []),
    ...["runtimeClasses", "usernames"].flatMap((key) => findDuplicates(listExemptions(key))),
    ...findDuplicates(authorizers.map((item) => getChildItem(item, "name"))),
  ]) {
    yield createViolation(
      document,
      path,
      "is in this list already, since Talos appends to lists, and the API server does not start with it twice; remove it",
    );
  }
});

/** Names and texts of the inline manifests that a node ends up with, in both forms. */
export const listInlineManifests = (
  documents: readonly PatchDocument[],
): readonly (readonly [name: Item, text: Item])[] => [
  ...listMergedItems(documents, ["cluster", "inlineManifests"]).map(
    (item) => [getChildItem(item, "name"), getChildItem(item, "contents")] as const,
  ),
  ...listDocumentsOfKind(documents, "KubeInlineManifestConfig").map((document) => {
    const item = { value: document.content, document, path: [] };
    return [getChildItem(item, "name"), getChildItem(item, "manifest")] as const;
  }),
];

/** Errors that Go's YAML parser also rejects; it tolerates others, such as too little indentation inside quotes. */
const FATAL = /^(TAB_AS_INDENT|BLOCK_AS_IMPLICIT_KEY|MULTILINE_IMPLICIT_KEY|BAD_INDENT (?!Flow))/;

/** Why Talos cannot load a text, without quoting it: see SetYAML in its adapters/k8s/manifest.go. */
function checkManifestText(text: string): string | undefined {
  const parts = [""];
  for (const line of text.split("\n")) {
    if (/^---\s*[^\s#]/.test(line)) return "has text after ---, which Talos cannot load; move it to the next line";
    if (line.startsWith("---") && parts.at(-1) !== "") parts.push("");
    else parts.push(`${parts.pop() ?? ""}${line}\n`);
  }
  for (const [i, part] of parts.map((one) => one.trim()).entries()) {
    const which = `document ${i + 1} of this manifest`;
    try {
      if (part.startsWith("{")) JSON.parse(part);
    } catch {
      return `Talos reads ${which} as JSON, since it begins with a brace, and cannot load it; write JSON, or YAML without the outer braces`;
    }
    const parsed = parseForeign(part);
    const [error] = parsed.errors;
    if (error !== undefined) {
      if (!FATAL.test(`${error.code} ${error.message}`)) continue;
      return `line ${error.linePos?.[0].line ?? 1} in ${which} is not valid YAML, so Talos cannot load it; correct it`;
    }
    const isEmpty = parsed.contents === null || /^(null|{})$/.test(JSON.stringify(parsed.contents));
    const missingKey = ["apiVersion", "kind"].find((key) => !parsed.has(key));
    if (!isEmpty && missingKey !== undefined && !part.includes("<<")) {
      return `${which} has no ${missingKey}, so Talos cannot apply it; make it an object of Kubernetes`;
    }
  }
  return undefined;
}

const patchManifest = defineNodeRule("patch-manifest", function* ({ pool, documents }) {
  for (const [, { value, document, path }] of pool.machineType === "worker" ? [] : listInlineManifests(documents)) {
    const message = typeof value === "string" ? checkManifestText(value) : undefined;
    if (message !== undefined) yield createViolation(document, path, message);
  }
});

/** Rules about the result of patches. */
export const PATCH_RESULT_RULES: readonly Rule[] = [
  patchForm,
  patchNodeRange,
  patchAuthentication,
  patchNoEffect,
  patchFiles,
  patchDuplicates,
  patchManifest,
];
