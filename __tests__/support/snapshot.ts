import { createHash } from "node:crypto";

/** A snapshot as etcd writes one: pages of 512 bytes, then the SHA-256 of them. */
export function createSnapshot(content = "pages"): Buffer {
  const pages = Buffer.alloc(1024, content);
  return Buffer.concat([pages, createHash("sha256").update(pages).digest()]);
}
