import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import type { Answer } from "../../../runtime/http";
import { type Trouble, type Verdict, verdict } from "../cluster/trouble";
import { awsEndpoint, Bucket, credentialsIn, refusalOf } from "../s3/bucket";
import { removalTrouble, remove, write } from "../s3/test-object";
import type { Check } from "./check";

type Backup = NonNullable<ResolvedClusterConfig["backup"]["etcd"]>;

/** Checks that the store of etcd's snapshots allows all that a backup does: list, write, read back, and remove old ones. */
export const backupCheck: Check = {
  name: "backup",
  needed: ({ config }) => config.backup.etcd !== undefined,
  ask: async ({ config: { backup } }) => {
    if (backup.etcd === undefined) return "";
    const missing = missingFiles(backup.etcd);
    return missing.length > 0 ? missing : askStore(backup.etcd);
  },
};

/** Problems of missing files, which the apply reads. */
function missingFiles({ encryptionKeyFile, s3 }: Backup): readonly Trouble[] {
  const files = {
    "backup.etcd.s3.credentialsFile": s3.credentialsFile,
    "backup.etcd.encryptionKeyFile": encryptionKeyFile,
  };
  return Object.entries(files).flatMap(([key, file]) =>
    file === undefined || existsSync(file)
      ? []
      : [{ text: `${file} is not on this machine`, remedy: `put it there, or correct ${key}` }],
  );
}

async function askStore({ s3 }: Backup): Promise<Verdict> {
  const { bucket: name, region, endpoint, prefix, credentialsFile } = s3;
  const credentials = credentialsIn(credentialsFile, "default");
  if (credentials === undefined) {
    const remedy = "write them there: [default], aws_access_key_id = …, aws_secret_access_key = …";
    return [{ text: `${credentialsFile} has no keys of the profile "default"`, remedy }];
  }
  // The same settings as rclone's in the cluster, which does not have this machine's variables.
  const place = { bucket: name, region, endpoint: endpoint ?? awsEndpoint(region), pathStyle: endpoint !== undefined };
  const bucket = new Bucket(place, credentials);
  const listed = await bucket.request("GET", "", { query: `max-keys=1&prefix=${encodeURIComponent(prefix)}` });
  if (listed.status === 404) {
    const remedy = "create it, or correct backup.etcd.s3.bucket and backup.etcd.s3.endpoint";
    return [{ text: `there is no bucket ${name}`, remedy }];
  }
  const key = `${prefix}/preflight-${randomUUID()}`;
  const written = await write(bucket, key);
  if (written.status >= 300) return [refused(name, "written", written)];
  const read = await bucket.request("GET", key);
  const removal = await remove(bucket, key, written.headers);
  const troubles = [
    ...(listed.status < 300 ? [] : [refused(name, "listed", listed)]),
    ...(read.status < 300 ? [] : [refused(name, "read", read)]),
    ...removalTrouble(key, [removal], "could old snapshots"),
  ];
  return verdict(troubles, `s3://${name}/${prefix}`);
}

const refused = (bucket: string, what: string, answer: Answer): Trouble => ({
  text: `s3://${bucket} cannot be ${what}: ${refusalOf(answer)}`,
  remedy:
    "let the credentials of backup.etcd.s3.credentialsFile read, write, list and delete there, or correct backup.etcd.s3",
});
