import type { Json } from "../../runtime/common/json";
import type { ResolvedClusterConfig } from "../config/cluster";
import { formatFqdn } from "../config/names";

/** Sections that describe the environment of the nodes. */
export type SystemSections = Pick<
  ResolvedClusterConfig,
  "name" | "domain" | "talos" | "kubernetes" | "network" | "registries"
>;

/**
 * Patches for time servers, registries, the proxy and similar settings; none for settings that the file does not have.
 */
export function buildSystemPatches(config: SystemSections): readonly Json[] {
  const { timeServers, discovery, trustedCAs, proxy } = config.talos;
  return [
    ...(timeServers.length > 0 ? [{ machine: { time: { servers: [...timeServers] } } }] : []),
    ...(discovery ? [] : [{ cluster: { discovery: { enabled: false } } }]),
    ...(trustedCAs.length > 0 ? [buildTrustedRoots(trustedCAs)] : []),
    ...(proxy === undefined ? [] : [{ machine: { env: buildProxyVariables(config, proxy) } }]),
    ...config.registries.filter(({ mirrors }) => mirrors.length > 0).map(buildMirrorConfig),
  ];
}

const buildTrustedRoots = (texts: readonly string[]): Json => ({
  apiVersion: "v1alpha1",
  kind: "TrustedRootsConfig",
  name: "cluster-file",
  certificates: bundleCertificates(texts),
});

/** Certificates of several PEM files as one text. */
export const bundleCertificates = (texts: readonly string[]): string =>
  texts.map((text) => `${text.trim()}\n`).join("");

/** Variables of the proxy, with exceptions for nodes, pods, services and the metadata service. */
export function buildProxyVariables(
  { kubernetes, network, ...names }: SystemSections,
  { http, https, without }: NonNullable<SystemSections["talos"]["proxy"]>,
): Readonly<Record<string, string>> {
  const own = [
    "localhost",
    "127.0.0.0/8",
    "169.254.169.254",
    ".svc",
    ".cluster.local",
    formatFqdn(names),
    kubernetes.podCidr,
    kubernetes.serviceCidr,
    ...(network.cidr === undefined ? [] : [network.cidr]),
  ];
  const secure = https ?? http;
  return {
    ...(http === undefined ? {} : { http_proxy: http }),
    ...(secure === undefined ? {} : { https_proxy: secure }),
    no_proxy: [...own, ...without].join(","),
  };
}

/** Talos appends /v2 to the URL of a mirror, unless `overridePath` is set. */
const buildMirrorConfig = ({ host, mirrors, fallback }: SystemSections["registries"][number]): Json => ({
  apiVersion: "v1alpha1",
  kind: "RegistryMirrorConfig",
  name: host,
  endpoints: mirrors.map((url) => ({ url, ...(/\/v2(\/|$)/.test(url) ? { overridePath: true } : {}) })),
  ...(fallback ? {} : { skipFallback: true }),
});
