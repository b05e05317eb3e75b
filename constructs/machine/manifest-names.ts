import { deletes, documentsByNode } from "../config/rules/patch-order";
import { at, type PatchDocument } from "../config/rules/patches";
import { rule, type Violation } from "../config/rules/rule";
import { valueAt } from "../config/reader/key-path";
import { inlineManifests } from "./manifests";

/** Keys of the cluster file that remove a shipped manifest, so that its name is free. */
const WAYS_OUT: Readonly<Record<string, string>> = {
  "kubelet-serving-cert-approver": "manifests.kubeletServingCertApprover: false",
  "metrics-server": "manifests.metricsServer: false",
  "cilium-install": "cni.cilium.install: false",
};

/** Talos refuses a config with two inline manifests of the same name. */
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
  check(config) {
    const shipped = inlineManifests(config).map((manifest) => String(valueAt(manifest, ["name"])));
    const found = [
      ...documentsByNode(config, "controlplane").flatMap((documents) => [...duplicates(documents, shipped)]),
      ...documentsByNode(config, "worker").flatMap((documents) => [...duplicates(documents, [])]),
    ];
    // Nodes share their patches.
    const placeOf = ({ inPatch, path }: Violation) => JSON.stringify([inPatch?.patch.source, inPatch?.document, path]);
    return new Map(found.map((violation) => [placeOf(violation), violation])).values();
  },
});

const LIST = ["cluster", "inlineManifests"];

/** Manifests in a node's documents with the name of an earlier one that no patch has deleted. */
function* duplicates(documents: readonly PatchDocument[], shipped: readonly string[]): Iterable<Violation> {
  const taken = new Map(
    shipped.map((name) => [
      name,
      `a manifest that this program ships; use another name, or set ${WAYS_OUT[name] ?? ""}`,
    ]),
  );
  for (const document of documents) {
    if (deletes(document, LIST)) taken.clear();
    const list = valueAt(document.content, LIST);
    const named = (Array.isArray(list) ? list : []).flatMap((manifest, i) => {
      const name = valueAt(manifest, ["name"]);
      return typeof name === "string" ? [{ name, i, isDeleted: valueAt(manifest, ["$patch"]) !== undefined }] : [];
    });
    // Talos deletes before it merges the rest of a patch.
    for (const { name } of named.filter(({ isDeleted }) => isDeleted)) taken.delete(name);
    for (const { name, i } of named.filter(({ isDeleted }) => !isDeleted)) {
      const other = taken.get(name);
      if (other === undefined) taken.set(name, "another manifest of the same nodes; rename one of them");
      else yield at(document, [...LIST, i, "name"], `"${name}" is the name of ${other}`);
    }
  }
}
