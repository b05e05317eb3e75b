import { clock } from "../../runtime/wait";
import { checkpoint } from "../../steps/checkpoint";
import { Operator, refusal } from "../support/operator";

const ROLLOUT = "null_resource.rollout";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

test.each([
  ["waits while the stored state has the rollout", ROLLOUT, `null_resource.talos_secrets\n${ROLLOUT}\n`, [[21]]],
  ["waits if the stored state cannot be read", ROLLOUT, refusal("Error: connection refused"), [[21]]],
  ["ends at once if the stored state lacks the rollout", ROLLOUT, "null_resource.talos_secrets\n", []],
  ["for new servers always waits", undefined, "null_resource.talos_secrets\n", [[21]]],
])("a checkpoint %s", async (_name, removed, answer, waits) => {
  operator.install("tofu", () => answer);
  const sleep = jest.spyOn(clock, "sleep").mockResolvedValue();
  await checkpoint({ seconds: 21, removed });
  expect(sleep.mock.calls).toEqual(waits);
});

test("the time that a checkpoint takes to read the stored state is part of its wait", async () => {
  const start = clock.now();
  operator.install("tofu", async () => {
    await clock.sleep(5);
    return `${ROLLOUT}\n`;
  });
  await checkpoint({ seconds: 21, removed: ROLLOUT });
  expect(clock.now() - start).toBe(21);
});
