import type { ClusterFile } from "../../constructs/config/cluster";
import { buildRolePatches } from "../../constructs/machine/role-patches";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { listKeyPaths, getInlineManifests, parseObjects, collectPatches, getValuesAt } from "../support/machine";
import { resolveTestConfig } from "../support/synth";

const buildControlPlanePatches = (changes: Partial<ClusterFile> = {}) =>
  buildRolePatches(resolveTestConfig(changes), "controlplane");
const buildWorkerPatches = (changes: Partial<ClusterFile> = {}) =>
  buildRolePatches(resolveTestConfig(changes), "worker");

describe("patches of a worker", () => {
  test.each(["cilium", "flannel", "none"] as const)(
    "a worker's patches contain no control plane keys with CNI %s",
    (kind) => {
      const cluster = resolveTestConfig({
        cni: { kind },
        manifests: { extra: ["https://example.org/v1.0.0/a.yaml"] },
        workers: { general: buildPool() },
      });
      const [first] = cluster.workers;
      const keys = (first ? collectPatches(cluster, first) : []).flatMap((patch) => listKeyPaths(patch));
      expect(keys).toContain("machine.type");
      const foreign =
        /apiServer|adminKubeconfig|inlineManifests|extraManifests|proxy|\bcni\b|kubernetesTalosAPIAccess|etcd|scheduler|controllerManager|allowScheduling/;
      expect(keys.filter((key) => foreign.test(key))).toEqual([]);
    },
  );

  test("a worker gets the common patches and the worker patch", () => {
    expect(getValuesAt(buildWorkerPatches(), "machine.type")).toEqual(["worker"]);
    expect(getValuesAt(buildWorkerPatches(), "machine.sysctls")).toHaveLength(1);
  });
});

test.each(["controlplane", "worker"] as const)(
  "the patches of a %s contain the pod and service CIDRs of the cluster file",
  (machineType) => {
    const patches = buildRolePatches(
      resolveTestConfig({ kubernetes: { podCidr: "10.128.0.0/14", serviceCidr: "10.112.0.0/16" } }),
      machineType,
    );
    expect(getValuesAt(patches, "cluster.network")[0]).toEqual({
      podSubnets: ["10.128.0.0/14"],
      serviceSubnets: ["10.112.0.0/16"],
    });
  },
);

describe("the pod network", () => {
  test.each([
    ["cilium", ["none"], [true]],
    ["flannel", [], []],
    ["none", ["none"], []],
  ] as const)("cni.kind %s sets the CNI name %j and proxy.disabled %j on control planes", (kind, cni, disabled) => {
    const patches = buildControlPlanePatches({ cni: { kind } });
    expect(getValuesAt(patches, "cluster.network.cni.name")).toEqual(cni);
    expect(getValuesAt(patches, "cluster.proxy.disabled")).toEqual(disabled);
  });
});

