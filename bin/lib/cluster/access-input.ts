import { join } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { listPools } from "../../../constructs/config/nodes";
import { isShared } from "../../../constructs/config/sections/load-balancer";
import type { AccessInput } from "../../../runtime/cluster/access";
import type { ClusterNode } from "../../../runtime/cluster/nodes";
import { Failure, getMessage } from "../../../runtime/result";
import { StackDirectory } from "../tofu/stack-directory";

/** Help texts of the variables that name a cluster's addresses. */
export const ACCESS_VARIABLES = {
  CONTROL_PLANES: "addresses of the control planes, if the state cannot be read (default: from the state)",
  API_ADDRESS: "address of an API without a DNS name, if the state cannot be read (default: from the state)",
} as const;

/** Addresses and files to reach a cluster. */
export async function buildAccessInput(
  config: ResolvedClusterConfig,
  nodes: readonly ClusterNode[],
): Promise<AccessInput> {
  const { talosconfig, kubeconfigs } = config.directories;
  return {
    cluster: config.name,
    endpoint: await resolveApiHost(config),
    secrets: join(talosconfig, "secrets.yaml"),
    nodes,
    podNetwork: true,
    sharedAddress: isShared(config.loadBalancer),
    talosconfig: join(talosconfig, "talosconfig"),
    kubeconfig: join(kubeconfigs, `kubeconfig-${config.fqdn}`),
  };
}

/** Addresses of the control planes from the state, since every call of the Talos API names a node. */
export async function findControlPlanes(config: ResolvedClusterConfig): Promise<readonly ClusterNode[]> {
  const fromEnvironment = process.env["CONTROL_PLANES"]?.split(/[\s,]+/);
  const known = fromEnvironment === undefined ? await readNodeAddresses(config) : {};
  const addresses = fromEnvironment ?? config.controlPlane.nodes.flatMap(({ name }) => known[name] ?? []);
  return addresses.map((address, i) => ({
    name: `control-plane-${i}`,
    machineType: "controlplane",
    pool: "any",
    address,
  }));
}

/** All nodes, with their addresses from the state. */
export async function findNodes(config: ResolvedClusterConfig): Promise<readonly ClusterNode[]> {
  const addresses = await readNodeAddresses(config);
  return listPools(config).flatMap(({ nodes, machineType, name: pool }) =>
    nodes.flatMap(({ name }) => {
      const address = addresses[name];
      return address === undefined ? [] : [{ name, machineType, pool, address }];
    }),
  );
}

/** Addresses of the nodes from the state, by name. */
const readNodeAddresses = async (config: ResolvedClusterConfig) =>
  (await readStackOutput(config, "nodes", "CONTROL_PLANES to their addresses")) as Readonly<Record<string, string>>;

/** Host of the APIs: the cluster's DNS name, or the address of its load balancer from the state. */
const resolveApiHost = async (config: ResolvedClusterConfig): Promise<string> =>
  config.dns.hasName
    ? config.fqdn
    : (process.env["API_ADDRESS"] ??
      String(await readStackOutput(config, "load_balancer_address", "API_ADDRESS to it")));

async function readStackOutput(config: ResolvedClusterConfig, output: string, variableHint: string): Promise<unknown> {
  const directory = new StackDirectory(config.name);
  try {
    return await directory.readOutput(output);
  } catch (error) {
    throw new Failure(
      `the output ${output} of the stack cannot be read: ${getMessage(error)}\n` +
        `Run npm run synth and tofu -chdir=${directory.path} init with access to the state, or set ${variableHint}.`,
    );
  }
}
