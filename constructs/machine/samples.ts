/** Machine configs that stand for all nodes, for a validation of patches before any address or secret exists. */
import type { Json } from "../../runtime/common/json";
import type { PlacedPatches, Samples } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { placeOf, type ResolvedPatch } from "../config/reader/patches";
import { patchedNodes } from "../config/rules/patch-order";
import { interfaces, ownAddress } from "./interfaces";
import { kubernetesImages } from "./kubernetes-images";
import { mountedVolumes } from "./mounted-volumes";
import { nodePatches } from "./node-patches";
import { rolePatches } from "./role-patches";

/** How the reader of the samples needs their texts. */
export interface SampleFormat {
  readonly line: (patch: Json) => string;
  readonly place: (place: string) => string;
  readonly path: (path: string) => string;
}

const AS_IT_IS: SampleFormat = { line: (patch) => JSON.stringify(patch), place: String, path: String };

/** Stand-ins for what only the apply knows. */
const [ADDRESS, MAC, VOLUME] = ["192.0.2.1", "fa:16:3e:00:00:01", "00000000-0000-4000-8000-000000000000"];

/** True if the cluster file has a patch that a node gets. */
export const hasPatches = (config: ResolvedClusterConfig): boolean =>
  config.patches.secret.length > 0 || patchedNodes(config).some(({ documents }) => documents.length > 0);

/** One node for each distinct set of patches. */
export function samplesOf(config: ResolvedClusterConfig, format = AS_IT_IS): Samples {
  const placed = (all: readonly Json[], written: readonly ResolvedPatch[]): PlacedPatches => ({
    lines: all.map((patch) => format.line(patch)).join("\n"),
    places: written.flatMap((patch) =>
      patch.documents.flatMap((document, i) =>
        (patch.fitted?.[i] ?? [document]).map(() => format.place(placeOf(patch, i))),
      ),
    ),
  });
  const { global, controlPlane, worker, secret } = config.patches;
  return {
    cluster: config.name,
    contract: config.talos.contract,
    kubernetesVersion: config.kubernetes.version,
    secretPatches: secret.map((path) => format.path(path)),
    roles: {
      controlplane: placed(rolePatches(config, "controlplane"), [...global, ...controlPlane]),
      worker: placed(rolePatches(config, "worker"), [...global, ...worker]),
    },
    nodes: patchedNodes(config).map(({ pool, node }) => {
      const { machineType } = pool;
      const own = nodePatches(config, pool, node);
      return {
        node: node.name,
        machineType,
        endpoint: config.fqdn,
        endpointAddresses: ADDRESS,
        blocksMetadata: config.talos.blocksMetadata,
        ownAddress: ownAddress(machineType, ADDRESS, [...rolePatches(config, machineType), ...own]),
        interfaces: interfaces(pool, { address: ADDRESS, macAddress: MAC, macAddressIn: () => MAC }),
        encryptsDisks: config.talos.diskEncryption,
        etcdVolume: String(pool.etcdVolume?.sizeGiB ?? ""),
        volumes: mountedVolumes(pool, () => VOLUME),
        images: kubernetesImages(config, machineType),
        pinnedManifests: machineType === "worker" ? "" : config.manifests.pinned.map(({ sha256 }) => sha256).join("\n"),
        patches: placed(own, [...pool.patches, ...node.patches]),
      };
    }),
  };
}