describe("control planes", () => {
  test("control planes run ordinary pods only if schedulable is true", () => {
    const allowed = (schedulable: boolean) =>
      getValuesAt(
        buildControlPlanePatches({ controlPlane: { ...good.controlPlane, schedulable } }),
        "cluster.allowSchedulingOnControlPlanes",
      );
    expect([allowed(false), allowed(true)]).toEqual([[], [true]]);
  });

  test("control planes expose their metrics only with access.monitoring, and a patch overrides the URL", () => {
    const key = "cluster.etcd.extraArgs.listen-metrics-urls";
    const own = { cluster: { etcd: { extraArgs: { "listen-metrics-urls": "http://10.0.0.10:2381" } } } };
    const watched = { access: { ...good.access, monitoring: true }, patches: { controlPlane: [own] } };
    expect(buildControlPlanePatches().flatMap((patch) => listKeyPaths(patch))).not.toContain(
      "cluster.controllerManager.extraArgs",
    );
    expect(getValuesAt(buildControlPlanePatches(watched), key)).toEqual([
      "http://0.0.0.0:2381",
      "http://10.0.0.10:2381",
    ]);
    for (const component of ["controllerManager", "scheduler"]) {
      expect(getValuesAt(buildControlPlanePatches(watched), `cluster.${component}.extraArgs`)).toEqual([
        { "bind-address": "0.0.0.0" },
      ]);
    }
    expect(buildWorkerPatches({ access: watched.access })).toEqual(buildWorkerPatches());
  });

  test("the URLs in manifests.extra become the control planes' extraManifests", () => {
    const extra = ["https://example.org/v1.0.0/a.yaml"];
    expect(getValuesAt(buildControlPlanePatches({ manifests: { extra } }), "cluster.extraManifests")).toEqual([extra]);
    expect(getValuesAt(buildControlPlanePatches(), "cluster.extraManifests")).toEqual([]);
  });

  test("control planes have no inline manifests when all shipped ones are disabled", () => {
    const none = { kubeletServingCertApprover: false, metricsServer: false };
    expect(
      getValuesAt(buildControlPlanePatches({ manifests: none, cni: { kind: "none" } }), "cluster.inlineManifests"),
    ).toEqual([]);
  });
});

describe("inline manifests", () => {
  const buildDesired = (changes: Partial<ClusterFile>) => [
    ...getInlineManifests(buildControlPlanePatches(changes)).keys(),
  ];

  test.each([
    [{}, ["kubelet-serving-cert-approver", "metrics-server", "cilium-install"]],
    [{ cni: { kind: "flannel" } }, ["kubelet-serving-cert-approver", "metrics-server"]],
    [{ cni: { cilium: { install: false } } }, ["kubelet-serving-cert-approver", "metrics-server"]],
    [{ manifests: { metricsServer: false } }, ["kubelet-serving-cert-approver", "cilium-install"]],
    [{ manifests: { kubeletServingCertApprover: false } }, ["metrics-server", "cilium-install"]],
  ] as const)("the inline manifests for %j are %j", (changes, names) => {
    expect(buildDesired(changes)).toEqual(names);
  });

  test("inline manifests have unique names, since Talos refuses duplicates", () => {
    const all = getValuesAt(buildControlPlanePatches(), "cluster.inlineManifests").flat() as { name: string }[];
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  });

  test("inline manifests contain no comments, to keep user data small", () => {
    for (const [name, contents] of getInlineManifests(buildControlPlanePatches())) {
      expect([name, contents.match(/^\s*#.*/gm)]).toEqual([name, null]);
    }
  });

  // Before 1.13 Talos makes a Job that has vanished anew, and refuses one that has changed.
  test("cilium-install is the only inline manifest that contains a Job", () => {
    const withJobs = [...getInlineManifests(buildControlPlanePatches())].filter(([, text]) =>
      parseObjects(text).some(({ kind }) => kind === "Job"),
    );
    expect(withJobs.map(([name]) => name)).toEqual(["cilium-install"]);
  });
});

describe("patches of the file", () => {
  const global = { machine: { time: { disabled: true } } };
  const own = { machine: { env: { ROLE: "own" } } };

  test("patches from the cluster file come last, the global ones before the role's", () => {
    expect(buildControlPlanePatches({ patches: { global: [global], controlPlane: [own] } }).slice(-2)).toEqual([
      global,
      own,
    ]);
    expect(buildWorkerPatches({ patches: { global: [global], worker: [own] } }).slice(-2)).toEqual([global, own]);
  });

  test("patches for one role are not applied to the other role", () => {
    expect(buildWorkerPatches({ patches: { controlPlane: [own] } })).toEqual(buildWorkerPatches());
    expect(buildControlPlanePatches({ patches: { worker: [own] } })).toEqual(buildControlPlanePatches());
  });

  test("a patch with several documents is split into separate patches, in order", () => {
    expect(buildWorkerPatches({ patches: { global: [[global, own]] } }).slice(-2)).toEqual([global, own]);
  });
});
