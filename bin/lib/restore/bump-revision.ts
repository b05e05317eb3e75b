import {
  closeSync,
  createReadStream,
  ftruncateSync,
  mkdtempSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { chmod, copyFile } from "node:fs/promises";
import { join } from "node:path";
import { REVISIONS_PER_SECOND } from "../../../runtime/cluster/revision";
import { hashFile } from "../../../runtime/files";
import { Failure, getMessage } from "../../../runtime/result";
import { BoltFile } from "./bolt";

/** More changes than a large cluster makes in weeks. */
const REVISION_BUMP = 1_000_000_000n;

const CHECKSUM_BYTES = 32;

/**
 * Revision for a snapshot that ends with `last`. It follows the clock, since clients may have seen an earlier restore, of which the
 * snapshot knows nothing. The bootstrap step recognizes it as a multiple of `REVISIONS_PER_SECOND`.
 */
function computeNextRevision(last: bigint): bigint {
  const [now, then] = [BigInt(Math.floor(Date.now() / 1000)), last / REVISIONS_PER_SECOND];
  // The clock of this machine is behind that of an earlier restore.
  if (now < then) return (last / REVISION_BUMP + 2n) * REVISION_BUMP;
  return (now > then ? now : then + 1n) * REVISIONS_PER_SECOND;
}

/** Key of a revision in etcd: its number, and the index of the change within a transaction. */
function encodeRevision(revision: bigint): Buffer {
  const key = Buffer.alloc(17);
  key.writeBigUInt64BE(revision);
  key.write("_", 8);
  return key;
}

/**
 * Copies a snapshot of etcd, and raises the revision of the copy far above all that its cluster ever had.
 *
 * Clients with an open watch on the Kubernetes API continue from the last revision that they have seen. After a restore, that
 * revision is in the future, so the API server would wait for it and report no changes until then. With a raised revision, the API
 * server answers "too old", and the clients (kubelets, the pod network, operators) list all objects again. `etcdutl snapshot restore`
 * does the same with --bump-revision and --mark-compacted, but Talos restores without these options, and does not accept the data
 * directory that `etcdutl` writes.
 *
 * @see https://github.com/etcd-io/etcd/issues/16028
 * @returns the new revision
 */
export async function bumpRevision(snapshot: string, copy: string): Promise<bigint> {
  const { size } = statSync(snapshot);
  // A database file copied from a control plane has no checksum.
  const length = size % 512 === CHECKSUM_BYTES ? size - CHECKSUM_BYTES : size;
  if (length < size && (await hashFile(snapshot, length)) !== (await readTail(snapshot, length)).toString("hex")) {
    throw new Failure(`${snapshot} is damaged: its content does not match the SHA-256 at its end`);
  }
  // The copy may replace the snapshot itself, so it gets its name when it is complete. Until then it has the snapshot's permissions,
  // in a directory that only its owner can open.
  const directory = mkdtempSync(`${copy}.`);
  const remove = () => {
    rmSync(directory, { recursive: true, force: true });
  };
  process.on("exit", remove);
  try {
    const draft = join(directory, "draft");
    await copyFile(snapshot, draft);
    await chmod(draft, 0o600);
    const revision = await bumpInPlace(draft);
    renameSync(draft, copy);
    return revision;
  } catch (error) {
    throw new Failure(`${snapshot} cannot be restored: ${getMessage(error)}`);
  } finally {
    remove();
    process.off("exit", remove);
  }
}

async function bumpInPlace(path: string): Promise<bigint> {
  const file = openSync(path, "r+");
  try {
    const database = new BoltFile(file);
    database.check();
    const last = database.getLastKey("key");
    if (last === undefined) throw new Failure("it is empty");
    const revision = computeNextRevision(last.readBigUInt64BE());
    database.put("key", encodeRevision(revision), Buffer.alloc(0));
    database.put("meta", Buffer.from("scheduledCompactRev"), encodeRevision(revision));
    const end = database.commit();
    ftruncateSync(file, end);
    writeSync(file, await hashFile(path, end), end, "hex");
    return revision;
  } finally {
    closeSync(file);
  }
}

async function readTail(file: string, start: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of createReadStream(file, { start })) parts.push(part as Buffer);
  return Buffer.concat(parts);
}
