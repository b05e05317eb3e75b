/** Prepares the bucket of a state: creates it, turns versioning on if the store can lock then, and expires old versions. */
import { createHash, randomBytes } from "node:crypto";
import { sha256 } from "../../../runtime/common/text";
import type { HttpResponse } from "../../../runtime/http";
import type { Problem } from "../cluster/checks";
import { Bucket, formatS3Error, type S3State } from "../s3/bucket";
import { checkStateBucket } from "../s3/state-bucket";
import { createTestLock } from "../s3/state-lock";
import { keepsVersions, tryWrites } from "../s3/test-object";

/** Changes of a bucket, and problems with those that the store refused. */
export interface Readiness {
  /** In order, one line each. */
  readonly done: readonly string[];
  readonly problems: readonly Problem[];
}

/** Days after which old versions of the state and its lock expire. */
const VERSION_DAYS = 90;
/** Days after which stored plans expire. */
const PLAN_DAYS = 30;

const NAMESPACE = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"';
const VERSIONED = `<VersioningConfiguration ${NAMESPACE}><Status>Enabled</Status></VersioningConfiguration>`;

/** Prepares the bucket of a state; correct settings stay unchanged. */
export async function prepareBucket(state: S3State): Promise<Readiness> {
  const done: string[] = [];
  const problems: Problem[] = [];
  const bucket = new Bucket(state);
  const versions = await bucket.request("GET", "", { query: "versioning" });
  const isNew = versions.status === 404;
  if (isNew) {
    const created = await create(bucket, state);
    if (created.status >= 300) {
      const remedy =
        "use credentials that may create buckets, or another name: names are shared by all customers of a store";
      return { done, problems: [toRefusalProblem(`bucket ${state.bucket} cannot be created`, created, remedy)] };
    }
    done.push(`made bucket ${state.bucket}`);
  }
  const isVersioned = !isNew && keepsVersions(versions);
  if (!isVersioned) await enableVersioning(bucket, state, done, problems);
  await expire(bucket, state, done, problems);
  const outcome = await checkStateBucket(state);
  if (typeof outcome === "string") done.push(outcome);
  else problems.push(...outcome);
  return { done, problems };
}

const create = (bucket: Bucket, { endpoint, region }: S3State): Promise<HttpResponse> => {
  // AWS requires its region here, except for us-east-1. Other stores do not know these names.
  const needsLocation = endpoint === undefined && region !== "us-east-1";
  const body = `<CreateBucketConfiguration ${NAMESPACE}><LocationConstraint>${region}</LocationConstraint></CreateBucketConfiguration>`;
  return bucket.request("PUT", "", needsLocation ? { body } : {});
};

/** Turns versioning on, unless the store cannot lock in a versioned bucket. */
async function enableVersioning(bucket: Bucket, state: S3State, done: string[], problems: Problem[]): Promise<void> {
  if (state.lockFile && !(await locksWithVersions(state, problems))) {
    done.push("left versions off: this store cannot lock in a versioned bucket, or does not allow a test of it");
    return;
  }
  const response = await bucket.request("PUT", "", { query: "versioning", body: VERSIONED });
  if (response.status < 300) {
    done.push("turned versions on");
    return;
  }
  const remedy = "use the credentials of the bucket's owner, or back up the state in another way";
  problems.push(toRefusalProblem("versions cannot be turned on", response, remedy));
}

/**
 * Tests the lock in a temporary versioned bucket, since versioning can never be removed from a bucket again. Ceph RGW 16 accepts
 * every conditional write in such a bucket, so it cannot lock there.
 */
async function locksWithVersions(state: S3State, problems: Problem[]): Promise<boolean> {
  const name = `${state.bucket.slice(0, 50).replace(/[.-]+$/, "")}-try-${randomBytes(4).toString("hex")}`;
  const testBucket = new Bucket({ ...state, bucket: name });
  if ((await create(testBucket, state)).status >= 300) return false;
  try {
    if ((await testBucket.request("PUT", "", { query: "versioning", body: VERSIONED })).status >= 300) return false;
    return (await tryWrites(testBucket, "lock", true, createTestLock(state))).second?.status === 412;
  } finally {
    const removed = await testBucket.request("DELETE");
    if (removed.status >= 300) {
      problems.push(toRefusalProblem(`the test bucket ${name} cannot be removed`, removed, "remove it"));
    }
  }
}

/** Adds lifecycle rules for this state, and keeps the existing ones. */
async function expire(bucket: Bucket, { key }: S3State, done: string[], problems: Problem[]): Promise<void> {
  const id = sha256(key).slice(0, 12);
  const present = await bucket.request("GET", "", { query: "lifecycle" });
  const rules = /<LifecycleConfiguration[^>]*>(.*)<\/LifecycleConfiguration>/s.exec(present.text)?.[1] ?? "";
  if (present.status < 300 && rules.includes(`<ID>versions-${id}</ID>`)) return;
  const remedy = `expire old versions of ${key} and ${key}.tflock in another way: each lock leaves one`;
  if (present.status >= 300 && present.status !== 404) {
    problems.push(toRefusalProblem("the bucket's lifecycle rules cannot be read", present, remedy));
    return;
  }
  const body = `<LifecycleConfiguration ${NAMESPACE}>${rules}${buildLifecycleRules(id, key)}</LifecycleConfiguration>`;
  const headers = { "content-md5": createHash("md5").update(body).digest("base64") };
  const response = await bucket.request("PUT", "", { query: "lifecycle", headers, body });
  if (response.status < 300) {
    done.push(`old versions of the state expire after ${VERSION_DAYS} days, plans after ${PLAN_DAYS}`);
  } else problems.push(toRefusalProblem("the bucket's lifecycle rules cannot be set", response, remedy));
}

/** Rules for all objects with the state's key as prefix, such as its lock and plans. Keys need no escaping in XML. */
const buildLifecycleRules = (id: string, key: string): string =>
  buildRule(
    `versions-${id}`,
    key,
    "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>" +
      `<NoncurrentVersionExpiration><NoncurrentDays>${VERSION_DAYS}</NoncurrentDays></NoncurrentVersionExpiration>`,
  ) + buildRule(`plans-${id}`, `${key}.plan-`, `<Expiration><Days>${PLAN_DAYS}</Days></Expiration>`);

const buildRule = (id: string, prefix: string, what: string): string =>
  `<Rule><ID>${id}</ID><Filter><Prefix>${prefix}</Prefix></Filter><Status>Enabled</Status>${what}</Rule>`;

const toRefusalProblem = (what: string, response: HttpResponse, remedy: string): Problem => ({
  text: `${what}: ${formatS3Error(response)}`,
  remedy,
});
