import type { ITerraformDependable } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { INode } from "../contracts";
import { stripBraces } from "../core/expression";
import { step } from "../core/step";
import { getClusterInput, type IClusterApi } from "./cluster-api";

export interface TalosBootstrapProps {
  readonly api: IClusterApi;
  /** ID of the server of the first control plane. A token. */
  readonly firstServerId: string;
  /** Address of the load balancer; may be a token. */
  readonly loadBalancerAddress: string;
  /** Path of the talosconfig, relative to the stack or absolute; may be a token. */
  readonly talosconfigPath: string;
  /** Timeouts in seconds. */
  readonly timeouts: { readonly talosApi: number; readonly kubernetesApi: number };
  /**
   * Address in the state of a resource that exists from the first bootstrap until the cluster is destroyed, see `Members`: then an
   * empty etcd never replaces a lost one.
   *
   * @default - only workers that have joined tell whether the cluster is new
   */
  readonly whole?: string;
  /**
   * Nodes that the next apply must be able to find, by the stored state, before etcd begins. A `StateCheckpoint` must run beside this.
   *
   * @default - etcd begins without a look at the state
   */
  readonly stored?: readonly INode[];
  /**
   * State addresses of further resources that the stored state must have before etcd begins.
   *
   * @default - none
   */
  readonly storedResources?: readonly string[];
  /** The secrets, the DNS gate, the load balancer's configuration and the servers. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Bootstraps etcd on the first control plane only, and saves the talosconfig, so that users can watch the bootstrap.
 */
export class TalosBootstrap extends Construct {
  /** Done when etcd is bootstrapped and the Kubernetes API answers. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: TalosBootstrapProps) {
    super(scope, id);
    const { api, timeouts } = props;
    this.done = new Resource(this, "Resource", {
      triggers: { cluster: api.cluster },
      // A cluster is bootstrapped once, and again when all its control planes, including the first one, have new
      // servers, so that none of them runs etcd. As long as any of them is a member of etcd, the step does not change
      // etcd.
      lifecycle: { replaceTriggeredBy: [stripBraces(props.firstServerId)] },
      provisioners: [
        step(this, "bootstrap", {
          ...getClusterInput(api),
          loadBalancer: props.loadBalancerAddress,
          talosconfig: props.talosconfigPath,
          clusterMarker: props.whole ?? "",
          servers: (props.stored ?? []).map(({ name, serverId, portId }) => ({ name, id: serverId, portId })),
          resources: props.storedResources ?? [],
          talosApiSeconds: timeouts.talosApi,
          kubernetesApiSeconds: timeouts.kubernetesApi,
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
