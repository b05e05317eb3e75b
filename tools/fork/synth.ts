/**
 * Synthesizes the shipped file, the fullest one and every example into cdktf.out: what a move must not change.
 *
 * A program of its own, since before and after a move it runs with other packages.
 */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { App } from "cdktf";
import { ClusterStack, loadConfig } from "../../constructs";

const EXAMPLES = "examples";
const listExamples = (extension: string) =>
  readdirSync(EXAMPLES)
    .filter((file) => file.endsWith(extension))
    .map((file) => join(EXAMPLES, file));

const app = new App();
for (const file of ["cluster.yaml", "__tests__/fixtures/full.yaml", ...listExamples(".yaml")]) {
  new ClusterStack(app, basename(file, ".yaml"), loadConfig(file));
}
app.synth();
// Each is a program with an app of its own.
for (const program of listExamples(".ts")) void import(join(process.cwd(), program));
