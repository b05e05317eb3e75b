import { getValueAt } from "../common/json";
import { parseConfigDocuments } from "../node/differences";
import { err, ok, type Result } from "../result";
import type { Cluster } from "./cluster";
import { parseTalosctlTable } from "./etcd";
import type { ClusterNode } from "./nodes";

/** Database of a member of etcd. Sizes are in bytes, rounded as talosctl prints them. */
export interface Database {
  /** Size of its file. */
  readonly size: number;
  /** Part of the file that holds data; a defragmentation frees the rest. */
  readonly inUse: number;
  /** True if its member leads etcd. */
  readonly isLeader: boolean;
}

/** Quota in bytes, unless a patch sets another: `DefaultQuotaBytes` of etcd's server/storage/quota.go. */
const QUOTA = 2 * 1024 ** 3;

const UNITS = ["B", "kB", "MB", "GB", "TB"];

/** The database on a control plane. A member that is being defragmented gives no answer. */
export async function getDatabaseStatus({ talos }: Cluster, { address }: ClusterNode): Promise<Result<Database>> {
  const result = await talos.call(address, ["etcd", "status"]);
  if (!result.ok) return result;
  const [row = {}] = parseTalosctlTable(result.value);
  const [size, inUse] = [parseBytes(row["DB SIZE"]), parseBytes(row["IN USE"])];
  if (size === undefined || inUse === undefined) return err(`${address} does not tell the size of its database`);
  return ok({ size, inUse, isLeader: row["MEMBER"] === row["LEADER"] });
}

/** Bytes of a text such as "9.9 MB (49.62%)". */
function parseBytes(text = ""): number | undefined {
  const [, number, unit = ""] = /^(\d[\d.]*) (B|[kMGT]B)\b/.exec(text) ?? [];
  return number === undefined ? undefined : Number(number) * 1000 ** UNITS.indexOf(unit);
}

/** Size in bytes at which etcd refuses every change, from the machine config of its node. */
export function parseEtcdQuota(machineConfig: string): number {
  const documents = parseConfigDocuments(machineConfig);
  const bytes = Number(getValueAt(documents[""], ["cluster", "etcd", "extraArgs", "quota-backend-bytes"]));
  return bytes > 0 ? bytes : QUOTA;
}

/** A size in bytes, for people. */
export const formatSize = (bytes: number): string =>
  bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
