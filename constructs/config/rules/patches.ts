/** Rules about patches of Talos' machine config, and the nodes that each patch applies to. */
import { getValueAt, isMapping, type KeyPath } from "../../../runtime/common/json";
import { formatSuggestion } from "../../../runtime/common/nearest";
import type { ResolvedClusterConfig } from "../cluster";
import { listNodeNames, listPools } from "../nodes";
import type { ResolvedPatch } from "../reader/patches";
import { formatValue } from "../reader/schema-problems";
import type { MachineType, ResolvedNode } from "../sections/pool";
import { isDeletion, translate, type Translation } from "./patch-forms";
import type { Rule, Violation } from "./rule";

/** Document of a patch, and the nodes that it is merged into. */
export interface PatchDocument {
  readonly patch: ResolvedPatch;
  readonly index: number;
  readonly content: Readonly<Record<string, unknown>>;
  /** True for Talos' main document: machine and cluster, without a kind. */
  readonly isMain: boolean;
  readonly machineTypes: readonly MachineType[];
  /** Node of a patch for a single node; otherwise undefined. */
  readonly node: ResolvedNode | undefined;
  /** Set if the content is that of another document, in terms of the main one. */
  readonly translation?: Translation;
}

/** Sections that define patches and the nodes that they apply to. */
export type PatchSection = "name" | "controlPlane" | "workers" | "patches";

/** Patch documents of the cluster, without patches of unknown nodes. */
export function listPatchDocuments(config: Pick<ResolvedClusterConfig, PatchSection>): readonly PatchDocument[] {
  const { patches, controlPlane, workers } = config;
  return [
    ...patches.global.flatMap(toPatchDocuments(["controlplane", "worker"])),
    ...patches.controlPlane.flatMap(toPatchDocuments(["controlplane"])),
    ...patches.worker.flatMap(toPatchDocuments(["worker"])),
    ...controlPlane.patches.flatMap(toPatchDocuments(["controlplane"])),
    ...workers.flatMap((pool) => pool.patches.flatMap(toPatchDocuments(["worker"]))),
    ...listPools(config).flatMap(({ machineType, nodes }) =>
      nodes.flatMap((node) => node.patches.flatMap(toPatchDocuments([machineType], node))),
    ),
  ];
}

/**
 * Documents of a patch for nodes of these types, or for a single node. One that replaces keys of the main document is followed
 * by its translation, so that every rule about those keys holds for it too.
 */
export const toPatchDocuments =
  (machineTypes: readonly MachineType[], node?: ResolvedNode) =>
  (patch: ResolvedPatch): readonly PatchDocument[] =>
    patch.documents.flatMap((content, index) => {
      if (!isMapping(content)) return [];
      const written = { patch, index, content, isMain: content["kind"] === undefined, machineTypes, node };
      const translation = translate(content, machineTypes.includes("controlplane"));
      return translation === undefined
        ? [written]
        : [written, { ...written, content: translation.main, isMain: true, translation }];
    });

/** Rule about each patch document. */
export const definePatchRule = (
  id: string,
  check: (document: PatchDocument, config: ResolvedClusterConfig) => Iterable<Violation>,
): Rule => ({
  id,
  *check(config) {
    for (const document of listPatchDocuments(config)) yield* check(document, config);
  },
});

/** Violation inside a patch document. */
export const createViolation = (
  { patch, index, translation }: PatchDocument,
  path: KeyPath,
  message: string,
): Violation => ({
  path: translation?.toWrittenPath(path) ?? path,
  message,
  inPatch: { patch, document: index },
});

/** Value that a document sets at a path; undefined if it sets none, or deletes it. */
export function getPatchValue(document: PatchDocument, path: KeyPath): unknown {
  const value = document.isMain ? getValueAt(document.content, path) : undefined;
  return isDeletion(value) ? undefined : value;
}

const patchUnknownNode: Rule = {
  id: "patch-unknown-node",
  *check(config) {
    const nodes = listNodeNames(config);
    for (const name of Object.keys(config.patches.nodes)) {
      if (!nodes.includes(name)) {
        yield {
          path: ["patches", "nodes", name],
          message: `there is no node ${JSON.stringify(name)}${formatSuggestion(name, nodes) || ";"} nodes: ${formatNames(nodes)}`,
        };
      }
    }
  },
};

const formatNames = (names: readonly string[]): string =>
  names.length > 9 ? `${names.slice(0, 9).join(", ")} and ${names.length - 9} more` : names.join(", ");

const MAIN_KEYS = ["version", "debug", "persist", "machine", "cluster"];

