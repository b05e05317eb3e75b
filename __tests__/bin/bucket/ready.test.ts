import { getEncrypted, putEncrypted } from "../../../bin/lib/bucket/encrypted-files";
import { prepareBucket } from "../../../bin/lib/bucket/ready";
import type { S3State } from "../../../bin/lib/s3/bucket";
import { StoreStub } from "../../support/store-stub";
import { buildFile } from "../../support/synth";

const before = process.env;
let store: StoreStub;

beforeEach(async () => {
  store = await new StoreStub().start();
  process.env = { ...before, AWS_ACCESS_KEY_ID: "access", AWS_SECRET_ACCESS_KEY: "secret" };
});
afterEach(() => {
  store.close();
  process.env = before;
});

const setUpBucket = (state: { lockFile?: boolean } = {}) =>
  prepareBucket(
    buildFile({ state: { kind: "s3", endpoint: store.url, bucket: "states", ...state } }).settings.state as S3State,
  );
const listBucketNames = () => [...store.buckets.keys()];

test("a missing state bucket is created with versioning and a lifecycle rule, and its locking is tested", async () => {
  expect(await setUpBucket()).toEqual({
    done: [
      "made bucket states",
      "turned versions on",
      "old versions of the state expire after 90 days, plans after 30",
      "s3://states: versioned, and locks",
    ],
    problems: [],
  });
  expect(store.buckets.get("states")?.lifecycle).toContain("<Prefix>demo/terraform.tfstate</Prefix>");
});

test("the bucket setup leaves no test buckets or objects behind", async () => {
  await setUpBucket();
  expect([listBucketNames(), store.buckets.get("states")?.objects.size]).toEqual([["states"], 0]);
});

test("a second bucket setup changes nothing", async () => {
  await setUpBucket();
  const rules = store.buckets.get("states")?.lifecycle;
  expect((await setUpBucket()).done).toEqual(["s3://states: versioned, and locks"]);
  expect(store.buckets.get("states")?.lifecycle).toBe(rules);
});

// Ceph RGW 16.2 behaves like this; locking matters more than versioning.
test("versioning stays off if the store cannot lock in a versioned bucket", async () => {
  store.behavior.locksVersions = false;
  expect(await setUpBucket()).toEqual({
    done: [
      "made bucket states",
      "left versions off: this store cannot lock in a versioned bucket, or does not allow a test of it",
      "old versions of the state expire after 90 days, plans after 30",
      "s3://states: keeps no versions, and locks",
    ],
    problems: [],
  });
  expect(listBucketNames()).toEqual(["states"]);
});

test("with lockFile: false, versioning is turned on even if the store cannot lock with it", async () => {
  store.behavior.locksVersions = false;
  expect((await setUpBucket({ lockFile: false })).done).toContain("turned versions on");
});

test("the bucket setup keeps existing lifecycle rules", async () => {
  const rule = "<Rule><ID>logs</ID><Status>Enabled</Status></Rule>";
  store.make("states").lifecycle = `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`;
  await setUpBucket();
  expect(store.buckets.get("states")?.lifecycle).toMatch(new RegExp(`>${rule}<Rule><ID>versions-`));
});

test("the bucket setup reports the store's error if the credentials may not create buckets", async () => {
  store.behavior.makesBuckets = false;
  expect(await setUpBucket()).toMatchObject({
    done: [],
    problems: [{ text: "bucket states cannot be created: 403 AccessDenied" }],
  });
});

describe("files beside the state", () => {
  const state = () =>
    buildFile({ state: { kind: "s3", endpoint: store.url, bucket: "states" } }).settings.state as S3State;
  const ENCRYPTED = "-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n-----END AGE ENCRYPTED FILE-----\n";
  beforeEach(() => {
    store.make("states");
  });

  test("an encrypted file stored beside the state is read back unchanged", async () => {
    expect(await putEncrypted(state(), "plan-1.age", ENCRYPTED)).toBe("s3://states/demo/terraform.tfstate.plan-1.age");
    expect(await getEncrypted(state(), "plan-1.age")).toBe(ENCRYPTED);
  });

  test("putEncrypted refuses an unencrypted file, and stores nothing", async () => {
    await expect(putEncrypted(state(), "secrets.yaml", "cluster: {}\n")).rejects.toThrow(
      "secrets.yaml is not encrypted",
    );
    expect(store.buckets.get("states")?.objects.size).toBe(0);
  });

  test("getEncrypted fails on a missing file and on a name with ../", async () => {
    await expect(getEncrypted(state(), "plan-2.age")).rejects.toThrow("plan-2.age does not exist");
    await expect(getEncrypted(state(), "../other")).rejects.toThrow('"../other" is not a valid name');
  });
});
