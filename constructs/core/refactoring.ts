import { TerraformElement, type TerraformResource } from "cdktf";
import type { Construct } from "constructs";
import { requireOpenTofu } from "./required-version";

/** Resource of an older release, with its new address. */
export interface MovedProps {
  /** Old address in the state, or the old type of the resource with this construct's name. */
  readonly from: { readonly type: string } | { readonly address: string };
  /** New address in the state. */
  readonly to: string;
}

/** `moved` block for a resource of an older release; those of cdktf support neither instances nor a new type. */
export class Moved extends TerraformElement {
  private readonly props: MovedProps;

  public constructor(scope: Construct, id: string, props: MovedProps) {
    super(scope, id);
    this.props = props;
    if ("type" in props.from) requireOpenTofu(this, "1.10.0");
  }

  public override toTerraform(): unknown {
    const { from, to } = this.props;
    return { moved: [{ from: "address" in from ? from.address : `${from.type}.${this.friendlyUniqueId}`, to }] };
  }
}

/**
 * `removed` block for a resource of an older release with this construct's name: OpenTofu removes it from the state
 * only. Without the block, a plan would show that it is destroyed.
 */
export class Removed extends TerraformElement {
  readonly #type: string;

  public constructor(scope: Construct, id: string, type: string) {
    super(scope, id);
    this.#type = type;
    requireOpenTofu(this, "1.10.0");
  }

  public override toTerraform(): unknown {
    return { removed: [{ from: `${this.#type}.${this.friendlyUniqueId}`, lifecycle: { destroy: false } }] };
  }
}

/** Import of an object that may exist, into a resource that is not in the state yet. */
export interface OptionalImport {
  /** Address of the resource. */
  readonly to: string;
  /** Expression for a list with one ID or none; it must be known while planning. */
  readonly ids: string;
}

/** Import blocks for objects that may exist; those of cdktf 0.21 fail without the object. */
export class Imports extends TerraformElement {
  private readonly imports: OptionalImport[] = [];

  public add(entry: OptionalImport): void {
    this.imports.push(entry);
  }

  public override toTerraform(): unknown {
    return this.imports.length === 0
      ? {}
      : { import: this.imports.map(({ to, ids }) => ({ for_each: ids, to, id: "${each.value}" })) };
  }
}

/**
 * Makes OpenTofu remove a resource from the state instead of destroying it, even if its block was removed.
 *
 * OpenTofu 1.12 stores the setting in the state with the next apply; cdktf 0.21 has no property for it.
 */
export const keepInCloud = (resource: TerraformResource): void => {
  requireOpenTofu(resource, "1.12.0");
  resource.addOverride("lifecycle.destroy", false);
};