const patchDocument = definePatchRule("patch-document", function* (document) {
  const { content, isMain } = document;
  if (isMain) {
    for (const key of Object.keys(content).filter(
      (k) => !MAIN_KEYS.includes(k) && k !== "apiVersion" && k !== "$patch",
    )) {
      yield createViolation(
        document,
        [key],
        `unknown key ${JSON.stringify(key)}${formatSuggestion(key, MAIN_KEYS) || ";"} allowed: ${MAIN_KEYS.join(", ")}, or a document with a kind`,
      );
    }
  }
  if (isMain === (content["apiVersion"] !== undefined)) {
    const missing = isMain ? "kind" : "apiVersion";
    yield createViolation(document, [], `a document must have both apiVersion and kind, or neither; add ${missing}`);
  }
});

const patchMachineType = definePatchRule("patch-machine-type", function* (document) {
  const type = getPatchValue(document, ["machine", "type"]);
  if (type !== undefined && document.machineTypes.some((role) => role !== type)) {
    yield createViolation(
      document,
      ["machine", "type"],
      `applies to nodes of type ${document.machineTypes.join(" and ")}, and must not change their type; remove it`,
    );
  }
});

const patchHostname = definePatchRule("patch-hostname", function* (document) {
  if (getPatchValue(document, ["machine", "network", "hostname"]) !== undefined) {
    yield createViolation(
      document,
      ["machine", "network", "hostname"],
      "conflicts with the HostnameConfig document of Talos 1.12 and newer; remove it, since nodes have the names of their servers",
    );
  }
  const { kind, hostname, auto = "off" } = document.content;
  if (kind === "HostnameConfig" && auto !== "off" && hostname === undefined) {
    yield createViolation(
      document,
      ["auto"],
      "has no effect, since nodes have the names of their servers; remove the document",
    );
  }
  if (kind === "HostnameConfig" && hostname !== undefined && hostname !== document.node?.name) {
    yield createViolation(document, ["hostname"], "must be the name of the node's server; remove it");
  }
});

/** talosctl accepts the key, and Talos ignores it. */
const patchRbac = definePatchRule("patch-rbac", function* (document) {
  const path = ["machine", "features", "rbac"];
  if (getPatchValue(document, path) === false) {
    yield createViolation(document, path, "RBAC of the Talos API cannot be turned off; remove it");
  }
});

const PROXY_DISABLED = ["cluster", "proxy", "disabled"];

const patchKubeProxy = definePatchRule("patch-kube-proxy", function* (document, { cni }) {
  const replaced = cni.kind === "cilium" && cni.cilium.values["kubeProxyReplacement"] !== false;
  if (!replaced || getPatchValue(document, PROXY_DISABLED) !== false) return;
  yield createViolation(
    document,
    PROXY_DISABLED,
    "Cilium replaces kube-proxy, and the two conflict; remove it, or set kubeProxyReplacement: false in cni.cilium.values",
  );
});

/** Warning about a cluster in which neither Cilium nor kube-proxy serves node ports; another tool may install kube-proxy. */
export function listKubeProxyWarnings(config: ResolvedClusterConfig): readonly string[] {
  const { kind, cilium } = config.cni;
  if (kind !== "cilium" || cilium.values["kubeProxyReplacement"] !== false) return [];
  if (getValueAt(cilium.values, ["nodePort", "enabled"]) === true) return [];
  if (listPatchDocuments(config).some((document) => getPatchValue(document, PROXY_DISABLED) === false)) return [];
  return [
    "cni.cilium.values.kubeProxyReplacement: with false, node ports do not work, since Talos installs no kube-proxy beside Cilium; remove it, or add { cluster: { proxy: { disabled: false } } } to patches.controlPlane",
  ];
}

/** Paths of the values in a document that match, each before those inside it. */
export function* findPaths(
  value: unknown,
  matches: (value: unknown, path: KeyPath) => boolean,
  path: KeyPath = [],
): Iterable<KeyPath> {
  if (matches(value, path)) yield path;
  const entries = Array.isArray(value) ? value.entries() : isMapping(value) ? Object.entries(value) : [];
  for (const [key, inner] of entries) yield* findPaths(inner, matches, [...path, key]);
}

/** Paths of the mappings with a `$patch`. */
export const findDirectives = ({ content }: PatchDocument): Iterable<KeyPath> =>
  findPaths(content, (value) => isMapping(value) && Object.hasOwn(value, "$patch"));

/**
 * Talos supports `$patch: delete` only; with any other value it becomes a key of that name.
 *
 * https://docs.siderolabs.com/talos/v1.13/configure-your-talos-cluster/system-configuration/patching
 */
const patchDirective = definePatchRule("patch-directive", function* (document) {
  for (const path of document.translation === undefined ? findDirectives(document) : []) {
    const value = getValueAt(document.content, [...path, "$patch"]);
    if (value === "delete") continue;
    yield createViolation(
      document,
      [...path, "$patch"],
      `must be delete, the only value that Talos supports; got ${formatValue(value)}; write the new value instead`,
    );
  }
});

/** Rules about patches. */
export const PATCH_RULES: readonly Rule[] = [
  patchUnknownNode,
  patchDocument,
  patchMachineType,
  patchHostname,
  patchRbac,
  patchKubeProxy,
  patchDirective,
];
