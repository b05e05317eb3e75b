import { valueAt } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { documentsOf } from "./node-patches";
import { rolePatches, type RoleSections } from "./role-patches";

const SECONDS = { h: 3600, m: 60, s: 1 } as const;

/** Lifetime of a new kubeconfig in hours: from the shipped patch, or from a later patch in the file. */
export function kubeconfigHours(config: RoleSections & Pick<ResolvedClusterConfig, "controlPlane">): number {
  const patches = [...rolePatches(config, "controlplane"), ...documentsOf(config.controlPlane.patches)];
  const said = patches.map((patch) => valueAt(patch, ["cluster", "adminKubeconfig", "certLifetime"]));
  const lifetime = said.filter((value) => typeof value === "string").at(-1) ?? "";
  // Durations in the format of Go: 2160h0m0s.
  const parts = [...lifetime.matchAll(/([\d.]+)([hms])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * SECONDS[unit as keyof typeof SECONDS], 0) / 3600;
}
