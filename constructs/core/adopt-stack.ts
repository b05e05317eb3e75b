import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { App, type ISynthesisSession, TerraformStack } from "cdktf";
import type { IConstruct } from "constructs";
import { readBindings } from "./hcl/bindings";
import { STACK_FILES } from "./hcl/files";
import { renderStack } from "./hcl/render";

const adopted = new WeakSet<IConstruct>();

/**
 * Makes the synth of a construct's stack, and of all others in its app, write valid HCL if it is asked for HCL, and remove the files
 * of the other form. Every exported construct calls it.
 *
 * @throws Error if the stack is one of another library.
 */
export function adoptStack(scope: IConstruct): void {
  const stack = TerraformStack.of(scope);
  if (adopted.has(stack)) return;
  refuseOtherLibrary(stack, scope);
  adopted.add(stack);
  // The HCL of cdktf 0.21 is invalid for overrides, provisioners and texts of several lines, so cdktf always writes JSON.
  const synthesizer = Object.assign(stack.synthesizer, { hclOutput: false });
  stack.synthesizer = {
    synthesize: (session) => {
      synthesizer.synthesize(session);
      writeForm(stack, session);
    },
  };
  const app = stack.node.root;
  if (!App.isApp(app) || adopted.has(app)) return;
  adopted.add(app);
  const synth = app.synth.bind(app);
  // Only then are all stacks known.
  app.synth = () => {
    for (const node of app.node.findAll()) if (TerraformStack.isStack(node)) adoptStack(node);
    synth();
  };
}

/** Translates the JSON if the manifest names a file of HCL, and removes what OpenTofu would read in addition. */
function writeForm(stack: TerraformStack, { outdir, manifest }: ISynthesisSession): void {
  const { workingDirectory, synthesizedStackPath } = manifest.forStack(stack);
  const toPath = (file: string) => join(outdir, workingDirectory, file);
  const files = new Map<string, string | undefined>(Object.values(STACK_FILES).map((file) => [file, undefined]));
  if (basename(synthesizedStackPath) === STACK_FILES.hcl) {
    const json = readFileSync(toPath(STACK_FILES.hcl), "utf8");
    const { hcl, rest } = renderStack(JSON.parse(json) as Record<string, unknown>, readBindings(stack));
    files.set(STACK_FILES.hcl, hcl).set(STACK_FILES.copy, json);
    if (rest !== undefined) files.set(STACK_FILES.rest, JSON.stringify(rest, undefined, 2));
  } else files.delete(STACK_FILES.json);
  for (const [file, text] of files) {
    if (text === undefined) rmSync(toPath(file), { force: true });
    else writeFileSync(toPath(file), text);
  }
}

/** Name of the package that defines the stack class from which a class derives; jsii records it. */
function findLibrary(type: object | null): string | undefined {
  if (type === null) return undefined;
  const { fqn = "" } = (Reflect.get(type, Symbol.for("jsii.rtti")) ?? {}) as { readonly fqn?: string };
  return /^(\w+)\.TerraformStack$/.exec(fqn)?.[1] ?? findLibrary(Reflect.getPrototypeOf(type));
}

/** The stacks of cdktf and of its fork pass for each other, and fail only deep inside the synth. */
function refuseOtherLibrary(stack: TerraformStack, scope: IConstruct): void {
  const [own, other] = [findLibrary(TerraformStack), findLibrary(stack.constructor)];
  if (own === undefined || other === undefined || own === other) return;
  throw new Error(
    `${scope.node.path} is in a stack of ${other}, but talos-openstack is built on ${own}, and the two do not mix: import App and TerraformStack from ${own}`,
  );
}
