import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { Cluster, type ClusterInput } from "../../../runtime/cluster/cluster";
import { backUp, detectSnapshotKind, hasBackup, saveSnapshot } from "../../../runtime/cluster/snapshot";
import { exec } from "../../../runtime/exec";
import { log } from "../../../runtime/log";
import { Failure, ok, type Result, unwrap } from "../../../runtime/result";

/** Takes a snapshot of etcd, into a file or by the cluster's own backup. */
export async function takeSnapshot(
  input: ClusterInput,
  path: string | undefined,
  timeoutSeconds: number,
): Promise<void> {
  const cluster = await Cluster.open(input);
  if (path !== undefined) {
    await saveSnapshot(cluster, path, timeoutSeconds);
    return;
  }
  await cluster.requireKubeconfig(60);
  unwrap(
    await hasBackup(cluster),
    (reason) =>
      `the cluster takes no backups yet: ${reason}. Apply the cluster file, or name a file: npm run backup -- FILE`,
  );
  await backUp(cluster, timeoutSeconds);
}

/** The S3 store of a cluster's snapshots. */
export interface Store {
  /** Endpoint URL; empty for AWS. */
  readonly endpoint: string;
  readonly region: string;
  readonly bucket: string;
  readonly prefix: string;
  /** Paths of an AWS credentials file and of the snapshots' password; the second may be empty. */
  readonly credentials: string;
  readonly encryptionKey: string;
}

const TRANSFER_TIMEOUT = 86_400;

/** Number of snapshots named in a message. */
const MAX_LISTED = 5;

/** Downloads a snapshot into a private directory and checks it; needs no cluster. `name` may be "latest". Returns its path. */
export async function fetchSnapshot(store: Store, name: string, directory: string): Promise<string> {
  const { credentials, encryptionKey, bucket, prefix } = store;
  for (const file of [credentials, encryptionKey]) {
    if (file === "" || existsSync(file)) continue;
    throw new Failure(
      `${file} cannot be read on this machine; backup.etcd names it. You can also download the snapshot yourself and pass its path`,
    );
  }
  const location = `s3://${bucket}/${prefix}`;
  // The trailing slash marks a directory; rclone would look for an object first.
  const listed = unwrap(
    await runRclone(store, ["lsf", "--files-only", `${getRemoteRoot(store)}/`]),
    (reason) => `${location} cannot be listed: ${reason}`,
  );
  // Names contain the time, so they sort by age.
  const names = listed
    .split("\n")
    .filter((one) => /^etcd-.*\.snapshot/.test(one))
    .sort()
    .reverse();
  const snapshot = name === "latest" ? names[0] : name;
  if (snapshot === undefined)
    throw new Failure(`${location} holds no snapshot; see backup.etcd.s3 of the cluster file`);
  const others = names
    .filter((one) => one !== snapshot)
    .slice(0, MAX_LISTED)
    .join(",");
  if (!names.includes(snapshot)) {
    throw new Failure(
      `${snapshot} is neither a file here nor a snapshot in ${location}; the newest snapshots are ${others}`,
    );
  }
  const isEncrypted = snapshot.endsWith(".encrypted");
  if (isEncrypted && encryptionKey === "") {
    throw new Failure(`${snapshot} is encrypted; name the file with its password in backup.etcd.encryptionKeyFile`);
  }
  log.info(`fetching ${snapshot}`);
  const fetched = join(directory, "fetched.snapshot");
  const from = isEncrypted ? `:crypt:${snapshot.replace(/\.encrypted$/, "")}` : `${getRemoteRoot(store)}/${snapshot}`;
  unwrap(await runRclone(store, ["copyto", from, fetched]), (reason) =>
    reason.includes("bad password")
      ? `${snapshot} was encrypted with another key than that in ${encryptionKey}, or is damaged. Name the file with its key in backup.etcd.encryptionKeyFile, and run this again; or try another snapshot: ${others}`
      : `${snapshot} cannot be read: ${reason}. Try another one: ${others}`,
  );
  unwrap(
    await detectSnapshotKind(fetched),
    (reason) => `${snapshot} is not a complete snapshot: ${reason}. Try another one`,
  );
  log.info(`fetched and checked ${snapshot}`);
  return fetched;
}

const getRemoteRoot = ({ bucket, prefix }: Store): string => `:s3:${bucket}/${prefix}`;

/**
 * Environment variables, set for other purposes, that would make rclone or the AWS SDK use other keys, another store or another route:
 * https://docs.aws.amazon.com/sdkref/latest/guide/settings-reference.html
 */
const FOREIGN = /^(AWS|RCLONE_S3|RCLONE_CRYPT)_/;

/**
 * Runs rclone with the settings of the backup's pod: `constructs/talos/in-cluster/store.sh`. Options are passed in the
 * environment, which other users cannot read. The configuration files of rclone and of the AWS tools are not used.
 */
async function runRclone(store: Store, args: readonly string[]): Promise<Result<string>> {
  const foreign = Object.keys(process.env).filter((name) => FOREIGN.test(name));
  const password = store.encryptionKey === "" ? ok("") : await obscurePassword(store.encryptionKey);
  if (!password.ok) return password;
  const environment = {
    ...Object.fromEntries(foreign.map((name) => [name, undefined])),
    RCLONE_CONFIG: "/dev/null",
    RCLONE_NO_TRAVERSE: "true",
    RCLONE_CONTIMEOUT: "10s",
    RCLONE_TIMEOUT: "60s",
    RCLONE_RETRIES: "2",
    RCLONE_LOW_LEVEL_RETRIES: "3",
    RCLONE_S3_ENV_AUTH: "true",
    AWS_SHARED_CREDENTIALS_FILE: store.credentials,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_CONFIG_FILE: "/dev/null",
    RCLONE_S3_REGION: store.region,
    RCLONE_S3_NO_CHECK_BUCKET: "true",
    ...(store.endpoint === ""
      ? { RCLONE_S3_PROVIDER: "AWS" }
      : { RCLONE_S3_PROVIDER: "Other", RCLONE_S3_ENDPOINT: store.endpoint }),
    ...(password.value === ""
      ? {}
      : {
          RCLONE_CRYPT_PASSWORD: password.value,
          RCLONE_CRYPT_REMOTE: getRemoteRoot(store),
          RCLONE_CRYPT_SUFFIX: ".encrypted",
          RCLONE_CRYPT_FILENAME_ENCRYPTION: "off",
          RCLONE_CRYPT_DIRECTORY_NAME_ENCRYPTION: "false",
        }),
  };
  // rclone itself gives up when the store sends nothing for a minute.
  return await exec({ program: "rclone", args, environment, timeoutSeconds: TRANSFER_TIMEOUT });
}

/** Password in rclone's obscured form. */
async function obscurePassword(path: string): Promise<Result<string>> {
  const input = readFileSync(path, "utf8");
  const result = await exec({ program: "rclone", args: ["obscure", "-"], input, timeoutSeconds: 30 });
  return result.ok ? ok(result.value.trim()) : result;
}

/** Store of a cluster's snapshots; undefined if there is none. */
export function resolveStore({ backup: { etcd } }: ResolvedClusterConfig): Store | undefined {
  if (etcd === undefined) return undefined;
  const { endpoint = "", region, bucket, prefix, credentialsFile } = etcd.s3;
  return {
    endpoint,
    region,
    bucket,
    prefix,
    credentials: resolve(credentialsFile),
    encryptionKey: etcd.encryptionKeyFile === undefined ? "" : resolve(etcd.encryptionKeyFile),
  };
}
