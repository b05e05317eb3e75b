import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { join } from "node:path";
import { sign } from "aws4";
import type { ResolvedState } from "../../../constructs/config/sections/state";
import { readIfExists } from "../../../runtime/files";
import { type HttpResponse, send } from "../../../runtime/http";
import { Failure } from "../../../runtime/result";

/** Settings of a state in S3. */
export type S3State = Extract<ResolvedState, { kind: "s3" }>;

/** Keys of an S3 store. */
export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** Value of the first variable that is set. Like in the AWS SDK, an empty one counts as not set. */
const readFirstVariable = (...names: readonly string[]): string | undefined =>
  names.map((name) => process.env[name]).find(Boolean);

/** Variables with the endpoint of S3, by precedence. OpenTofu reads the first two, and the AWS SDK the last. */
const ENDPOINT_VARIABLES = ["AWS_ENDPOINT_URL_S3", "AWS_S3_ENDPOINT", "AWS_ENDPOINT_URL"];

/** Variable that sets the endpoint of a state without `state.endpoint`; undefined if there is none. */
export function findEndpointVariable(): { readonly name: string; readonly url: string } | undefined {
  const name = ENDPOINT_VARIABLES.find((one) => process.env[one]);
  if (name === undefined) return undefined;
  const value = process.env[name] ?? "";
  return { name, url: value.includes("://") ? value : `https://${value}` };
}

/** AWS regions with another domain. https://github.com/aws/aws-sdk-go-v2/blob/main/internal/endpoints/awsrulesfn/partitions.json */
const PARTITIONS: readonly (readonly [region: RegExp, domain: string])[] = [
  [/^cn-/, "amazonaws.com.cn"],
  [/^us-iso-/, "c2s.ic.gov"],
  [/^us-isob-/, "sc2s.sgov.gov"],
  [/^eu-isoe-/, "cloud.adc-e.uk"],
  [/^us-isof-/, "csp.hci.ic.gov"],
];

/** URL of S3 in an AWS region. */
export const buildAwsEndpoint = (region: string): string =>
  `https://s3.${region}.${PARTITIONS.find(([regions]) => regions.test(region))?.[1] ?? "amazonaws.com"}`;

interface S3Request {
  readonly query?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** Client for a bucket. By default it uses the credentials of the environment, like the backend of a state. */
export class Bucket {
  private readonly address: URL;
  private readonly region: string;
  private readonly credentials: Credentials;

  public constructor(
    { bucket, endpoint, region, pathStyle }: Pick<S3State, "bucket" | "endpoint" | "region" | "pathStyle">,
    credentials = resolveCredentials(),
  ) {
    const address = new URL(endpoint ?? findEndpointVariable()?.url ?? buildAwsEndpoint(region));
    if (pathStyle) address.pathname = `${address.pathname.replace(/\/$/, "")}/${bucket}`;
    else address.hostname = `${bucket}.${address.hostname}`;
    this.address = address;
    this.region = region;
    this.credentials = credentials;
  }

