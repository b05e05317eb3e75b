import { didYouMean } from "../config/reader/nearest";
import { isNewerThan, MACHINE_CONFIG_TALOS } from "../config/releases";
import { INSTEAD_OF_MAIN } from "../config/rules/machine-config";
import { deletes, documentsByNode, lastAt, type Patched } from "../config/rules/patch-order";
import { at, type PatchDocument, patchRule } from "../config/rules/patches";
import { talosKinds, undecodable } from "./talos-schema";

/** First minor of Talos with documents in place of keys of the main one. */
const HAS_DOCUMENTS_INSTEAD = "1.14";

/** Key of a document, or "kind" for all of it, and the key of the main document that Talos refuses it with. */
function* insteadOfMain(document: PatchDocument, config: Patched): Iterable<readonly [key: string, place: string]> {
  const { content } = document;
  const kind = String(content["kind"]);
  for (const key of Object.keys(content)) {
    const place = INSTEAD_OF_MAIN.get(key === "kind" ? kind : `${kind}.${key}`);
    if (place !== undefined && isBeside(document, place.split("."), config)) yield [key, place];
  }
}

/** True if a node gets a document, and no patch deletes a key of its main one. */
const isBeside = ({ patch }: PatchDocument, place: readonly string[], config: Patched): boolean =>
  documentsByNode(config).some((documents) => {
    const last = lastAt(documents, place);
    return documents.some((one) => one.patch === patch) && (last === undefined || !deletes(last, place));
  });

/**
 * Patches may contain only kinds, keys and types that the cluster's Talos supports. One that is newer than the schema may support
 * more, so its patches are not checked.
 */
export const patchSchema = patchRule(
  "patch-schema",
  function* (document, config) {
    const { kind, apiVersion } = document.content;
    const { version } = config.talos;
    const [both] = isNewerThan(HAS_DOCUMENTS_INSTEAD, version) ? [] : insteadOfMain(document, config);
    if (both !== undefined) {
      const [key, place] = both;
      yield at(
        document,
        [key],
        `Talos refuses it together with ${place} of the main document, which every node has; set it there`,
      );
    } else if (isNewerThan(version, MACHINE_CONFIG_TALOS)) return;
    else if (kind === undefined) {
      for (const { path, message } of undecodable(document.content, "", version)) {
        // Top-level keys are checked by patch-document.
        if (path.length > 1) yield at(document, path, message);
      }
    } else if (typeof kind !== "string" || !talosKinds().includes(kind)) {
      const suggestion = typeof kind === "string" ? didYouMean(kind, talosKinds()) : "";
      yield at(
        document,
        ["kind"],
        `Talos has no documents of this kind${suggestion || "; see its configuration reference"}`,
      );
    } else if (apiVersion !== undefined && apiVersion !== "v1alpha1") {
      yield at(document, ["apiVersion"], "must be v1alpha1, the only version of this kind in Talos");
    } else {
      for (const { path, message } of undecodable(document.content, kind, version)) yield at(document, path, message);
    }
  },
  ["talos"],
);
