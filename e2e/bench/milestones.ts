import { strict as assert } from "node:assert";
import type { Line } from "../full/support/apply";

/** What both contenders pass on the way to a cluster. */
export const MILESTONES = [
  "the servers exist",
  "the bootstrap step starts",
  "the API server writes to etcd",
  "every node has registered",
  "Helm has created Cilium's DaemonSet",
  "every node is Ready",
  "the apply ends",
] as const;

export type Milestone = (typeof MILESTONES)[number];

/** Seconds from the start of an apply until each milestone. */
export type Timing = Readonly<Record<Milestone, number>>;

/** An apply that has succeeded, and its cluster. */
interface FirstApply {
  /** In milliseconds since the epoch, like the times of the lines. */
  readonly start: number;
  readonly seconds: number;
  readonly lines: readonly Line[];
  readonly nodeCount: number;
  readonly kubectl: (args: readonly string[]) => Promise<string>;
}

const CREATED = "{.items[*].metadata.creationTimestamp}";
const READY = `{range .items[*].status.conditions[?(@.type=="Ready")]}{.status}={.lastTransitionTime} {end}`;

/** Times within the cluster come from its objects. The log cannot tell them, since an apply may be waiting for something else. */
export async function readMilestones({ start, seconds, lines, nodeCount, kubectl }: FirstApply): Promise<Timing> {
  const toSeconds = (time: number) => Math.round((time - start) / 1000);
  const readLog = (pattern: RegExp) => {
    const line = lines.filter(({ text }) => pattern.test(text)).at(-1);
    assert(line !== undefined, `the apply has printed no line like ${String(pattern)}`);
    return toSeconds(line.at);
  };
  const readLatest = async (args: readonly string[], count: number, path = CREATED, pattern = /\S+/g) => {
    const text = await kubectl(["get", ...args, "-o", `jsonpath=${path}`]);
    const times = text.match(pattern) ?? [];
    assert.equal(times.length, count, `${args.join(" ")}: ${times.length} of ${count} times in "${text}"`);
    return toSeconds(Math.max(...times.map((time) => Date.parse(time))));
  };
  const readCreation = (kind: string, name: string) =>
    readLatest([kind, "--all-namespaces", `--field-selector=metadata.name=${name}`], 1);
  return {
    "the servers exist": readLog(/^openstack_compute_instance_v2\..*: Creation complete/),
    "the bootstrap step starts": readLog(/^null_resource\.talos_bootstrap: Creating/),
    "the API server writes to etcd": await readCreation("namespaces", "kube-system"),
    "every node has registered": await readLatest(["nodes"], nodeCount),
    "Helm has created Cilium's DaemonSet": await readCreation("daemonsets", "cilium"),
    "every node is Ready": await readLatest(["nodes"], nodeCount, READY, /(?<=True=)\S+/g),
    "the apply ends": seconds,
  };
}
