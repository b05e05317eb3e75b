import type { TerraformStack } from "cdktf";
import type { ResolvedClusterConfig } from "../../constructs/config/cluster";
import type { INode } from "../../constructs/contracts";
import { ClusterApi } from "../../constructs/talos/cluster-api";
import { MachineConfig, type MachineConfigProps } from "../../constructs/talos/machine-config";
import { MachineConfigs } from "../../constructs/talos/machine-configs";
import { TalosSecrets } from "../../constructs/talos/talos-secrets";

/** A node of a pool, by its number. */
export const createTestNode = (pool: string, index = 0): INode => {
  const name = `demo-${pool}-${index}`;
  const machineType = pool === "control-plane" ? "controlplane" : "worker";
  const ids = { address: `${name}-address`, portId: `${name}-port`, serverId: `${name}-id`, macAddress: `${name}-mac` };
  return { name, pool, index, machineType, ...ids, attachments: [], volumeIds: {}, furtherMacAddresses: {} };
};

/** How scripts reach a cluster of these nodes. */
export function createClusterApi(stack: TerraformStack, nodes: readonly INode[], podNetwork = true): ClusterApi {
  const secrets = new TalosSecrets(stack, "secrets", { cluster: "demo", directory: "talosconfig", contract: "v1.13" });
  return new ClusterApi(stack, "nodes", {
    cluster: "demo",
    endpoint: "demo.example.org",
    secrets,
    contract: "v1.13",
    nodes,
    podNetwork,
  });
}

/** The machine configs of a cluster whose nodes are not made. */
export function createMachineConfigs(stack: TerraformStack, config: ResolvedClusterConfig): MachineConfigs {
  const directory = "talosconfig";
  return new MachineConfigs(stack, "configs", {
    config,
    secrets: new TalosSecrets(stack, "config-secrets", { cluster: "demo", directory, contract: "v1.13" }),
    endpointHost: "api.example.org",
    endpointAddresses: [],
    certificateNames: [],
    listNodes: () => [],
    directory,
  });
}

/** The machine config of the worker demo-general-0, as programs of released versions create it. */
export function createDeprecatedMachineConfig(
  stack: TerraformStack,
  changes: Partial<MachineConfigProps> = {},
): MachineConfig {
  const { directory = "talosconfig" } = changes;
  return new MachineConfig(stack, "config", {
    cluster: "demo",
    endpointHost: "demo.example.org",
    endpointAddress: "10.0.0.10",
    additionalSans: ["192.0.2.10", "demo.example.org"],
    kubernetesVersion: "v1.36.3",
    contract: "v1.13",
    secrets: new TalosSecrets(stack, "secrets_of_worker", { cluster: "demo", directory, contract: "v1.13" }),
    directory,
    secretPatches: [],
    blocksMetadata: true,
    metadataService: "",
    maxBytes: 65535,
    node: "demo-general-0",
    machineType: "worker",
    rolePatches: '{"machine":{"type":"worker"}}',
    rolePatchesHash: "abc",
    pinnedManifests: "",
    volumes: "",
    interfaces: "",
    registryCredentials: "",
    encryptsDisks: false,
    etcdVolumeGiB: undefined,
    patches: [{ machine: { env: { A: "b" } } }],
    generation: {},
    ...changes,
  });
}
