import "../startup";
import { Failure } from "../runtime/result";
import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { replaceFile } from "./lib/cluster/edited-file";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { runPreflight } from "./lib/preflight/preflight";
import { buildCorrection, formatPreflight } from "./lib/preflight/screen";

void command(
  {
    usage: "npm run preflight [-- FILE]",
    clusterFile: "argument",
    does: `Checks whether an apply of the cluster file can work, and prints a remedy for each problem:
credentials, quota, flavors, zones, networks, images, DNS, the stores of the state and of backups,
Image Factory, and this machine: its tools, SSH key, address, resolver and proxy.
A note is a warning, or says what could not be checked; it does not change the exit status.
Changes nothing, except for test objects in S3, which it writes and removes again.`,
    example: "npm run preflight -- blue.yaml",
    flags: {
      json: "prints JSON; its keys are in docs/commands.md",
      write: "corrects the cluster file where only one value can be right, then checks again",
      "dry-run": "with --write: shows the changed lines, and writes nothing",
    },
    environment: {
      ...CLUSTER_VARIABLES,
      OS_CLOUD: "the cloud, or other OS_* variables, as for tofu",
      AWS_ACCESS_KEY_ID: "with AWS_SECRET_ACCESS_KEY, the credentials of a state in S3",
    },
  },
  async (_, option) => {
    const hasFlag = (name: string) => option(name).length > 0;
    if (hasFlag("dry-run") && !hasFlag("write")) throw new Failure("--dry-run needs --write: use both");
    const file = getClusterFile();
    const runChecks = () => runPreflight(loadConfig(file));
    let result = await runChecks();
    if (hasFlag("write")) {
      // stdout is kept for the result, which programs may parse.
      const { text, report } = buildCorrection(file, result);
      console.error(report);
      if (text !== undefined && !hasFlag("dry-run")) {
        replaceFile(file, text);
        console.error(`${file} is written`);
        result = await runChecks();
      }
      console.error("");
    }
    console.log(hasFlag("json") ? JSON.stringify(result, undefined, 2) : adaptCommands(formatPreflight(result)));
    if (result.status === "well" && !hasFlag("json")) console.log(adaptCommands("\nNext: npm run apply"));
    process.exitCode = EXIT_STATUS[result.status];
  },
);
