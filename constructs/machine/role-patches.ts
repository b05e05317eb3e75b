import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { discoveryAsDocument } from "../config/rules/patch-fitting";
import type { MachineType } from "../config/sections/pool";
import { TALOS_ACCESS_OF_BACKUP } from "./etcd-backup";
import { inlineManifests } from "./manifests";
import { METRICS_FOR_NODES } from "./metrics";
import { documentsOf } from "./node-patches";
import { shippedPatches } from "./shipped";
import { systemPatches, type SystemSections } from "./system-patches";

/** Sections that determine the patches of a role. */
export type RoleSections = Pick<
  ResolvedClusterConfig,
  "access" | "controlPlane" | "workers" | "cni" | "manifests" | "cloudProvider" | "backup" | "patches"
> &
  SystemSections;

const known = new WeakMap<RoleSections, Map<MachineType, readonly Json[]>>();

/**
 * Patches for all nodes of a role: the shipped ones, those for options of the file, and the file's own.
 *
 * Cached by config, which never changes, since the estimate of the user data's size needs the same patches.
 */
export function rolePatches(config: RoleSections, machineType: MachineType): readonly Json[] {
  const byRole = known.get(config) ?? new Map<MachineType, readonly Json[]>();
  known.set(config, byRole);
  const patches = byRole.get(machineType) ?? assemble(config, machineType);
  byRole.set(machineType, patches);
  return patches;
}

function assemble(config: RoleSections, machineType: MachineType): readonly Json[] {
  const everywhere = [
    ...shippedPatches("cluster"),
    networks(config),
    ...systemPatches(config),
    ...discoveryAsDocument(config),
  ];
  return machineType === "controlplane"
    ? [
        ...everywhere,
        ...shippedPatches("controlplane"),
        ...controlPlaneOptions(config),
        ...documentsOf(config.patches.global),
        ...documentsOf(config.patches.controlPlane),
      ]
    : [
        ...everywhere,
        ...shippedPatches("worker"),
        ...documentsOf(config.patches.global),
        ...documentsOf(config.patches.worker),
      ];
}

/** Talos replaces these lists instead of appending to them. */
const networks = ({ kubernetes }: RoleSections): Json => ({
  cluster: { network: { podSubnets: [kubernetes.podCidr], serviceSubnets: [kubernetes.serviceCidr] } },
});

function controlPlaneOptions(config: RoleSections): Json[] {
  const manifests = inlineManifests(config);
  return [
    ...podNetwork(config),
    ...(config.controlPlane.schedulable ? [{ cluster: { allowSchedulingOnControlPlanes: true } }] : []),
    ...(manifests.length > 0 ? [{ cluster: { inlineManifests: manifests } }] : []),
    ...(config.manifests.extra.length > 0 ? [{ cluster: { extraManifests: [...config.manifests.extra] } }] : []),
    ...(config.backup.etcd === undefined ? [] : [TALOS_ACCESS_OF_BACKUP]),
    ...(config.access.monitoring ? [METRICS_FOR_NODES] : []),
    ...(config.kubernetes.oidc === undefined
      ? []
      : [{ cluster: { apiServer: { extraArgs: { ...config.kubernetes.oidcFlags } } } }]),
  ];
}

function podNetwork({ cni }: RoleSections): readonly Json[] {
  switch (cni.kind) {
    case "cilium":
      return shippedPatches("cilium");
    case "flannel":
      return []; // Talos' default
    case "none":
      return [{ cluster: { network: { cni: { name: "none" } } } }];
  }
}
