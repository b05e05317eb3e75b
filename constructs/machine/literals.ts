/** Meaning of unquoted values in the parts of a file that are written for Talos or Helm. */
import { type KeyPath, valueAt } from "../../runtime/common/json";
import type { Finding } from "../config/reader/errors";
import { goValue, type Literal, type Meaning, OLD_BOOLEAN } from "../config/reader/literals";
import { isText } from "./talos-schema";

/** Meaning in a patch: Talos keeps 1.10 as it is where it expects text, and reads 0644 as octal elsewhere. */
export const inPatchFile: Meaning = (literal, document, path) => {
  if (OLD_BOOLEAN.test(literal.text)) return literal.value;
  const kind = valueAt(document, ["kind"]);
  return isText(typeof kind === "string" ? kind : "", path) ? literal.text : goValue(literal);
};

/** Lists of patches in a cluster file. */
const PATCH_LISTS = ["patches.*", "patches.nodes.*", "controlPlane.patches", "workers.*.patches"];

const isBelow = (place: string, path: KeyPath): boolean =>
  place.split(".").every((key, i) => typeof path[i] === "string" && (key === "*" || key === path[i]));

/** Meaning in a cluster file; `remark` gets the values for Helm that were probably meant otherwise. */
export const inClusterFile =
  (remark: (finding: Finding) => unknown): Meaning =>
  (literal, file, path) => {
    if (isBelow("cni.cilium.values", path)) return forHelm(literal, (message) => remark({ path, message }));
    const list = PATCH_LISTS.find((one) => isBelow(one, path) && typeof path[one.split(".").length] === "number");
    if (list === undefined) return undefined;
    // A patch is one document, or a list of documents.
    const start = path.findIndex((key, i) => i > list.split(".").length && typeof key === "string");
    return start === -1 ? undefined : inPatchFile(literal, valueAt(file, path.slice(0, start)), path.slice(start));
  };

/** Only the chart knows which values are text, so Helm itself reads 1.10 as 1.1. */
function forHelm(literal: Literal, remark: (message: string) => unknown): unknown {
  const value = goValue(literal);
  if (OLD_BOOLEAN.test(literal.text)) remark("reaches Helm as text; write true or false, or put it in quotes");
  if (typeof value === "number") {
    remark(
      "reaches Helm as a number, not as it is written; put it in quotes if it is text, or write the number plainly",
    );
  }
  return value;
}
