import type { ResolvedClusterConfig, ResolvedFile } from "../../../constructs/config/cluster";
import type { ResolvedPool } from "../../../constructs/config/nodes";

/** Summary of a cluster file, one line for each main setting. */
export function formatSummary({ config, settings: { state } }: ResolvedFile): string {
  const { talos, kubernetes, cni, access } = config;
  const rows: readonly (readonly [what: string, value: string])[] = [
    ["cluster", config.name],
    ["API", `https://${config.dns.hasName ? config.fqdn : "<address of the load balancer>"}:6443`],
    ["versions", `Talos ${talos.version}, Kubernetes ${kubernetes.version}, CNI ${cni.kind}`],
    ...[config.controlPlane, ...config.workers].map((pool) => [pool.name, describePool(pool)] as const),
    ["load balancer", config.loadBalancer.summary],
    ["network", describeNetwork(config)],
    ["DNS", describeDns(config)],
    ["open", `Kubernetes API to ${formatCidrs(access.kubernetesApi)}`],
    ["", `Talos API to ${formatCidrs(access.talosApi)}`],
    ...("sshUser" in config.loadBalancer
      ? [["", `SSH of the load balancer to ${formatCidrs(access.ssh)}`] as const]
      : []),
    ...((config.loadBalancer.ingress ?? config.cloudProvider.serviceAddresses) === undefined
      ? []
      : [["", `ports 80 and 443 to ${formatCidrs(access.ingress)}`] as const]),
    ["state", state.kind === "local" ? state.path : `s3://${state.bucket}/${state.key}`],
  ];
  const width = Math.max(...rows.map(([what]) => what.length));
  return rows.map(([what, value]) => `  ${what.padEnd(width)}  ${value}`).join("\n");
}

const formatCidrs = (cidrs: readonly string[]): string => (cidrs.length === 0 ? "no network" : cidrs.join(", "));

const joinParts = (...parts: readonly (string | undefined)[]): string =>
  parts.filter((part) => part !== undefined).join(", ");

function describePool({ nodes, flavor, rootVolume }: ResolvedPool): string {
  const zones = [...new Set(nodes.flatMap(({ zone }) => zone ?? []))];
  return joinParts(
    `${nodes.length} x ${flavor}`,
    rootVolume === undefined ? undefined : `root volume of ${rootVolume.sizeGiB} GiB`,
    zones.length === 0 ? undefined : `in ${zones.join(" ")}`,
  );
}

/** The nodes' network, in parts that are separated by commas. */
export function describeNetwork({ network }: ResolvedClusterConfig): string {
  if (network.kind === "create")
    return joinParts(
      `created, ${network.cidr}`,
      network.router === undefined ? undefined : `existing router ${network.router}`,
      `external network ${network.externalNetwork}`,
    );
  return joinParts(
    "existing",
    network.kind === "name" ? network.name : network.id,
    network.subnet === undefined ? undefined : `subnet ${network.subnet}`,
    network.cidr,
  );
}

function describeDns({ dns, fqdn }: ResolvedClusterConfig): string {
  return joinParts(
    dns.summary,
    dns.hasName ? fqdn : undefined,
    dns.wildcardDomain === undefined ? undefined : `*.${dns.wildcardDomain}`,
    ...dns.names,
  );
}
