import { isInState } from "../../runtime/tofu";
import { Operator, refusal } from "../support/operator";

const WHOLE = "terraform_data.members_whole_6E43DA66";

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

test("the state has the resources that tofu lists", async () => {
  operator.install("tofu", () => `null_resource.talos_secrets\n${WHOLE}\n`);
  expect(await isInState(WHOLE)).toEqual({ known: true, value: true });
  expect(await isInState("terraform_data.members_whole")).toEqual({ known: true, value: false });
});

test("options that the operator has for every command do not reach it", async () => {
  operator.export({ TF_CLI_ARGS: "-input=false" });
  let environment: object | undefined;
  operator.install("tofu", (_, call) => {
    ({ environment } = call);
    return "";
  });
  await isInState(WHOLE);
  expect(environment).toEqual({ TF_CLI_ARGS: "-no-color" });
});

test("a state that cannot be read says nothing about resources", async () => {
  operator.install("tofu", () => refusal(BEING_WRITTEN));
  const answer = await isInState(WHOLE);
  expect(answer.known ? "" : answer.reason).toMatch(/fails: Error: No state file was found State/);
});

test("an empty list says nothing about resources either, so no step takes it for a destroy", async () => {
  operator.install("tofu", () => "");
  expect(await isInState(WHOLE)).toMatchObject({ known: false });
});
