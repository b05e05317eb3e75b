import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { bumpRevision } from "../../../bin/lib/restore/bump-revision";
import { ROOT } from "../../support/root";

/** Written by bbolt 1.4.3 and ended by its SHA-256, as etcd does it: 400 revisions of 300 keys. */
const SNAPSHOT = gunzipSync(readFileSync(join(ROOT, "__tests__/fixtures/etcd.snapshot.gz")));
/** The same as a database that was copied from a control plane, which has no sum. */
const DATABASE = SNAPSHOT.subarray(0, -32);

/** The database without the content of one of its pages, as after an interrupted copy. */
function buildDatabaseWithHole(): Buffer {
  const page = 20 * 4096;
  return Buffer.from(DATABASE).fill(0, page, page + 4096);
}

/**
 * What `talosctl bootstrap --recover-from` of 1.13.9 checked, and found revision 2000000000 and one key more in, and bbolt's own
 * check too, before and after it had written there.
 */
const ACCEPTED = "94f580858ffc630dc712a5b77a7e1636885715c39ef96923ab5be10518fe8505";

const setClock = (seconds: number) => jest.spyOn(Date, "now").mockReturnValue(seconds * 1000);

let directory: string;
beforeEach(() => {
  // The time of the revision in ACCEPTED.
  setClock(2000);
  directory = mkdtempSync(join(tmpdir(), "snapshot-"));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

const getPath = (name: string) => join(directory, name);
const sha256 = (content: Buffer) => createHash("sha256").update(content).digest();

async function bumpSnapshot(snapshot: Buffer): Promise<Buffer> {
  writeFileSync(getPath("snapshot"), snapshot);
  await bumpRevision(getPath("snapshot"), getPath("raised"));
  return readFileSync(getPath("raised"));
}

test("a snapshot with a bumped revision matches the file that talosctl and bbolt accept, with mode 600", async () => {
  expect(sha256(await bumpSnapshot(SNAPSHOT)).toString("hex")).toBe(ACCEPTED);
  expect(statSync(getPath("raised")).mode & 0o777).toBe(0o600);
  expect(readFileSync(getPath("snapshot")).equals(SNAPSHOT)).toBe(true);
});

test("a database copied from a control plane gets its missing checksum for a restore", async () => {
  const copy = await bumpSnapshot(DATABASE);
  expect(copy.subarray(-32).equals(sha256(copy.subarray(0, -32)))).toBe(true);
});

describe("a later restore gets a revision above any that clients have seen", () => {
  const NOW = 1_800_000_000;
  const restoreAt = (seconds: number, from: string, to: string) => {
    setClock(seconds);
    return bumpRevision(getPath(from), getPath(to));
  };
  let first: bigint;
  beforeEach(async () => {
    writeFileSync(getPath("snapshot"), SNAPSHOT);
    first = await restoreAt(NOW, "snapshot", "first");
  });

  test.each([
    ["the same snapshot", "snapshot"],
    ["the file prepared for the first restore", "first"],
  ])("a second restore a minute later gets a higher revision from %s", async (_name, from) => {
    expect((await restoreAt(NOW + 60, from, "second")) - first).toBe(60_000_000n);
  });

  test("a restore of an older snapshot gets a higher revision than two restores just before it", async () => {
    const second = await restoreAt(NOW, "first", "second");
    expect([second - first, (await restoreAt(NOW + 60, "snapshot", "third")) - second]).toEqual([
      1_000_000n,
      59_000_000n,
    ]);
  });

  test("a restore of a newer snapshot gets a higher revision even if the clock is behind", async () => {
    expect((await restoreAt(NOW - 86_400, "first", "second")) - first).toBe(2_000_000_000n);
  });

  test("a restore's revision exceeds that of 1,000 restores by earlier releases, and is a safe integer", () => {
    expect(first).toBeGreaterThan(1000n * 2_000_000_000n);
    expect(first).toBeLessThan(Number.MAX_SAFE_INTEGER);
  });
});

test.each([
  ["damaged", Buffer.concat([SNAPSHOT.subarray(0, 5000), Buffer.from("x"), SNAPSHOT.subarray(5001)]), "is damaged: "],
  ["no longer than a checksum", Buffer.alloc(32), "is damaged: "],
  ["not an etcd database", Buffer.alloc(1024, "pages"), "cannot be restored: it is not a database of etcd"],
  ["truncated", DATABASE.subarray(0, 8192), "cannot be restored: it is incomplete"],
  ["a database without its last page", DATABASE.subarray(0, -4096), "cannot be restored: it is incomplete: it has "],
  ["a database with a hole", buildDatabaseWithHole(), "cannot be restored: it is damaged: page "],
])("a snapshot that is %s is refused, and no copy is left", async (_name, snapshot, expected) => {
  await expect(bumpSnapshot(snapshot)).rejects.toThrow(expected);
  expect(readdirSync(directory)).toEqual(["snapshot"]);
});

test("a snapshot's revision can be bumped in place, and a failure leaves the file unchanged", async () => {
  writeFileSync(getPath("db"), DATABASE);
  await bumpRevision(getPath("db"), getPath("db"));
  expect(sha256(readFileSync(getPath("db"))).toString("hex")).toBe(ACCEPTED);
  writeFileSync(getPath("db"), DATABASE.subarray(0, 8192));
  await expect(bumpRevision(getPath("db"), getPath("db"))).rejects.toThrow("it is incomplete");
  expect(statSync(getPath("db")).size).toBe(8192);
});

test("an unfinished snapshot copy is readable only by its owner, and is removed on exit", async () => {
  writeFileSync(getPath("db"), DATABASE, { mode: 0o644 });
  const others = new Set(process.listeners("exit"));
  const end = bumpRevision(getPath("db"), getPath("raised"));
  const [draft = ""] = readdirSync(directory).filter((name) => name !== "db");
  expect(statSync(getPath(draft)).mode & 0o077).toBe(0);
  for (const listener of process.listeners("exit")) if (!others.has(listener)) listener(130);
  expect(readdirSync(directory)).toEqual(["db"]);
  await expect(end).rejects.toThrow("cannot be restored: ");
});
