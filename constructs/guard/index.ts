import { Construct } from "constructs";
import type { KnownResources } from "../contracts";
import type { TerraformData } from "../core/terraform-data";
import { ControlPlaneRemovalGuard } from "./control-planes";
import { ClusterFacts } from "./facts";
import { Orphans } from "./orphans";
import type { ClusterGuardProps } from "./props";
import { Protection } from "./protection";

/** Conditions that prevent accidents: a plan that violates one fails with an explanation. */
export class ClusterGuard extends Construct {
  public readonly known: KnownResources & Readonly<Record<"facts", TerraformData>>;
  /** Resource that depends on `leaving` in the states of all releases; replacing it changes nothing. */
  public readonly counted: TerraformData;

  public constructor(scope: Construct, id: string, props: ClusterGuardProps) {
    super(scope, id);
    const orphans = new Orphans(this, "orphans", props, scope);
    const facts = new ClusterFacts(this, "facts", props, orphans.check);
    const controlPlanes = new ControlPlaneRemovalGuard(this, "control-planes", props);
    this.counted = controlPlanes.counted;
    const protection = new Protection(this, "protected", {
      ...props,
      projectId: facts.projectId,
      existingControlPlanes: controlPlanes.existing,
    });
    this.known = {
      facts: facts.resource,
      // OpenTofu prints this name when it refuses a plan.
      protected_unless_var_protect_is_false: protection.resource,
    };
  }
}
