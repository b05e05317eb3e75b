import type { DesiredRelease } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import { getOldestKubernetes } from "../config/releases";
import type { ResolvedImage } from "../config/sections/image";
import { schematicId } from "./schematic";

/** Wanted Talos release of running nodes, with its installer. */
export type TalosRelease = DesiredRelease;

/**
 * Talos release that the cluster file has for running nodes with this image. Nodes keep values that the file does not
 * have, so that a new default of this program upgrades no node; without an installer, nothing is upgraded.
 */
export function resolveTalosRelease(
  { talos }: Pick<ResolvedClusterConfig, "talos">,
  image: ResolvedImage,
): TalosRelease {
  const factory = image.kind === "factory" ? image : undefined;
  // Since Talos 1.10 a factory has an installer for each platform: https://github.com/siderolabs/image-factory
  const installer =
    talos.installer ?? (factory ? `${factory.url.replace(/^https?:\/\//i, "")}/openstack-installer` : "");
  const version = factory || installer !== "" ? (talos.upgradeTo ?? "") : "";
  const imageSchematic = factory ? schematicId(factory.schematic) : "";
  const schematic = factory?.saysSchematic ? imageSchematic : "";
  return { version, oldestKubernetes: getOldestKubernetes(version), schematic, installer, imageSchematic };
}
