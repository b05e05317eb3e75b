import { randomUUID } from "node:crypto";
import { isAwsEndpoint } from "../../../constructs/config/sections/state";
import type { HttpResponse } from "../../../runtime/http";
import { Failure } from "../../../runtime/result";
import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";
import { Bucket, findEndpointVariable, formatS3Error, type S3State } from "./bucket";
import { createTestLock, type Holder, parseHolder, readLock, tryLock } from "./state-lock";
import { checkRemoval, keepsVersions, tryWrites, type WriteTestResult } from "./test-object";

/** Checks that the bucket of a state exists, is versioned, and can lock. */
export async function checkStateBucket(state: S3State): Promise<CheckOutcome> {
  const bucket = new Bucket(state);
  const listed = await bucket.request("GET", "", { query: "versioning" });
  if (listed.status === 404) {
    const text = `there is no bucket ${state.bucket}`;
    return [{ text, remedy: "run npm run bucket, which creates it, or correct state.bucket and state.endpoint" }];
  }
  const lock = state.lockFile ? await readLock(bucket, state) : undefined;
  const holder = lock && parseHolder(lock);
  const key = `${state.key}.preflight-${randomUUID()}`;
  const testWrite = await tryWrites(bucket, key, state.lockFile, createTestLock(state));
  const tried =
    testWrite.written.status === 403 ? await tryRestrictedCredentials(bucket, state, lock, testWrite) : testWrite;
  if (tried !== undefined && tried.written.status >= 300) return [toWriteProblem(state, tried.written)];
  const isVersioned = listed.status < 300 && keepsVersions(listed);
  const problems = [
    ...checkEndpoint(state),
    ...(isVersioned || listed.status >= 300 ? [] : checkVersioning(state)),
    ...checkLocking(tried?.second, isVersioned),
    ...checkRemoval(tried === testWrite ? key : `${state.key}.tflock`, tried?.removals ?? [], "could a lock"),
    ...checkLockHolder(holder),
  ];
  const unversioned =
    listed.status < 300 ? "keeps no versions" : "the credentials may not ask whether it keeps versions";
  const versions = isVersioned ? "versioned" : unversioned;
  const locks = holder === undefined ? ", and locks" : `, and locked at this moment by ${holder.text}`;
  return toOutcome(problems, `s3://${state.bucket}: ${versions}${state.lockFile ? locks : ""}`);
}

/**
 * Tests credentials that may write only the state and its lock, which is all that OpenTofu needs.
 *
 * The lock itself is tested last, since this blocks an apply that starts at the same moment. Undefined if the lock is held.
 */
async function tryRestrictedCredentials(
  bucket: Bucket,
  state: S3State,
  lock: HttpResponse | undefined,
  testWrite: WriteTestResult,
): Promise<WriteTestResult | undefined> {
  // OpenTofu begins with this request, and fails on any status but 200 and 404.
  const { status } = await bucket.request("HEAD", state.key);
  if (status !== 200 && status !== 404) return testWrite;
  const hidden = "the credentials may write only the state, so writing was not tested";
  if (lock === undefined) throw new Failure(`${hidden}; with state.lockFile, the lock could be tested`);
  if (lock.status === 200) return undefined;
  // Without permission to list the bucket, AWS answers 403 for a missing object. It never overwrites a lock.
  if (lock.status !== 404 && !isAws(state)) throw new Failure(`${hidden}, and may not read ${state.key}.tflock`);
  const tried = await tryLock(bucket, state);
  return tried.written.status === 412 ? undefined : tried;
}

const isAws = ({ endpoint }: S3State): boolean => isAwsEndpoint(endpoint ?? findEndpointVariable()?.url);

/** Problem of another store without `state.endpoint`: `tofu init` validates the keys at AWS, and fails. */
function checkEndpoint({ endpoint }: S3State): readonly Problem[] {
  const other = endpoint === undefined ? findEndpointVariable() : undefined;
  if (other === undefined || isAwsEndpoint(other.url) || isStsElsewhere()) return [];
  return [
    {
      text: `${other.name} sets the endpoint ${other.url}, but tofu init validates the keys at AWS, since the file has no state.endpoint`,
      remedy: `set state.endpoint to ${other.url}, and unset ${other.name}`,
      changes: [{ path: ["state", "endpoint"], value: other.url }],
    },
  ];
}

const isStsElsewhere = (): boolean => ["AWS_ENDPOINT_URL_STS", "AWS_STS_ENDPOINT"].some((name) => process.env[name]);

/** Most applies take less time. */
const STALE_LOCK_MINUTES = 60;

function checkLockHolder(holder: Holder | undefined): readonly Problem[] {
  if (holder === undefined || holder.minutes < STALE_LOCK_MINUTES) return [];
  const unlock = `tofu force-unlock ${holder.id} in the stack's directory`;
  const remedy = `wait until that apply has ended; if it was killed: ${unlock}, then npm run adopt (docs/state.md)`;
  return [{ text: `it is locked by ${holder.text}, which blocks every apply`, remedy }];
}

function toWriteProblem({ bucket, key, lockFile }: S3State, response: HttpResponse): Problem {
  const refusal = formatS3Error(response);
  // Stores answer 400 or 501 to headers that they do not support.
  if (lockFile && [400, 501].includes(response.status)) {
    const text = `the store does not support conditional writes, which OpenTofu needs to lock the state: ${refusal}`;
    return { text, remedy: WITHOUT_LOCK };
  }
  const objects = lockFile ? `${key} and ${key}.tflock` : key;
  const remedy = `use credentials that may read, write and delete ${objects} there, or correct state.bucket, state.endpoint and state.region`;
  return { text: `s3://${bucket} cannot be written: ${refusal}`, remedy };
}

const WITHOUT_LOCK =
  "use a store that locks; or set state.lockFile: false, and make sure that only one apply runs at a time";

function checkLocking(second: HttpResponse | undefined, isVersioned: boolean): readonly Problem[] {
  if (second === undefined || second.status === 412) return [];
  const response =
    second.status < 300 ? "accepts the second one too" : `answers the second one with ${formatS3Error(second)}`;
  const where = isVersioned ? " in a bucket that keeps versions" : "";
  const text = `the store does not lock${where}: of two conditional writes, it ${response}`;
  return [{ text, remedy: isVersioned ? `try a bucket that was never versioned; ${WITHOUT_LOCK}` : WITHOUT_LOCK }];
}

/** Only for AWS: Ceph RGW 16.2 does not lock in a versioned bucket, so versioning is not recommended there. */
function checkVersioning({ bucket, endpoint }: S3State): readonly Problem[] {
  if (endpoint !== undefined) return [];
  const text = `bucket ${bucket} keeps no versions, so a damaged or deleted state is lost`;
  return [{ text, remedy: "run npm run bucket, which turns versioning on" }];
}
