import type { ClusterFile } from "../../constructs/config/cluster";
import { REVIEW_POLICIES } from "../../constructs/review/policies";
import { reviewPlan } from "../../constructs/review/review";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { type OutsideChanges, buildPlan } from "../support/plan";
import { buildFile } from "../support/synth";

const volumes = [{ name: "data", sizeGiB: 10, keep: false }];
const BEFORE: Partial<ClusterFile> = {
  dns: { kind: "designate", wildcard: "apps" },
  workers: { db: buildPool({ volumes }) },
};
const SERVER = "openstack_compute_instance_v2.cluster_pools_";

type Edit = readonly [what: string, changes: Partial<ClusterFile>, besides: OutsideChanges, refused: readonly string[]];

/** What is refused, as `policy: about`. */
function listRefusals(
  changes: Partial<ClusterFile>,
  besides: OutsideChanges = {},
  before: Partial<ClusterFile> = BEFORE,
): string[] {
  const file = buildFile({ ...BEFORE, ...changes });
  const review = reviewPlan(buildPlan(buildFile(before), file, besides), file);
  expect(review.status).toBe(review.refused.length > 0 ? "attention" : "well");
  return review.refused.map(({ policy, about }) => `${policy}: ${about}`);
}

const buildControlPlane = (changes: object): Partial<ClusterFile> => ({
  controlPlane: { ...good.controlPlane, ...changes },
});
const allow = (words: NonNullable<NonNullable<ClusterFile["review"]>["allow"]>) => ({ review: { allow: words } });
const requestReplacement = (...nodes: string[]): OutsideChanges => ({
  replaced: Object.fromEntries(nodes.map((node) => [`${SERVER}${node}`, "replace_by_request"])),
});
const OPEN = { access: { ...good.access, talosApi: ["10.0.0.0/8", "192.0.2.0/24"] } };

const EDITS: readonly Edit[] = [
  ["no change", {}, {}, []],
  ["an added worker", { workers: { db: buildPool({ volumes, count: 3 }) } }, {}, []],
  ["-replace of a worker", {}, requestReplacement("db_0"), ["servers: demo-db-0"]],
  ["-replace of a worker that the file allows", allow({ servers: ["demo-db-0"] }), requestReplacement("db_0"), []],
  ["a worker that the file replaces", { workers: { db: buildPool({ volumes, replace: { all: 1 } }) } }, {}, []],
  [
    "a server that was shut off",
    {},
    { found: { [`${SERVER}db_0`]: { power_state: "shutoff" } } },
    ["servers: demo-db-0"],
  ],
  [
    "two control planes by -replace",
    {},
    requestReplacement("control-plane_0", "control-plane_1"),
    [0, 1]
      .flatMap((n) => [`servers: demo-control-plane-${n}`])
      .concat([0, 1].map((n) => `controlPlanes: demo-control-plane-${n}`)),
  ],
  [
    "a control plane by -replace, while another one is already deleted",
    allow({ servers: ["demo-control-plane-0"] }),
    { ...requestReplacement("control-plane_0"), gone: `${SERVER}control-plane_1` },
    ["controlPlanes: demo-control-plane-0"],
  ],
  ["all control planes, by replace in the file", buildControlPlane({ replace: { all: 1 } }), {}, []],
  [
    "two control planes removed, which needs -var protect=false",
    { ...buildControlPlane({ count: 1 }), protect: true },
    {},
    ["controlPlanes: demo-control-plane-1", "controlPlanes: demo-control-plane-2"],
  ],
  [
    "two control planes removed, with protect: false in the file",
    { ...buildControlPlane({ count: 1 }), protect: false },
    {},
    [],
  ],
  ["a pool removed with its volumes", { workers: {} }, {}, ["volumes: demo-db-0-data", "volumes: demo-db-1-data"]],
  ["a pool removed, with protect: false in the file", { workers: {}, protect: false }, {}, []],
  [
    "a data volume replaced by an empty one",
    { protect: false },
    { replaced: { "openstack_blockstorage_volume_v3.cluster_pools_db_1": "replace_because_cannot_update" } },
    ["volumes: demo-db-1-data"],
  ],
  ["the Talos API open to another network", OPEN, {}, ["apis: 192.0.2.0/24"]],
  [
    "the Talos API open to another network that the file allows",
    { ...OPEN, ...allow({ apis: ["192.0.2.0/24"] }) },
    {},
    [],
  ],
  [
    "an API narrowed to a part of its former network",
    { access: { ...good.access, talosApi: ["10.1.0.0/16"] } },
    {},
    [],
  ],
  [
    "a password in a patch",
    { patches: { global: [{ machine: { env: { https_proxy: "http://user:secret@proxy.example.org:3128" } } }] } },
    {},
    ["secrets: patches.global[0]"],
  ],
  ["a removed wildcard record", { dns: { kind: "designate" } }, {}, ["records: *.apps.demo.k8s.example.org"]],
];

