import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { adopt } from "./support/adopt";
import { apply, applyWell } from "./support/apply";
import { killedAfter, unlock } from "./support/kill";
import { Checkout } from "../lab/checkout";
import { useRun } from "../lab/run";
import { doubles, inventory } from "../support/inventory";
import { story } from "../support/story";

/** What waits for machines. Nothing of OpenStack is made after it. */
const MACHINES = ["apply_haproxy_config", "talos_bootstrap"].map((name) => `-exclude=null_resource.${name}`);

describe("a first apply is killed, and the next one runs in another clone", () => {
  const tale = story();
  const { step } = tale;
  const run = useRun(tale);

  const fileOf = (kind: "local" | "s3"): ClusterFile => ({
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
        const file = fileOf(kind);
        const first = new Checkout(project, `killed-${kind}-${seconds}`);
        await first.prepare(file);
        expect(await killedAfter(project, first, seconds)).toMatchObject({ code: null });

        const next = new Checkout(project, `next-${kind}-${seconds}`);
        if (existsSync(join(first.talosconfigDir, "secrets.yaml"))) next.takeSecretsOf(first);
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
          await applyWell(project, next, rest);
        }
        expect(doubles(await inventory(project.cloud))).toEqual([]);
        await next.tofu("destroy", "-input=false", "-auto-approve");
        expect(await inventory(project.cloud)).toEqual(run.before);
      },
    );
  }
});
