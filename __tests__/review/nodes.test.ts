import type { ClusterFile } from "../../constructs/config/cluster";
import { reviewPlan } from "../../constructs/review/review";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { type OutsideChanges, buildPlan } from "../support/plan";
import { buildFile } from "../support/synth";

const TALOS = { talos: { version: "v1.13.9" } };
const BEFORE: Partial<ClusterFile> = { ...TALOS, workers: { general: buildPool() } };

/** An edit that workers take at once. */
const PATCHED = { patches: { worker: [{ machine: { sysctls: { "vm.max_map_count": "262144" } } }] } };
const WORKERS_PATCHED = [0, 1].map(
  (n) => `3 demo-general-${n}: gets its machine config, changed patches, labels or similar settings`,
);

/** What happens to nodes, as `step node: what, why`, when the cluster was applied as `before` and the file is changed. */
function reviewNodes(
  changes: Partial<ClusterFile>,
  outside: OutsideChanges = {},
  before: typeof BEFORE | null = BEFORE,
) {
  const after = buildFile({ ...BEFORE, ...changes });
  const { nodes } = reviewPlan(buildPlan(before === null ? undefined : buildFile(before), after, outside), after);
  return nodes.flatMap(({ step, node, what, why }) =>
    step === null ? [] : [`${step} ${node ?? "all"}: ${what}, ${why}`],
  );
}

test("the review of an unchanged cluster file lists every node as unchanged", () => {
  const file = buildFile(BEFORE);
  const { nodes } = reviewPlan(buildPlan(file, file), file);
  expect(nodes.map(({ node, what }) => `${node ?? ""} ${what}`)).toEqual([
    ...[0, 1, 2].map((n) => `demo-control-plane-${n} no change`),
    ...[0, 1].map((n) => `demo-general-${n} no change`),
  ]);
});

test("the review of a first apply lists every node as new and shows no upgrade", () => {
  expect(reviewNodes({ kubernetes: { version: "v1.36.3" } }, {}, null)).toEqual([
    ...[0, 1, 2].map((n) => `1 demo-control-plane-${n}: new server, new in the file`),
    ...[0, 1].map((n) => `1 demo-general-${n}: new server, new in the file`),
  ]);
});

test("the review shows an added node as new and changes no other node", () => {
  expect(reviewNodes({ workers: { general: buildPool({ count: 3 }) } })).toEqual([
    "1 demo-general-2: new server, new in the file",
  ]);
});

test("the review shows that a removed node leaves the cluster before its server is deleted", () => {
  expect(reviewNodes({ workers: { general: buildPool({ count: 1, without: ["demo-general-0"] }) } })).toEqual([
    "1 demo-general-0: leaves the cluster, then its server is deleted, removed from the file",
  ]);
});

test("the review gives a changed number in replace as the reason for a new server", () => {
  expect(reviewNodes({ workers: { general: buildPool({ replace: { "demo-general-1": 2 } }) } })).toEqual([
    "1 demo-general-1: leaves the cluster, and returns with a new server, replace in the file: none -> 2",
  ]);
});

test.each([
  ["replace_by_request", "requested with -replace"],
  ["replace_because_tainted", "an earlier apply did not finish it"],
])("the review explains a replacement that the cluster file did not request: %s", (reason, why) => {
  expect(reviewNodes({}, { replaced: { "openstack_compute_instance_v2.cluster_pools_general_0": reason } })).toEqual([
    `1 demo-general-0: leaves the cluster, and returns with a new server, ${why}`,
  ]);
});

test("the review shows that a server deleted outside OpenTofu is created again", () => {
  expect(reviewNodes({}, { gone: "openstack_compute_instance_v2.cluster_pools_general_0" })).toEqual([
    "1 demo-general-0: new server, its server no longer exists in OpenStack",
  ]);
});

test("the review shows a new machine config reaching control planes before workers", () => {
  expect(reviewNodes({ patches: { global: [{ machine: { env: { A: "b" } } }] } })).toEqual([
    ...[0, 1, 2].map(
      (n) =>
        `2 demo-control-plane-${n}: gets its machine config, changed patches, labels or similar settings, which needs a reboot`,
    ),
    ...[0, 1].map(
      (n) =>
        `3 demo-general-${n}: gets its machine config, changed patches, labels or similar settings, which needs a reboot`,
    ),
  ]);
});

test("the review shows no reboot for a change that nodes apply live", () => {
  expect(reviewNodes(PATCHED)).toEqual(WORKERS_PATCHED);
});

test("the review shows a reboot to unmount a volume whose filesystem key is removed", () => {
  const volume = { name: "data", sizeGiB: 1 };
  const before = { ...TALOS, workers: { general: buildPool({ volumes: [{ ...volume, filesystem: "xfs" }] }) } };
  expect(reviewNodes({ workers: { general: buildPool({ volumes: [volume] }) } }, {}, before)).toEqual(
    [0, 1].map((n) => `3 demo-general-${n}: gets its machine config, unmounts data, which needs a reboot`),
  );
});

test("the review shows a Talos upgrade first and the Kubernetes upgrade last", () => {
  const upgraded = { talos: { version: "v1.13.10" }, kubernetes: { version: "v1.36.4" } };
  const rows = reviewNodes(upgraded);
  expect(rows[0]).toMatch(/^2 demo-control-plane-0: upgraded, with a reboot, Talos v1\.13\.9 -> v1\.13\.10/);
  expect(rows.at(-1)).toBe("4 all: Kubernetes upgraded, as it is -> v1.36.4");
});

