import { closeSync, existsSync, openSync, readSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { hashFile, listDirectory } from "../runtime/files";
import { log } from "../runtime/log";
import { Failure } from "../runtime/result";

export interface ImageInput {
  /** ID in Glance. */
  readonly image: string;
  readonly format: string;
  /** Path of the uploaded file; empty for a downloaded image. */
  readonly file: string;
  /** Directory of this download, and its source URL. */
  readonly cache: string;
  readonly source: string;
  /** Expected SHA-256; empty if the cluster file has none. */
  readonly sha256: string;
}

/**
 * Checks a newly uploaded image before a server boots from it. The provider has compared Glance's checksum with the local file,
 * so checking that file is enough.
 */
export async function checkImage({ image, format, file, cache, source, sha256 }: ImageInput): Promise<void> {
  const remove = `openstack image delete ${image}`;
  const files = cache === "" ? [file] : listImages(cache);
  const [path = ""] = files;
  if (files.length !== 1 || !existsSync(path) || statSync(path).size === 0) {
    throw new Failure(
      `the image ${image} was uploaded from ${cache || file}, but the file is gone, so it cannot be checked; delete the image with "${remove}", and apply again`,
    );
  }
  const sum = await hashFile(path);
  const header = Buffer.alloc(512);
  const descriptor = openSync(path, "r");
  const length = readSync(descriptor, header);
  closeSync(descriptor);
  // Includes the directories of interrupted downloads.
  if (cache !== "") rmSync(dirname(cache), { recursive: true, force: true });
  if (sha256 === "" && !isDisk(header, format)) {
    const preview = header
      .subarray(0, Math.min(length, 60))
      .toString("latin1")
      .replace(/[^ -~]+/g, " ");
    throw new Failure(
      `the image ${image} is not a ${format} disk: the download from ${source} begins with "${preview}". No server uses it. Delete it with "${remove}"; correct image.factoryUrl or image.format; then apply again`,
    );
  }
  if (sha256 === "") log.info(`the image ${image} has the SHA-256 ${sum}; image.sha256 pins it`);
  else if (sum === sha256) log.info(`the image ${image} has the SHA-256 that image.sha256 names`);
  else {
    throw new Failure(
      `the image ${image} is not the one that image.sha256 names: it has the SHA-256 ${sum} instead of ${sha256}. No server uses it. Delete it with "${remove}"; correct image.sha256 if this is the image that you want, otherwise its URL; then apply again`,
    );
  }
}

const listImages = (directory: string): readonly string[] =>
  listDirectory(directory)
    .filter((name) => name.endsWith(".img"))
    .map((name) => join(directory, name));

/**
 * A raw disk begins with a partition table, whose first sector ends with 55 AA; a qcow2 file begins with "QFI". This finds error
 * pages of a proxy and disks that are still compressed.
 */
const isDisk = (header: Buffer, format: string): boolean =>
  format === "qcow2"
    ? header.subarray(0, 4).equals(Buffer.from("QFI\xfb", "latin1"))
    : header.readUInt16BE(510) === 0x55aa;
