import { valueAt } from "../../runtime/common/json";
import { isDeletion } from "../config/rules/patch-forms";
import { deletes, documentsByNode } from "../config/rules/patch-order";
import { manifestsIn } from "../config/rules/patch-results";
import { at } from "../config/rules/patches";
import { rule } from "../config/rules/rule";
import { inlineManifests } from "./manifests";

/** Keys of the cluster file that remove a shipped manifest, so that its name is free. */
const WAYS_OUT: Readonly<Record<string, string>> = {
  "kubelet-serving-cert-approver": "manifests.kubeletServingCertApprover: false",
  "metrics-server": "manifests.metricsServer: false",
  "cilium-install": "cni.cilium.install: false",
};

/** A patch cannot use the name of a shipped manifest, unless a patch deletes that. */
export const manifestNames = rule({
  id: "patch-manifest-name",
  needs: [
    "name",
    "domain",
    "talos",
    "kubernetes",
    "network",
    "controlPlane",
    "workers",
    "cni",
    "registries",
    "manifests",
    "cloudProvider",
    "patches",
  ],
  *check(config) {
    const shipped = inlineManifests(config).map((manifest) => valueAt(manifest, ["name"]));
    for (const documents of documentsByNode(config, "controlplane")) {
      if (documents.some((document) => document.isMain && deletes(document, LIST))) continue;
      const deleted = documents.flatMap(({ content }) => [valueAt(content, LIST)].flat().filter(isDeletion));
      for (const [{ value, document, path }] of manifestsIn(documents)) {
        if (!shipped.includes(value) || deleted.some((item) => valueAt(item, ["name"]) === value)) continue;
        const name = String(value);
        const advice = `use another name, or set ${WAYS_OUT[name] ?? ""}`;
        yield at(document, path, `"${name}" is the name of a manifest that this program ships; ${advice}`);
      }
    }
  },
});

const LIST = ["cluster", "inlineManifests"];
