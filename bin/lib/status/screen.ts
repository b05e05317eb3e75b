import { formatList, formatTable } from "../cli/format";
import { countDaysUntil } from "../cluster/certificate";
import { describeEtcd } from "./etcd-quota";
import type { Finding } from "./finding";
import type { KubernetesResources } from "./made-by-kubernetes";
import type { NodeStatus } from "./node";
import type { ClusterStatus } from "./status";

/** Formats a status for the screen: the cluster, a line for each node, then the findings. */
export function formatStatus(status: ClusterStatus): string {
  const { cluster, api, turn, nextApply, etcd, certificates, nodes, madeByKubernetes, findings } = status;
  const answers = api.answers === null ? "unknown" : api.answers ? "answers" : "does not answer";
  const head = [
    [cluster, status.status === "attention" ? "needs attention" : status.status],
    [
      "API",
      `${api.host === null ? "" : `https://${api.host}:6443 `}${answers}${formatDaysLeft(api.certificateEnds, ", certificate ")}`,
    ],
    ["changing", turn === null ? "no node" : `${turn.node}${turn.failed ? ", which has failed" : ""}`],
    ["next apply", nextApply === null ? "unknown" : describePlan(nextApply)],
    ["etcd", etcd === null ? "unknown" : describeEtcd(etcd)],
    [
      "certificates",
      certificates.map(({ name, ends }) => `${name} ${formatDaysLeft(ends)}`).join(", ") || "none on this machine",
    ],
  ];
  const resourceRows = madeByKubernetes === null ? [] : toResourceRows(madeByKubernetes);
  const findingRows = toFindingRows(findings);
  return [
    formatTable(head),
    ...(nodes.length > 0 ? [formatTable([HEAD, ...nodes.map(toNodeRow)])] : []),
    ...(resourceRows.length > 0 ? [formatTable([["MADE BY KUBERNETES", "", "", "STATUS"], ...resourceRows])] : []),
    ...(findingRows.length > 0 ? [formatTable(findingRows)] : []),
  ].join("\n\n");
}

const HEAD = ["NODE", "HEALTH", "TALOS", "SCHEMATIC", "KUBERNETES", "ETCD", "CONFIG", "CERTIFICATE", "SERVER"];

const toNodeRow = (node: NodeStatus): string[] => [
  node.name,
  node.healthy === null ? "?" : node.healthy ? "ok" : "unhealthy",
  node.talos ?? "?",
  node.schematic?.slice(0, 8) ?? "?",
  node.kubernetes ?? "?",
  node.etcd ?? (node.machineType === "controlplane" ? "?" : "-"),
  node.configDiffers === null ? "?" : node.configDiffers.length === 0 ? "as the file" : "differs",
  formatDaysLeft(node.certificateEnds) || "?",
  node.server === null ? "?" : [node.server.status, node.server.flavor, node.server.zone].filter(Boolean).join(" "),
];

/** Number of rows for what Kubernetes has created; the JSON has everything. */
const MAX_ROWS = 20;

/** What a destroy deletes, then what it may keep. */
function toResourceRows({ loadBalancers, floatingIps, volumes, snapshots }: KubernetesResources): readonly string[][] {
  const rows = [
    ...loadBalancers.map(({ name, address, status }) => ["load balancer", name, address, status]),
    ...floatingIps.map(({ address }) => ["floating IP", "", address, ""]),
    ...volumes.map(({ name, sizeGiB, claim, status }) => ["volume", claim ?? name, `${sizeGiB} GiB`, status]),
    ...snapshots.map(({ name, sizeGiB, claim, status }) => ["snapshot", claim ?? name, `${sizeGiB} GiB`, status]),
  ];
  if (rows.length <= MAX_ROWS) return rows;
  return [...rows.slice(0, MAX_ROWS), [`and ${rows.length - MAX_ROWS} more, see --json`]];
}

/** One row for equal findings of several nodes. */
function toFindingRows(findings: readonly Finding[]): readonly string[][] {
  const distinct = new Map(findings.map((one) => [`${one.level} ${one.text}`, one]));
  return [...distinct.values()].map(({ level, text }) => {
    const equal = findings.filter((one) => one.level === level && one.text === text);
    return [level, `${formatList(equal.map(({ about }) => about))}: ${text}`];
  });
}

const describePlan = ({ add, change, destroy }: NonNullable<ClusterStatus["nextApply"]>): string =>
  add + change + destroy === 0 ? "no changes" : `${add} to add, ${change} to change, ${destroy} to destroy`;

/** Days until a certificate expires; empty if that is unknown. */
const formatDaysLeft = (end: string | null, before = ""): string =>
  end === null ? "" : `${before}${countDaysUntil(new Date(end))} days`;
