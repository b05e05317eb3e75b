import { execFileSync } from "node:child_process";
import { getLabScript } from "./directory";
import type { Cloud } from "../support/openstack";

/** EC2 credentials of a user of the cloud. */
export interface Ec2Credential {
  readonly access: string;
  readonly secret: string;
}

/** The lab's Ceph RGW: of its object stores, the one that locks. */
export const S3_ENDPOINT = "http://127.0.0.1:18082";

const VERSIONED =
  '<VersioningConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Status>Enabled</Status></VersioningConfiguration>';

/** A bucket of the object store. */
export class Bucket {
  public readonly name: string;
  public readonly credential: Ec2Credential;

  public constructor(name: string, credential: Ec2Credential) {
    this.name = name;
    this.credential = credential;
  }

  public create(): void {
    this.request("PUT", "", 200);
  }

  /** Turns versioning on, as a bucket of states should have it. */
  public keepVersions(): void {
    this.request("PUT", "?versioning", 200, undefined, VERSIONED);
  }

  /** Content of an object; undefined if there is none. */
  public get(key: string): string | undefined {
    return this.request("GET", `/${key}`, 200, 404);
  }

  public keys(): string[] {
    const listing = this.request("GET", "", 200, 404) ?? "";
    return Array.from(listing.matchAll(/<Key>([^<]+)<\/Key>/g), ([, key]) => key ?? "");
  }

  /** Body of the answer; undefined for the second status. */
  private request(method: string, path: string, expected: number, absent?: number, body?: string): string | undefined {
    const { access, secret } = this.credential;
    const result = execFileSync(
      "python3",
      [
        getLabScript("openstack", "s3.py"),
        S3_ENDPOINT,
        "RegionOne",
        method,
        `/${this.name}${path}`,
        ...(body ? [body] : []),
      ],
      {
        encoding: "utf8",
        maxBuffer: 1 << 28,
        stdio: ["ignore", "pipe", "pipe"],
        env: { ...process.env, AWS_ACCESS_KEY_ID: access, AWS_SECRET_ACCESS_KEY: secret },
      },
    );
    const status = Number(result.slice(0, 3));
    if (status === absent) return undefined;
    if (status !== expected) throw new Error(`${method} s3://${this.name}${path}: ${result}`);
    return result.slice(4).trimEnd();
  }
}

/** The first EC2 credential of the cloud's user; made if there is none. */
export async function ensureEc2Credential(cloud: Cloud): Promise<Ec2Credential> {
  const path = `/v3/users/${cloud.userId}/credentials/OS-EC2`;
  const { credentials } = await cloud.get<{ credentials: Ec2Credential[] }>("identity", path);
  const [first] = credentials;
  if (first !== undefined) return first;
  const made = await cloud.send<{ credential: Ec2Credential }>("POST", "identity", path, {
    tenant_id: cloud.projectId,
  });
  return made.credential;
}

/** A credential as a file that AWS' own tools read too. */
export const renderCredentialsFile = ({ access, secret }: Ec2Credential): string =>
  `[default]\naws_access_key_id = ${access}\naws_secret_access_key = ${secret}\n`;
