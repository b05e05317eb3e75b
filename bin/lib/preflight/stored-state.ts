import type { ResolvedFile } from "../../../constructs/config/cluster";
import { readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { Bucket, refusalOf, type S3State } from "../s3/bucket";
import { isEncrypted, type State } from "../tofu/stack";
import { StackDirectory } from "../tofu/stack-directory";

/**
 * Reads the state; undefined if there is none.
 *
 * Unlike `tofu state pull`, this needs neither OpenTofu nor an initialized stack, except for an encrypted state.
 */
export async function storedState({ config, settings: { state } }: ResolvedFile): Promise<State | undefined> {
  const text = state.kind === "local" ? readIfExists(state.path) : await objectOf(state);
  if (text === undefined || text.trim() === "") return undefined;
  const read = JSON.parse(text) as Partial<State>;
  if (isEncrypted(read)) return decrypted(config.name);
  if (read.resources === undefined) throw new Failure("the stored object is not a state of OpenTofu");
  return read as State;
}

async function decrypted(cluster: string): Promise<State | undefined> {
  const directory = new StackDirectory(cluster);
  try {
    return await directory.state();
  } catch {
    throw new Failure(
      `the state is encrypted: run npm run synth and tofu -chdir=${directory.path} init first, with the key in TF_ENCRYPTION`,
    );
  }
}

async function objectOf(state: S3State): Promise<string | undefined> {
  const answer = await new Bucket(state).request("GET", state.key);
  if (answer.status === 404) return undefined;
  if (answer.status !== 200) throw new Failure(`s3://${state.bucket}/${state.key}: ${refusalOf(answer)}`);
  return answer.text;
}
