import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ISynthesisSession, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { adoptStack } from "./adopt-stack";

/** Generated files that each synth writes next to the JSON of a stack. */
export class StackFiles extends Construct {
  private readonly texts = new Map<string, () => string>();

  private constructor(stack: TerraformStack) {
    super(stack, "talos-files");
    adoptStack(stack);
    const { synthesizer } = stack;
    stack.synthesizer = {
      synthesize: (session) => {
        synthesizer.synthesize(session);
        this.write(stack, session);
      },
    };
  }

  /** Files of the stack that contains a construct. */
  public static of(scope: Construct): StackFiles {
    const stack = TerraformStack.of(scope);
    return (stack.node.tryFindChild("talos-files") as StackFiles | undefined) ?? new StackFiles(stack);
  }

  /** Adds a file; its text is computed at the end of the synth. */
  public set(name: string, text: () => string): void {
    this.texts.set(name, text);
  }

  /** Adds text to the end of a file, which begins with `head`. */
  public append(name: string, head: string, text: () => string): void {
    const before = this.texts.get(name) ?? (() => head);
    this.set(name, () => before() + text());
  }

  private write(stack: TerraformStack, { outdir, manifest }: ISynthesisSession): void {
    const directory = join(outdir, manifest.forStack(stack).workingDirectory);
    for (const [name, text] of this.texts) writeFileSync(join(directory, name), text());
  }
}
