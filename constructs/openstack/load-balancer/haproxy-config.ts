import { INGRESS_LIMITS } from "../../config/sections/load-balancer";
import type { Backend, Backends } from "../../contracts";
import { DEFAULT_LIMITS, type IngressLimits } from "./ingress";
import { isIngress, listRoutes } from "./routes";

const GLOBAL = `global
  log /dev/log local0
  user haproxy
  group haproxy
  stats socket /run/haproxy/admin.sock mode 660 level admin

defaults
  log global
  mode tcp
  option tcplog
  option dontlognull
  retries 3
  option redispatch 1
  timeout connect 5s
  timeout client 1h
  timeout server 1h
  timeout tunnel 24h
  timeout check 5s
`;

/**
 * The HAProxy configuration for the Kubernetes API, the Talos API and, if wanted, ingress.
 *
 * After a reload, HAProxy treats every server as up until its checks have failed; a connection to a server that is down
 * is retried at another one. TLS is passed through unchanged. An API server answers /readyz from anonymous clients with
 * 401 up to Talos 1.13, and with 200 from 1.14 on; both mean that it serves. Timeouts of the APIs are long, because
 * watches, logs and exec can be idle for long; those of ingress are short, since unknown clients connect. The log has the
 * address of each client.
 * https://docs.haproxy.org/2.6/configuration.html
 */
export const renderHaproxyConfig = (backends: Backends<Backend>, limits = DEFAULT_LIMITS, ipv6 = false): string =>
  renderConfiguration(backends, limits, ipv6, "all");

/**
 * Configuration without this program's default limits: a plan shows it, and a change of it is pushed.
 *
 * So a new default limit in a release does not change running load balancers by itself, but with their next change.
 */
export const renderHaproxyRoutes = (backends: Backends<Backend>, limits = DEFAULT_LIMITS, ipv6 = false): string =>
  renderConfiguration(backends, limits, ipv6, "asked for");

function renderConfiguration(
  backends: Backends<Backend>,
  limits: IngressLimits,
  ipv6: boolean,
  which: "all" | "asked for",
): string {
  const sections = listRoutes(backends).flatMap((route) => {
    const { name, port, nodes, to } = route;
    const limitLines = buildLimitLines(name, limits, which);
    // HAProxy itself sends it in health checks too.
    const proxy = isIngress(route) && limits.sendProxy ? " send-proxy-v2" : "";
    return [
      `frontend ${name}`,
      `  bind :${port}`,
      // A socket for both families would put mapped IPv4 addresses into the log and the PROXY protocol.
      ...(ipv6 ? [`  bind :::${port} v6only`] : []),
      ...limitLines.frontend,
      `  default_backend ${name}`,
      "",
      `backend ${name}`,
      ...(name === "kubernetes-api" ? API_CHECKS : TCP_CHECKS),
      ...limitLines.backend,
      ...nodes.map((node) => `  server ${node.name} ${node.address}:${to}${proxy}`),
      "",
    ];
  });
  return [GLOBAL, ...sections].join("\n");
}

const API_CHECKS = [
  "  balance leastconn",
  "  option httpchk",
  "  http-check send meth GET uri /readyz ver HTTP/1.1 hdr Host kubernetes",
  "  http-check expect status 200,401",
  "  default-server inter 3s fall 3 rise 2 check check-ssl verify none on-marked-down shutdown-sessions",
];
const TCP_CHECKS = ["  balance roundrobin", "  option tcp-check", "  default-server inter 5s fall 3 rise 2 check"];

/** Lines of a frontend and of its backend. */
interface Lines {
  readonly frontend: readonly string[];
  readonly backend: readonly string[];
}

const NONE: Lines = { frontend: [], backend: [] };

/**
 * A connection needs 3 kB of memory while it is idle, and 33 kB while it is busy, so both APIs together stay below 350
 * MB. No cluster has more clients than this, since its nodes reach the API without the load balancer.
 */
const API_CONNECTIONS: Readonly<Record<string, number>> = { "kubernetes-api": 8000, "talos-api": 2000 };

/** Limits of a frontend and its backend, by name: all, or only those that the file sets. */
function buildLimitLines(name: string, limits: IngressLimits, which: "all" | "asked for"): Lines {
  const connections = API_CONNECTIONS[name];
  if (connections !== undefined) return which === "all" ? buildApiLimits(name, connections) : NONE;
  const { maxConnections, idleSeconds } = limits;
  const hasTimeout = which === "all" || idleSeconds !== INGRESS_LIMITS.idleSeconds;
  return {
    frontend: [
      ...(which === "all" || maxConnections !== INGRESS_LIMITS.maxConnections ? [`  maxconn ${maxConnections}`] : []),
      ...(hasTimeout ? [`  timeout client ${idleSeconds}s`] : []),
    ],
    backend: hasTimeout ? [`  timeout server ${idleSeconds}s`, `  timeout tunnel ${idleSeconds}s`] : [],
  };
}

/** Closes the sessions of a control plane that is down immediately, so that clients connect to another one. */
const buildApiLimits = (name: string, connections: number): Lines => ({
  frontend: [`  maxconn ${connections}`],
  backend: name === "talos-api" ? ["  default-server on-marked-down shutdown-sessions"] : [],
});
