import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { NEWEST_KUBERNETES, OLDEST_KUBERNETES } from "../constructs/config/releases";
import { renderFeatureGatesFile, type GateChanges } from "./feature-gates/file";

const FILE = join(__dirname, "..", "constructs", "config", "feature-gates.ts");

void command(
  {
    usage: "npm run feature-gates",
    does:
      "Writes constructs/config/feature-gates.ts from the sources of every Kubernetes minor that a known Talos runs. " +
      "Needs Go and its module proxy.",
    example: "npm run feature-gates && git diff constructs/config/feature-gates.ts",
  },
  () => {
    const minors = [OLDEST_KUBERNETES, NEWEST_KUBERNETES].map(String);
    const { status, stdout } = spawnSync("go", ["run", ".", ...minors], {
      cwd: join(__dirname, "feature-gates"),
      encoding: "utf8",
      stdio: ["ignore", "pipe", "inherit"],
    });
    if (status !== 0) throw new Error("the sources of Kubernetes cannot be read; above is why");
    writeFileSync(FILE, renderFeatureGatesFile(JSON.parse(stdout) as GateChanges));
  },
);
