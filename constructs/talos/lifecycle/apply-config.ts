import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { INode } from "../../contracts";
import { step } from "../../core/step";
import type { TalosRelease } from "../../machine/talos-release";
import { getClusterInput, type IClusterApi } from "../cluster-api";
import { type IMachineConfig, parseEnvironment } from "../machine-config";

export interface ApplyConfigProps {
  readonly api: IClusterApi;
  /** The node to update; one of `api.nodes`. */
  readonly node: INode;
  readonly machineConfig: IMachineConfig;
  /** Wanted Talos release of the node. */
  readonly release: TalosRelease;
  /** True to allow changes that reboot the node; otherwise they fail the apply before anything is done. */
  readonly allowReboots: boolean;
  /** Timeout for moving the pods off a node before it reboots, in seconds. */
  readonly drainSeconds: number;
  /** How long to wait for the node to be healthy, in seconds. */
  readonly timeoutSeconds: number;
  /** Resources that must be done first. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Updates one running node to the cluster file: first Talos, then the machine config.
 *
 * @deprecated `TalosCluster` does it for all nodes of a cluster, in order, and with one resource.
 */
export class ApplyConfig extends Construct {
  /** Done when the node is healthy with its machine config. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: ApplyConfigProps) {
    super(scope, id);
    const { api, node, machineConfig, release } = props;
    const { version, schematic } = release;
    const { environment } = machineConfig;
    const change = {
      ...parseEnvironment(environment),
      ...release,
      metadataService: environment["METADATA_SERVICE"] ?? "",
      followsCluster: environment["FOLLOW_CLUSTER"] === "true",
      ciliumVersion: environment["CILIUM_VERSION"],
      mark: "",
    };
    // The id "Default" is not part of the address, which older releases had without it.
    this.done = new Resource(this, "Default", {
      // New servers are checked again. Settings of Talos that the file does not have are no triggers.
      triggers: {
        ...machineConfig.inputs,
        server: node.serverId,
        ...(version === "" ? {} : { talos: version }),
        ...(schematic === "" ? {} : { schematic }),
      },
      provisioners: [
        step(this, "roll-out", {
          ...getClusterInput(api),
          roles: {},
          changes: [change],
          maxUnavailable: {},
          allowReboots: props.allowReboots,
          timeoutSeconds: props.timeoutSeconds,
          drainSeconds: props.drainSeconds,
          kubernetes: "",
          kubernetesImages: [],
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
