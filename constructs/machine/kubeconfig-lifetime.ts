import { getValueAt } from "../../runtime/common/json";
import { flattenPatches } from "./node-patches";
import { buildRolePatches, type RoleSections } from "./role-patches";

const SECONDS = { h: 3600, m: 60, s: 1 } as const;

/** Lifetime of a new kubeconfig in hours: from the shipped patch, or from a later patch in the file. */
export function getKubeconfigHours(config: RoleSections): number {
  const patches = [...buildRolePatches(config, "controlplane"), ...flattenPatches(config.controlPlane.patches)];
  const lifetimes = patches.map((patch) => getValueAt(patch, ["cluster", "adminKubeconfig", "certLifetime"]));
  const lifetime = lifetimes.filter((value) => typeof value === "string").at(-1) ?? "";
  // Durations in the format of Go: 2160h0m0s.
  const parts = [...lifetime.matchAll(/([\d.]+)([hms])/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * SECONDS[unit as keyof typeof SECONDS], 0) / 3600;
}
