import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import { CLUSTER } from "../lab/cluster";
import { useRun } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { runExample } from "./support/example";
import { expectOwnNodes, type Neighbour, registerIsolationChecks } from "./support/isolation";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

/** Begins with the name of the other one, so that nothing can go by how a name begins. */
const SECOND = `${CLUSTER}-two`;
const EXAMPLE = "two-clusters";
const listNodeNames = (name: string, workers: number) => [
  `${name}-control-plane-0`,
  ...Array.from({ length: workers }, (_, i) => `${name}-general-${i}`),
];

describe("two clusters share one project", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  const neighbour = (name: string, workers: number): Neighbour => ({
    name,
    checkout: new Checkout(run.project, "first", name),
    nodes: listNodeNames(name, workers),
  });

  describe("two clusters from two cluster files", () => {
    const both = () => [neighbour(CLUSTER, 0), neighbour(SECOND, 1)] as const;

    step("two concurrent applies bring up two clusters in one project", async () => {
      const alone: ClusterFile = { ...run.file, controlPlane: { ...run.file.controlPlane, count: 1 }, workers: {} };
      const other: ClusterFile = {
        ...alone,
        name: SECOND,
        workers: { general: { ...run.file.workers.general, count: 1 } },
        state: { kind: "local", path: join("states", `${SECOND}.tfstate`) },
      };
      const [first, second] = both();
      await first.checkout.prepare(alone);
      await second.checkout.prepare(other);
      const applied = await Promise.all(both().map(({ checkout }) => expectApply(run.project, checkout)));
      rows.push(["two cluster files, applied at the same time", "Ready", Math.max(...applied.map((a) => a.seconds))]);
    });

    step("each of two clusters sees only its own nodes, and its plan shows no changes", async () => {
      for (const one of both()) {
        await expectOwnNodes(one);
        await one.checkout.expectNoDiff();
      }
    });

    registerIsolationChecks(scenario, () => run.project, both);

    step("destroying a cluster does not affect another one whose name starts with the same prefix", async () => {
      const [first, second] = both();
      const names = async () => Object.values(await takeInventory(run.project.cloud)).flat();
      const before = await names();
      await first.checkout.tofu("destroy", "-input=false", "-auto-approve");
      const left = await names();
      const ofSecond = (all: readonly string[]) => all.filter((name) => name.includes(SECOND));
      expect(ofSecond(left)).toEqual(ofSecond(before));
      expect(left.filter((name) => name.includes(`${CLUSTER}-control-plane`))).toEqual([]);
      await expectOwnNodes(second);
      await second.checkout.expectNoDiff();
    });

    step("nothing is left after the second cluster is destroyed too", async () => {
      const [, second] = both();
      await second.checkout.tofu("destroy", "-input=false", "-auto-approve");
      expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    });
  });

  describe("two clusters in one stack: examples/two-clusters.ts", () => {
    const both = () => [neighbour("blue", 1), neighbour("green", 2)] as const;
    const stack = () => new Checkout(run.project, "first", EXAMPLE);

    step("one apply brings up both clusters of examples/two-clusters.ts", async () => {
      const { domain, image, network, loadBalancer, dns, access, controlPlane, cni, patches, timeouts } = run.file;
      const common = {
        domain,
        talos: run.file.talos,
        kubernetes: run.file.kubernetes,
        image,
        network,
        loadBalancer,
        dns,
        access,
        cni,
        patches,
        timeouts,
        controlPlane: { ...controlPlane, count: 1 },
      };
      await runExample(run.project, stack(), EXAMPLE, common);
      await stack().tofu("init", "-input=false");
      const { seconds } = await expectApply(run.project, stack());
      rows.push(["`examples/two-clusters.ts`", "Ready", seconds]);
    });

    step("each of two clusters in one stack sees only its own nodes, and the plan shows no changes", async () => {
      for (const one of both()) await expectOwnNodes(one);
      await stack().expectNoDiff();
    });

    registerIsolationChecks(scenario, () => run.project, both);

    check("the stack's outputs list the node addresses of each cluster", async () => {
      const outputs = JSON.parse(await stack().tofu("output", "-json")) as Record<string, { value: unknown }>;
      for (const { name, nodes } of both()) {
        expect(outputs[`${name}-nodes`]?.value).toEqual(await neutron.getNodeAddresses(run.project.cloud, nodes));
      }
    });

    step("a destroy leaves nothing behind", async () => {
      await stack().tofu("destroy", "-input=false", "-auto-approve");
      expect(await takeInventory(run.project.cloud)).toEqual(run.before);
    });
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report(
      "neighbours",
      run.file,
      "Two clusters in one project of OpenStack, each with a network of its own that has the same addresses; one control plane each, and up to two workers.",
      { head: ["clusters", "nodes", "apply, in seconds"], rows },
    );
  });
});
