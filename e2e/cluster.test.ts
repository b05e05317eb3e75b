import { registerShippedFileTests } from "./parts/shipped-file";

describe("the shipped file creates a cluster that passes every check", () => {
  registerShippedFileTests("cilium");
});
