import type { Json } from "../common/json";
import { getHostAndPath, sha256 } from "../common/text";
import { fetchText } from "../http";
import { Failure, getMessage } from "../result";

/** Size limit in bytes. */
const MAX_BYTES = 1_048_576;

/**
 * Patch with a manifest of `manifests.pinned`. The machine that applies fetches it, compares its SHA-256 and writes it into the
 * machine config, since Talos does not verify manifests that it fetches itself.
 */
export async function fetchPinnedManifest(checksum: string, url: string): Promise<Json> {
  const contents = await fetchText(url, MAX_BYTES).catch((error: unknown) => {
    throw new Failure(
      `the manifest ${getHostAndPath(url)} cannot be fetched: ${getMessage(error)}; make it reachable from this machine, or correct manifests.pinned, then apply again`,
    );
  });
  const sum = sha256(contents);
  if (sum !== checksum) {
    throw new Failure(
      `the manifest ${getHostAndPath(url)} is not the one that manifests.pinned names: it has the SHA-256 ${sum} instead of ${checksum}. No node gets it. Correct manifests.pinned if this is the manifest that you want`,
    );
  }
  return buildInlinePatch(checksum, contents);
}

/** Placeholder for a comparison of configs: the checksum is in the manifest's name, so its content is not needed. */
export const stubPinnedManifest = (checksum: string): Promise<Json> =>
  Promise.resolve(buildInlinePatch(checksum, "pinned"));

const buildInlinePatch = (checksum: string, contents: string): Json => ({
  cluster: { inlineManifests: [{ name: `pinned-${checksum.slice(0, 12)}`, contents }] },
});
