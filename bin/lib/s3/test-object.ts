/** Tests what a store allows, with an object that is removed again. */
import type { HttpResponse } from "../../../runtime/http";
import type { Problem } from "../cluster/checks";
import { type Bucket, formatS3Error } from "./bucket";

/** Body and headers of an object. */
export interface Content {
  readonly body: string;
  readonly headers: Readonly<Record<string, string>>;
}

const EMPTY: Content = { body: "{}", headers: {} };

/** Writes an object; a conditional write succeeds only if the object does not exist. */
export const write = (
  bucket: Bucket,
  key: string,
  { body, headers }: Content = EMPTY,
  conditional = false,
): Promise<HttpResponse> =>
  bucket.request("PUT", key, { body, headers: { ...headers, ...(conditional ? { "if-none-match": "*" } : {}) } });

/** Responses of a store to a test. */
export interface WriteTestResult {
  readonly written: HttpResponse;
  /** Second conditional write; undefined if the lock was not tested, or the first write failed. */
  readonly second?: HttpResponse | undefined;
  readonly removals: readonly HttpResponse[];
}

/** Writes an object and removes it again. For a lock, writes it twice with a condition: a store that locks refuses the second with 412. */
export async function tryWrites(
  bucket: Bucket,
  key: string,
  lock: boolean,
  content: Content,
  removal = (headers: HttpResponse["headers"]) => remove(bucket, key, headers),
): Promise<WriteTestResult> {
  const written = await write(bucket, key, content, lock);
  const removals: HttpResponse[] = [];
  if (written.status >= 300) return { written, removals };
  const left = [written];
  let second: HttpResponse | undefined;
  try {
    second = lock ? await write(bucket, key, content, true) : undefined;
    if (second !== undefined && second.status < 300) left.push(second);
  } finally {
    for (const { headers } of left) removals.push(await removal(headers));
  }
  return { written, second, removals };
}

/** True if this response says that a bucket is versioned. */
export const keepsVersions = ({ text }: HttpResponse): boolean => /<Status>Enabled<\/Status>/.test(text);

/** Removes the version that a write has created; undefined if there is none, or if the credentials may not remove versions. */
export async function removeVersion(
  bucket: Bucket,
  key: string,
  written: HttpResponse["headers"],
): Promise<HttpResponse | undefined> {
  const version = written["x-amz-version-id"];
  if (typeof version !== "string" || version === "null") return undefined;
  const response = await bucket.request("DELETE", key, { query: `versionId=${encodeURIComponent(version)}` });
  return response.status < 300 ? response : undefined;
}

/** Removes a written object with its version. Without permission for that, only deletes the object, as OpenTofu does with its lock. */
export const remove = async (bucket: Bucket, key: string, written: HttpResponse["headers"]): Promise<HttpResponse> =>
  (await removeVersion(bucket, key, written)) ?? bucket.request("DELETE", key);

/** Problem of a test object that cannot be removed; `neither` says what else could not be removed later. */
export function checkRemoval(key: string, removals: readonly HttpResponse[], neither: string): readonly Problem[] {
  const refused = removals.find(({ status }) => status >= 300 && status !== 404);
  if (refused === undefined) return [];
  return [
    {
      text: `the test object ${key} cannot be removed, and neither ${neither}: ${formatS3Error(refused)}`,
      remedy: "use credentials that may delete objects there, and remove this one",
    },
  ];
}
