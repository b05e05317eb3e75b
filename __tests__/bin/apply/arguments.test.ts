import { resolve } from "node:path";
import { parseTofuArguments } from "../../../bin/lib/apply/arguments";

test("options that shape a plan go to the plan, and those about locks and parallelism to the apply too", () => {
  const args = ["-var", "a=b c", "-replace=x.y", "-parallelism", "2", "-lock=false", "-suppress-forget-errors"];
  expect(parseTofuArguments(args)).toMatchObject({
    plan: ["-var=a=b c", "-replace=x.y", "-parallelism=2", "-lock=false"],
    apply: ["-parallelism=2", "-lock=false", "-suppress-forget-errors"],
    isApproved: false,
    isDestroy: false,
  });
});

test("paths in OpenTofu's options are relative to the current directory", () => {
  expect(parseTofuArguments(["-var-file", "prod.tfvars", "-out=saved", "-backup=-"])).toMatchObject({
    plan: [`-var-file=${resolve("prod.tfvars")}`],
    apply: ["-backup=-"],
    planFile: resolve("saved"),
  });
});

test("-auto-approve=false does not approve", () => {
  expect(parseTofuArguments(["-auto-approve"]).isApproved).toBe(true);
  expect(parseTofuArguments(["-auto-approve", "-auto-approve=false"]).isApproved).toBe(false);
});

test.each([
  [["-json"], "-json works only with tofu itself"],
  [["-var"], "-var needs a value"],
  [["-destroy=0"], "-destroy takes true or false; got 0"],
  [["-lock=false", "saved.plan"], "saved.plan is not an option of OpenTofu; the cluster file comes first"],
])("the arguments %j are refused", (args, message) => {
  expect(() => parseTofuArguments(args)).toThrow(message);
});
