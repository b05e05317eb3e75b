import { join } from "node:path";
import { Lazy, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { fromStack } from "../../constructs/core/paths";
import { newApp } from "../support/synth";

const stack = () => new TerraformStack(newApp(), "demo");

test("fromStack makes a path relative to the stack's directory, where OpenTofu runs", () => {
  expect(fromStack(stack(), "kubeconfigs")).toBe("../../../kubeconfigs");
  expect(fromStack(stack(), join("..", "elsewhere"))).toBe("../../../../elsewhere");
});

test("fromStack gives the same path for a construct inside the stack", () => {
  expect(fromStack(new Construct(stack(), "inside"), "keys/ops")).toBe("../../../keys/ops");
});

test("fromStack leaves absolute paths and tokens unchanged", () => {
  const token = Lazy.stringValue({ produce: () => "a" });
  expect(fromStack(stack(), "/var/lib/talos")).toBe("/var/lib/talos");
  expect(fromStack(stack(), token)).toBe(token);
  expect(fromStack(stack(), `${token}/nodes`)).toBe(`${token}/nodes`);
});
