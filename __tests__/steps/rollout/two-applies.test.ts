import { AsyncLocalStorage } from "node:async_hooks";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { clock } from "../../../runtime/wait";
import { rollOut } from "../../../steps/rollout/rollout";
import { CONFIG, FakeCluster } from "../../support/fake-cluster";
import { makeUnhealthyFor, trackTouchedNodes, buildRolloutInput, listUnavailableNodes } from "../../support/rollout";

/** The apply that a step belongs to. */
const mockApply = new AsyncLocalStorage<string>();
jest.mock("../../../runtime/supervisor", () => ({
  getApplyName: () => mockApply.getStore(),
  requireOpentofu: () => Promise.resolve(),
}));
jest.mock("../../../runtime/files", () => ({
  ...jest.requireActual<object>("../../../runtime/files"),
  ensureWorkDir: () => {
    const work = join("talos", mockApply.getStore() ?? "");
    mkdirSync(work, { recursive: true });
    return work;
  },
}));

/** Numbers from 0 to 1 that are the same for the same seed. */
function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

test.each([1, 2, 3, 4, 5])(
  "two concurrent applies without a state lock never exceed the limit of unavailable nodes: seed %i",
  async (seed) => {
    const cluster = new FakeCluster();
    try {
      const next = createRandom(seed);
      const atOnce = 1 + (seed % 2);
      // The first control planes are where two applies meet, unless there is nothing for them.
      const only = cluster.nodes.flatMap(({ name, machineType }) =>
        seed > 2 && machineType !== "worker" ? [] : [name],
      );
      cluster.rendered = `${CONFIG}  sysctls: {}\n`;
      cluster.dryRun = "Applied configuration with a reboot\n";
      // Pods take a while to leave; the node is healthy meanwhile, and the other apply may go on.
      cluster.operator.before = (call) => clock.sleep(next() * (call.includes(" drain ") ? 60 : 0.5));
      const tooMany: (readonly string[])[] = [];
      trackTouchedNodes(cluster, (node) => {
        makeUnhealthyFor(cluster, node, 15 + next() * 30);
        const alike = listUnavailableNodes(cluster).filter(
          (name) => cluster.node(name).machineType === node.machineType,
        );
        if (alike.length > (node.machineType === "worker" ? atOnce : 1)) tooMany.push(alike);
      });
      const apply = (name: string, after: number) =>
        mockApply.run(name, async () => {
          await clock.sleep(after);
          await rollOut(buildRolloutInput(cluster, { only, allowReboots: true, maxUnavailable: { w: atOnce } }));
        });
      await cluster.operator.run(async () => {
        await Promise.allSettled([apply("one", 0), apply("another", next() * 60)]);
      });
      expect(tooMany).toEqual([]);
    } finally {
      cluster.operator.leave();
    }
  },
);
