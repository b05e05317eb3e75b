import { Lazy, TerraformLocal, Token } from "cdktf";
import { Construct } from "constructs";
import { fingerprint } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { listPools } from "../config/nodes";
import type { MachineType } from "../config/sections/pool";
import type { INode } from "../contracts";
import { escapeTemplate, renderJson } from "../core/escape";
import { toLocal } from "../core/expression";
import { toStackPath } from "../core/paths";
import { getKubeconfigHours } from "../machine/kubeconfig-lifetime";
import { buildNodeInput, type Encoding, type NodeValues } from "../machine/node-input";
import { buildRolePatches } from "../machine/role-patches";
import { addNodeConfig, type NodeConfig } from "./node-config";
import { formatTables } from "./tables";
import type { ITalosSecrets } from "./talos-secrets";

export interface MachineConfigsProps {
  readonly config: ResolvedClusterConfig;
  readonly secrets: ITalosSecrets;
  /** Host of the Kubernetes API for the nodes: a name, or an address, which may be a token. */
  readonly endpointHost: string;
  /** Addresses of `endpointHost`, which the nodes get as static hosts; may be tokens. With none, the nodes use DNS. */
  readonly endpointAddresses: readonly string[];
  /** Names and addresses in certificates, in addition to the nodes' own; may be tokens. */
  readonly certificateNames: readonly string[];
  /**
   * Returns the nodes, which are created later, since their servers need the configs. The configs contain data about
   * their volumes and ports.
   */
  readonly listNodes: () => readonly DeferredNode[];
  /**
   * IPv4 address that the control planes share; may be a token.
   *
   * @default - none
   */
  readonly sharedAddress?: string | undefined;
  /** Directory of the machine configs, relative to the stack or absolute; may be a token. */
  readonly directory: string;
}

/** Settings of a node that only the apply knows. */
type DeferredNode = Pick<INode, "name" | "volumeIds" | "address" | "portId" | "macAddress" | "furtherMacAddresses">;

/** Machine configs of all nodes; the JSON contains the patches of a role only once. */
export class MachineConfigs extends Construct {
  /** Lifetime of a kubeconfig from the control planes, in hours. */
  public readonly kubeconfigHours: number;
  private readonly byNode = new Map<string, NodeConfig>();

  public constructor(scope: Construct, id: string, props: MachineConfigsProps) {
    super(scope, id);
    const { config } = props;
    this.kubeconfigHours = getKubeconfigHours(config);
    const encoding = createEncoding(this);
    const sans = [...new Set([...props.certificateNames, ...config.talos.certificateNames])];
    const values = {
      endpoint: this.shareExpression("endpoint-host", props.endpointHost),
      endpointAddresses: toLocal(this, "list_endpoint-addresses", props.endpointAddresses),
      sans: toLocal(this, "list_sans", sans),
      secrets: props.secrets.file,
      sharedAddress: props.sharedAddress,
    };
    const texts = {
      endpointAddress: this.shareExpression("endpoint-address", props.endpointAddresses.join(" ")),
      sans: this.shareExpression("sans", sans.join(",")),
      metadataService: config.talos.metadataService ?? "",
    };
    // Nodes are created after their configs, and there may be a thousand, so they are listed only once.
    const deferredByName = new Map<string, DeferredNode>();
    const findDeferredNode = (name: string): DeferredNode | undefined => {
      if (!deferredByName.has(name)) for (const created of props.listNodes()) deferredByName.set(created.name, created);
      return deferredByName.get(name);
    };
    const roles = { controlplane: this.addRole(config, "controlplane"), worker: this.addRole(config, "worker") };
    for (const pool of listPools(config)) {
      const namespace = new Construct(this, pool.name);
      for (const node of pool.nodes) {
        const deferValue = (select: (created: DeferredNode) => string | undefined): string =>
          Lazy.stringValue({
            produce: () => {
              const created = findDeferredNode(node.name);
              return created === undefined ? undefined : select(created);
            },
          });
        const ofNode: NodeValues = {
          ...values,
          address: deferValue(({ address }) => address),
          macAddress: deferValue(({ macAddress }) => macAddress),
          getMacAddress: (network) => deferValue(({ furtherMacAddresses }) => furtherMacAddresses[network]),
          getVolumeId: (volume) => deferValue(({ volumeIds }) => volumeIds[volume]),
        };
        const { patches, rolePatchesHash } = roles[pool.machineType];
        const input = buildNodeInput(config, [pool, node], ofNode, encoding, patches);
        const nodeConfig = addNodeConfig(new Construct(namespace, String(node.index)), {
          input,
          texts: { ...input, ...texts, ...formatTables(input), rolePatchesHash },
          directory: props.directory,
          portId: deferValue(({ portId }) => portId),
          generation: node.generation,
          secrets: props.secrets,
        });
        this.byNode.set(node.name, nodeConfig);
      }
    }
  }

  /**
   * The machine config of a node.
   *
   * @throws Error if the cluster has no such node.
   */
  public getConfig(node: string): NodeConfig {
    const found = this.byNode.get(node);
    if (found === undefined) throw new Error(`the cluster has no node ${node}`);
    return found;
  }

  /** An expression that all nodes use, which OpenTofu parses and evaluates only once. No pool has an underscore in its name. */
  private shareExpression(id: string, text: string): string {
    return Token.isUnresolved(text) ? new TerraformLocal(this, `all_${id}`, text).asString : text;
  }

  private addRole(config: ResolvedClusterConfig, machineType: MachineType) {
    const patches = buildRolePatches(config, machineType).map(renderJson);
    return {
      // A pool may have the name of a role, so the locals are not in the scope of the pools.
      patches: toLocal(new Construct(this, `role-patches-${machineType}`), "Resource", patches),
      rolePatchesHash: fingerprint(patches.join("\n")),
    };
  }
}

/** Encoding of the inputs in a stack. */
export const createEncoding = (scope: Construct): Encoding => ({
  patch: renderJson,
  path: (path) => escapeTemplate(toStackPath(scope, path)),
  text: escapeTemplate,
});
