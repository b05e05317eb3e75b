import type { Json } from "../../runtime/common/json";

/** Port of etcd's metrics without TLS. Its other ports ask for a client certificate, which would also open the data. */
export const ETCD_METRICS_PORT = 2381;
/** Port of kube-proxy's metrics. */
export const KUBE_PROXY_METRICS_PORT = 10249;

/**
 * Patch of control planes that lets other nodes read metrics, which Talos serves to the node itself only.
 *
 * Not on the node's own address alone: Talos checks the health of these components at localhost.
 * https://github.com/siderolabs/talos/blob/v1.13.9/internal/app/machined/pkg/controllers/k8s/control_plane_static_pod.go
 */
export const METRICS_FOR_NODES: Json = {
  cluster: {
    etcd: { extraArgs: { "listen-metrics-urls": `http://0.0.0.0:${ETCD_METRICS_PORT}` } },
    controllerManager: { extraArgs: { "bind-address": "0.0.0.0" } },
    scheduler: { extraArgs: { "bind-address": "0.0.0.0" } },
    // Without effect where Cilium replaces kube-proxy.
    proxy: { extraArgs: { "metrics-bind-address": `0.0.0.0:${KUBE_PROXY_METRICS_PORT}` } },
  },
};
