#!/usr/bin/env node
// The command of the package: npx talos-openstack COMMAND
//
// A clone runs the sources, an installed package the compiled program.
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const runner = new URL("run.mjs", import.meta.url);
const compiled = new URL("../dist/bin/talos-openstack.js", import.meta.url);
if (existsSync(runner)) {
  process.argv.splice(2, 0, "bin/talos-openstack.ts");
  await import(runner);
} else if (existsSync(compiled)) createRequire(import.meta.url)(fileURLToPath(compiled));
else {
  console.error(
    "error: npm has installed this package from Git without its script, which compiles it; to compile it without running the scripts of other packages: bash node_modules/talos-openstack/examples/pipelines/install.sh",
  );
  process.exitCode = 1;
}
