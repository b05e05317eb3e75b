import { Aspects, TerraformResource } from "cdktf";
import { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { fingerprint } from "../../runtime/common/text";
import type { ResolvedClusterConfig } from "../config/cluster";
import { escapeTemplate, renderJson } from "../core/escape";
import { fromStack } from "../core/paths";
import { step } from "../core/step";
import { hasPatches, samplesOf } from "../machine/samples";
import type { TalosSecrets } from "./talos-secrets";

/**
 * Lets talosctl validate the patches of a cluster: before the first apply creates anything in OpenStack, and whenever they change.
 *
 * Nothing may wait for a check that runs again, even under a new address. OpenTofu would first destroy all that the same apply replaces,
 * so every old server would have to go before the first new one. Only the secrets, which are made once, hold resources back.
 */
export class PatchCheck extends Construct {
  /** Adds the check to a cluster that has patches. */
  public static addTo(cluster: Construct, id: string, config: ResolvedClusterConfig, secrets: TalosSecrets): void {
    if (hasPatches(config)) new PatchCheck(cluster, id, config, secrets);
  }

  private constructor(cluster: Construct, id: string, config: ResolvedClusterConfig, { done }: TalosSecrets) {
    super(cluster, id);
    const path = (file: string) => escapeTemplate(fromStack(this, file));
    const samples = samplesOf(config, { line: renderJson, place: escapeTemplate, path });
    const check = step(this, "check-patches", samples, { isLong: true });
    // A patch that moves in its file is the same patch.
    const patches = fingerprint(
      JSON.stringify(samples, (key, value: unknown) => (key === "places" ? undefined : value)),
    );
    // After the secrets, so that a first apply reports a mistake once.
    new Resource(this, "Resource", { triggers: { patches }, provisioners: [check], dependsOn: [done] });
    done.provisioners = [...(done.provisioners ?? []), check];
    Aspects.of(cluster).add({
      visit(node) {
        if (!TerraformResource.isTerraformResource(node) || !node.terraformResourceType.startsWith("openstack_"))
          return;
        node.dependsOn = [...new Set([...(node.dependsOn ?? []), `null_resource.${done.friendlyUniqueId}`])];
      },
    });
  }
}
