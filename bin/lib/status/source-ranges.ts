import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { isWithin } from "../../../constructs/config/ip";
import type { KubernetesObject } from "../../../runtime/cluster/kubernetes";
import type { Result } from "../../../runtime/result";
import { formatList } from "../cli/format";
import { listAllowedNetworks } from "../cluster/admitted";
import { createFindings, type Finding } from "./finding";

/** Fields of a Service that say who may use it. */
export interface RangedService extends KubernetesObject {
  readonly spec?: {
    readonly type?: string;
    readonly loadBalancerClass?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly ports?: readonly { readonly protocol?: string; readonly nodePort?: number }[];
  };
}

/** Older form of the field, which counts if that is empty. */
const RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";

/** True if load balancers ignore `loadBalancerSourceRanges`: for OVN, the controller enforces them only in security groups of its own. */
export const ignoresSourceRanges = ({ cloudProvider }: ResolvedClusterConfig): boolean =>
  cloudProvider.loadBalancers?.provider === "ovn";

/**
 * Services that are open to more networks than they name.
 *
 * @param services - undefined if they were not asked for
 */
export function checkSourceRanges(
  config: ResolvedClusterConfig,
  services: Result<readonly RangedService[]> | undefined,
): readonly Finding[] {
  if (services === undefined || !ignoresSourceRanges(config)) return [];
  if (!services.ok) {
    const text = `Services may rely on loadBalancerSourceRanges, and cannot be listed: ${services.reason}`;
    return createFindings(config.name, [["unknown", text]]);
  }
  // The nodes' network reaches node ports with every provider.
  const inside = config.cloudProvider.loadBalancers?.sources ?? [];
  return services.value.flatMap(({ metadata: { name, namespace = "", annotations }, spec = {} }) => {
    const { type, loadBalancerClass, loadBalancerSourceRanges: field = [], ports = [{}] } = spec;
    const ranges = (field.length > 0 ? field : (annotations?.[RANGES] ?? "").split(","))
      .map((one) => one.trim())
      .filter(Boolean);
    if (type !== "LoadBalancer" || loadBalancerClass !== undefined || ranges.length === 0) return [];
    const admitted = ports.flatMap(({ protocol, nodePort }) =>
      listAllowedNetworks(config, nodePort, protocol === "UDP" ? "udp" : "tcp"),
    );
    const others = [...new Set(admitted)].filter(
      (cidr) => ![...ranges, ...inside].some((range) => contains(range, cidr)),
    );
    const text = `the Service ${namespace}/${name} is open to ${formatList(others)}, since the provider ovn ignores its loadBalancerSourceRanges: narrow access.nodePorts, or remove the ranges and check the callers in its pods`;
    return others.length === 0 ? [] : createFindings(config.name, [["attention", text]]);
  });
}

/** Kubernetes accepts ranges that are no networks here, such as those with leading zeros. */
function contains(range: string, cidr: string): boolean {
  try {
    return isWithin(cidr, range);
  } catch {
    return false;
  }
}
