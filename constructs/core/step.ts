import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Lazy, type LocalExecProvisioner, TerraformLocal } from "cdktf";
import type { Construct } from "constructs";
import type { StepInput, StepName } from "../../steps";
import { getAssetPath } from "../assets";
import { resolveTokens, stripBraces } from "./expression";
import { toNativeValue } from "./native";
import { StackFiles } from "./stack-files";

let bundled: string | undefined;

/**
 * Source of the program that runs the steps of an apply: the built one, or a new build if this runs from the sources.
 */
export function loadStepsProgram(): string {
  // It is next to bundled programs, and at the root of compiled sources.
  const built = [__dirname, join(__dirname, "..", "..")].map((directory) => join(directory, "steps.cjs"));
  const found = built.find((file) => existsSync(file));
  if (found !== undefined) return readFileSync(found, "utf8");
  // Once for all stacks of a program.
  bundled ??= execFileSync(process.execPath, [getAssetPath("steps/bundle.mjs")], {
    encoding: "utf8",
    maxBuffer: 2 ** 25,
  });
  return bundled;
}

/** Name of the program with all steps, next to the JSON. */
const FILE = "talos-openstack.cjs";

/** Options of a step. */
export interface StepOptions {
  /** @default "create" */
  readonly when?: "create" | "destroy";
  /**
   * True if the input may be too long for one variable, even when it is compressed.
   *
   * @default false
   */
  readonly isLong?: boolean;
}

/** Maximum number of characters in a variable; Linux allows 128 KiB. */
const MAX_CHARACTERS = 120_000;

/** Variables for long inputs, roughly as many as Linux allows for a program. */
const VARIABLES = ["STEP_INPUT", ...Array.from({ length: 11 }, (_, i) => `STEP_INPUT_${i + 1}`)];

/** Stores the input once, in a local, and splits it into variables. */
function splitInput(scope: Construct, input: string): Record<string, string> {
  const fullInput = stripBraces(new TerraformLocal(scope, "input", input).expression);
  const slicePart = (i: number) => {
    const length = i === VARIABLES.length - 1 ? -1 : MAX_CHARACTERS;
    return `\${substr(${fullInput}, ${i * MAX_CHARACTERS}, ${length})}`;
  };
  return Object.fromEntries(VARIABLES.map((name, i) => [name, slicePart(i)]));
}

/**
 * Local-exec provisioner that runs a step of the apply, with its input as compressed JSON.
 *
 * Texts are OpenTofu templates, as everywhere in a stack: literal parts are escaped, and values that only the apply
 * knows are expressions. The input must not contain secrets, since the stack's JSON contains it.
 */
export function step<Name extends StepName>(
  scope: Construct,
  name: Name,
  input: StepInput<Name>,
  { when = "create", isLong = false }: StepOptions = {},
): LocalExecProvisioner {
  StackFiles.of(scope).set(FILE, loadStepsProgram);
  const encodedInput = Lazy.stringValue({
    produce: () => `\${base64gzip(jsonencode(${toNativeValue(resolveTokens(scope, input))}))}`,
  });
  return {
    type: "local-exec",
    interpreter: ["node", FILE],
    // OpenTofu prints the command, but not the environment.
    command: name,
    environment: isLong ? splitInput(scope, encodedInput) : { STEP_INPUT: encodedInput },
    ...(when === "destroy" ? { when } : {}),
  };
}
