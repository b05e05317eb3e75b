// Compiles the package where npm installs it from Git or from a directory. npm runs this in a clone too, whose programs run from
// source: there it must not take the time of `npm ci`, nor that of the first `npx talos-openstack`, for which npm links the clone.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { basename } from "node:path";

function run(...args) {
  const { status } = spawnSync(process.execPath, ["--import", "tsx", ...args], { stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}

// npm says where a package comes from that it installs, and whether one is optional that it links.
const { npm_package_resolved: source, npm_package_optional: linked, npm_command: command = "" } = process.env;
const isClone = source === undefined || (linked !== undefined && command === "exec");
// `prepack` has compiled it already.
const isCompiled = existsSync("dist") && ["pack", "publish"].includes(command);
if (!isClone && !isCompiled) {
  run("tools/dist.ts");
  // npm runs neither `prepack` nor `postpack` here, so only the pages of its temporary clone may change.
  if (basename(source).startsWith("git-clone")) run("tools/pack/pages.ts", "--disable");
}
