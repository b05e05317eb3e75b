import "../startup";
import { Failure } from "../runtime/result";
import { writeFileSync } from "node:fs";
import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, clusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { diagramOf } from "./lib/diagram/diagram";
import { difference } from "./lib/diagram/difference";
import { picture } from "./lib/diagram/picture";

void command(
  {
    usage: "npm run diagram [-- [--diff OLD] [FILE]]",
    does: `Draws a cluster file as SVG: network, load balancer, pools by zone, and the allowed traffic.
With --diff, marks the differences from the file OLD. Needs no cloud.`,
    example: "npm run diagram -- --diff before.yaml cluster.yaml",
    options: {
      diff: "another cluster file; differences from it are marked as added, removed or changed",
      output: "path of the SVG (default: beside FILE, with .svg instead of .yaml; with --diff, .diff.svg)",
    },
    clusterFile: "argument",
    environment: { CLUSTER_FILE: CLUSTER_VARIABLES.CLUSTER_FILE },
  },
  (_, option) => {
    const file = clusterFile();
    const old = option("diff").at(-1);
    const beside = `${file.replace(/\.ya?ml$/, "")}${old === undefined ? "" : ".diff"}.svg`;
    const output = option("output").at(-1) ?? beside;
    // An existing file is overwritten, which must not happen to a cluster file.
    if (!output.endsWith(".svg")) throw new Failure(`--output must end with .svg; got ${output}`);
    const now = diagramOf(loadConfig(file));
    writeFileSync(output, picture(old === undefined ? now : difference(diagramOf(loadConfig(old)), now)));
    console.log(`${output} is written`);
  },
);
