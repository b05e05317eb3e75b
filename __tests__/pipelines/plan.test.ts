import type { Shell } from "../support/shell";
import { listCalls, createShellWithClone, runStep, TREE } from "./support";

let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
});
afterEach(() => {
  shell.remove();
});
const plan = () => runStep(shell, "plan", { AGE_RECIPIENT: "age1x" });
const SAVED_PLAN = `kept/plan-${TREE}.age`;

test("plan.sh saves a plan that passes the review, encrypted and named after the git tree", () => {
  expect(plan()).toMatchObject({ status: 0, stderr: "" });
  expect(shell.read(SAVED_PLAN)).toBe("for age1x: a plan\n");
  expect(shell.read("review.md")).toBe("| node | what |\n");
});

test("plan.sh runs tofu init with -lockfile=readonly if there is a lock file", () => {
  plan();
  expect(listCalls(shell, "tofu")[0]).toBe("tofu -chdir=cdktf.out/stacks/demo init -no-color");
  shell.write("cdktf.out/stacks/demo/.terraform.lock.hcl", "");
  plan();
  expect(listCalls(shell, "tofu")).toContain("tofu -chdir=cdktf.out/stacks/demo init -no-color -lockfile=readonly");
});

test("plan.sh does not save a plan that the review refuses, and writes the reason to review.md", () => {
  shell.write("verdict", "would rebuild demo-general-0\n");
  const { status, last } = plan();
  expect([status, last]).toEqual([2, "error: the plan was not saved, since the review refused it"]);
  expect(shell.read("review.md")).toContain("would rebuild demo-general-0");
  expect(shell.exists(SAVED_PLAN)).toBe(false);
});

test("plan.sh writes OpenTofu's error to review.md verbatim, even if it contains Markdown", () => {
  shell.write("refusal", "Error: protected\n```\n");
  expect(plan().status).toBe(1);
  expect(shell.read("review.md")).toBe("**There is no plan for this change.**\n\n    Error: protected\n    ```\n\n");
  expect(shell.exists(SAVED_PLAN)).toBe(false);
});

test("plan.sh writes errors in the cluster file to review.md", () => {
  shell.stub("npm", 'echo "cluster.yaml:3:1 name: must be a DNS label" >&2; exit 1');
  expect(plan()).toMatchObject({ status: 1, last: "cluster.yaml:3:1 name: must be a DNS label" });
  expect(shell.read("review.md")).toContain("\n    cluster.yaml:3:1 name: must be a DNS label\n");
});

test("plan.sh appends preflight problems to the review, and still succeeds", () => {
  shell.write("preflight", "attention  quota\n");
  expect(plan().status).toBe(0);
  expect(shell.read("review.md")).toMatch(/\n\*\*Preflight\*\*, before you merge:\n\n {4}attention {2}quota\n/);
});

test("plan.sh fails on uncommitted changes before it runs npm or tofu", () => {
  shell.write("dirty", "");
  expect(plan().last).toBe("error: this clone has uncommitted changes");
  expect(listCalls(shell, "npm", "tofu")).toEqual([]);
});

test("plan.sh fails if AGE_RECIPIENT is not set", () => {
  expect(runStep(shell, "plan").last).toMatch(/^error: AGE_RECIPIENT is not set/);
});
