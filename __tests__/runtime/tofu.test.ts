import { isInState, runTofu } from "../../runtime/tofu";
import { Operator, refusal } from "../support/operator";

const CLUSTER_MARKER = "terraform_data.members_whole_6E43DA66";

/** What OpenTofu 1.12.6 says while an apply writes a local state. */
const BEING_WRITTEN = `
Error: No state file was found

State management commands require a state file. Run this command in a
directory where OpenTofu has been run or use the -state flag to point the
command to a specific state location.
`;

let operator: Operator;
beforeEach(() => {
  operator = new Operator();
});
afterEach(() => {
  operator.leave();
});

test("isInState is true only for an address that tofu state list prints exactly", async () => {
  operator.install("tofu", () => `null_resource.talos_secrets\n${CLUSTER_MARKER}\n`);
  expect(await isInState(CLUSTER_MARKER)).toEqual({ ok: true, value: true });
  expect(await isInState("terraform_data.members_whole")).toEqual({ ok: true, value: false });
});

test("the user's TF_CLI_ARGS are not passed to tofu state list", async () => {
  operator.export({ TF_CLI_ARGS: "-input=false" });
  let environment: object | undefined;
  operator.install("tofu", (_, call) => {
    ({ environment } = call);
    return "";
  });
  await isInState(CLUSTER_MARKER);
  expect(environment).toEqual({ TF_CLI_ARGS: "-no-color" });
});

test("isInState returns an error if the state cannot be read", async () => {
  operator.install("tofu", () => refusal(BEING_WRITTEN));
  const result = await isInState(CLUSTER_MARKER);
  expect(result.ok ? "" : result.reason).toMatch(/fails: Error: No state file was found State/);
});

test("isInState returns an error for an empty state list, so that no step mistakes it for a destroy", async () => {
  operator.install("tofu", () => "");
  expect(await isInState(CLUSTER_MARKER)).toMatchObject({ ok: false });
});

test("a tofu that cannot be started is a failed run with a reason", async () => {
  operator.install("tofu", () => Promise.reject(new Error("spawn tofu EACCES")));
  expect(await runTofu({ args: ["version"], timeoutSeconds: 5 })).toMatchObject({ reason: "spawn tofu EACCES" });
});
