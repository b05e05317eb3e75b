/** Encrypted files beside the state in its bucket, by which a pipeline passes data from one runner to the next. */
import { Failure } from "../../../runtime/result";
import { Bucket, refusalOf, type S3State, stateHeaders } from "../s3/bucket";

/** First line of a file that was encrypted by `age --armor`. https://age-encryption.org/v1 */
const ENCRYPTED = "-----BEGIN AGE ENCRYPTED FILE-----";

const keyOf = ({ key }: S3State, name: string): string => {
  if (!/^[\w.-]+$/.test(name))
    throw new Failure(`${JSON.stringify(name)} is not a valid name: use letters, digits, "-", "_" and "."`);
  return `${key}.${name}`;
};

/** Stores a file and returns its URL. Fails if it is not encrypted. */
export async function putEncrypted(state: S3State, name: string, text: string): Promise<string> {
  if (!text.startsWith(ENCRYPTED)) {
    throw new Failure(
      `${name} is not encrypted, so everyone who can read the state could read it: encrypt it with age --armor`,
    );
  }
  const key = keyOf(state, name);
  const answer = await new Bucket(state).request("PUT", key, { body: text, headers: stateHeaders(state, text) });
  if (answer.status >= 300) throw new Failure(`s3://${state.bucket}/${key} cannot be written: ${refusalOf(answer)}`);
  return `s3://${state.bucket}/${key}`;
}

/** Fetches a stored file. */
export async function getEncrypted(state: S3State, name: string): Promise<string> {
  const key = keyOf(state, name);
  const answer = await new Bucket(state).request("GET", key);
  if (answer.status === 404) throw new Failure(`s3://${state.bucket}/${key} does not exist`);
  if (answer.status !== 200) throw new Failure(`s3://${state.bucket}/${key} cannot be read: ${refusalOf(answer)}`);
  return answer.text;
}
