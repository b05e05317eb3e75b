import { Fn, type ITerraformDependable, TerraformLocal } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { INode } from "../contracts";
import { step } from "../core/step";
import type { IClusterApi } from "./cluster-api";
import { clusterInput } from "./step-inputs";

export interface NodesReadyProps {
  /** The cluster whose nodes must all be Ready. */
  readonly api: IClusterApi;
  /** Value that changes when a node gets another server, which must register again; may be a token. */
  readonly servers: string;
  /**
   * Nodes that get a label with their zone, as `zoneRow` returns them; may be tokens.
   *
   * @default - none
   */
  readonly zones?: readonly string[];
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
  /** The bootstrap and the servers. */
  readonly dependsOn: readonly ITerraformDependable[];
}

/** A node and the zone of its server, for `zones`. */
export const zoneRow = ({ name, zone }: Pick<INode, "name" | "zone">): readonly string[] =>
  zone === undefined ? [] : [`${name} ${zone}`];

/**
 * Sets labels for the role of workers and the zones of nodes, and waits until all nodes are Ready; runs again when
 * nodes or servers change.
 */
export class NodesReady extends Construct {
  /** Done when all nodes are Ready. */
  public readonly done: Resource;

  public constructor(scope: Construct, id: string, props: NodesReadyProps) {
    super(scope, id);
    const { zones = [] } = props;
    this.done = new Resource(this, "Resource", {
      triggers: {
        nodes: props.api.nodes.map(({ name }) => name).join(" "),
        servers: props.servers,
        // For nodes of older releases, which did not set the labels.
        ...(zones.length === 0 ? {} : { labels: "zone" }),
      },
      provisioners: [
        step(this, "nodes-ready", {
          ...clusterInput(props.api),
          cni: props.cni,
          zones: zones.length === 0 ? "" : Fn.join("\n", new TerraformLocal(this, "zones", [...zones]).asList),
          talosconfig: props.talosconfigPath,
          seconds: props.timeoutSeconds,
          rolloutFollows: props.rolloutFollows ?? false,
        }),
      ],
      dependsOn: [...props.dependsOn],
    });
  }
}
