/** Backups that run inside the cluster. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { type Context, section, type SectionRule } from "../section";
import { baseUrl, identifier, isPlainHttp, path as pathText, s3Key } from "../texts";

/** Field of a cron schedule: numbers, lists, ranges and steps. */
const FIELD = "[0-9*][0-9*,/-]*";

const s3 = z
  .strictObject({
    endpoint: baseUrl.optional().meta({
      description: "URL of another store than AWS, for example https://s3.example.org. Default: AWS.",
    }),
    region: identifier.default("us-east-1").meta({ description: "Region; other stores than AWS accept any value." }),
    bucket: z
      .string()
      .regex(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, "must be 3 to 63 lower-case letters, digits, dots and dashes")
      .meta({ description: "Existing bucket." }),
    prefix: s3Key
      .regex(/^[^/]+(\/[^/]+)*$/, "must not begin or end with a slash, or have two in a row")
      .optional()
      .meta({ description: "Prefix of the objects' names. Default: <name>/etcd." }),
    credentialsFile: pathText.meta({
      description:
        "AWS credentials file, read by the apply only. Its profile default may read, write, list and delete objects.",
    }),
  })
  .meta({ id: "BackupStore", description: "S3 store for the snapshots." });

const etcd = z
  .strictObject({
    schedule: z
      .string()
      .max(100, "must have at most 100 characters")
      .regex(new RegExp(`^${FIELD}( ${FIELD}){4}$`), 'must be five cron fields, for example "30 2 * * *"')
      .default("0 0,6,12,18 * * *")
      .meta({ description: "Cron schedule of the snapshots, in UTC." }),
    keep: z.int().min(1).max(10000).default(28).meta({ description: "Number of snapshots in the store." }),
    encryptionKeyFile: pathText.optional().meta({
      description:
        "File with the password that encrypts the snapshots, read by the apply only. Default: no encryption.",
    }),
    s3,
  })
  .meta({ id: "EtcdBackup", description: "Snapshots of etcd by a CronJob in the cluster." });

const schema = z
  .strictObject({ etcd: etcd.optional() })
  .prefault({})
  .meta({ id: "Backup", description: "Backups that run in the cluster. Default: none." });

const resolve = ({ etcd: written }: z.output<typeof schema>, { name, path }: Context) => ({
  etcd: written && {
    ...written,
    encryptionKeyFile: written.encryptionKeyFile && path(written.encryptionKeyFile),
    s3: {
      ...written.s3,
      prefix: written.s3.prefix ?? `${name}/etcd`,
      credentialsFile: path(written.s3.credentialsFile),
    },
  },
});

type ResolvedBackup = Immutable<ReturnType<typeof resolve>>;

/** Fields of a schedule, each with its smallest and largest value: https://github.com/robfig/cron/blob/v3.0.1/spec.go */
const BOUNDS = [
  ["minute", 0, 59],
  ["hour", 0, 23],
  ["day of the month", 1, 31],
  ["month", 1, 12],
  ["day of the week", 0, 6],
] as const;

/** Kubernetes refuses a CronJob with such a schedule only when the cluster runs. */
const backupSchedule: SectionRule<unknown, ResolvedBackup> = {
  id: "backup-schedule",
  *check({ etcd: resolved }) {
    const written = resolved?.schedule.split(" ") ?? [];
    for (const [i, [name, min, max]] of BOUNDS.entries()) {
      const invalid = written[i]?.split(",").find((part) => part !== "" && !isWithin(part, min, max));
      if (invalid === undefined) continue;
      const sunday = max === 6 ? " (0 is Sunday)" : "";
      yield {
        path: ["etcd", "schedule"],
        message: `the ${name} must be from ${min} to ${max}${sunday}, a range such as ${min}-${max}, or a step such as */2; got ${JSON.stringify(invalid)}`,
      };
    }
  },
};

/** True for `*`, a number or a range, each with an optional step. Kubernetes reads `*-5` as `*`. */
function isWithin(part: string, min: number, max: number): boolean {
  const found = /^(?:\*(?:-\d*)?|(\d+)(?:-(\d+))?)(?:\/(\d+))?$/.exec(part);
  if (found === null) return false;
  const [, first = min, last = first, step = 1] = found;
  return Number(first) >= min && Number(last) >= Number(first) && Number(last) <= max && Number(step) > 0;
}

/** Backups that run inside the cluster. */
export const backup = section({
  schema,
  resolve,
  rules: [backupSchedule],
  *warnings({ etcd: resolved }) {
    const { endpoint } = resolved?.s3 ?? {};
    if (endpoint !== undefined && isPlainHttp(endpoint) && resolved?.encryptionKeyFile === undefined) {
      yield {
        path: ["etcd", "s3", "endpoint"],
        message: "snapshots are sent unencrypted over http; use https, or set encryptionKeyFile",
      };
    }
  },
});
