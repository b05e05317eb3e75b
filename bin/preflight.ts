import "../startup";
import { Failure } from "../runtime/result";
import { loadConfig } from "../constructs/load";
import { CLUSTER_VARIABLES, clusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { asCalled } from "./lib/cli/as-called";
import { replaceFile } from "./lib/cluster/edited-file";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { preflight } from "./lib/preflight/preflight";
import { screen } from "./lib/preflight/screen";
import { correctionOf } from "./lib/preflight/write";

void command(
  {
    usage: "npm run preflight [-- FILE]",
    clusterFile: "argument",
    does: `Checks whether an apply of the cluster file can work, and prints a remedy for each problem:
credentials, quota, flavors, zones, networks, images, DNS, the stores of the state and of backups,
Image Factory, and the tools of this machine.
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
    const isGiven = (name: string) => option(name).length > 0;
    if (isGiven("dry-run") && !isGiven("write")) throw new Failure("--dry-run needs --write: use both");
    const file = clusterFile();
    const ask = () => preflight(loadConfig(file));
    let result = await ask();
    if (isGiven("write")) {
      // stdout is kept for the result, which programs may parse.
      const { text, report } = correctionOf(file, result);
      console.error(report);
      if (text !== undefined && !isGiven("dry-run")) {
        replaceFile(file, text);
        console.error(`${file} is written`);
        result = await ask();
      }
      console.error("");
    }
    console.log(isGiven("json") ? JSON.stringify(result, undefined, 2) : asCalled(screen(result)));
    if (result.status === "well" && !isGiven("json")) console.log(asCalled("\nNext: npm run synth"));
    process.exitCode = EXIT_STATUS[result.status];
  },
);
