import type { LabProject } from "../lab/project";
import type { Scenario } from "../support/scenario";
import { registerAuditChecks } from "./audit";
import { registerConfinementChecks } from "./confinement";
import { registerKubeletChecks } from "./kubelets";
import { registerNetworkChecks } from "./network";
import { startPods, type WorkloadContext } from "./pods";
import { registerTalosAccessChecks } from "./talos-access";

/** Everything that the shipped file promises to those who run pods; begins with the pods that the checks look at. */
export function registerWorkloadChecks(
  scenario: Scenario,
  context: () => WorkloadContext,
  project: () => LabProject,
  { hasPolicies } = { hasPolicies: true },
): void {
  startPods(scenario, context);
  registerKubeletChecks(scenario, context);
  registerNetworkChecks(scenario, context, project, hasPolicies);
  registerConfinementChecks(scenario, context, project);
  registerAuditChecks(scenario, context, project);
  registerTalosAccessChecks(scenario, context, project);
}
