import { explainTofuFailure } from "../../../bin/lib/apply/diagnostics";
import { readFailure } from "./support";

const explain = (recording: string) =>
  explainTofuFailure(readFailure(recording), { name: "destroy", directory: "out/my stack", isApplying: false });

test("the error of a step is printed once, without OpenTofu's copy of its output", () => {
  expect(explain("step-fails")).toBe("error: the Talos API does not answer: check access.talosApi");
});

test("a protected cluster gets one message that names the variable, and not OpenTofu's advice to exclude the guard", () => {
  expect(explain("protected")).toMatch(
    /^error: the cluster is protected, and this plan would remove pool general, demo-control-plane-0\. To confirm it: npm run destroy -- -var protect=false\. [^\n]+$/,
  );
});

test("a locked state ends with the command that unlocks it", () => {
  expect(explain("locked")).toMatch(
    /\nIf no other apply is running: tofu -chdir='out\/my stack' force-unlock [\da-f-]{36}$/,
  );
});

test("commands in OpenTofu's advice name the stack's directory", () => {
  expect(explain("uninitialized")).toContain(`please run "tofu -chdir='out/my stack' init"`);
});

test("without a diagnostic, a failure shows the end of OpenTofu's output", () => {
  const crash = { status: 11, events: [], output: "panic: out of range\n" };
  expect(explainTofuFailure(crash, { name: "apply", directory: ".", isApplying: true })).toBe(
    "error: OpenTofu has ended with status 11:\npanic: out of range",
  );
});
