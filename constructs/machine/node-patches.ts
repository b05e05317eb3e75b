import type { Json } from "../../runtime/common/json";
import type { ResolvedPool } from "../config/nodes";
import type { ResolvedPatch } from "../config/reader/patches";
import type { Patched } from "../config/rules/patch-order";
import { mergeTaints, type NodeTaint } from "../config/rules/patch-taints";
import type { ResolvedNode } from "../config/sections/pool";

/** The documents that Talos gets for patches, in order. */
export const flattenPatches = (patches: readonly ResolvedPatch[]): Json[] =>
  patches.flatMap(({ documents, fitted }) => fitted?.flat() ?? documents);

/** Patches of a node after those of its role: its name, the labels, annotations and taints of its pool, and its own. */
export function buildNodePatches(config: Patched, pool: ResolvedPool, node: ResolvedNode): Json[] {
  const metadata = buildNodeMetadata(pool, mergeTaints(config, pool, node));
  return [buildHostnameConfig(node), ...metadata, ...flattenPatches(pool.patches), ...flattenPatches(node.patches)];
}

/**
 * Sets the node's name to the server's, without the domain that the metadata service may append to it.
 *
 * `machine.network.hostname` would conflict with the document of this kind that `gen config` writes since 1.12.
 */
const buildHostnameConfig = (node: ResolvedNode): Json => ({
  apiVersion: "v1alpha1",
  kind: "HostnameConfig",
  hostname: node.name,
  auto: "off",
});

function buildNodeMetadata(pool: ResolvedPool, taints: readonly NodeTaint[]): Json[] {
  // Control planes may change their taints while they run.
  const live = taints.filter(({ isPatched = false }) => isPatched && pool.machineType === "controlplane");
  const nodeTaints = Object.fromEntries(
    live.map(({ key, value, effect }) => [key, value === "" ? effect : `${value}:${effect}`]),
  );
  const registerWithTaints = taints.filter((one) => !live.includes(one)).map(toKubeletTaint);
  const machine: Record<string, Json> = {
    ...(Object.keys(pool.labels).length > 0 ? { nodeLabels: { ...pool.labels } } : {}),
    ...(Object.keys(pool.annotations).length > 0 ? { nodeAnnotations: { ...pool.annotations } } : {}),
    ...(live.length > 0 ? { nodeTaints } : {}),
    ...(registerWithTaints.length > 0 ? { kubelet: { extraConfig: { registerWithTaints } } } : {}),
  };
  return Object.keys(machine).length > 0 ? [{ machine }] : [];
}

/**
 * The kubelet sets taints when it registers the node. `machine.nodeTaints` is not possible: NodeRestriction forbids a
 * worker to change its taints, and Talos sends them with labels and annotations in one update, which is then refused
 * completely. https://github.com/siderolabs/talos/issues/6750
 */
const toKubeletTaint = ({ key, value, effect }: NodeTaint): Json => ({
  key,
  ...(value === "" ? {} : { value }),
  effect,
});
