import { getValueAt } from "../../runtime/common/json";
import { isDeletion } from "../config/rules/patch-forms";
import { deletes, listDocumentsByNode } from "../config/rules/patch-order";
import { listInlineManifests } from "../config/rules/patch-results";
import { createViolation } from "../config/rules/patches";
import type { Rule } from "../config/rules/rule";
import { buildInlineManifests } from "./manifests";

/** Keys of the cluster file that remove a shipped manifest, so that its name is free. */
const OPT_OUT_KEYS: Readonly<Record<string, string>> = {
  "kubelet-serving-cert-approver": "manifests.kubeletServingCertApprover: false",
  "metrics-server": "manifests.metricsServer: false",
  "cilium-install": "cni.cilium.install: false",
};

/** A patch cannot use the name of a shipped manifest, unless a patch deletes that. */
export const manifestNames: Rule = {
  id: "patch-manifest-name",
  *check(config) {
    const shipped = buildInlineManifests(config).map((manifest) => getValueAt(manifest, ["name"]));
    for (const documents of listDocumentsByNode(config, "controlplane")) {
      if (documents.some((document) => document.isMain && deletes(document, LIST))) continue;
      const deleted = documents.flatMap(({ content }) => [getValueAt(content, LIST)].flat().filter(isDeletion));
      for (const [{ value, document, path }] of listInlineManifests(documents)) {
        if (!shipped.includes(value) || deleted.some((item) => getValueAt(item, ["name"]) === value)) continue;
        const name = String(value);
        const advice = `use another name, or set ${OPT_OUT_KEYS[name] ?? ""}`;
        yield createViolation(document, path, `"${name}" is the name of a manifest that this program ships; ${advice}`);
      }
    }
  },
};

const LIST = ["cluster", "inlineManifests"];
