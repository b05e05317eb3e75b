import { isIP } from "node:net";
import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";

/** What pods look for outside the cluster; empty texts are not checked. */
export interface Targets {
  readonly name: string;
  readonly host: string;
  readonly port: string;
}

/**
 * Targets from the options, by default the name of the API and the server that nodes fetch images from.
 *
 * @param outside - a name, or none
 * @param egress - HOST:PORT, or none
 */
export function resolveTargets(
  config: ResolvedClusterConfig,
  outside?: string,
  egress = resolveImageServer(config),
): Targets {
  const [host = "", port = ""] = egress === "none" ? [] : egress.split(":");
  const name = outside ?? (config.dns.hasName ? config.fqdn : host);
  return { name: name === "none" || isIP(name) > 0 ? "" : name, host, port };
}

/** The proxy or mirror that nodes fetch the kubelet's image through, or its registry. */
function resolveImageServer({ kubernetes, registries, talos }: ResolvedClusterConfig): string {
  const [registry = ""] = (kubernetes.images.kubelet ?? "ghcr.io/siderolabs/kubelet").split("/");
  const findMirrors = (name: string) => registries.find(({ host }) => host === name)?.mirrors;
  const [mirror = `https://${registry}`] = findMirrors(registry) ?? findMirrors("*") ?? [];
  const { hostname, port, protocol } = new URL(talos.proxy?.https ?? talos.proxy?.http ?? mirror);
  return `${hostname}:${port || (protocol === "http:" ? "80" : "443")}`;
}
