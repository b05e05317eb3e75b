import { join } from "node:path";
import { Lazy, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { toStackPath } from "../../constructs/core/paths";
import { createApp } from "../support/synth";

const createStack = () => new TerraformStack(createApp(), "demo");

test("fromStack makes a path relative to the stack's directory, where OpenTofu runs", () => {
  expect(toStackPath(createStack(), "kubeconfigs")).toBe("../../../kubeconfigs");
  expect(toStackPath(createStack(), join("..", "elsewhere"))).toBe("../../../../elsewhere");
});

test("fromStack gives the same path for a construct inside the stack", () => {
  expect(toStackPath(new Construct(createStack(), "inside"), "keys/ops")).toBe("../../../keys/ops");
});

test("fromStack leaves absolute paths and tokens unchanged", () => {
  const token = Lazy.stringValue({ produce: () => "a" });
  expect(toStackPath(createStack(), "/var/lib/talos")).toBe("/var/lib/talos");
  expect(toStackPath(createStack(), token)).toBe(token);
  expect(toStackPath(createStack(), `${token}/nodes`)).toBe(`${token}/nodes`);
});
