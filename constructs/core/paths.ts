import { isAbsolute, join, relative, resolve } from "node:path";
import { App, TerraformStack, Token } from "cdktf";
import type { IConstruct } from "constructs";

/**
 * Converts a path of the synth to one for the stack's directory, in which OpenTofu runs.
 *
 * Relative paths stay relative, so that the JSON is the same on every machine; absolute paths and tokens do not change.
 */
export function toStackPath(scope: IConstruct, path: string): string {
  if (Token.isUnresolved(path) || isAbsolute(path)) return path;
  const stack = TerraformStack.of(scope);
  return relative(join(resolve(App.of(scope).outdir), "stacks", stack.node.id), resolve(path));
}
