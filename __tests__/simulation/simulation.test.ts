import { spawnSync } from "node:child_process";
import { ROOT } from "../support/root";
import { drawScenario } from "./scenario";

/** In a process of its own, since code runs much slower within Jest. */
function simulate(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync("npm", ["run", "--silent", "simulate", "--", "--jobs", "1", ...args], {
    cwd: ROOT,
    encoding: "utf8",
  });
  return { status, output: stdout + stderr };
}

const SEEDS = 150;

test(`the first ${SEEDS} seeds of the simulation break no promise`, () => {
  expect(simulate(String(SEEDS))).toEqual({
    status: 0,
    output: expect.stringMatching(/: 0 have broken a promise\n$/) as string,
  });
});

test("the tested simulation seeds cover every kind of edit, condition and fault", () => {
  const collectKinds = (seeds: number) => {
    const items = Array.from({ length: seeds }, (_, i) => drawScenario(i + 1).items).flat();
    return new Set(items.map((item) => Object.values(item)[0] as string));
  };
  expect(collectKinds(SEEDS)).toEqual(collectKinds(5000));
});

test("the simulation finds a planted fault, with the same minimal scenario and calls each time", () => {
  const [first, second] = [0, 1].map(() => simulate(String(SEEDS), "--plant", "no-drain"));
  expect(first?.status).toBe(1);
  expect(first?.output).toMatch(
    /^seed \d+ breaks the promise "budget": reboot of .*\n {2}cluster: .*\n {2}before: budget .*\n {2}edit: .*\n +[\d.]+s /,
  );
  expect(second).toEqual(first);
});
