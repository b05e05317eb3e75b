import type { Applied } from "./apply";
import type { Table } from "./report";

/** What a first apply waits for, one after the other; each ends with the last line that says so. One that took no second has no line. */
const WAITS: readonly (readonly [until: string, whose: string, line: RegExp])[] = [
  ["the plan", "OpenTofu", /^Plan: /],
  [
    "network, image, ports, machine configs and servers are made",
    "OpenStack",
    /^openstack_compute_instance_v2\..*_pools_.*: Creation complete/,
  ],
  [
    "the name resolves, the load balancer is configured, the state is stored",
    "this program",
    /^null_resource\..*(a_records|apply_haproxy_config).*: Creation complete|: OpenTofu to store the state: done after /,
  ],
  [
    "every control plane boots and answers",
    "boot",
    /: (the Talos API of .* through .*|.* to say whether it is a member of etcd): done after /,
  ],
  ["etcd and the API server start on the first control plane", "Kubernetes", /: the Kubernetes API on .*: done after /],
  ["the workers register", "Kubernetes", /: the workers to register: done after /],
  [
    "the other control planes join etcd and become voters",
    "etcd",
    /: etcd to be healthy on every control plane: done after /,
  ],
  ["their API servers start", "Kubernetes", /: the API server on every control plane: done after /],
  ["every node is Ready", "pod network", /: every node to be Ready: done after /],
  ["Cilium's installer ends", "pod network", /: Cilium to be installed: done after /],
  ["the pod network's agent is ready on every node", "pod network", /: the pod network: done after /],
  [
    "CoreDNS, the approver and metrics-server are ready",
    "Kubernetes",
    /: (coredns|kubelet-serving-cert-approver|metrics-server): done after /,
  ],
  ["the remaining steps end", "this program", /: Creation complete after /],
];

/** An apply, cut into what everything waited for. */
export function buildTimeline({ lines }: Pick<Applied, "lines">, start: number): Table {
  const secondsAt = (line: RegExp): number => {
    const last = lines.filter(({ text }) => line.test(text)).at(-1);
    return last === undefined ? 0 : Math.round((last.at - start) / 1000);
  };
  let from = 0;
  const rows = WAITS.flatMap(([until, whose, line]) => {
    const end = secondsAt(line);
    if (end <= from) return [];
    const row = [from, end - from, until, whose];
    from = end;
    return [row];
  });
  return { head: ["From second", "Seconds", "Until", "Whose time"], rows };
}