test("the review shows no Kubernetes upgrade when the version is unchanged", () => {
  const kubernetes = { version: "v1.36.4" };
  expect(reviewNodes({ kubernetes, ...PATCHED }, {}, { ...BEFORE, kubernetes })).toEqual(WORKERS_PATCHED);
});

test("after an unfinished rollout, the review shows every node as updated if necessary", () => {
  const why = "an earlier apply did not finish it";
  const outside = { replaced: { "null_resource.rollout": "replace_because_tainted" } };
  const others = [0, 1, 2].map((n) => `2 demo-control-plane-${n}: updated if necessary, ${why}`);
  expect(reviewNodes({}, outside)).toEqual([
    ...others,
    ...[0, 1].map((n) => `3 demo-general-${n}: updated if necessary, ${why}`),
  ]);
  expect(reviewNodes(PATCHED, outside)).toEqual([...others, ...WORKERS_PATCHED]);
  const kubernetes = { version: "v1.36.4" };
  expect(reviewNodes({ kubernetes }, outside, { ...BEFORE, kubernetes }).at(-1)).toBe(
    `4 all: Kubernetes upgraded if necessary, ${why}`,
  );
});

// Older releases had a resource for each node, and one for Kubernetes.
test("for a cluster from an earlier release, the review shows every node as updated if necessary", () => {
  const kubernetes = { version: "v1.36.4" };
  const rows = reviewNodes({ kubernetes }, { gone: "null_resource.rollout" }, { ...BEFORE, kubernetes });
  const why = "no rollout has checked it yet";
  expect(rows[0]).toBe(`2 demo-control-plane-0: updated if necessary, ${why}`);
  expect(rows.at(-1)).toBe(`4 all: Kubernetes upgraded if necessary, ${why}`);
  expect(rows).toHaveLength(6);
});

describe("in your own stack, with a path-based rollout address and no outputs", () => {
  const composed = (changes: Partial<ClusterFile>) => {
    const after = buildFile({ ...BEFORE, ...changes });
    const plan = { ...buildPlan(buildFile(BEFORE), after), output_changes: {} };
    const named = JSON.stringify(plan).replaceAll(
      "null_resource.rollout",
      "null_resource.region_green_rollout_0A1B2C3D",
    );
    const { nodes } = reviewPlan(JSON.parse(named), { config: after.config });
    return nodes.flatMap(({ node, what, why }) => (what === "no change" ? [] : [`${node ?? "all"}: ${what}, ${why}`]));
  };

  test("in a composed stack, the review shows which nodes get a new machine config", () => {
    expect(composed(PATCHED)).toEqual([0, 1].map((n) => `demo-general-${n}: gets its machine config, changed inputs`));
  });

  test("in a composed stack, the review shows Talos and Kubernetes upgrades", () => {
    const rows = composed({ talos: { version: "v1.13.10" }, kubernetes: { version: "v1.36.4" } });
    expect(rows[0]).toBe("demo-control-plane-0: upgraded, with a reboot, another version or schematic of Talos");
    expect(rows.at(-1)).toBe("all: Kubernetes upgraded, as it is -> v1.36.4");
  });
});

test("the review ignores the nodes of a cluster with a different name", () => {
  const other = buildFile({ ...BEFORE, name: "other" });
  expect(reviewPlan(buildPlan(other, other), { config: buildFile({ ...good }).config }).nodes).toEqual([]);
});

describe("an upgrade to another minor", () => {
  const notes = (versions: Partial<ClusterFile>, before: Partial<ClusterFile> = {}) => {
    const after = buildFile({ ...before, ...versions });
    return reviewPlan(buildPlan(buildFile(before), after), after).notes.map((note) => note.split(":")[0]);
  };

  test("the review has notes for a minor upgrade of Talos or Kubernetes, also from the default versions", () => {
    const versions = { talos: { version: "v1.14.1" }, kubernetes: { version: "v1.37.3" } };
    expect([...new Set(notes(versions))]).toEqual(["Talos 1.14", "Kubernetes 1.37"]);
    expect([...new Set(notes({ talos: versions.talos }, TALOS))]).toEqual(["Talos 1.14"]);
  });

  test("the review has no upgrade notes for a patch release or a new cluster", () => {
    expect(notes({ talos: { version: "v1.14.2" } }, { talos: { version: "v1.14.1" } })).toEqual([]);
    const after = buildFile({ talos: { version: "v1.14.1" } });
    expect(reviewPlan(buildPlan(undefined, after), after).notes).toEqual([]);
  });
});

test("the review lists manifest changes last, with versions, and shows that removed ones stay", () => {
  const crds = (version: string) => ({ extra: [`https://example.org/${version}/crds.yaml`] });
  const before = { ...BEFORE, manifests: crds("v1.4.0") };
  expect(reviewNodes({ manifests: { ...crds("v1.4.1"), metricsServer: false } }, {}, before).slice(-2)).toEqual([
    "4 all: example.org/*/crds.yaml changed, v1.4.0 -> v1.4.1",
    "4 all: metrics-server stays as it is, no longer in the file: yours to manage",
  ]);
  expect(reviewNodes({ manifests: crds("v1.4.0") }).at(-1)).toBe("4 all: example.org/*/crds.yaml installed, v1.4.0");
});
