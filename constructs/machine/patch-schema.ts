import { getValueAt, type KeyPath } from "../../runtime/common/json";
import { formatSuggestion } from "../../runtime/common/nearest";
import type { Finding } from "../config/reader/errors";
import { type Literal, type LiteralResolver, toGoValue, YAML_1_1_BOOLEAN } from "../config/reader/literals";
import { isNewerThan, MACHINE_CONFIG_TALOS } from "../config/releases";
import { createViolation, definePatchRule } from "../config/rules/patches";
import { findDecodeProblems, isText, listTalosKinds } from "./talos-schema";

/**
 * Patches may contain only kinds, keys and types that the cluster's Talos supports. One that is newer than the schema may support
 * more, so its patches are not checked.
 */
export const patchSchema = definePatchRule("patch-schema", function* (document, config) {
  const { kind, apiVersion } = document.content;
  const { version } = config.talos;
  if (document.translation !== undefined || isNewerThan(version, MACHINE_CONFIG_TALOS)) return;
  if (kind === undefined) {
    for (const { path, message } of findDecodeProblems(document.content, "", version)) {
      // Top-level keys are checked by patch-document.
      if (path.length > 1) yield createViolation(document, path, message);
    }
  } else if (typeof kind !== "string" || !listTalosKinds().includes(kind)) {
    const suggestion = typeof kind === "string" ? formatSuggestion(kind, listTalosKinds()) : "";
    const message = `Talos has no documents of this kind${suggestion || "; see its configuration reference"}`;
    yield createViolation(document, ["kind"], message);
  } else if (apiVersion !== undefined && apiVersion !== "v1alpha1") {
    yield createViolation(document, ["apiVersion"], "must be v1alpha1, the only version of this kind in Talos");
  } else {
    for (const { path, message } of findDecodeProblems(document.content, kind, version))
      yield createViolation(document, path, message);
  }
});

/** Meaning of an unquoted value in a patch: Talos keeps 1.10 as it is where it expects text, and reads 0644 as octal elsewhere. */
export const resolvePatchLiteral: LiteralResolver = (literal, document, path) => {
  if (YAML_1_1_BOOLEAN.test(literal.text)) return literal.value;
  const kind = getValueAt(document, ["kind"]);
  return isText(typeof kind === "string" ? kind : "", path) ? literal.text : toGoValue(literal);
};

/** Lists of patches in a cluster file. */
const PATCH_LISTS = ["patches.*", "patches.nodes.*", "controlPlane.patches", "workers.*.patches"];

const isBelow = (place: string, path: KeyPath): boolean =>
  place.split(".").every((key, i) => typeof path[i] === "string" && (key === "*" || key === path[i]));

/** Meaning of an unquoted value in a cluster file; `remark` gets the values for Helm that were probably meant otherwise. */
export const createClusterLiteralResolver =
  (remark: (finding: Finding) => unknown): LiteralResolver =>
  (literal, file, path) => {
    if (isBelow("cni.cilium.values", path)) return resolveHelmLiteral(literal, (message) => remark({ path, message }));
    const list = PATCH_LISTS.find((one) => isBelow(one, path) && typeof path[one.split(".").length] === "number");
    if (list === undefined) return undefined;
    // A patch is one document, or a list of documents.
    const start = path.findIndex((key, i) => i > list.split(".").length && typeof key === "string");
    return start === -1
      ? undefined
      : resolvePatchLiteral(literal, getValueAt(file, path.slice(0, start)), path.slice(start));
  };

/** Only the chart knows which values are text, so Helm itself reads 1.10 as 1.1. */
function resolveHelmLiteral(literal: Literal, remark: (message: string) => unknown): unknown {
  const value = toGoValue(literal);
  if (YAML_1_1_BOOLEAN.test(literal.text)) remark("reaches Helm as text; write true or false, or put it in quotes");
  if (typeof value === "number") {
    remark(
      "reaches Helm as a number, not as it is written; put it in quotes if it is text, or write the number plainly",
    );
  }
  return value;
}
