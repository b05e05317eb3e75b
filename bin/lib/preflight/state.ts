import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import { readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";
import { StackCloud } from "../openstack/resources/cloud";
import { findLeftovers, findNameConflicts, NAME_CONFLICT_ADVICE } from "../openstack/resources/leftovers";
import { Bucket, formatS3Error, type S3State } from "../s3/bucket";
import { checkStateBucket } from "../s3/state-bucket";
import { isEncrypted, type State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";
import { type Check, type CloudCheck, listProblems } from "./check";

/** Checks that OpenTofu can store and lock the state. */
export const stateCheck: Check = {
  name: "state",
  run: async ({ settings: { state } }) => {
    const outcome = state.kind === "s3" ? await checkStateBucket(state) : checkLocalState(state.path);
    if (state.encryption === "none" || process.env["TF_ENCRYPTION"]) return outcome;
    return [NO_KEY, ...listProblems(outcome)];
  },
};

const NO_KEY: Problem = {
  text: "state.encryption is set, but TF_ENCRYPTION has no key",
  remedy: "export it for every command of OpenTofu: docs/state.md",
};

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

/**
 * Finds resources of a killed apply: the next one would create them again, and a destroy would leave them behind. Also finds servers of
 * another tool with the names of this cluster's.
 */
export const leftoversCheck: CloudCheck = {
  name: "earlier applies",
  run: async ({ config, stack, state }, cloud) => {
    if (state !== undefined && "reason" in state) throw new Failure("the state cannot be read");
    const lists = Promise.resolve(new StackCloud(cloud));
    const found = await findLeftovers(stack, state, () => lists);
    const foreign = await findNameConflicts(stack, state, () => lists);
    // The owner of resources that match only by name is unknown.
    const ours = found.filter(
      ({ proven, harmless, id }) => proven && !harmless && !foreign.some((server) => server.id === id),
    );
    const problems: Problem[] = [];
    if (ours.length > 0) {
      const resources = ours.map(({ what, name, id }) => `${what} ${name} (${id})`).join(", ");
      problems.push({
        text: `OpenStack has resources of cluster ${config.name} that are not in its state: ${resources}`,
        remedy:
          "npm run adopt adds them to the state, or says how to delete them; to remove the cluster, run npm run destroy afterwards",
      });
    }
    if (foreign.length > 0) {
      const servers = foreign.map(({ name, id }) => `${name} (${id})`).join(", ");
      const text = `servers have the name of one of cluster ${config.name}, but not its port: ${servers}`;
      problems.push({ text, remedy: NAME_CONFLICT_ADVICE });
    }
    const spare = found.flatMap(({ proven, harmless, name, id }) => (proven && harmless ? `${name} (${id})` : []));
    const exception = spare.length === 0 ? "" : `, except for spare images: ${spare.join(", ")}`;
    return toOutcome(problems, `all resources of the cluster in OpenStack are in its state${exception}`);
  },
};
