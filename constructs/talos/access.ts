import { TerraformStack } from "cdktf";
import { Construct } from "constructs";
import type { Resource } from "@cdktf/provider-null/lib/resource";
import { getStateAddress } from "../core/expression";
import { step } from "../core/step";
import { TerraformData } from "../core/terraform-data";
import { getClusterInput, type IClusterApi } from "./cluster-api";

/** `cluster.adminKubeconfig.certLifetime` of patches/controlplane.yaml, and the lifetime of each talosconfig. */
const DEFAULT_LIFETIME_HOURS = 90 * 24;

export interface AccessProps {
  readonly api: IClusterApi;
  /** Paths of talosconfig and kubeconfig, relative to the stack or absolute; may be tokens. */
  readonly files: { readonly talosconfigPath: string; readonly kubeconfigPath: string };
  /** The bootstrap; when it runs again, both files are created again. */
  readonly bootstrap: Resource;
  /**
   * Lifetime of a kubeconfig, in hours.
   *
   * @default 2160
   */
  readonly kubeconfigHours?: number;
}

/**
 * Writes talosconfig and kubeconfig with new certificates, and stores the time in the state.
 *
 * Every plan warns when a third of the lifetime is left, with the command that creates new ones.
 */
export class Access extends Construct {
  /** Done when both files are there. */
  public readonly done: TerraformData;

  public constructor(scope: Construct, id: string, props: AccessProps) {
    super(scope, id);
    const { api, files, bootstrap, kubeconfigHours = DEFAULT_LIFETIME_HOURS } = props;
    // The lifetime of a talosconfig is always this long, see OPERATOR_HOURS in runtime/cluster/cluster.ts.
    const hours = Math.min(kubeconfigHours, DEFAULT_LIFETIME_HOURS);
    const days = hours / 24;
    this.done = new TerraformData(this, "Resource", {
      input: { made: "${plantimestamp()}" },
      lifecycle: { ignoreChanges: ["input"], replaceTriggeredBy: [getStateAddress("null_resource", bootstrap)] },
      provisioners: [
        step(this, "restore-access", {
          ...getClusterInput(api),
          talosconfig: files.talosconfigPath,
          kubeconfig: files.kubeconfigPath,
        }),
      ],
      dependsOn: [bootstrap],
    });
    const address = getStateAddress("terraform_data", this.done);
    const made = `${address}.input.made`;
    TerraformStack.of(this).addOverride(`check.access_${api.cluster}`, {
      assert: [
        {
          condition: `\${timecmp(plantimestamp(), timeadd(${made}, "${Math.ceil((hours * 2) / 3)}h")) < 0}`,
          error_message: `talosconfig and kubeconfig of ${api.cluster} were created at \${${made}}, and the ${kubeconfigHours > DEFAULT_LIFETIME_HOURS ? "talosconfig" : "kubeconfig"} expires after ${days >= 2 ? `${Math.floor(days)} days` : `${hours} hours`}. To create new ones, apply with -replace=${address}`,
        },
      ],
    });
  }
}
