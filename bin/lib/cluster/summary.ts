import type { ResolvedClusterConfig, ResolvedFile } from "../../../constructs/config/cluster";
import type { ResolvedPool } from "../../../constructs/config/nodes";
import { describeOpenPorts } from "./open-ports";

/** Summary of a cluster file, one line for each main setting. */
export function formatSummary({ config, settings: { state } }: ResolvedFile): string {
  const { talos, kubernetes, cni } = config;
  const rows: readonly (readonly [what: string, value: string])[] = [
    ["cluster", config.name],
    ["API", `https://${config.dns.hasName ? config.fqdn : "<address of the load balancer>"}:6443`],
    ["versions", `Talos ${talos.version}, Kubernetes ${kubernetes.version}, CNI ${cni.kind}`],
    ...[config.controlPlane, ...config.workers].map((pool) => [pool.name, describePool(pool)] as const),
    ["load balancer", config.loadBalancer.summary],
    ["network", describeNetwork(config)],
    ["DNS", describeDns(config)],
    ...describeCloudProvider(config).map((line, i) => [i === 0 ? "cloudProvider" : "", line] as const),
    ...describeOpenPorts(config).map((line, i) => [i === 0 ? "open" : "", line] as const),
    ["state", state.kind === "local" ? state.path : `s3://${state.bucket}/${state.key}`],
  ];
  const width = Math.max(...rows.map(([what]) => what.length));
  return rows.map(([what, value]) => `  ${what.padEnd(width)}  ${value}`).join("\n");
}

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

function describeCloudProvider({ cloudProvider }: ResolvedClusterConfig): readonly string[] {
  const { volumes, loadBalancers, serviceAddresses } = cloudProvider;
  const credential = "with an application credential in the cluster";
  return [
    volumes && `volumes of Cinder CSI, ${credential}`,
    loadBalancers && `load balancers of Octavia (${loadBalancers.provider}), ${credential}`,
    serviceAddresses && `addresses for Services, announced by Cilium: ${serviceAddresses.names.length}`,
  ].filter((line) => line !== undefined);
}

function describeDns({ dns, fqdn }: ResolvedClusterConfig): string {
  return joinParts(
    dns.summary,
    dns.hasName ? fqdn : undefined,
    dns.wildcardDomain === undefined ? undefined : `*.${dns.wildcardDomain}`,
    ...dns.names,
  );
}
