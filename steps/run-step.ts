import { gunzipSync } from "node:zlib";
import { log } from "../runtime/log";
import { Failure, getMessage, getStackFrames } from "../runtime/result";
import { type StepName, STEPS } from "./index";
import { type NextStepsInput, printExports } from "./next-steps";
import { locateAdvice, resolvePaths } from "./paths";

const isStep = (name: string): name is StepName => Object.hasOwn(STEPS, name);

/** Reads the step's input from environment variables, and removes them so that started programs do not get them. */
function takeInput(): string {
  let input = "";
  for (let name = "STEP_INPUT", i = 1; process.env[name] !== undefined; name = `STEP_INPUT_${i++}`) {
    input += process.env[name] ?? "";
    Reflect.deleteProperty(process.env, name);
  }
  return gunzipSync(Buffer.from(input, "base64")).toString();
}

/** Runs a step by name, and prints its errors. */
export async function runStep(name: string): Promise<void> {
  log.adapt = locateAdvice;
  let input: Partial<NextStepsInput> = {};
  try {
    if (!isStep(name)) throw new Failure(`unknown step ${name}; the steps are ${Object.keys(STEPS).join(", ")}`);
    // The constructs are type-checked against the input of each step.
    const step = STEPS[name] as (input: unknown) => void | Promise<void>;
    input = resolvePaths(JSON.parse(takeInput())) as typeof input;
    await step(input);
  } catch (error) {
    if (error instanceof Error && !(error instanceof Failure))
      console.error(`${error.name}: ${getMessage(error)}\n${getStackFrames(error)}`);
    // Without their files, the commands that the message recommends would reach no cluster, or another one.
    const { secrets } = input;
    if (secrets !== undefined && /\b(kubectl|talosctl) /.test(getMessage(error))) printExports({ ...input, secrets });
    log.error(getMessage(error));
    process.exitCode = 1;
  }
}
