import { registerShippedFileTests } from "./parts/shipped-file";

// For a lab that has not built Cilium yet.
describe("with Flannel, the shipped file creates a cluster that passes every check", () => {
  registerShippedFileTests("flannel");
});
