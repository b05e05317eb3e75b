import { Lazy, type TerraformMetaArguments, TerraformResource } from "cdktf";
import type { Construct } from "constructs";

export interface TerraformDataProps extends TerraformMetaArguments {
  /**
   * Value that is stored in the state.
   *
   * @default - none
   */
  readonly input?: Readonly<Record<string, unknown>>;
  /**
   * Value whose change makes OpenTofu replace the resource.
   *
   * @default - none
   */
  readonly triggersReplace?: string;
}

/**
 * OpenTofu's `terraform_data`. cdktf's own class runs `tofu version` in each synth by the CLI, which needs no OpenTofu.
 */
export class TerraformData extends TerraformResource {
  private readonly attributes: Record<string, unknown>;

  public constructor(scope: Construct, id: string, { input, triggersReplace, ...meta }: TerraformDataProps = {}) {
    super(scope, id, { terraformResourceType: "terraform_data", ...meta });
    this.attributes = { input, triggers_replace: triggersReplace };
  }

  /** Address in the state. A token, since a stack may still rename the resource. */
  public get address(): string {
    return Lazy.stringValue({ produce: () => `terraform_data.${this.friendlyUniqueId}` });
  }

  protected override synthesizeAttributes(): Record<string, unknown> {
    return this.attributes;
  }
}
