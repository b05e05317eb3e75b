import { isMapping } from "../common/json";
import { documentsIn, type Mapping, within } from "./differences";

/** Key of an encrypted volume. */
export interface Key {
  readonly slot: number;
  /** As Talos names it: nodeID, static, kms or tpm. */
  readonly kind: string;
  /** What the key is derived from, which may be secret. */
  readonly source: unknown;
}

/** What a machine config says about a volume, whichever key or document says it. */
export interface Volume {
  /** Name for messages. */
  readonly name: string;
  /** True for Talos' own volumes, which a new server creates anew. */
  readonly isSystem: boolean;
  /** partition, disk or directory. */
  readonly type: string;
  /** Only for volumes whose filesystem can be chosen. */
  readonly filesystem?: string | undefined;
  readonly isEncrypted: boolean;
  /** In the order of their slots. */
  readonly keys: readonly Key[];
  /** Settings that Talos uses when it creates the volume, and ignores later. */
  readonly creation: unknown;
  /** Only for partitions of `machine.disks`, which Talos finds by their position. */
  readonly device?: string;
  readonly mount?: string;
  readonly size?: string;
}

/** System volumes that are directories in EPHEMERAL unless they have `provisioning`. */
const DIRECTORIES = ["ETCD", "CRI", "KUBELET", "LOG"];

/** Prefixes of the IDs of other volumes, by the kind of their document. */
const PREFIXES: Readonly<Record<string, string>> = {
  UserVolumeConfig: "u-",
  RawVolumeConfig: "r-",
  SwapVolumeConfig: "s-",
};

/**
 * Volumes that Talos creates for a machine config, by their IDs in Talos.
 * https://github.com/siderolabs/talos/tree/v1.14.1/internal/app/machined/pkg/controllers/block/internal/volumes/volumeconfig
 */
export function volumesIn(config: string): ReadonlyMap<string, Volume> {
  const documents = documentsIn(config);
  const machine = within(documents[""], "machine");
  const volumes = new Map(listOf(within(machine, "disks")).flatMap(partitionsOf));
  for (const name of ["STATE", "EPHEMERAL", ...DIRECTORIES]) {
    const document = documents[`VolumeConfig ${name}`] ?? {};
    const isDirectory = DIRECTORIES.includes(name) && !isSet(document["provisioning"]);
    // The document takes precedence.
    const encryption = isSet(document["encryption"])
      ? document["encryption"]
      : within(machine, "systemDiskEncryption", name.toLowerCase());
    const settings = isDirectory ? settingsOf({}) : settingsOf({ ...document, encryption });
    volumes.set(name, { name, isSystem: true, type: isDirectory ? "directory" : "partition", ...settings });
  }
  for (const document of Object.values(documents)) {
    const [kind, name] = [textOf(document["kind"]), textOf(document["name"])];
    const isImageCache = kind === "VolumeConfig" && name === "IMAGECACHE";
    const prefix = isImageCache ? "" : PREFIXES[kind];
    if (prefix === undefined) continue;
    const type = textOf(document["volumeType"]) || "partition";
    const hasFilesystem = kind === "UserVolumeConfig" && type !== "directory";
    volumes.set(prefix + name, {
      ...{ name: `the volume ${name}`, isSystem: isImageCache, type, ...settingsOf(document) },
      filesystem: hasFilesystem ? textOf(within(document, "filesystem", "type")) || "xfs" : undefined,
    });
  }
  return volumes;
}

const isSet = (value: unknown): boolean => isMapping(value) && Object.keys(value).length > 0;
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const textOf = (value: unknown): string => (typeof value === "string" || typeof value === "number" ? `${value}` : "");

function settingsOf({ encryption, provisioning, filesystem }: Mapping) {
  const keys = listOf(within(encryption, "keys")).map((key): Key => {
    const kind = ["static", "nodeID", "kms", "tpm"].find((one) => isMapping(within(key, one))) ?? "";
    // The options of a TPM key are stored with it on the disk.
    const source = [kind === "tpm" ? {} : within(key, kind), within(key, "lockToState") === true];
    return { slot: Number(within(key, "slot") ?? 0), kind, source };
  });
  const cipher = ["cipher", "keySize", "blockSize"].map((key) => within(encryption, key));
  return {
    isEncrypted: isMapping(encryption),
    keys: keys.sort((a, b) => a.slot - b.slot),
    creation: [provisioning, within(filesystem, "xfs"), cipher],
  };
}

function partitionsOf(disk: unknown): readonly (readonly [id: string, Volume])[] {
  const device = textOf(within(disk, "device"));
  return listOf(within(disk, "partitions")).map((partition, index) => [
    `${device}-${index + 1}`,
    {
      ...{ name: `partition ${index + 1} of ${device}`, isSystem: false, type: "partition", ...settingsOf({}) },
      ...{ device, mount: textOf(within(partition, "mountpoint")), size: textOf(within(partition, "size") ?? 0) },
    },
  ]);
}
