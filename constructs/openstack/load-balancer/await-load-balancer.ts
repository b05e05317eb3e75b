import type { ITerraformDependable } from "cdktf";
import type { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import type { StepInput } from "../../../steps";
import { step } from "../../core/step";

interface AwaitProps {
  /** Addresses that must answer. */
  readonly addresses: readonly string[];
  /** Values whose change makes the apply wait again. */
  readonly triggers: Readonly<Record<string, string>>;
  /** Ports that users must forward themselves. */
  readonly backends: StepInput<"await-load-balancer">["backends"];
  /** What to check if the load balancer does not answer. */
  readonly hint: string;
  /** How long to wait, in seconds. */
  readonly timeoutSeconds: number;
  readonly dependsOn: readonly ITerraformDependable[];
}

/** Makes the apply wait until a control plane answers through each address of a load balancer. */
export const awaitLoadBalancer = (scope: Construct, id: string, props: AwaitProps): Resource =>
  new Resource(scope, id, {
    triggers: { ...props.triggers },
    provisioners: [
      step(scope, "await-load-balancer", {
        addresses: props.addresses,
        backends: props.backends,
        hint: props.hint,
        timeoutSeconds: props.timeoutSeconds,
      }),
    ],
    dependsOn: [...props.dependsOn],
  });
