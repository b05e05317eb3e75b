import "../startup";
import { Failure } from "../runtime/result";
import { writeFileSync } from "node:fs";
import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { buildDiagram, diffDiagrams } from "./lib/diagram/diagram";
import { renderDiagram } from "./lib/diagram/svg";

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
    const file = getClusterFile();
    const old = option("diff").at(-1);
    const defaultOutput = `${file.replace(/\.ya?ml$/, "")}${old === undefined ? "" : ".diff"}.svg`;
    const output = option("output").at(-1) ?? defaultOutput;
    // An existing file is overwritten, which must not happen to a cluster file.
    if (!output.endsWith(".svg")) throw new Failure(`--output must end with .svg; got ${output}`);
    const now = buildDiagram(loadConfig(file));
    writeFileSync(output, renderDiagram(old === undefined ? now : diffDiagrams(buildDiagram(loadConfig(old)), now)));
    console.log(`${output} is written`);
  },
);