  /** Sends a signed request for an object, or for the bucket itself; `query` has no question mark. */
  public request(method: string, key = "", { query = "", headers, body }: S3Request = {}): Promise<HttpResponse> {
    const { origin, host, pathname } = this.address;
    const bucket = pathname.replace(/\/$/, "");
    const resourcePath = key === "" ? bucket || "/" : `${bucket}/${key.split("/").map(encodeURIComponent).join("/")}`;
    const signed = sign(
      {
        service: "s3",
        region: this.region,
        method,
        path: query === "" ? resourcePath : `${resourcePath}?${query}`,
        headers: { ...(body === undefined ? {} : { "content-type": "application/octet-stream" }), ...headers, host },
        ...(body === undefined ? {} : { body }),
      },
      this.credentials,
    );
    const all = Object.entries(signed.headers ?? {}).map(([name, value]) => [name, String(value)] as const);
    const trust = { cacert: process.env["AWS_CA_BUNDLE"] };
    const url = `${origin}${signed.path ?? resourcePath}`;
    return send(method, url, Object.fromEntries(all), body, trust, REQUEST_TIMEOUT);
  }
}

const REQUEST_TIMEOUT = 15;

/** Reads the two sources that need no login: environment variables, and the credentials file of the AWS tools. */
function resolveCredentials(): Credentials {
  const accessKeyId = readFirstVariable("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY");
  const secretAccessKey = readFirstVariable("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY");
  const token = readFirstVariable("AWS_SESSION_TOKEN");
  if (accessKeyId !== undefined && secretAccessKey !== undefined) {
    return { accessKeyId, secretAccessKey, ...(token === undefined ? {} : { sessionToken: token }) };
  }
  const file = readFirstVariable("AWS_SHARED_CREDENTIALS_FILE") ?? join(homedir(), ".aws", "credentials");
  const profile = readFirstVariable("AWS_PROFILE", "AWS_DEFAULT_PROFILE") ?? "default";
  const keys = readCredentialsFile(file, profile);
  if (keys === undefined) {
    throw new Failure(
      `there are no credentials for S3: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are not set, and ${file} has no keys of profile ${profile}`,
    );
  }
  return keys;
}

/** Keys of a profile in a credentials file of the AWS tools; undefined if they are missing. */
export function readCredentialsFile(file: string, profile: string): Credentials | undefined {
  const keys = parseProfile(readIfExists(file) ?? "", profile);
  const { aws_access_key_id: id, aws_secret_access_key: secret, aws_session_token: sessionToken } = keys;
  if (id === undefined || secret === undefined) return undefined;
  return { accessKeyId: id, secretAccessKey: secret, ...(sessionToken === undefined ? {} : { sessionToken }) };
}

/** Keys with a value in a section of an INI file. */
function parseProfile(text: string, profile: string): Readonly<Record<string, string | undefined>> {
  const [, ...sections] = text.split(/^\s*\[/m);
  const section = sections.find((one) => one.slice(0, one.indexOf("]")).trim() === profile) ?? "";
  // The pattern stays within a line, so that a key without a value does not take that of the next line.
  const lines = section.matchAll(/^[^\S\n]*(\w+)[^\S\n]*=[^\S\n]*(\S.*?)\s*$/gm);
  return Object.fromEntries(Array.from(lines, ([, name = "", value = ""]) => [name, value] as const));
}

/** Reason of a refusal: the HTTP status, and code and message of the XML response. */
export function formatS3Error({ status, text }: HttpResponse): string {
  const readElement = (name: string) => new RegExp(`<${name}>([^<]*)</${name}>`).exec(text)?.[1];
  return [status, readElement("Code"), readElement("Message")].filter(Boolean).join(" ");
}

/**
 * Headers that OpenTofu sends with a state and its lock; the policy of a bucket may require them.
 *
 * https://github.com/opentofu/opentofu/blob/v1.12.6/internal/backend/remote-state/s3/client.go
 */
export function buildStateHeaders(
  { endpoint, encrypt, kmsKeyId, acl }: S3State,
  body: string,
): Readonly<Record<string, string>> {
  // The stack turns checksums off for stores other than AWS.
  const checksum = {
    "x-amz-sdk-checksum-algorithm": "SHA256",
    "x-amz-checksum-sha256": createHash("sha256").update(body).digest("base64"),
  };
  const encryption: Readonly<Record<string, string>> =
    kmsKeyId === undefined
      ? { "x-amz-server-side-encryption": "AES256" }
      : { "x-amz-server-side-encryption": "aws:kms", "x-amz-server-side-encryption-aws-kms-key-id": kmsKeyId };
  return {
    "content-type": "application/json",
    ...(endpoint === undefined ? checksum : {}),
    ...(encrypt ? encryption : {}),
    ...(acl === undefined ? {} : { "x-amz-acl": acl }),
  };
}
