#!/usr/bin/env node
// `npx cdktf` in this repository and in a project that init has prepared: runs the cdktf CLI that the user has installed, or else
// that of the version in package.json, which npx fetches and keeps in its cache. As a dependency it would be half of all installed
// packages, and `npm run synth` does not need it.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";

const { version } = JSON.parse(readFileSync(new URL("package.json", import.meta.url), "utf8"));
const [verb] = process.argv.slice(2);
const log = fileURLToPath(new URL("../../.cache", import.meta.url));
mkdirSync(log, { recursive: true });

// npx has added node_modules/.bin to the PATH, and a link to this file.
const installed = (process.env.PATH ?? "")
  .split(delimiter)
  .map((directory) => join(directory, "cdktf"))
  .find((file) => existsSync(file) && basename(realpathSync(file)) !== basename(import.meta.url));
const [program, ...args] = installed === undefined ? ["npx", "--yes", `cdktf-cli@${version}`] : [installed];

const { status, error } = spawnSync(program, [...args, ...process.argv.slice(2)], {
  stdio: "inherit",
  env: {
    // The CLI checks for updates, and writes spinners to redirected output. Its log repeats the program's error
    // messages, which it also prints, and advises installing Terraform, so the log goes to a file.
    CHECKPOINT_DISABLE: "1",
    DISABLE_VERSION_CHECK: "1",
    TERRAFORM_BINARY_NAME: "tofu",
    CDKTF_LOG_FILE_DIRECTORY: log,
    // What the library calls CDKTF_OUTDIR is an option of the CLI, and so CDKTF_OUTPUT.
    ...(process.env.CDKTF_OUTDIR ? { CDKTF_OUTPUT: process.env.CDKTF_OUTDIR } : {}),
    ...(process.stdout.isTTY ? {} : { CI: "1" }),
    ...process.env,
  },
});
if (error) console.error(`error: ${program} did not start: ${error.message}`);
if (status !== 0 && verb === "synth") console.error("npm run synth does the same without the CLI.");
process.exitCode = status ?? 1;
