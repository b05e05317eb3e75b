/** Encrypted files beside the state in its bucket, by which a pipeline passes data from one runner to the next. */
import { Failure } from "../../../runtime/result";
import { Bucket, buildStateHeaders, formatS3Error, type S3State } from "../s3/bucket";

/** First line of a file that was encrypted by `age --armor`. https://age-encryption.org/v1 */
const ENCRYPTED = "-----BEGIN AGE ENCRYPTED FILE-----";

const buildObjectKey = ({ key }: S3State, name: string): string => {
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
  const key = buildObjectKey(state, name);
  const response = await new Bucket(state).request("PUT", key, { body: text, headers: buildStateHeaders(state, text) });
  if (response.status >= 300)
    throw new Failure(`s3://${state.bucket}/${key} cannot be written: ${formatS3Error(response)}`);
  return `s3://${state.bucket}/${key}`;
}

/** Fetches a stored file. */
export async function getEncrypted(state: S3State, name: string): Promise<string> {
  const key = buildObjectKey(state, name);
  const response = await new Bucket(state).request("GET", key);
  if (response.status === 404) throw new Failure(`s3://${state.bucket}/${key} does not exist`);
  if (response.status !== 200)
    throw new Failure(`s3://${state.bucket}/${key} cannot be read: ${formatS3Error(response)}`);
  return response.text;
}
