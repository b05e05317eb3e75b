import { buildTimeline } from "../e2e/full/support/timeline";

/** The output of an apply: the time in seconds, and the line that was printed. */
const LINES: readonly (readonly [number, string])[] = [
  [4, "Plan: 81 to add, 0 to change, 0 to destroy."],
  [5, "openstack_networking_network_v2.cluster_network_48CBFB31: Creating..."],
  [30, "openstack_compute_instance_v2.cluster_pools_control-plane_0_1E0F0425: Creation complete after 18s [id=1]"],
  [31, "null_resource.a_records: Creation complete after 1s [id=1]"],
  [60, "null_resource.apply_haproxy_config: Creation complete after 30s [id=1]"],
  [66, "null_resource.talos_bootstrap (local-exec): the Talos API of cp-0 through e2e.example: done after 6s"],
  [66, "null_resource.talos_bootstrap (local-exec): cp-0 to say whether it is a member of etcd: done after 0s"],
  [90, "null_resource.talos_bootstrap (local-exec): the Kubernetes API on https://203.0.113.7:6443: done after 24s"],
  [91, "null_resource.nodes_ready (local-exec): the workers to register: done after 0s"],
  [200, "null_resource.nodes_ready (local-exec): etcd to be healthy on every control plane: done after 109s"],
  [220, "null_resource.nodes_ready (local-exec): the API server on every control plane: done after 20s"],
  [220, "null_resource.nodes_ready (local-exec): every node to be Ready: done after 0s"],
  [230, "null_resource.nodes_ready: Creation complete after 139s [id=1]"],
];

const toTimedLines = (lines: typeof LINES) => ({ lines: lines.map(([at, text]) => ({ at: at * 1000 + 7000, text })) });

test("the timeline splits an apply into consecutive phases and names what each one waited for", () => {
  const { rows } = buildTimeline(toTimedLines(LINES), 7000);
  expect(rows.map(([from, seconds, , component]) => [from, seconds, component])).toEqual([
    [0, 4, "OpenTofu"],
    [4, 26, "OpenStack"],
    [30, 30, "this program"],
    [60, 6, "boot"],
    [66, 24, "Kubernetes"],
    [90, 1, "Kubernetes"],
    [91, 109, "etcd"],
    [200, 20, "Kubernetes"],
    [220, 10, "this program"],
  ]);
});
