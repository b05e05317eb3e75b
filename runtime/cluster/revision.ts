/**
 * The revision of a restored etcd. Clients with an open watch on the Kubernetes API miss changes unless it is above all that they have
 * seen, so `npm run restore` raises it to the time of the restore.
 */
import { dirname, join } from "node:path";
import { shellQuote } from "../common/text";
import { readIfExists, writePrivate } from "../files";

/** Revisions for each second since 1970: far more than etcd can write, and few enough for clients that count in floating point. */
export const REVISIONS_PER_SECOND = 1_000_000n;

/** Seconds after which a prepared snapshot may have been used on another machine. */
const MAX_SNAPSHOT_AGE = 3600;

/**
 * Records the revision of a restore beside the talosconfig.
 *
 * @param output - what `talosctl bootstrap` has printed
 * @returns a warning, unless the revision is new to the clients
 */
export function recordRestore(output: string, talosconfig: string): string | undefined {
  // Output: recovering from snapshot "…": hash …, revision 1767225600000000, total keys …
  const revision = /revision (\d+),/.exec(output)?.[1];
  const file = join(dirname(talosconfig), "restored-revision");
  const before = BigInt(/^\d+/.exec(readIfExists(file) ?? "")?.[0] ?? 0);
  if (revision !== undefined && BigInt(revision) > before) writePrivate(file, `${revision}\n`);
  const concern = revision === undefined ? UNKNOWN : checkRevision(BigInt(revision), before);
  return concern === undefined
    ? undefined
    : `warning: ${concern} clients with an open watch on the Kubernetes API miss changes. Once the API answers, restart the kubelet of each worker (talosctl --talosconfig ${shellQuote(talosconfig)} -n ADDRESS service kubelet restart), then all pods that kept running, such as those of the pod network and your operators`;
}

const UNKNOWN = "talosctl has not printed the revision of this snapshot. Unless npm run restore has just prepared it,";

function checkRevision(revision: bigint, before: bigint): string | undefined {
  if (revision % REVISIONS_PER_SECOND !== 0n) {
    return "the revision of this snapshot was not raised (npm run restore -- --to FILE does that), so";
  }
  const again = "npm run restore -- --to FILE prepares it for one restore only";
  if (revision <= before) return `this snapshot, or one that was prepared after it, was restored before (${again}), so`;
  if (Date.now() / 1000 - Number(revision / REVISIONS_PER_SECOND) <= MAX_SNAPSHOT_AGE) return undefined;
  return `this snapshot was not prepared within the last hour (${again}). If the cluster has been restored before,`;
}
