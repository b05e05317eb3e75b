import { parse } from "yaml";
import type { ClusterNode } from "../cluster/nodes";
import type { Mapping } from "./differences";
import { mapDocuments } from "./own-patches";
import type { NodeSpec } from "./spec";

/** A node that keeps its release and its config, except for some volumes. */
interface Unmounting extends NodeSpec {
  /** Names of the `UserVolumeConfig`s that go. */
  readonly unmounts: readonly string[];
}

/** Desired state of a node that only unmounts volumes. No config is rendered for it, so those settings are empty. */
export const buildUnmountSpec = ({ name, machineType }: ClusterNode, unmounts: readonly string[]): Unmounting => ({
  node: name,
  machineType,
  unmounts,
  cluster: "",
  secrets: "",
  contract: "",
  kubernetesVersion: "",
  endpoint: "",
  endpointAddresses: [],
  sans: [],
  rolePatches: [],
  nodePatches: [],
  secretPatches: [],
  pinnedManifests: [],
  registryCredentials: [],
  ownAddresses: [],
  interfaces: [],
  volumes: [],
  images: [],
  blocksMetadata: false,
  encryptsDisks: false,
  maxBytes: 0,
  version: "",
  schematic: "",
  installer: "",
  imageSchematic: "",
  oldestKubernetes: 0,
  metadataService: "",
  followsCluster: false,
});

/** True for a result of `buildUnmountSpec`. */
export const isUnmounting = (desired: NodeSpec): desired is Unmounting => "unmounts" in desired;

/** A config without the volumes that go; the text of the other documents stays. */
export const removeUnmountedVolumes = ({ unmounts }: Unmounting, config: string): string =>
  mapDocuments(config, (text) => {
    const { kind, name } = (parse(text) ?? {}) as Mapping;
    return kind === "UserVolumeConfig" && unmounts.includes(String(name)) ? "" : text;
  });
