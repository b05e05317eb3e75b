/** Values of Cilium that contradict what the rest of the cluster file fixes. */
import { getValueAt, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { findLastSetter, getMergedValue, listDocumentsByNode } from "./patch-order";
import { getCiliumPort, KUBE_PRISM, usesKubePrism } from "./patch-values";
import type { Rule } from "./rule";

const NO_RANGE = "Cilium would wait for an IPv6 range of pods, which nodes never get here";

/** True if patches make the controller manager give nodes IPv6 ranges too. */
const hasIpv6Ranges = (config: ResolvedClusterConfig): boolean =>
  listDocumentsByNode(config, "controlplane").some((documents) =>
    [getMergedValue(documents, ["cluster", "controllerManager", "extraArgs", "cluster-cidr"])]
      .flat()
      .some((ranges) => typeof ranges === "string" && ranges.includes(":")),
  );

/** Refuses values with which no agent of Cilium becomes ready. */
export const ciliumValues: Rule = {
  id: "cilium-values",
  *check(config) {
    const { kind, cilium } = config.cni;
    if (kind !== "cilium" || !cilium.install) return;
    const getValue = (...path: KeyPath) => getValueAt(cilium.values, path);
    const refuse = (message: string, ...path: KeyPath) => ({ path: ["cni", "cilium", "values", ...path], message });
    if ((getValue("ipam", "mode") ?? "kubernetes") === "kubernetes" && !hasIpv6Ranges(config)) {
      if (getValue("ipv6", "enabled") === true)
        yield refuse(`${NO_RANGE}; remove it, or set another ipam.mode`, "ipv6", "enabled");
      if (getValue("k8s", "requireIPv6PodCIDR") === true)
        yield refuse(`${NO_RANGE}; remove it`, "k8s", "requireIPv6PodCIDR");
    }
    if (getValue("ipv4", "enabled") === false) {
      yield refuse("pods need IPv4, the family of kubernetes.podCidr and serviceCidr; remove it", "ipv4", "enabled");
    }
    for (const part of ["ciliumAgent", "cleanCiliumState"]) {
      const path = ["securityContext", "capabilities", part];
      if (![getValue(...path)].flat().includes("SYS_MODULE")) continue;
      yield refuse("Talos gives SYS_MODULE to no pod, so Cilium would not start; remove it from the list", ...path);
    }
    const port = ["machine", "features", "kubePrism", "port"];
    const isMoved = (documents: Parameters<typeof findLastSetter>[0]) => findLastSetter(documents, port) !== undefined;
    // Only the apply reads secret patches.
    const mayBeMoved = () => config.patches.secret.length > 0 || listDocumentsByNode(config).every(isMoved);
    if (usesKubePrism(config) && getCiliumPort(config) !== KUBE_PRISM && !mayBeMoved()) {
      yield refuse(
        `KubePrism listens on ${KUBE_PRISM}; remove it, or set ${port.join(".")} to the same port in patches.global`,
        "k8sServicePort",
      );
    }
  },
};
