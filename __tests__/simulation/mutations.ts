import type { Mutation } from "./steps";

const VOLUMES_BY_PREFIX = {
  file: "steps/openstack/made-by-kubernetes.ts",
  from: "] === cluster",
  to: "]?.startsWith(cluster)",
};

const MEMBER_BY_PREFIX = {
  file: "steps/cluster/etcd.ts",
  from: "peerUrls.includes(`https://${address}:2380`)",
  to: "peerUrls.some((url) => url.startsWith(`https://${address}`))",
};

/** Small faults that the simulation has to find, by commit and name. */
export const MUTATIONS: Readonly<Record<string, Readonly<Record<string, readonly Mutation[]>>>> = {
  c3bdb107: {
    "volumes-by-prefix": [VOLUMES_BY_PREFIX],
    "member-by-prefix": [MEMBER_BY_PREFIX],
    "no-second-look": [{ file: "steps/leave.ts", from: /meantime\.\s+await this\.#waitUntilFree\(\);/, to: "" }],
    "no-lock-for-two": [
      { file: "steps/cluster/lock.ts", from: "controlPlanes.length === 1", to: "controlPlanes.length <= 2" },
    ],
    "no-check-after-drain": [
      { file: "steps/rollout/node.ts", from: /(drainSeconds\);\s+)await lock\.check\(node\);/, to: "$1" },
      { file: "steps/rollout/upgrade.ts", from: /(taken the lock\.\s+)await lock\.check\(node\);/, to: "$1" },
    ],
  },
  HEAD: {
    "no-boot-check": [{ file: "runtime/cluster/boot.ts", from: 'stage === "running"', to: "true" }],
    "no-heartbeat-check": [{ file: "runtime/cluster/health.ts", from: "waiting.at(-1)", to: "undefined" }],
    "no-drain": [
      { file: "runtime/cluster/drain.ts", from: "if (await listOrFail(", to: "if (false && await listOrFail(" },
    ],
    "volumes-by-prefix": [{ ...VOLUMES_BY_PREFIX, file: "runtime/openstack/made-by-kubernetes.ts" }],
    "member-by-prefix": [{ ...MEMBER_BY_PREFIX, file: "runtime/cluster/etcd.ts" }],
  },
};
