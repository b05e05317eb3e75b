import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { Checkout } from "../lab/checkout";
import { useRun } from "../lab/run";
import { findDuplicates, takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { adopt } from "./support/adopt";
import { apply, expectApply } from "./support/apply";
import { killApplyAfter, unlock } from "./support/kill";

/** What waits for machines. Nothing of OpenStack is made after it. */
const MACHINES = ["apply_haproxy_config", "talos_bootstrap"].map((name) => `-exclude=null_resource.${name}`);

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

  for (const [seconds, kind] of [
    [20, "local"],
    [35, "local"],
    [50, "local"],
    [35, "s3"],
  ] as const) {
    step(
      `a first apply killed after ${seconds}s, with ${kind} state, resumes in another clone without duplicates`,
      async () => {
        const { project } = run;
        const file = buildFile(kind);
        const first = new Checkout(project, `killed-${kind}-${seconds}`);
        await first.prepare(file);
        expect(await killApplyAfter(project, first, seconds)).toMatchObject({ code: null });

        const next = new Checkout(project, `next-${kind}-${seconds}`);
        if (existsSync(join(first.talosconfigDir, "secrets.yaml"))) next.copySecretsFrom(first);
        await next.prepare(file);
        await unlock(project, next);
        // One of them goes on to a cluster whose nodes are Ready.
        const rest = kind === "s3" ? [] : MACHINES;
        const ended = await apply(project, next, rest);
        if (ended.code !== 0) {
          // OpenTofu wraps what it says.
          expect(ended.text.replace(/\s+/g, " ")).toContain("npm run adopt");
          expect(ended.text).not.toContain(": Creating...");
          await adopt(project, next);
          await expectApply(project, next, rest);
        }
        expect(findDuplicates(await takeInventory(project.cloud))).toEqual([]);
        await next.tofu("destroy", "-input=false", "-auto-approve");
        expect(await takeInventory(project.cloud)).toEqual(run.before);
      },
    );
  }
});
