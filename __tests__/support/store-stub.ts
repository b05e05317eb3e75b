import type { IncomingMessage, ServerResponse } from "node:http";
import { LoopbackServer } from "./loopback";

interface Version {
  readonly id: string;
  readonly text: string;
}

/** A bucket of the stub; objects have their versions in order. */
interface StubBucket {
  versions: boolean;
  lifecycle: string;
  readonly objects: Map<string, readonly Version[]>;
}

/** An S3 store on loopback, with buckets that are made, keep versions and have rules. */
export class StoreStub extends LoopbackServer {
  public readonly buckets = new Map<string, StubBucket>();
  /** How the store is: whether it looks at conditions where it keeps versions, and lets anybody make buckets. */
  public readonly behavior = { locksVersions: true, makesBuckets: true };
  private written = 0;

  /** Adds an existing bucket. */
  public make(name: string): StubBucket {
    const bucket = { versions: false, lifecycle: "", objects: new Map<string, readonly Version[]>() };
    this.buckets.set(name, bucket);
    return bucket;
  }

  protected override answer(request: IncomingMessage, body: string, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(request.url ?? "", this.url);
    const [, name = "", ...key] = pathname.split("/");
    const {
      status,
      text = "",
      version,
    } = this.answerTo({
      method: request.method ?? "",
      name,
      key: key.join("/"),
      query: searchParams,
      body,
      isConditional: request.headers["if-none-match"] === "*",
    });
    response.writeHead(status, version === undefined ? {} : { "x-amz-version-id": version }).end(text);
  }

  private answerTo({ method, name, key, query, body, isConditional }: StoreRequest): StoreResponse {
    const bucket = this.buckets.get(name);
    if (bucket === undefined) {
      if (method !== "PUT" || key !== "" || query.size > 0) return buildErrorResponse(404, "NoSuchBucket");
      if (!this.behavior.makesBuckets) return buildErrorResponse(403, "AccessDenied");
      this.make(name);
      return { status: 200 };
    }
    if (key !== "") return this.object(bucket, { method, key, query, body, isConditional });
    if (query.has("versioning")) {
      if (method === "PUT") bucket.versions = body.includes("<Status>Enabled</Status>");
      return { status: 200, text: bucket.versions ? "<Status>Enabled</Status>" : "" };
    }
    if (query.has("lifecycle")) {
      if (method === "PUT") bucket.lifecycle = body;
      return bucket.lifecycle === ""
        ? buildErrorResponse(404, "NoSuchLifecycleConfiguration")
        : { status: 200, text: bucket.lifecycle };
    }
    if (method !== "DELETE") return { status: 200 };
    if (bucket.objects.size > 0) return buildErrorResponse(409, "BucketNotEmpty");
    this.buckets.delete(name);
    return { status: 204 };
  }

  private object(
    { versions, objects }: StubBucket,
    { method, key, query, body, isConditional }: ObjectRequest,
  ): StoreResponse {
    const present = objects.get(key) ?? [];
    const newest = present.at(-1);
    if (method === "GET" || method === "HEAD")
      return newest ? { status: 200, text: newest.text } : buildErrorResponse(404, "NoSuchKey");
    if (method === "DELETE") {
      const left = versions ? present.filter(({ id }) => id !== query.get("versionId")) : [];
      if (left.length > 0) objects.set(key, left);
      else objects.delete(key);
      return { status: 204 };
    }
    const checksConditions = this.behavior.locksVersions || !versions;
    if (isConditional && checksConditions && present.length > 0) return buildErrorResponse(412, "PreconditionFailed");
    const version = { id: `v${this.written++}`, text: body };
    objects.set(key, versions ? [...present, version] : [version]);
    return versions ? { status: 200, version: version.id } : { status: 200 };
  }
}

interface ObjectRequest {
  readonly method: string;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly body: string;
  readonly isConditional: boolean;
}

interface StoreRequest extends ObjectRequest {
  readonly name: string;
}

interface StoreResponse {
  readonly status: number;
  readonly text?: string;
  readonly version?: string;
}

const buildErrorResponse = (status: number, code: string): StoreResponse => ({
  status,
  text: `<Error><Code>${code}</Code></Error>`,
});
