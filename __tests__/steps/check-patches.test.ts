import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import type { CheckContext } from "../../bin/lib/preflight/check";
import { patchesCheck } from "../../bin/lib/preflight/patches";
import { buildSamples } from "../../constructs/machine/samples";
import { programs } from "../../runtime/exec";
import { checkPatches } from "../../steps/check-patches";
import { Operator, refusal } from "../support/operator";
import { loadCase, type Patched } from "../support/patch-cases";

const buildLabelPatch = (value: string) => ({ machine: { nodeLabels: { "example.org/a": value } } });

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
  // The config is its patches, and each label "bad" is a reason of the validation.
  operator.install("talosctl", (args) => {
    if (args[1] === "secrets") return "";
    if (args[0] === "gen")
      return args.flatMap((word) => (word.startsWith("@") ? readFileSync(word.slice(1), "utf8") : [])).join("\n");
    const reasons = readFileSync(args.at(-1) ?? "", "utf8").match(/bad-\w+/g) ?? [];
    return reasons.length === 0 ? "" : refusal(`errors occurred:\n${reasons.map((one) => `\t* ${one}\n`).join("")}`);
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  operator.leave();
});

const run = (patched: Patched) => operator.run(() => checkPatches(buildSamples(loadCase(patched))));

test("patches are validated once per group of identical nodes, and the temporary secrets are deleted", async () => {
  const { output, failure } = await run({
    file: { patches: { nodes: { "demo-general-0": [buildLabelPatch("good")] } } },
  });
  expect([failure, output]).toEqual([
    undefined,
    expect.stringContaining("of demo-control-plane-0, demo-general-0, demo-general-1\n"),
  ]);
  expect(existsSync(dirname(operator.calls[0]?.split(" ").at(-1) ?? "."))).toBe(false);
});

test("configs left by a killed patch check are removed by the next check", async () => {
  await run({ global: buildLabelPatch("good") });
  const own = dirname(operator.calls[0]?.split(" ").at(-1) ?? ".");
  // The same process ID, with another start time.
  const killed = own.replace(/\.\w+\.\w+$/, ".0.killed");
  mkdirSync(killed);
  await run({ global: buildLabelPatch("good") });
  expect(existsSync(killed)).toBe(false);
});

test("each patch that talosctl refuses is reported once, with its file and line", async () => {
  const { failure } = await run({
    global: [buildLabelPatch("good"), buildLabelPatch("bad-one")],
    worker: buildLabelPatch("bad-two"),
  });
  expect(failure?.split("\n")).toEqual([
    "cluster.yaml:6 (patches.global[1]): talosctl refuses this patch for demo-control-plane-0: bad-one; correct or remove the patch",
    "cluster.yaml:11 (patches.worker[0]): talosctl refuses this patch for demo-general-0: bad-two; correct or remove the patch",
  ]);
});

test("talosctl's reason for refusing a secret patch file is not shown", async () => {
  operator.write("keys.yaml", "bad-hunter2");
  const { failure } = await run({ file: { patches: { secret: ["keys.yaml"] } } });
  expect(failure).toMatch(/^keys\.yaml: talosctl refuses this patch/);
  expect(failure).not.toContain("hunter2");
});

test("a missing secret patch file is reported as not validated", async () => {
  const patched = { file: { patches: { secret: ["keys.yaml"] } } };
  expect((await run(patched)).output).toContain("not validated yet: keys.yaml");
  await expect(patchesCheck.run({ config: loadCase(patched) } as CheckContext)).rejects.toThrow("need keys.yaml");
});

test("a talosctl timeout fails the patch check without blaming a patch", async () => {
  jest
    .spyOn(programs, "run")
    .mockImplementation(({ args }) =>
      Promise.resolve({ status: args[0] === "validate" ? "late" : 0, stdout: "", stderr: "" }),
    );
  expect((await run({ global: buildLabelPatch("good") })).failure).toBe(
    "talosctl gave no answer in 30s, so the patches are not validated; try again",
  );
});

test("the preflight reports patches that talosctl refuses, and skips the check without patches", async () => {
  const buildContext = (patched: Patched) => ({ config: loadCase(patched) }) as CheckContext;
  expect(patchesCheck.isNeeded?.(buildContext({}))).toBe(false);
  expect(await patchesCheck.run(buildContext({ worker: buildLabelPatch("bad-one") }))).toEqual([
    {
      text: expect.stringContaining("(patches.worker[0]): talosctl refuses") as unknown,
      remedy: "correct or remove the patch",
    },
  ]);
});
