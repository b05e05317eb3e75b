/** Machine configs that stand for all nodes, for a validation of patches before any address or secret exists. */
import type { Json } from "../../runtime/common/json";
import type { PlacedPatches, Samples } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { formatPatchLocation, type ResolvedPatch } from "../config/reader/patches";
import { listPatchedNodes } from "../config/rules/patch-order";
import { buildNodeInput, type NodeValues, PLAIN } from "./node-input";
import { buildNodePatches } from "./node-patches";
import { buildRolePatches } from "./role-patches";

/** Placeholders for values that only the apply knows. */
const [ADDRESS, MAC, VOLUME] = ["192.0.2.1", "fa:16:3e:00:00:01", "00000000-0000-4000-8000-000000000000"];

/** True if the cluster file has a patch that a node gets. */
export const hasPatches = (config: ResolvedClusterConfig): boolean =>
  config.patches.secret.length > 0 || listPatchedNodes(config).some(({ documents }) => documents.length > 0);

/** One node for each distinct set of patches. */
export function buildSamples(config: ResolvedClusterConfig, encoding = PLAIN): Samples {
  const toPlacedPatches = (all: readonly Json[], written: readonly ResolvedPatch[]): PlacedPatches => ({
    documents: all.map(encoding.patch),
    places: written.flatMap((patch) =>
      patch.documents.flatMap((document, i) =>
        (patch.fitted?.[i] ?? [document]).map(() => encoding.text(formatPatchLocation(patch, i))),
      ),
    ),
  });
  const { global, controlPlane, worker } = config.patches;
  const values: NodeValues = {
    endpoint: config.fqdn,
    endpointAddresses: [ADDRESS],
    sans: [config.fqdn],
    secrets: "",
    address: ADDRESS,
    macAddress: MAC,
    getMacAddress: () => MAC,
    getVolumeId: () => VOLUME,
  };
  return {
    contract: config.talos.contract,
    secretPatches: config.patches.secret.map(encoding.path),
    roles: {
      controlplane: toPlacedPatches(buildRolePatches(config, "controlplane"), [...global, ...controlPlane]),
      worker: toPlacedPatches(buildRolePatches(config, "worker"), [...global, ...worker]),
    },
    nodes: listPatchedNodes(config).map(({ pool, node }) => ({
      ...buildNodeInput(config, [pool, node], values, encoding, []),
      nodePatches: [],
      registryCredentials: [],
      patches: toPlacedPatches(buildNodePatches(config, pool, node), [...pool.patches, ...node.patches]),
    })),
  };
}
