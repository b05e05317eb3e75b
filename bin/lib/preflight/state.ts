import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import type { CheckOutcome, Problem } from "../cluster/checks";
import { Bucket, formatS3Error, type S3State } from "../s3/bucket";
import { checkStateBucket } from "../s3/state-bucket";
import { isEncrypted, type State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";
import type { Check } from "./check";

/** Checks that OpenTofu can store and lock the state. */
export const stateCheck: Check = {
  name: "state",
  run: async ({ settings: { state } }) => {
    const outcome = state.kind === "s3" ? await checkStateBucket(state) : checkLocalState(state.path);
    if (state.encryption === "none" || process.env["TF_ENCRYPTION"]) return outcome;
    return [...NO_KEY, ...(typeof outcome === "string" ? [] : outcome)];
  },
};

const NO_KEY: readonly Problem[] = [
  {
    text: "state.encryption is set, but TF_ENCRYPTION has no key",
    remedy: "export it for every command of OpenTofu: docs/state.md",
  },
];

function checkLocalState(path: string): CheckOutcome {
  let directory = dirname(path);
  while (!existsSync(directory)) directory = dirname(directory);
  try {
    accessSync(existsSync(path) ? path : directory, constants.R_OK | constants.W_OK);
    return `${path} on this machine`;
  } catch {
    return [{ text: `${path} cannot be written`, remedy: "correct state.path, or the permissions of the file" }];
  }
}

/**
 * Reads the state; undefined if there is none.
 *
 * Unlike `tofu state pull`, this needs neither OpenTofu nor an initialized stack, except for an encrypted state.
 */
export async function readStoredState({ config, settings: { state } }: ResolvedFile): Promise<State | undefined> {
  const text = state.kind === "local" ? readIfExists(state.path) : await fetchStateObject(state);
  if (text === undefined || text.trim() === "") return undefined;
  const read = JSON.parse(text) as Partial<State>;
  if (isEncrypted(read)) return readEncryptedState(config.name);
  if (read.resources === undefined) throw new Failure("the stored object is not a state of OpenTofu");
  return read as State;
}

async function readEncryptedState(cluster: string): Promise<State | undefined> {
  const directory = new StackDirectory(cluster);
  try {
    return await directory.readState();
  } catch {
    throw new Failure(
      `the state is encrypted: run npm run synth and tofu -chdir=${directory.path} init first, with the key in TF_ENCRYPTION`,
    );
  }
}

async function fetchStateObject(state: S3State): Promise<string | undefined> {
  const response = await new Bucket(state).request("GET", state.key);
  if (response.status === 404) return undefined;
  if (response.status !== 200) throw new Failure(`s3://${state.bucket}/${state.key}: ${formatS3Error(response)}`);
  return response.text;
}
