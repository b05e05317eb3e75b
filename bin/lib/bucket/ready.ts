/** Prepares the bucket of a state: creates it, turns versioning on if the store can lock then, and expires old versions. */
import { createHash, randomBytes } from "node:crypto";
import { sha256 } from "../../../runtime/common/text";
import type { Answer } from "../../../runtime/http";
import type { Trouble } from "../cluster/trouble";
import { Bucket, refusalOf, type S3State } from "../s3/bucket";
import { askBucket } from "../s3/state-bucket";
import { ownLock } from "../s3/state-lock";
import { keepsVersions, tryWrites } from "../s3/test-object";

/** Changes of a bucket, and problems with those that the store refused. */
export interface Readiness {
  /** In order, one line each. */
  readonly done: readonly string[];
  readonly troubles: readonly Trouble[];
}

/** Days after which old versions of the state and its lock expire. */
const VERSION_DAYS = 90;
/** Days after which stored plans expire. */
const PLAN_DAYS = 30;

const NAMESPACE = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"';
const VERSIONED = `<VersioningConfiguration ${NAMESPACE}><Status>Enabled</Status></VersioningConfiguration>`;

/** Prepares the bucket of a state; correct settings stay unchanged. */
export async function readyBucket(state: S3State): Promise<Readiness> {
  const done: string[] = [];
  const troubles: Trouble[] = [];
  const bucket = new Bucket(state);
  const versions = await bucket.request("GET", "", { query: "versioning" });
  const isNew = versions.status === 404;
  if (isNew) {
    const made = await create(bucket, state);
    if (made.status >= 300) {
      const remedy =
        "use credentials that may create buckets, or another name: names are shared by all customers of a store";
      return { done, troubles: [refused(`bucket ${state.bucket} cannot be created`, made, remedy)] };
    }
    done.push(`made bucket ${state.bucket}`);
  }
  const isVersioned = !isNew && keepsVersions(versions);
  if (!isVersioned) await turnOn(bucket, state, done, troubles);
  await expire(bucket, state, done, troubles);
  const said = await askBucket(state);
  if (typeof said === "string") done.push(said);
  else troubles.push(...said);
  return { done, troubles };
}

const create = (bucket: Bucket, { endpoint, region }: S3State): Promise<Answer> => {
  // AWS requires its region here, except for us-east-1. Other stores do not know these names.
  const place = endpoint === undefined && region !== "us-east-1";
  const body = `<CreateBucketConfiguration ${NAMESPACE}><LocationConstraint>${region}</LocationConstraint></CreateBucketConfiguration>`;
  return bucket.request("PUT", "", place ? { body } : {});
};

/** Turns versioning on, unless the store cannot lock in a versioned bucket. */
async function turnOn(bucket: Bucket, state: S3State, done: string[], troubles: Trouble[]): Promise<void> {
  if (state.lockFile && !(await locksWithVersions(state, troubles))) {
    done.push("left versions off: this store cannot lock in a versioned bucket, or does not allow a test of it");
    return;
  }
  const answer = await bucket.request("PUT", "", { query: "versioning", body: VERSIONED });
  if (answer.status < 300) {
    done.push("turned versions on");
    return;
  }
  const remedy = "use the credentials of the bucket's owner, or back up the state in another way";
  troubles.push(refused("versions cannot be turned on", answer, remedy));
}

/**
 * Tests the lock in a temporary versioned bucket, since versioning can never be removed from a bucket again. Ceph RGW 16 accepts
 * every conditional write in such a bucket, so it cannot lock there.
 */
async function locksWithVersions(state: S3State, troubles: Trouble[]): Promise<boolean> {
  const name = `${state.bucket.slice(0, 50).replace(/[.-]+$/, "")}-try-${randomBytes(4).toString("hex")}`;
  const trial = new Bucket({ ...state, bucket: name });
  if ((await create(trial, state)).status >= 300) return false;
  try {
    if ((await trial.request("PUT", "", { query: "versioning", body: VERSIONED })).status >= 300) return false;
    return (await tryWrites(trial, "lock", true, ownLock(state))).second?.status === 412;
  } finally {
    const removed = await trial.request("DELETE");
    if (removed.status >= 300) {
      troubles.push(refused(`the test bucket ${name} cannot be removed`, removed, "remove it"));
    }
  }
}

/** Adds lifecycle rules for this state, and keeps the existing ones. */
async function expire(bucket: Bucket, { key }: S3State, done: string[], troubles: Trouble[]): Promise<void> {
  const id = sha256(key).slice(0, 12);
  const present = await bucket.request("GET", "", { query: "lifecycle" });
  const rules = /<LifecycleConfiguration[^>]*>(.*)<\/LifecycleConfiguration>/s.exec(present.text)?.[1] ?? "";
  if (present.status < 300 && rules.includes(`<ID>versions-${id}</ID>`)) return;
  const remedy = `expire old versions of ${key} and ${key}.tflock in another way: each lock leaves one`;
  if (present.status >= 300 && present.status !== 404) {
    troubles.push(refused("the bucket's lifecycle rules cannot be read", present, remedy));
    return;
  }
  const body = `<LifecycleConfiguration ${NAMESPACE}>${rules}${rulesFor(id, key)}</LifecycleConfiguration>`;
  const headers = { "content-md5": createHash("md5").update(body).digest("base64") };
  const answer = await bucket.request("PUT", "", { query: "lifecycle", headers, body });
  if (answer.status < 300) {
    done.push(`old versions of the state expire after ${VERSION_DAYS} days, plans after ${PLAN_DAYS}`);
  } else troubles.push(refused("the bucket's lifecycle rules cannot be set", answer, remedy));
}

/** Rules for all objects with the state's key as prefix, such as its lock and plans. Keys need no escaping in XML. */
const rulesFor = (id: string, key: string): string =>
  rule(
    `versions-${id}`,
    key,
    "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>" +
      `<NoncurrentVersionExpiration><NoncurrentDays>${VERSION_DAYS}</NoncurrentDays></NoncurrentVersionExpiration>`,
  ) + rule(`plans-${id}`, `${key}.plan-`, `<Expiration><Days>${PLAN_DAYS}</Days></Expiration>`);

const rule = (id: string, prefix: string, what: string): string =>
  `<Rule><ID>${id}</ID><Filter><Prefix>${prefix}</Prefix></Filter><Status>Enabled</Status>${what}</Rule>`;

const refused = (what: string, answer: Answer, remedy: string): Trouble => ({
  text: `${what}: ${refusalOf(answer)}`,
  remedy,
});
