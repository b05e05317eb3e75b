import type { Shell } from "../support/shell";
import { listCalls, createShellWithClone, runStep, TREE } from "./support";

const SECRETS = "talosconfig/demo/secrets.yaml";
let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
  shell.write(`kept/plan-${TREE}.age`, "for age1x: the plan of the change request\n");
  shell.write(`${SECRETS}.sops`, "the keys\n");
});
afterEach(() => {
  shell.remove();
});
const apply = (environment: Readonly<Record<string, string>> = {}) =>
  runStep(shell, "apply", { SOPS_AGE_KEY: "a-key", ...environment });
const listApplies = () => listCalls(shell, "tofu").filter((call) => / apply /.test(call));
test("apply.sh applies exactly the plan that was saved for this git tree", () => {
  const { status, stdout } = apply();
  expect(status).toBe(0);
  expect(stdout).toMatch(/the plan of the change request\n$/);
  expect(listApplies()).toEqual(["tofu -chdir=cdktf.out/stacks/demo apply -no-color -lock-timeout=10m plan"]);
});

test("apply.sh refuses a git tree that has no saved plan", () => {
  shell.runText(`rm kept/plan-${TREE}.age`, {});
  expect(apply()).toMatchObject({
    status: 1,
    last: expect.stringMatching(/^error: there is no saved plan for these files/) as unknown,
  });
  expect(listApplies()).toEqual([]);
});

test("apply.sh does not apply a saved plan that the review now refuses", () => {
  shell.write("verdict", "would rebuild demo-general-0\n");
  expect(apply()).toMatchObject({ status: 2, last: "error: the review refused this plan" });
  expect(listApplies()).toEqual([]);
});

test("apply.sh fails on a stale plan with OpenTofu's error and a remedy", () => {
  shell.write("stale", "");
  const { status, stderr } = apply();
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/^Error: Saved plan is stale\nerror: the apply failed: .* run plan.sh on this commit again/),
  ]);
});

test("apply.sh decrypts secrets.yaml and other SOPS files with mode 600", () => {
  shell.write("keys/backup.ini.sops", "other keys\n");
  apply();
  expect([shell.read("keys/backup.ini"), shell.mode("keys/backup.ini")]).toEqual(["other keys\n", "600"]);
  expect([shell.read(SECRETS), shell.mode(SECRETS)]).toEqual(["the keys\n", "600"]);
});

test("apply.sh fetches secrets.yaml from the state bucket if git has no SOPS copy", () => {
  shell.runText(`rm ${SECRETS}.sops`, {});
  shell.write("kept/secrets.yaml.age", "for age1x: other keys\n");
  expect(apply().status).toBe(0);
  expect([shell.read(SECRETS), shell.mode(SECRETS)]).toEqual(["other keys\n", "600"]);
});

test("apply.sh applies nothing if secrets.yaml is neither in git nor in the state bucket", () => {
  shell.runText(`rm ${SECRETS}.sops`, {});
  expect(apply().last).toMatch(/^error: secrets\.yaml is neither in Git nor beside the state/);
  expect(listApplies()).toEqual([]);
});

test("apply.sh puts neither the age key nor the SSH key on a command line", () => {
  shell.stub("ssh-agent", "echo :");
  shell.stub("ssh-add", "cat >added");
  expect(apply({ SSH_PRIVATE_KEY: "an ssh key" }).status).toBe(0);
  expect(shell.read("added")).toBe("an ssh key\n");
  expect(shell.calls.filter((call) => /a-key|an ssh key/.test(call))).toEqual([]);
});

test("apply.sh pushes errored.tfstate after a failed apply, and still fails", () => {
  shell.write("stale", "");
  shell.write("cdktf.out/stacks/demo/errored.tfstate", "{}");
  expect(apply().status).toBe(1);
  expect(listCalls(shell, "tofu").slice(-3)).toEqual([
    "tofu -chdir=cdktf.out/stacks/demo/errored init -no-color",
    "tofu -chdir=cdktf.out/stacks/demo/errored state pull",
    "tofu -chdir=cdktf.out/stacks/demo state push -no-color -",
  ]);
});
