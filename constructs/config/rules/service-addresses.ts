/** Rules about addresses that Cilium gives to Services. */
import { getValueAt } from "../../../runtime/common/json";
import { isIpv4 } from "../ip";
import { checkFloatingIpPool } from "./load-balancer";
import type { Rule } from "./rule";

const PATH = ["cloudProvider", "loadBalancers"];

/** First minor version of Cilium with `cilium.io/v2` of its address pools: https://github.com/cilium/cilium/pull/39090 */
const OLDEST_CILIUM = 18;

/** Values that must not be off. */
const NEEDED = [["kubeProxyReplacement"], ["enableLBIPAM"], ["l2announcements", "enabled"]] as const;

const ciliumAnnounces: Rule = {
  id: "service-addresses-cilium",
  *check({ cloudProvider: { serviceAddresses }, cni: { kind, cilium } }) {
    if (serviceAddresses === undefined) return;
    if (kind !== "cilium") {
      yield {
        path: [...PATH, "kind"],
        message: `cilium needs Cilium as pod network; got cni.kind: ${kind}; use kind: octavia, or cni.kind: cilium in a new cluster`,
      };
      return;
    }
    const minor = Number(/^v?1\.(\d+)/.exec(cilium.version ?? "")?.[1] ?? OLDEST_CILIUM);
    if (minor < OLDEST_CILIUM) {
      yield {
        path: ["cni", "cilium", "version"],
        message: `must be 1.${OLDEST_CILIUM}.0 or newer for ${PATH.join(".")} of kind: cilium; got ${cilium.version ?? ""}`,
      };
    }
    for (const value of NEEDED) {
      if (String(getValueAt(cilium.values, value)) !== "false") continue;
      yield {
        path: ["cni", "cilium", "values", ...value],
        message: `must be true for ${PATH.join(".")} of kind: cilium; got false; remove it`,
      };
    }
  },
};

const clients: Rule = {
  id: "service-addresses-clients",
  *check({ cloudProvider: { serviceAddresses }, access: { ingress, rules } }) {
    if ((serviceAddresses?.names ?? []).length === 0 || ingress.filter(isIpv4).length + rules.length > 0) return;
    yield {
      path: PATH,
      message:
        "no network has access to Services; list the clients of ports 80 and 443 in access.ingress, 0.0.0.0/0 for everyone, and those of other ports in access.rules",
    };
  },
};

const floatingIps: Rule = {
  id: "service-addresses-pool",
  check: ({ cloudProvider, network }) =>
    checkFloatingIpPool(PATH, cloudProvider.serviceAddresses?.floatingIpPool, network),
};

/** Rules about addresses for Services. */
export const SERVICE_ADDRESS_RULES: readonly Rule[] = [ciliumAnnounces, clients, floatingIps];
