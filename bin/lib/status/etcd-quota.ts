import { formatSize } from "../../../runtime/cluster/etcd-database";
import type { ObservedCluster, ObservedNode } from "./query";

/** Used part of the quota that is reported. */
const WARNING_RATIO = 0.8;

/** Remedy for a database that is full of data. */
export const FREE_SPACE = 'see "etcd is full" in docs/backup.md';

/** Space of etcd in the output of `npm run status -- --json`: that of the member with the largest database. */
export interface EtcdStatus {
  /** Size of the file, rounded. */
  readonly sizeBytes: number;
  /** Part of the file that holds data, rounded. */
  readonly inUseBytes: number;
  /** Size at which etcd refuses every change. */
  readonly quotaBytes: number;
  /** NOSPACE, CORRUPT; null if unknown. */
  readonly alarms: readonly string[] | null;
}

/** Combines the answers of all members; null if none has reported the size of its database. */
export function buildEtcdStatus({ nodes, alarm }: ObservedCluster): EtcdStatus | null {
  const databases = [...nodes.values()].flatMap(({ database }) => database ?? []);
  const [largest] = databases.sort((a, b) => b.size / b.quota - a.size / a.quota);
  if (largest === undefined) return null;
  const { size: sizeBytes, inUse: inUseBytes, quota: quotaBytes } = largest;
  return { sizeBytes, inUseBytes, quotaBytes, alarms: alarm === undefined ? null : alarm.split(" ").filter(Boolean) };
}

/** The space of etcd in one line. */
export function describeEtcd({ sizeBytes, inUseBytes, quotaBytes, alarms }: EtcdStatus): string {
  const alarmText =
    alarms === null ? "alarms unknown" : alarms.length === 0 ? "no alarm" : `alarm ${alarms.join(", ")}`;
  return `${formatSize(sizeBytes)}, ${formatSize(inUseBytes)} in use, quota ${formatSize(quotaBytes)}, ${alarmText}`;
}

/** Warning for a member of etcd that will soon refuse every change; undefined if there is enough space. */
export function formatQuotaWarning({ size, inUse, quota }: NonNullable<ObservedNode["database"]>): string | undefined {
  if (size < quota * WARNING_RATIO) return undefined;
  const usage = `its etcd database has ${formatSize(size)}, ${formatSize(inUse)} of it in use`;
  const remedy = inUse < quota * WARNING_RATIO ? "npm run defragment makes it smaller" : FREE_SPACE;
  return `${usage}, and at ${formatSize(quota)} etcd refuses every change; ${remedy}`;
}
