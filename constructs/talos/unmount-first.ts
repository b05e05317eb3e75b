import { Construct } from "constructs";
import { sha256 } from "../../runtime/common/text";
import type { UnmountInput } from "../../steps/unmount-volumes";
import type { ResolvedClusterConfig } from "../config/cluster";
import { listPools } from "../config/nodes";
import { getStateAddress, stripBraces } from "../core/expression";
import { step } from "../core/step";
import { TerraformData } from "../core/terraform-data";
import { getClusterInput, type IClusterApi } from "./cluster-api";
import type { MachineConfigs } from "./machine-configs";

export interface UnmountFirstProps {
  readonly config: ResolvedClusterConfig;
  readonly api: IClusterApi;
  readonly configs: MachineConfigs;
  /** Address in the state of the resource that is missing only if the complete cluster is destroyed, see `Members`. */
  readonly clusterMarker: string;
  /** Resource that depends on all attachments, in the states of older releases too, and that can be replaced at any time. */
  readonly carrier: TerraformData;
}

/**
 * Makes running nodes unmount the data volumes that an apply detaches.
 *
 * An attachment that has left the file has no block for a provisioner, and OpenTofu runs nothing before its destroy but the destroys of
 * what depended on it in the state. So such a resource is replaced when volumes change, and its destroy runs the step.
 */
export class UnmountFirst extends Construct {
  public constructor(scope: Construct, id: string, props: UnmountFirstProps) {
    super(scope, id);
    const { config, api, configs, carrier, clusterMarker } = props;
    const { nodes } = api;
    const { podNetwork, sharedAddress } = getClusterInput(api);
    const pools = listPools(config);
    const volumes = pools.flatMap((pool) => pool.volumes.map(({ name }) => `${pool.name} ${name}`)).sort();
    const bits = hashToBits(volumes.join("\n"));
    const names = new TerraformData(this, "names", {
      input: Object.fromEntries(bits.map(({ set }) => [set, true])),
    });
    const getConfigAddress = (node: string) => getStateAddress("null_resource", configs.getConfig(node).done);
    carrier.lifecycle = {
      ...carrier.lifecycle,
      replaceTriggeredBy: [
        ...bits.map(({ unset }) => `${names.address}.input.${unset}`),
        // The states of older releases lack the names, but have the mounted volumes in the triggers of machine configs.
        ...nodes.map(({ name }) => `${getConfigAddress(name)}.triggers["volumes"]`),
      ],
    };
    const numbers = pools.flatMap((pool) =>
      pool.nodes.flatMap(({ name, generation }) =>
        Object.entries(generation).map(([of, number]) => ({
          node: name,
          machineConfig: getConfigAddress(name),
          trigger: `replace_${of}`,
          value: String(number),
        })),
      ),
    );
    const input: UnmountInput = {
      cluster: config.name,
      podNetwork,
      sharedAddress,
      clusterMarker,
      numbers,
      carrier: carrier.address,
      pools: Object.fromEntries(nodes.map(({ name, pool }) => [name, pool])),
      attachments: nodes.flatMap(({ attachments }) => attachments.map(({ fqn }) => stripBraces(fqn))),
      maxUnavailable: Object.fromEntries(config.workers.map((pool) => [pool.name, pool.maxUnavailable])),
      allowReboots: config.talos.allowReboots,
      timeoutSeconds: config.timeouts.nodesReady,
      drainSeconds: config.timeouts.drain,
    };
    carrier.provisioners = [step(this, "unmount-volumes", input, { when: "destroy" })];
  }
}

/**
 * Hash of a text as attributes, two names for each bit. A reference to the names that are not set triggers a replacement when the text
 * changes, but not when its resource is created, as one to the text itself would in every older state.
 */
function hashToBits(text: string): readonly Readonly<Record<"set" | "unset", string>>[] {
  const hash = parseInt(sha256(text).slice(0, 6), 16);
  return Array.from({ length: 24 }, (_, i) => {
    const bit = (hash >> i) & 1;
    return { set: `bit${i}_${bit}`, unset: `bit${i}_${1 - bit}` };
  });
}
