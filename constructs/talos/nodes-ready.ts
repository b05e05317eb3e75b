import { Fn, type ITerraformDependable, Token } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { StepInput } from "../../steps";
import { toLocal } from "../core/expression";
import { step } from "../core/step";
import { getClusterInput, type IClusterApi } from "./cluster-api";
import { parseTable } from "./tables";

export interface NodesReadyProps {
  /** The cluster whose nodes must all be Ready. */
  readonly api: IClusterApi;
  /** Value that changes when a node gets another server, which must register again; may be a token. */
  readonly servers: string;
  /**
   * Nodes that get a label with their zone, each as its name, a space and the zone; may be tokens.
   *
   * @default - none
   */
  readonly zones?: readonly string[];
  /**
   * The same as objects.
   *
   * @default - `zones`
   * @internal
   */
  readonly nodeZones?: StepInput<"nodes-ready">["zones"];
  /** Path of the talosconfig, relative to the stack or absolute; may be a token. */
  readonly talosconfigPath: string;
  /** Kind of the pod network, for a message to the user if `api` does not require one. */
  readonly cni: string;
  /** How long to wait, in seconds. */
  readonly timeoutSeconds: number;
  /**
   * True if a rollout follows, which then waits until the nodes have ended their boot.
   *
   * @default false
   */
  readonly rolloutFollows?: boolean;
  /**
   * References for `replace_triggered_by`: other changes after which nodes must become Ready again.
   *
   * @default - none
   */
  readonly replacedBy?: readonly string[];
  /**
   * ID of a load balancer without which nodes are not Ready. The wait also runs again when it comes or goes, which `replacedBy` cannot
   * express: OpenTofu ignores references to resources that it creates.
   *
   * @default - none
   */
  readonly loadBalancerId?: string | undefined;
  /** The bootstrap and the servers. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/**
 * Sets labels for the role of workers and the zones of nodes, and waits until all nodes are Ready; runs again when
 * nodes or servers change.
 */
export class NodesReady extends Construct {
  /** Done when all nodes are Ready. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: NodesReadyProps) {
    super(scope, id);
    const { zones = [], nodeZones = [], replacedBy = [], loadBalancerId } = props;
    const hasZones = zones.length + nodeZones.length > 0;
    const table = Token.isUnresolved(zones) ? Fn.join("\n", [...zones]) : zones.join("\n");
    this.done = new Resource(this, "Resource", {
      triggers: {
        nodes: props.api.nodes.map(({ name }) => name).join(" "),
        servers: props.servers,
        // For nodes of older releases, which did not set the labels.
        ...(hasZones ? { labels: "zone" } : {}),
        ...(loadBalancerId === undefined ? {} : { load_balancer: loadBalancerId }),
      },
      provisioners: [
        step(this, "nodes-ready", {
          ...getClusterInput(props.api),
          cni: props.cni,
          zones: nodeZones.length > 0 ? toLocal(this, "zones", nodeZones) : parseTable("zones", table),
          talosconfig: props.talosconfigPath,
          timeoutSeconds: props.timeoutSeconds,
          rolloutFollows: props.rolloutFollows ?? false,
        }),
      ],
      ...(replacedBy.length === 0 ? {} : { lifecycle: { replaceTriggeredBy: [...replacedBy] } }),
      dependsOn: [...props.dependsOn],
    });
  }
}
