import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { buildDiscoveryDocuments } from "../config/rules/patch-fitting";
import type { MachineType } from "../config/sections/pool";
import { BACKUP_TALOS_ACCESS } from "./etcd-backup";
import { buildInlineManifests } from "./manifests";
import { METRICS_FOR_NODES } from "./metrics";
import { flattenPatches } from "./node-patches";
import { readShippedPatches } from "./shipped";
import { buildSystemPatches, type SystemSections } from "./system-patches";

/** Sections that determine the patches of a role. */
export type RoleSections = Pick<
  ResolvedClusterConfig,
  "access" | "controlPlane" | "workers" | "cni" | "manifests" | "cloudProvider" | "backup" | "patches"
> &
  SystemSections;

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
  const common = [
    ...readShippedPatches("cluster"),
    buildNetworkPatch(config),
    ...buildSystemPatches(config),
    ...buildDiscoveryDocuments(config),
  ];
  return machineType === "controlplane"
    ? [
        ...common,
        ...readShippedPatches("controlplane"),
        ...buildControlPlanePatches(config),
        ...flattenPatches(config.patches.global),
        ...flattenPatches(config.patches.controlPlane),
      ]
    : [
        ...common,
        ...readShippedPatches("worker"),
        ...flattenPatches(config.patches.global),
        ...flattenPatches(config.patches.worker),
      ];
}

/** Talos replaces these lists instead of appending to them. */
const buildNetworkPatch = ({ kubernetes }: RoleSections): Json => ({
  cluster: { network: { podSubnets: [kubernetes.podCidr], serviceSubnets: [kubernetes.serviceCidr] } },
});

function buildControlPlanePatches(config: RoleSections): Json[] {
  const manifests = buildInlineManifests(config);
  return [
    ...buildPodNetworkPatches(config),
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

function buildPodNetworkPatches({ cni }: RoleSections): readonly Json[] {
  switch (cni.kind) {
    case "cilium":
      return readShippedPatches("cilium");
    case "flannel":
      return []; // Talos' default
    case "none":
      return [{ cluster: { network: { cni: { name: "none" } } } }];
  }
}
