import type { WantedNode } from "../../runtime/node/spec";

/** What the cluster file says that nodes are to have: nothing but their machine configs. */
export const WANTED: Partial<WantedNode> = {
  cluster: "demo",
  endpoint: "10.0.0.5",
  endpointAddresses: [],
  secrets: "talos/secrets.yaml",
  sans: ["192.0.2.10"],
  contract: "v1.13",
  kubernetesVersion: "v1.36.3",
  ...{ rolePatches: [], nodePatches: [], secretPatches: [], pinnedManifests: [], registryCredentials: [] },
  ...{ blocksMetadata: true, ownAddresses: [], interfaces: [], encryptsDisks: false, volumes: [] },
  ...{ images: [], maxBytes: 65535, metadataService: "", followsCluster: false },
  ...{ version: "", schematic: "", oldestKubernetes: 31 },
  installer: "factory.talos.dev/openstack-installer",
  imageSchematic: "default",
};
