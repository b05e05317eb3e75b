import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import { useRun } from "../lab/run";
import { findDuplicates, takeInventory } from "../support/inventory";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { listStateAddresses } from "./support/addresses";
import { adopt } from "./support/adopt";
import { apply, expectApply } from "./support/apply";
import { killApply, killApplyAfter, unlock } from "./support/kill";

/** What waits for machines. Nothing of OpenStack is made after it. */
const MACHINES = ["apply_haproxy_config", "talos_bootstrap"].map((name) => `-exclude=null_resource.${name}`);
const NODE_SERVER = /^openstack_compute_instance_v2\..*_pools_/;

describe("a first apply is killed, and the next one runs in another clone", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);

  const buildFile = (kind: "local" | "s3"): ClusterFile => ({
    ...run.file,
    controlPlane: { ...run.file.controlPlane, count: 1 },
    workers: { general: { ...run.file.workers.general, count: 1 } },
    ...(kind === "local" ? { state: { kind } } : {}),
  });

  const prepareNext = async (first: Checkout, name: string, file: ClusterFile): Promise<Checkout> => {
    const next = new Checkout(run.project, name);
    if (existsSync(join(first.talosconfigDir, "secrets.yaml"))) next.copySecretsFrom(first);
    await next.prepare(file);
    await unlock(run.project, next);
    return next;
  };

  /** Applies, and follows the advice of a plan that finds resources outside the state. Returns the output of the apply that succeeds. */
  const resume = async (next: Checkout, options: readonly string[] = []): Promise<string> => {
    const { project } = run;
    let ended = await apply(project, next, options);
    if (ended.code !== 0) {
      // OpenTofu wraps what it says.
      expect(ended.text.replace(/\s+/g, " ")).toContain("npm run adopt");
      expect(ended.text).not.toContain(": Creating...");
      await adopt(project, next);
      ended = await expectApply(project, next, options);
    }
    expect(findDuplicates(await takeInventory(project.cloud))).toEqual([]);
    return ended.text;
  };

  const expectCleanDestroy = async (next: Checkout) => {
    await next.tofu("destroy", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  };

  step(
    "a first apply killed after etcd has begun keeps its servers and etcd, though the state lacks them",
    async () => {
      const { project } = run;
      const listServerIds = async () => [...(await listServers(project.cloud)).values()].map(({ id }) => id).sort();
      const file = buildFile("s3");
      const first = new Checkout(project, "killed-etcd");
      await first.prepare(file);
      const { text } = await killApply(project, first, /: waiting for the Kubernetes API/, "all", [], 5000);
      expect(text).not.toContain("may not be in the stored state");
      const servers = await listServerIds();

      const next = await prepareNext(first, "next-etcd", file);
      // Whether OpenTofu had stored them is a matter of timing.
      const stored = [...listStateAddresses(project)].filter((address) => NODE_SERVER.test(address));
      if (stored.length > 0) await project.commands.run("tofu", ["state", "rm", ...stored], { cwd: next.stack });
      expect(await resume(next)).toContain("is already a member of etcd: nothing to bootstrap");
      expect(await listServerIds()).toEqual(servers);
      await next.expectNoDiff();
      await expectCleanDestroy(next);
    },
  );

  for (const [seconds, kind] of [
    [20, "local"],
    [35, "local"],
    [50, "local"],
    [35, "s3"],
  ] as const) {
    step(
      `a first apply killed after ${seconds}s, with ${kind} state, resumes in another clone without duplicates`,
      async () => {
        const file = buildFile(kind);
        const first = new Checkout(run.project, `killed-${kind}-${seconds}`);
        await first.prepare(file);
        expect(await killApplyAfter(run.project, first, seconds)).toMatchObject({ code: null });

        const next = await prepareNext(first, `next-${kind}-${seconds}`, file);
        // One of them goes on to a cluster whose nodes are Ready.
        await resume(next, kind === "s3" ? [] : MACHINES);
        await expectCleanDestroy(next);
      },
    );
  }
});
