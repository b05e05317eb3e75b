import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { buildDiscoveryDocuments } from "../config/rules/patch-fitting";
import type { MachineType } from "../config/sections/pool";
import type { CiliumSections } from "./cilium";
import { BACKUP_TALOS_ACCESS } from "./etcd-backup";
import { buildInlineManifests } from "./manifests";
import { METRICS_FOR_NODES } from "./metrics";
import { flattenPatches } from "./node-patches";
import { readShippedPatches } from "./shipped";
import { buildSystemPatches } from "./system-patches";

/** Sections that determine the patches of a role. */
export type RoleSections = CiliumSections & Pick<ResolvedClusterConfig, "manifests" | "access" | "backup">;

const cache = new WeakMap<RoleSections, Map<MachineType, readonly Json[]>>();

/**
 * Patches for all nodes of a role: the shipped ones, those for options of the file, and the file's own.
 *
 * Cached by config, which never changes, since the estimate of the user data's size needs the same patches.
 */
export function buildRolePatches(config: RoleSections, machineType: MachineType): readonly Json[] {
  const byRole = cache.get(config) ?? new Map<MachineType, readonly Json[]>();
  cache.set(config, byRole);
  const patches = byRole.get(machineType) ?? assemble(config, machineType);
  byRole.set(machineType, patches);
  return patches;
}

function assemble(config: RoleSections, machineType: MachineType): readonly Json[] {
  const { kubernetes, patches } = config;
  const isControlPlane = machineType === "controlplane";
  return [
    ...readShippedPatches("cluster"),
    // Talos replaces these lists instead of appending to them.
    { cluster: { network: { podSubnets: [kubernetes.podCidr], serviceSubnets: [kubernetes.serviceCidr] } } },
    ...buildSystemPatches(config),
    ...buildDiscoveryDocuments(config),
    ...readShippedPatches(machineType),
    ...(isControlPlane ? buildControlPlanePatches(config) : []),
    ...flattenPatches(patches.global),
    ...flattenPatches(isControlPlane ? patches.controlPlane : patches.worker),
  ];
}

function buildControlPlanePatches(config: RoleSections): Json[] {
  const manifests = buildInlineManifests(config);
  return [
    // Flannel is Talos' default.
    ...(config.cni.kind === "cilium" ? readShippedPatches("cilium") : []),
    ...(config.cni.kind === "none" ? [{ cluster: { network: { cni: { name: "none" } } } }] : []),
    ...(config.controlPlane.schedulable ? [{ cluster: { allowSchedulingOnControlPlanes: true } }] : []),
    ...(manifests.length > 0 ? [{ cluster: { inlineManifests: manifests } }] : []),
    ...(config.manifests.extra.length > 0 ? [{ cluster: { extraManifests: [...config.manifests.extra] } }] : []),
    ...(config.backup.etcd === undefined ? [] : [BACKUP_TALOS_ACCESS]),
    ...(config.access.monitoring ? [METRICS_FOR_NODES] : []),
    ...(config.kubernetes.oidc === undefined
      ? []
      : [{ cluster: { apiServer: { extraArgs: { ...config.kubernetes.oidcFlags } } } }]),
  ];
}
