import { Fn, TerraformVariable } from "cdktf";
import { escapeTemplate } from "../../constructs/core/escape";
import { type StepOptions, step } from "../../constructs/core/step";
import { TerraformData } from "../../constructs/core/terraform-data";
import type { StepInput } from "../../steps";
import { getStepInput, getLocalExec, findOnly, synth } from "../support/synth";

const INPUT = { image: "5f1c", format: "raw", file: "talos.raw", cache: "", source: "", sha256: "" };

const synthResource = (input: Partial<StepInput<"check-image">> = {}, options?: StepOptions) =>
  findOnly(
    synth((stack) => {
      const id = new TerraformVariable(stack, "id", {}).stringValue;
      const provisioners = [step(stack, "check-image", { ...INPUT, image: id, ...input }, options)];
      new TerraformData(stack, "data", { provisioners });
    }),
    "terraform_data",
  );

test("a step's provisioner runs the bundled program with only the step's name as its command", () => {
  const { interpreter, command, environment } = getLocalExec(synthResource());
  expect([interpreter, command, Object.keys(environment)]).toEqual([
    ["node", "talos-openstack.cjs"],
    "check-image",
    ["STEP_INPUT"],
  ]);
});

test("a step's input has apply-time values as expressions and literal text unchanged", () => {
  const source = 'a "page"\\ of ${HOME}, %{ if true }\n}';
  expect(getStepInput(synthResource({ source: escapeTemplate(source) }), "check-image")).toEqual({
    ...INPUT,
    image: "${var.id}",
    source: escapeTemplate(source),
  });
});

test("a step's input may contain OpenTofu function calls with string arguments", () => {
  const file = Fn.join("}", ["a", Fn.rawString('"{')]);
  expect(getStepInput(synthResource({ file, sha256: "ab" }), "check-image")).toMatchObject({
    file: '${join("}", ["a", "\\"{"])}',
    sha256: "ab",
  });
});

test("a step runs at creation by default, and at destroy with when: destroy", () => {
  expect(getLocalExec(synthResource())).not.toHaveProperty("when");
  expect(getLocalExec(synthResource({}, { when: "destroy" })).when).toBe("destroy");
});

test("a long step input is stored in a local and split across several variables", () => {
  expect(getLocalExec(synthResource({}, { isLong: true })).environment).toMatchObject({
    STEP_INPUT: "${substr(local.input, 0, 120000)}",
    STEP_INPUT_1: "${substr(local.input, 120000, 120000)}",
    STEP_INPUT_11: "${substr(local.input, 1320000, -1)}",
  });
});
