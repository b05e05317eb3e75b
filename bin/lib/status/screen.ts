import { columns } from "../cli/format";
import { some } from "../cli/format";
import { daysUntil } from "../cluster/certificate";
import { etcdInWords } from "./etcd-quota";
import type { Finding } from "./finding";
import type { MadeByKubernetes } from "./made-by-kubernetes";
import type { NodeStatus } from "./node";
import type { ClusterStatus } from "./status";

/** Formats a status for the screen: the cluster, a line for each node, then the findings. */
export function screen(status: ClusterStatus): string {
  const { cluster, api, turn, nextApply, etcd, certificates, nodes, madeByKubernetes, findings } = status;
  const answers = api.answers === null ? "unknown" : api.answers ? "answers" : "does not answer";
  const head = [
    [cluster, status.status === "well" ? "well" : status.status === "unknown" ? "unknown" : "needs attention"],
    [
      "API",
      `${api.host === null ? "" : `https://${api.host}:6443 `}${answers}${until(api.certificateEnds, ", certificate ")}`,
    ],
    ["changing", turn === null ? "no node" : `${turn.node}${turn.failed ? ", which has failed" : ""}`],
    ["next apply", nextApply === null ? "unknown" : planned(nextApply)],
    ["etcd", etcd === null ? "unknown" : etcdInWords(etcd)],
    [
      "certificates",
      certificates.map(({ name, ends }) => `${name} ${until(ends)}`).join(", ") || "none on this machine",
    ],
  ];
  const made = madeByKubernetes === null ? [] : madeRows(madeByKubernetes);
  const told = grouped(findings).map(([{ level, text }, about]) => [level, `${some(about)}: ${text}`]);
  return [
    columns(head),
    ...(nodes.length > 0 ? [columns([HEAD, ...nodes.map(row)])] : []),
    ...(made.length > 0 ? [columns([["MADE BY KUBERNETES", "", "", "STATUS"], ...made])] : []),
    ...(told.length > 0 ? [columns(told)] : []),
  ].join("\n\n");
}

const HEAD = ["NODE", "HEALTH", "TALOS", "SCHEMATIC", "KUBERNETES", "ETCD", "CONFIG", "CERTIFICATE", "SERVER"];

const row = (node: NodeStatus): string[] => [
  node.name,
  node.healthy === null ? "?" : node.healthy ? "ok" : "unhealthy",
  node.talos ?? "?",
  node.schematic?.slice(0, 8) ?? "?",
  node.kubernetes ?? "?",
  node.etcd ?? (node.machineType === "controlplane" ? "?" : "-"),
  node.configDiffers === null ? "?" : node.configDiffers.length === 0 ? "as the file" : "differs",
  until(node.certificateEnds) || "?",
  node.server === null ? "?" : [node.server.status, node.server.flavor, node.server.zone].filter(Boolean).join(" "),
];

/** Number of rows for what Kubernetes has created; the JSON has everything. */
const MOST = 20;

/** What a destroy deletes, then what it may keep. */
function madeRows({ loadBalancers, floatingIps, volumes, snapshots }: MadeByKubernetes): readonly string[][] {
  const rows = [
    ...loadBalancers.map(({ name, address, status }) => ["load balancer", name, address, status]),
    ...floatingIps.map(({ address }) => ["floating IP", "", address, ""]),
    ...volumes.map(({ name, sizeGiB, claim, status }) => ["volume", claim ?? name, `${sizeGiB} GiB`, status]),
    ...snapshots.map(({ name, sizeGiB, claim, status }) => ["snapshot", claim ?? name, `${sizeGiB} GiB`, status]),
  ];
  if (rows.length <= MOST) return rows;
  return [...rows.slice(0, MOST), [`and ${rows.length - MOST} more, see --json`]];
}

/** Groups equal findings of several nodes. */
function grouped(findings: readonly Finding[]): readonly (readonly [Finding, readonly string[]])[] {
  const groups = new Map<string, [Finding, string[]]>();
  for (const finding of findings) {
    const key = `${finding.level} ${finding.text}`;
    const [, about] = groups.get(key) ?? [finding, []];
    groups.set(key, [finding, [...about, finding.about]]);
  }
  return [...groups.values()];
}

const planned = ({ add, change, destroy }: NonNullable<ClusterStatus["nextApply"]>): string =>
  add + change + destroy === 0 ? "no changes" : `${add} to add, ${change} to change, ${destroy} to destroy`;

/** Days until a certificate expires; empty if that is unknown. */
const until = (end: string | null, before = ""): string =>
  end === null ? "" : `${before}${daysUntil(new Date(end))} days`;
