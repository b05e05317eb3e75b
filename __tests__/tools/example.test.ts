import { readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceCommonConfig } from "../../e2e/full/support/example";
import { ROOT } from "../support/root";

test("a scenario cannot leave out a setting that the clusters of an example share", () => {
  const example = readFileSync(join(ROOT, "examples", "two-clusters.ts"), "utf8");
  expect(() => replaceCommonConfig(example, { domain: "lab.example", controlPlane: { flavor: "small" } })).toThrow(
    "the example sets talos, kubernetes, network, loadBalancer, dns, access; its replacement must do so too",
  );
});
