import { known, unknown } from "../../runtime/result";
import { waitFor } from "../../runtime/wait";
import { Operator } from "../support/operator";

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

/** Waits for something that is there after so many seconds. */
const wait = async (seconds: number, there: number) => {
  let answer: unknown;
  const probe = () => Promise.resolve(operator.seconds >= there ? known("it") : unknown(`${operator.seconds} seen`));
  const { said } = await operator.run(async () => {
    answer = await waitFor(seconds, "the thing", probe);
  });
  return { answer, said };
};

test("an immediate answer prints nothing", async () => {
  expect(await wait(100, 0)).toEqual({ answer: known("it"), said: "" });
});

test("it is asked again until there is an answer, and every ten seconds the reason is said", async () => {
  expect(await wait(100, 23)).toEqual({
    answer: known("it"),
    said: [
      "waiting for the thing: 0s of at most 100s (0 seen)",
      "waiting for the thing: 10s of at most 100s (10 seen)",
      "waiting for the thing: 20s of at most 100s (20 seen)",
      "the thing: done after 24s\n",
    ].join("\n"),
  });
});

test("it ends at its bound, with the last reason", async () => {
  expect((await wait(5, 100)).answer).toEqual(unknown("6 seen"));
});

test("it is asked once, also when there is no time left", async () => {
  expect((await wait(0, 100)).answer).toEqual(unknown("0 seen"));
  expect(operator.seconds).toBe(0);
});
