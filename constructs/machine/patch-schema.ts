import { didYouMean } from "../../runtime/common/nearest";
import { isNewerThan, MACHINE_CONFIG_TALOS } from "../config/releases";
import { at, patchRule } from "../config/rules/patches";
import { talosKinds, undecodable } from "./talos-schema";

/**
 * Patches may contain only kinds, keys and types that the cluster's Talos supports. One that is newer than the schema may support
 * more, so its patches are not checked.
 */
export const patchSchema = patchRule(
  "patch-schema",
  function* (document, config) {
    const { kind, apiVersion } = document.content;
    const { version } = config.talos;
    if (document.translation !== undefined || isNewerThan(version, MACHINE_CONFIG_TALOS)) return;
    if (kind === undefined) {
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
