import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import {
  readChangedNodes,
  makeUnhealthyFor,
  MARK,
  trackTouchedNodes,
  type RolloutChanges,
  runRollout,
  listUnavailableNodes,
} from "../../support/rollout";

let mockApply: string;
jest.mock("../../../runtime/supervisor", () => ({
  ...jest.requireActual<object>("../../../runtime/supervisor"),
  getApplyName: () => mockApply,
}));

const CHANGED = `${CONFIG}  sysctls: {}\n`;
/** Calls that change the cluster. */
const CHANGES = / (annotate|cordon|uncordon|drain|create|replace|delete|upgrade|reboot|apply-config (?!.*--dry-run))/;

/** A rollout that ends before its nth change as if the machine had lost its power, and then another apply. */
async function killAndResume(changes: RolloutChanges, nth: number) {
  const cluster = new FakeCluster();
  try {
    cluster.rendered = CHANGED;
    const together: (readonly string[])[] = [];
    trackTouchedNodes(cluster, (node) => {
      const others = listUnavailableNodes(cluster).filter((name) => name !== node.name);
      if (others.length > 0) together.push([node.name, ...others]);
      makeUnhealthyFor(cluster, node, 25);
    });
    let count = 0;
    cluster.operator.before = (call) => {
      if (CHANGES.test(call)) count += 1;
      if (count > nth) throw new Error("killed");
    };
    mockApply = "killed";
    const { failure } = await runRollout(cluster, changes);
    cluster.operator.before = () => undefined;
    mockApply = "the-next-one";
    const next = await runRollout(cluster, changes);
    const nodes = cluster.nodes.filter(({ name }) => changes.only?.includes(name));
    return {
      wasKilled: failure === "killed",
      end: {
        failure: next.failure,
        together,
        changed: readChangedNodes(cluster),
        nodes: nodes.map(({ config, release, installed, staged, unschedulable, annotations }) => ({
          config,
          version: release[0],
          installed,
          staged,
          unschedulable,
          cordoned: annotations["talos-openstack/cordoned"],
          mark: annotations["talos-openstack/applied"],
        })),
      },
    };
  } finally {
    cluster.operator.leave();
  }
}

test.each([
  ["a machine config", ["cp-0", "w-0"], "v1.13.9", {}],
  ["a Talos upgrade", ["w-0"], "v1.13.10", { desired: { version: "v1.13.10" } }],
])(
  "an apply killed at any point is finished by the next one, with one node down at a time: %s",
  async (_, only, version, more) => {
    const upToDate = { config: CHANGED, version, installed: undefined, staged: undefined, unschedulable: false };
    const node = { ...upToDate, cordoned: undefined, mark: MARK };
    let kills = 0;
    for (let run = { wasKilled: true }; run.wasKilled; kills++) {
      // A second worker would be the next one.
      const { end, wasKilled } = await killAndResume({ only: [...only, "w-1"], ...more }, kills);
      expect([kills, end]).toEqual([
        kills,
        { failure: undefined, together: [], changed: [], nodes: [...only, "w-1"].map(() => node) },
      ]);
      run = { wasKilled };
    }
    expect(kills).toBeGreaterThan(10);
  },
);
