import { getValueAt, isMapping } from "../common/json";
import { type Mapping, parseConfigDocuments } from "./differences";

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
export function parseVolumes(config: string): ReadonlyMap<string, Volume> {
  const documents = parseConfigDocuments(config);
  const machine = getValueAt(documents[""], ["machine"]);
  const volumes = new Map(toList(getValueAt(machine, ["disks"])).flatMap(parsePartitions));
  for (const name of ["STATE", "EPHEMERAL", ...DIRECTORIES]) {
    const document = documents[`VolumeConfig ${name}`] ?? {};
    const isDirectory = DIRECTORIES.includes(name) && !isSet(document["provisioning"]);
    // The document takes precedence.
    const encryption = isSet(document["encryption"])
      ? document["encryption"]
      : getValueAt(machine, ["systemDiskEncryption", name.toLowerCase()]);
    const settings = isDirectory ? parseSettings({}) : parseSettings({ ...document, encryption });
    volumes.set(name, { name, isSystem: true, type: isDirectory ? "directory" : "partition", ...settings });
  }
  for (const document of Object.values(documents)) {
    const [kind, name] = [toText(document["kind"]), toText(document["name"])];
    const isImageCache = kind === "VolumeConfig" && name === "IMAGECACHE";
    const prefix = isImageCache ? "" : PREFIXES[kind];
    if (prefix === undefined) continue;
    const type = toText(document["volumeType"]) || "partition";
    const hasFilesystem = kind === "UserVolumeConfig" && type !== "directory";
    volumes.set(prefix + name, {
      name: `the volume ${name}`,
      isSystem: isImageCache,
      type,
      ...parseSettings(document),
      filesystem: hasFilesystem ? toText(getValueAt(document, ["filesystem", "type"])) || "xfs" : undefined,
    });
  }
  return volumes;
}

const isSet = (value: unknown): boolean => isMapping(value) && Object.keys(value).length > 0;
const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const toText = (value: unknown): string => (typeof value === "string" || typeof value === "number" ? `${value}` : "");

function parseSettings({ encryption, provisioning, filesystem }: Mapping) {
  const keys = toList(getValueAt(encryption, ["keys"])).map((key): Key => {
    const kind = ["static", "nodeID", "kms", "tpm"].find((one) => isMapping(getValueAt(key, [one]))) ?? "";
    // The options of a TPM key are stored with it on the disk.
    const source = [kind === "tpm" ? {} : getValueAt(key, [kind]), getValueAt(key, ["lockToState"]) === true];
    return { slot: Number(getValueAt(key, ["slot"]) ?? 0), kind, source };
  });
  const cipher = ["cipher", "keySize", "blockSize"].map((key) => getValueAt(encryption, [key]));
  return {
    isEncrypted: isMapping(encryption),
    keys: keys.sort((a, b) => a.slot - b.slot),
    creation: [provisioning, getValueAt(filesystem, ["xfs"]), cipher],
  };
}

function parsePartitions(disk: unknown): readonly (readonly [id: string, Volume])[] {
  const device = toText(getValueAt(disk, ["device"]));
  return toList(getValueAt(disk, ["partitions"])).map((partition, index) => [
    `${device}-${index + 1}`,
    {
      name: `partition ${index + 1} of ${device}`,
      isSystem: false,
      type: "partition",
      ...parseSettings({}),
      device,
      mount: toText(getValueAt(partition, ["mountpoint"])),
      size: toText(getValueAt(partition, ["size"]) ?? 0),
    },
  ]);
}
