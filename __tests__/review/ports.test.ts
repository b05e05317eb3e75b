import type { ClusterFile } from "../../constructs/config/cluster";
import { reviewMarkdown } from "../../constructs/review/markdown";
import { reviewPlan } from "../../constructs/review/review";
import { good } from "../config/good";
import { buildPool } from "../support/clusters";
import { type OutsideChanges, buildPlan } from "../support/plan";
import { buildFile } from "../support/synth";

const GROUP = "5f0c1bd5-7a0e-4a33-9d4c-0f6a0b1c2d3e";
const buildControlPlane = (settings: object): Partial<ClusterFile> => ({
  controlPlane: { ...good.controlPlane, count: 3, ...settings },
});

function reviewChange(
  before: Partial<ClusterFile> | undefined,
  after: Partial<ClusterFile>,
  besides: OutsideChanges = {},
) {
  const file = buildFile(after);
  const found = { type: "openstack_networking_secgroup_v2", values: { id: GROUP, name: "storage" } };
  const plan = buildPlan(before && buildFile(before), file, besides);
  return reviewPlan({ ...plan, prior_state: { values: { root_module: { resources: [found] } } } }, file);
}
const reviewPorts = (...files: Parameters<typeof reviewChange>) =>
  reviewChange(...files).ports.map(({ port, what }) => `${port} ${what}`);

test("the review names an existing security group at each port that gains or loses it", () => {
  const gets = "gets security group storage, whose rules are not in this plan";
  const [without, with_] = [buildControlPlane({}), buildControlPlane({ securityGroups: [GROUP] })];
  const nodes = [0, 1, 2].map((index) => `demo-control-plane-${index}`);
  expect(reviewPorts(without, with_)).toEqual(nodes.map((node) => `${node} ${gets}`));
  expect(reviewPorts(with_, without)).toEqual(nodes.map((node) => `${node} loses security group storage`));
  expect(reviewPorts(with_, with_)).toEqual([]);
  expect(reviewMarkdown(reviewChange(without, with_))).toContain(`| demo-control-plane-0 to 2 | ${gets} |`);
});

test("the review names an existing security group on a new port that has no ID yet", () => {
  expect(reviewPorts(undefined, buildControlPlane({ securityGroups: [GROUP] }))).toHaveLength(3);
  expect(reviewPorts(undefined, buildControlPlane({}))).toEqual([]);
});

describe("when a new group of the cluster makes a port's group IDs unknown", () => {
  const access = { ...good.access, rules: [{ to: "workers", protocol: 4 }] } as const;
  const workers = (securityGroups: readonly string[]) => ({ general: buildPool({ count: 1, securityGroups }) });

  test.each([GROUP, "storage"])(
    "the review shows that a port gains the group %s while another group's ID is unknown",
    (group) => {
      expect(reviewPorts({ workers: workers([]) }, { access, workers: workers([group]) })).toEqual([
        "demo-general-0 gets security group storage, whose rules are not in this plan",
      ]);
    },
  );

  test("the review shows no change of a port's existing groups while a new group's ID is unknown", () => {
    const before = { workers: workers([GROUP]) };
    expect(reviewPorts(before, { ...before, access }, { gone: "security-groups_workers" })).toEqual([]);
  });
});

test("the review names a group added by two resources once, and not at all if the port has it", () => {
  const added = { port_id: "a", security_group_ids: [GROUP] };
  const port = { id: "a", name: "demo-general-0", all_security_group_ids: ["nodes"], security_group_ids: ["nodes"] };
  const change = (type: string, before: object | null, after: object) => ({
    address: `${type}.a`,
    mode: "managed",
    type: `openstack_networking_${type}_v2`,
    change: { actions: [before === null ? "create" : "update"], before, after },
  });
  const changes = (before: object, after: object) =>
    reviewPlan(
      {
        format_version: "1.2",
        configuration: {},
        resource_changes: [change("port", before, after), change("port_secgroup_associate", null, added)],
      },
      { config: buildFile({}).config },
    ).ports;
  expect(changes(port, { ...port, security_group_ids: ["nodes", GROUP] })).toHaveLength(1);
  const had = { ...port, all_security_group_ids: ["nodes", GROUP] };
  expect(changes(had, had)).toEqual([]);
});

test("the review lists the address pairs that a node gains and loses", () => {
  const [before, after] = [
    buildControlPlane({ addressPairs: ["10.9.0.1/32"] }),
    buildControlPlane({ addressPairs: ["0.0.0.0/0"] }),
  ];
  expect(reviewPorts(before, after).slice(0, 2)).toEqual([
    "demo-control-plane-0 may use the address 0.0.0.0/0, and counts as it in rules for its groups",
    expect.stringMatching(/^demo-control-plane-0 may no longer use the address 10\.9\.0\.1/) as string,
  ]);
});

test("the review lists no lost groups or addresses for ports that are deleted with their node", () => {
  const settings = { securityGroups: [GROUP], addressPairs: ["10.9.0.1/32"] };
  expect(reviewPorts(buildControlPlane(settings), buildControlPlane({ ...settings, count: 1 }))).toEqual([]);
});
