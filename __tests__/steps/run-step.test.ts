import { gzipSync } from "node:zlib";
import { STEPS } from "../../steps";
import { runStep } from "../../steps/run-step";
import { Operator } from "../support/operator";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
  jest.restoreAllMocks();
});

test("a step's input is joined from the STEP_INPUT variables, which are then removed from the environment", async () => {
  const input = { timeoutSeconds: 7, text: "ä".repeat(50) };
  const text = gzipSync(JSON.stringify(input)).toString("base64");
  const parts = { STEP_INPUT: text.slice(0, 20), STEP_INPUT_1: text.slice(20), STEP_INPUT_2: "" };
  Object.assign(process.env, parts);
  const received: unknown[] = [];
  jest.spyOn(STEPS, "checkpoint").mockImplementation((stepInput) => {
    received.push(
      stepInput,
      Object.keys(process.env).filter((name) => name in parts),
    );
    return Promise.resolve();
  });
  await runStep("checkpoint");
  expect(received).toEqual([input, []]);
});