test.each(EDITS)("the review policies give the expected refusals for: %s", (_what, changes, besides, expected) => {
  expect(listRefusals(changes, besides)).toEqual(expected);
});

test("the review of a full destroy has a refusal for each server", () => {
  const file = buildFile(BEFORE);
  const plan = buildPlan(file, undefined);
  const destroy = {
    ...plan,
    resource_changes: plan.resource_changes?.map((change) => ({ ...change, action_reason: "" })),
  };
  const { refused: output } = reviewPlan(destroy, { config: file.config });
  expect(output.filter(({ policy }) => policy === "servers").map(({ about }) => about)).toHaveLength(6);
});

test("the review refuses the removal of a record created by nsupdate", () => {
  const dns = { kind: "rfc2136", server: "192.0.2.53", keyFile: "keys/tsig.key" } as const;
  expect(listRefusals({ dns }, {}, { ...BEFORE, dns: { ...dns, wildcard: "apps" } })).toEqual([
    "records: *.apps.demo.k8s.example.org",
  ]);
});

test("the review refuses a plan made from a different cluster file, and no key can allow it", () => {
  const [file, other] = [buildFile(BEFORE), buildFile({ ...BEFORE, timeouts: { dns: 7 } })];
  const { refused: output } = reviewPlan(buildPlan(file, file), other);
  expect(output.map(({ policy, word }) => [policy, word])).toEqual([["file", null]]);
});

test("editing only review.allow does not require a new plan", () => {
  const [file, other] = [buildFile(BEFORE), buildFile({ ...BEFORE, ...allow({ servers: ["demo-db-0"] }) })];
  expect(reviewPlan(buildPlan(file, file), other).refused).toEqual([]);
});

test("the review refuses a secret by its location and never shows its value", () => {
  const file = buildFile(BEFORE);
  const token = "abcdef.0123456789abcdef";
  const plan = buildPlan(file, file, { found: { "null_resource.nodes_ready": { note: `token ${token}` } } });
  const review = reviewPlan(plan, file, { stack: { locals: { key: "-----BEGIN ED25519 PRIVATE KEY-----" } } });
  expect(review.refused.map(({ policy, about }) => `${policy}: ${about}`)).toEqual([
    "secrets: null_resource.nodes_ready",
    "secrets: locals",
  ]);
  expect(JSON.stringify(review)).not.toContain(token);
});

test("every review policy except file has a key in review.allow", () => {
  const words = Object.keys(buildFile().config.review.allow);
  expect(REVIEW_POLICIES.map(({ id }) => id)).toEqual([...words, "file"]);
});

test("a custom review policy refuses changes in the same way as the shipped ones", () => {
  const file = buildFile(BEFORE);
  const noMore = {
    id: "frozen",
    remedy: "wait until January",
    check: ({ servers }: { servers: readonly { name: string; fate: string }[] }) =>
      servers.filter(({ fate }) => fate === "new").map(({ name }) => ({ about: name, text: "is new" })),
  };
  const more = buildFile({ ...BEFORE, workers: { db: buildPool({ volumes, count: 3 }) } });
  const { refused: output } = reviewPlan(buildPlan(file, more), more, { policies: [...REVIEW_POLICIES, noMore] });
  expect(output).toEqual([
    { policy: "frozen", about: "demo-db-2", text: "is new", remedy: "wait until January", word: null },
  ]);
});
