import { ok, err } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { Operator } from "../support/operator";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

/** Waits for a probe that succeeds after the given number of seconds. */
const wait = async (seconds: number, readyAfter: number) => {
  let result: unknown;
  const probe = () => Promise.resolve(operator.seconds >= readyAfter ? ok("it") : err(`${operator.seconds} seen`));
  const { output } = await operator.run(async () => {
    result = await waitFor(seconds, "the thing", probe);
  });
  return { answer: result, output };
};

test("waitFor prints nothing if the first probe succeeds", async () => {
  expect(await wait(100, 0)).toEqual({ answer: ok("it"), output: "" });
});

test("waitFor polls until the probe succeeds, and logs the reason every ten seconds", async () => {
  expect(await wait(100, 23)).toEqual({
    answer: ok("it"),
    output: [
      "waiting for the thing: 0s of at most 100s (0 seen)",
      "waiting for the thing: 10s of at most 100s (10 seen)",
      "waiting for the thing: 20s of at most 100s (20 seen)",
      "the thing: done after 24s\n",
    ].join("\n"),
  });
});

test("waitFor returns the last reason when it times out", async () => {
  expect((await wait(5, 100)).answer).toEqual(err("6 seen"));
});

test("waitFor probes once even with a timeout of zero", async () => {
  expect((await wait(0, 100)).answer).toEqual(err("0 seen"));
  expect(operator.seconds).toBe(0);
});
