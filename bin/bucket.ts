import "../startup";
import { Failure } from "../runtime/result";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { loadConfig } from "../constructs/load";
import { getEncrypted, putEncrypted } from "./lib/bucket/encrypted-files";
import { prepareBucket } from "./lib/bucket/ready";
import { CLUSTER_VARIABLES, getClusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { adaptCommands } from "./lib/cli/adapt-commands";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { formatTable } from "./lib/cli/format";
import type { S3State } from "./lib/s3/bucket";

async function prepareAndReport(state: S3State): Promise<void> {
  const { done, problems } = await prepareBucket(state);
  const rows = problems.flatMap(({ text, remedy }) => [
    ["attention", text],
    ["", `-> ${remedy}`],
  ]);
  console.log(adaptCommands(formatTable([...done.map((line) => ["ok", line]), ...rows])));
  process.exitCode = problems.length > 0 ? EXIT_STATUS.attention : EXIT_STATUS.well;
}

async function main([verb, file = ""]: readonly string[]): Promise<void> {
  const { state } = loadConfig(getClusterFile()).settings;
  if (state.kind !== "s3") throw new Failure(`the state of ${getClusterFile()} is a local file: set state.kind to s3`);
  if (verb === undefined) await prepareAndReport(state);
  else if (verb === "put" && file !== "") {
    console.log(`stored ${await putEncrypted(state, basename(file), readFileSync(file, "utf8"))}`);
  } else if (verb === "get" && file !== "") process.stdout.write(await getEncrypted(state, file));
  else throw new Failure(`npm run bucket takes no argument, put FILE or get NAME; got ${verb}`);
}

void command(
  {
    usage: "npm run bucket [-- put FILE | get NAME]",
    clusterFile: "option",
    does: `Prepares the S3 bucket of the state: creates it if it is missing, turns versioning on if the store can lock
in a versioned bucket, expires old versions, and tests the lock. Correct settings stay unchanged.
put and get store and fetch a file beside the state that is encrypted with age: a pipeline's plan, or secrets.yaml.`,
    example: "npm run bucket -- -f blue.yaml",
    environment: {
      ...CLUSTER_VARIABLES,
      AWS_ACCESS_KEY_ID: "with AWS_SECRET_ACCESS_KEY, credentials for the bucket",
    },
    takes: [0, 2],
  },
  main,
);
