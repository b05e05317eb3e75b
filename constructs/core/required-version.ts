import { TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";

interface StackJson {
  readonly terraform?: { readonly required_version?: string };
}

/** Oldest version of OpenTofu that can apply each stack. */
const minimums = new WeakMap<TerraformStack, string>();

const getMinor = (version: string): number => Number(version.split(".")[1]);

/** Adds a minimum to `required_version` of a construct's stack. A constraint of the program stays beside it. */
export function requireOpenTofu(scope: IConstruct, version: `1.${number}.0`): void {
  const stack = TerraformStack.of(scope);
  const before = minimums.get(stack);
  if (before === undefined || getMinor(version) > getMinor(before)) minimums.set(stack, version);
  if (before !== undefined) return;
  // An override would replace the program's constraint, or be replaced by it.
  const toTerraform = stack.toTerraform.bind(stack);
  stack.toTerraform = () => {
    const json = toTerraform() as StackJson;
    const own = json.terraform?.required_version?.split(",").map((constraint) => constraint.trim()) ?? [];
    const constraints = new Set([...own, `>= ${minimums.get(stack) ?? version}`]);
    return { ...json, terraform: { ...json.terraform, required_version: [...constraints].join(", ") } };
  };
}
