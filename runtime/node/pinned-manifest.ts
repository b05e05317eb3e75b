import { createHash } from "node:crypto";
import type { Json } from "../common/json";
import { getHostAndPath } from "../common/text";
import { fetchText } from "../http";
import { Failure, getMessage } from "../result";

/** Size limit in bytes. */
const MAX_BYTES = 1_048_576;

/**
 * Patch with a manifest of `manifests.pinned`. The machine that applies fetches it, compares its SHA-256 and writes it into the
 * machine config, since Talos does not verify manifests that it fetches itself.
 */
export async function fetchPinnedManifest(sha256: string, url: string): Promise<Json> {
  const contents = await fetchText(url, MAX_BYTES).catch((error: unknown) => {
    throw new Failure(
      `the manifest ${getHostAndPath(url)} cannot be fetched: ${getMessage(error)}; make it reachable from this machine, or correct manifests.pinned, then apply again`,
    );
  });
  const sum = createHash("sha256").update(contents).digest("hex");
  if (sum !== sha256) {
    throw new Failure(
      `the manifest ${getHostAndPath(url)} is not the one that manifests.pinned names: it has the SHA-256 ${sum} instead of ${sha256}. No node gets it. Correct manifests.pinned if this is the manifest that you want`,
    );
  }
  return buildInlinePatch(sha256, contents);
}

/** Placeholder for a comparison of configs: the checksum is in the manifest's name, so its content is not needed. */
export const stubPinnedManifest = (sha256: string): Promise<Json> =>
  Promise.resolve(buildInlinePatch(sha256, "pinned"));

const buildInlinePatch = (sha256: string, contents: string): Json => ({
  cluster: { inlineManifests: [{ name: `pinned-${sha256.slice(0, 12)}`, contents }] },
});
