/** Lock of a state in S3, in OpenTofu's format: https://github.com/opentofu/opentofu/blob/v1.12.6/internal/backend/remote-state/s3/client.go */
import { randomUUID } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { toPrintable } from "../../../constructs/config/reader/characters";
import type { HttpResponse } from "../../../runtime/http";
import { type Bucket, buildStateHeaders, type S3State } from "./bucket";
import { type Content, removeVersion, tryWrites, type WriteTestResult } from "./test-object";

/** Content of OpenTofu's lock, which it prints if a state is locked. */
type LockInfo = Readonly<Record<"ID" | "Operation" | "Info" | "Who" | "Version" | "Created" | "Path", string>>;

const getLockKey = ({ key }: S3State): string => `${key}.tflock`;

/** Holder of the state's lock. */
export interface Holder {
  /** Argument of `tofu force-unlock`. */
  readonly id: string;
  /** For example `ops@laptop since 2026-01-31T12:00:00Z (apply)`. */
  readonly text: string;
  readonly minutes: number;
}

/** Reads the lock. */
export const readLock = (bucket: Bucket, state: S3State): Promise<HttpResponse> =>
  bucket.request("GET", getLockKey(state));

/** Holder of a lock; undefined if there is none. */
export function parseHolder({ status, text }: HttpResponse): Holder | undefined {
  if (status !== 200) return undefined;
  const { ID = "", Who = "an unknown user", Created = "", Operation = "" } = parseLockInfo(text);
  const since = Date.parse(Created);
  return {
    id: toPrintable(ID),
    text: toPrintable(
      `${Who} since ${Created || "some time"} (${Operation.replace(/^OperationType/, "").toLowerCase()})`,
    ),
    minutes: Number.isNaN(since) ? Infinity : (Date.now() - since) / 60_000,
  };
}

function parseLockInfo(text: string): Partial<LockInfo> {
  try {
    return JSON.parse(text) as Partial<LockInfo>;
  } catch {
    return {};
  }
}

/** Name of the current user, which containers often lack. */
function getUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return "unknown";
  }
}

/** Lock of this test, in OpenTofu's format, so that an apply with `-lock-timeout` waits for its release. */
export function createTestLock(state: S3State): Content & { readonly id: string } {
  const info: LockInfo = {
    ID: randomUUID(),
    Operation: "preflight",
    Info: "a test of the lock, which is released in a moment",
    Who: `${getUserName()}@${hostname()}`,
    Version: "",
    Created: new Date().toISOString(),
    Path: `${state.bucket}/${state.key}`,
  };
  const body = JSON.stringify(info);
  return { id: info.ID, body, headers: buildStateHeaders(state, body) };
}

/** Tests the lock itself, after it was found free. A lock that another process has taken since then stays. */
export async function tryLock(bucket: Bucket, state: S3State): Promise<WriteTestResult> {
  const { id, ...content } = createTestLock(state);
  const key = getLockKey(state);
  const release = async () => {
    const present = await readLock(bucket, state);
    return parseLockInfo(present.text).ID === id ? bucket.request("DELETE", key) : present;
  };
  try {
    const removal = async (written: HttpResponse["headers"]) =>
      (await removeVersion(bucket, key, written)) ?? release();
    const tried = await tryWrites(bucket, key, true, content, removal);
    // A write is repeated if its response was lost; the second attempt is refused because of the first.
    if (tried.written.status === 412) await release();
    return tried;
  } catch (error) {
    // The lock may have been written although the response was lost.
    await release();
    throw error;
  }
}
