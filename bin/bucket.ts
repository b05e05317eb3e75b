import "../startup";
import { Failure } from "../runtime/result";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { loadConfig } from "../constructs/load";
import { getEncrypted, putEncrypted } from "./lib/bucket/encrypted-files";
import { readyBucket } from "./lib/bucket/ready";
import { CLUSTER_VARIABLES, clusterFile } from "./lib/cli/cluster-file";
import { command } from "./lib/cli/command";
import { asCalled } from "./lib/cli/as-called";
import { EXIT_STATUS } from "./lib/cli/exit-status";
import { columns } from "./lib/cli/format";
import type { S3State } from "./lib/s3/bucket";

async function makeReady(state: S3State): Promise<void> {
  const { done, troubles } = await readyBucket(state);
  const rows = troubles.flatMap(({ text, remedy }) => [
    ["attention", text],
    ["", `-> ${remedy}`],
  ]);
  console.log(asCalled(columns([...done.map((line) => ["well", line]), ...rows])));
  process.exitCode = troubles.length > 0 ? EXIT_STATUS.attention : EXIT_STATUS.well;
}

async function main([verb, file = ""]: readonly string[]): Promise<void> {
  const { state } = loadConfig(clusterFile()).settings;
  if (state.kind !== "s3") throw new Failure(`the state of ${clusterFile()} is a local file: set state.kind to s3`);
  if (verb === undefined) await makeReady(state);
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
