import { Aspects, TerraformResource } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ResolvedClusterConfig } from "../config/cluster";
import { escapeTemplate, renderJson } from "../core/escape";
import { fromStack } from "../core/paths";
import { step } from "../core/step";
import { hasPatches, samplesOf } from "../machine/samples";
import { fingerprint } from "../machine/sha256";
import { MachineConfig } from "./machine-config";

/** Lets talosctl validate the patches of a cluster, whenever they change, before the apply creates or changes anything else. */
export class PatchCheck extends Construct {
  /** Adds the check to a cluster that has patches; its resources in OpenStack and its machine configs wait for it. */
  public static before(cluster: Construct, id: string, config: ResolvedClusterConfig): void {
    if (!hasPatches(config)) return;
    const { done } = new PatchCheck(cluster, id, config);
    Aspects.of(cluster).add({
      visit(node) {
        if (!TerraformResource.isTerraformResource(node)) return;
        if (!node.terraformResourceType.startsWith("openstack_") && !(node.node.scope instanceof MachineConfig)) return;
        node.dependsOn = [...new Set([...(node.dependsOn ?? []), `null_resource.${done.friendlyUniqueId}`])];
      },
    });
  }

  private readonly done: Resource;

  private constructor(scope: Construct, id: string, config: ResolvedClusterConfig) {
    super(scope, id);
    const path = (file: string) => escapeTemplate(fromStack(this, file));
    const samples = samplesOf(config, { line: renderJson, place: escapeTemplate, path });
    // A patch that moves in its file is the same patch.
    const patches = fingerprint(
      JSON.stringify(samples, (key, value: unknown) => (key === "places" ? undefined : value)),
    );
    this.done = new Resource(this, "Resource", {
      triggers: { patches },
      // Otherwise a new check would wait until the servers that the same apply replaces are deleted.
      lifecycle: { createBeforeDestroy: true },
      provisioners: [step(this, "check-patches", samples, { isLong: true })],
    });
  }
}
