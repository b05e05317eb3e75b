import { randomUUID } from "node:crypto";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { HttpResponse } from "../../../runtime/http";
import { type CheckOutcome, type Problem, toOutcome } from "../cluster/checks";
import { Bucket, buildAwsEndpoint, formatS3Error, readCredentialsFile } from "../s3/bucket";
import { checkRemoval, remove, write } from "../s3/test-object";
import { type Check, findMissingFiles } from "./check";

type Backup = NonNullable<ResolvedClusterConfig["backup"]["etcd"]>;

/** Checks that the store of etcd's snapshots allows all that a backup does: list, write, read back, and remove old ones. */
export const backupCheck: Check = {
  name: "backup",
  isNeeded: ({ config }) => config.backup.etcd !== undefined,
  run: async ({ config: { backup } }) => {
    if (backup.etcd === undefined) return "";
    const missing = findMissingFiles([
      ["backup.etcd.s3.credentialsFile", backup.etcd.s3.credentialsFile],
      ["backup.etcd.encryptionKeyFile", backup.etcd.encryptionKeyFile],
    ]);
    return missing.length > 0 ? missing : checkStore(backup.etcd);
  },
};

async function checkStore({ s3 }: Backup): Promise<CheckOutcome> {
  const { bucket: name, region, endpoint, prefix, credentialsFile } = s3;
  const credentials = readCredentialsFile(credentialsFile, "default");
  if (credentials === undefined) {
    const remedy = "write them there: [default], aws_access_key_id = …, aws_secret_access_key = …";
    return [{ text: `${credentialsFile} has no keys of the profile "default"`, remedy }];
  }
  // The same settings as rclone's in the cluster, which does not have this machine's variables.
  const location = { ...s3, endpoint: endpoint ?? buildAwsEndpoint(region), pathStyle: endpoint !== undefined };
  const bucket = new Bucket(location, credentials);
  const listed = await bucket.request("GET", "", { query: `max-keys=1&prefix=${encodeURIComponent(prefix)}` });
  if (listed.status === 404) {
    const remedy = "create it, or correct backup.etcd.s3.bucket and backup.etcd.s3.endpoint";
    return [{ text: `there is no bucket ${name}`, remedy }];
  }
  const key = `${prefix}/preflight-${randomUUID()}`;
  const written = await write(bucket, key);
  if (written.status >= 300) return [toRefusalProblem(name, "written", written)];
  const read = await bucket.request("GET", key);
  const removal = await remove(bucket, key, written.headers);
  const problems = [
    ...(listed.status < 300 ? [] : [toRefusalProblem(name, "listed", listed)]),
    ...(read.status < 300 ? [] : [toRefusalProblem(name, "read", read)]),
    ...checkRemoval(key, [removal], "could old snapshots"),
  ];
  return toOutcome(problems, `s3://${name}/${prefix}`);
}

const toRefusalProblem = (bucket: string, what: string, response: HttpResponse): Problem => ({
  text: `s3://${bucket} cannot be ${what}: ${formatS3Error(response)}`,
  remedy:
    "let the credentials of backup.etcd.s3.credentialsFile read, write, list and delete there, or correct backup.etcd.s3",
});
