import { isDeepStrictEqual } from "node:util";
import type { Cluster } from "../cluster/cluster";
import { adviseReplace } from "../cluster/versions";
import { Failure, type Result } from "../result";
import { type Key, parseVolumes, type Volume } from "./volume-layout";

/** What Talos found on a disk when it opened a volume; a later config does not change it. */
interface VolumeStatus {
  readonly phase?: string;
  readonly type?: string;
  readonly filesystem?: string;
  readonly encryptionProvider?: string;
  /** Kinds of the keys that Talos wrote to the disk then, and its errors. */
  readonly configuredEncryptionKeys?: readonly string[];
  readonly encryptionFailedSyncs?: readonly string[];
}

/** Status of a node's volumes, by ID. */
export type Disks = ReadonlyMap<string, VolumeStatus>;

/** Asks a node for its volumes. */
export const listDisks = ({ talos }: Cluster, address: string): Promise<Result<Disks>> =>
  talos.list<VolumeStatus>(address, "volumestatus");

/** A node's config, and its disks, which differ if it has taken a config that they cannot follow. */
export interface DiskState {
  readonly config: string;
  readonly disks: Disks;
}

/** A volume as it is on the disk. */
interface ExistingVolume extends Volume {
  /** Keys of the config that are known to be on the disk: Talos writes them only at a boot. */
  readonly written: readonly Key[];
  /** Kinds of the keys at that boot. */
  readonly kinds: readonly string[];
}

/** Phases of a volume that has no disk, or does not fit it; another config may be the repair. */
const UNUSED: readonly unknown[] = ["waiting", "missing", "failed"];

/** Volumes of a node by ID. The config describes those of which Talos reports no partition or disk, as in a container. */
export function getExistingVolumes({ config, disks }: DiskState): ReadonlyMap<string, ExistingVolume> {
  const existing = new Map<string, ExistingVolume>();
  for (const [id, volume] of parseVolumes(config)) {
    const status = disks.get(id) ?? {};
    const { phase, type = "directory", filesystem, encryptionProvider = "none" } = status;
    if (UNUSED.includes(phase)) continue;
    const isOnDisk = phase === "ready" && type !== "directory";
    const kinds = status.configuredEncryptionKeys ?? [];
    const hasFailed = ({ slot }: Key) => status.encryptionFailedSyncs?.some((why) => why.includes(`slot ${slot} `));
    const written = volume.keys.filter((key) => !isOnDisk || (kinds.includes(key.kind) && hasFailed(key) !== true));
    const found = { type, isEncrypted: encryptionProvider !== "none", filesystem: volume.filesystem && filesystem };
    existing.set(id, { ...volume, ...(isOnDisk ? found : {}), written, kinds });
  }
  return existing;
}

/** Effects of a config on the volumes of a node. */
export interface DiskChanges {
  /** Changes that need a reboot. */
  readonly atBoot: readonly string[];
  /** Sentences about what the node does not get now. */
  readonly notes: readonly string[];
}

/**
 * Fails if a node could not open or mount one of its volumes with a config. Talos accepts most of these changes, and fails at its next
 * boot: https://github.com/siderolabs/talos/issues/10653. No message has a value of a key.
 */
export function checkDisks(node: string, current: DiskState, config: string): DiskChanges {
  const desired = parseVolumes(config);
  const [atBoot, notes]: [string[], string[]] = [[], []];
  for (const [id, before] of getExistingVolumes(current)) {
    const after = desired.get(id);
    const moved = [...desired.values()].find(
      ({ name, device, mount }) => device === before.device && mount === before.mount && name !== before.name,
    );
    if (before.mount !== undefined && moved !== undefined) {
      throw new Failure(
        `${before.mount} of ${node} is on ${before.name}, and would get the data of ${moved.name}: restore the order of the partitions in machine.disks. ${node} is not touched`,
      );
    }
    if (after === undefined) {
      // Talos would unmount it at once, but pods keep it open and write to it.
      if (before.filesystem !== undefined) atBoot.push(`unmounting ${before.name}`);
      continue;
    }
    const refused = findConflict(node, id, before, after);
    if (refused !== undefined) throw new Failure(`${refused}. ${node} is not touched`);
    if (!isDeepStrictEqual(before.creation, after.creation)) {
      notes.push(`${node} keeps the disk, format and cipher of ${after.name}, which can only grow, at a boot`);
    }
    if (!after.isEncrypted || isDeepStrictEqual(before.keys, after.keys)) continue;
    // Talos reports only the kinds of keys, so a later apply could not tell whether such a key is on the disk.
    const isHidden = (key: Key) => !has(before.keys, key) && before.kinds.includes(key.kind);
    if (after.keys.some(isHidden)) atBoot.push(`keys of ${after.name}`);
    else notes.push(`${node} changes the keys of ${after.name} at its next boot`);
  }
  return { atBoot, notes };
}

const has = (keys: readonly Key[], key: Key): boolean => keys.some((one) => isDeepStrictEqual(one, key));

/** Why a volume cannot become another one, and what to do. */
function findConflict(node: string, id: string, before: ExistingVolume, after: Volume): string | undefined {
  const what = `${before.name} of ${node}`;
  const replace = `keep the change and ${adviseReplace(node)}, in the same apply as every other node that has it`;
  // A data volume outlives its server.
  const otherwise = before.isSystem
    ? replace
    : "add a volume with another name and copy the data; replace helps only for a volume on the root disk";
  if (before.type !== after.type) {
    if (id === "ETCD" && after.type === "directory") {
      return `etcd has a separate volume on ${node}, and would lose its data without it: restore controlPlane.etcdVolume or its patch. Or ${otherwise}`;
    }
    return `${what} is a ${before.type}, and cannot become a ${after.type}: revert the change. Or ${otherwise}`;
  }
  if (before.isEncrypted && !after.isEncrypted) {
    return ["STATE", "EPHEMERAL"].includes(id)
      ? `the root disk of ${node} is encrypted, and ${node} could not open ${id} at its next boot: set talos.diskEncryption to true again, or restore the patch that encrypted it. Or ${otherwise}`
      : `${what} is encrypted, and could not be opened at the next boot: restore its encryption. Or ${otherwise}`;
  }
  if (!before.isEncrypted && after.isEncrypted) {
    return `${what} is not encrypted, and Talos encrypts only empty volumes: take its encryption out of the patches. Or ${otherwise}`;
  }
  if (before.filesystem !== after.filesystem) {
    return `${what} has the filesystem ${before.filesystem}, and could not be mounted as ${after.filesystem}: revert the change. Or ${otherwise}`;
  }
  if (before.size !== after.size) {
    return `${what} cannot get another size: revert the change of machine.disks. Or ${otherwise}`;
  }
  // A config that has lost all keys of the disk must be able to get them back.
  const opens = (key: Key) => (before.written.length > 0 ? has(before.written, key) : before.kinds.includes(key.kind));
  const keepsKey = isDeepStrictEqual(before.keys, after.keys) || after.keys.some(opens);
  if (!before.isEncrypted || keepsKey) return undefined;
  return `${what} would keep no key that is on its disk, and could not be opened at the next boot: restore its keys. To change a key, add the new one in another slot and apply, reboot the node, then remove the old one. Or ${otherwise}`;
}
