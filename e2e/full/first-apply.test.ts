import { buildShippedFile } from "../lab/cluster";
import { recordVersions } from "../lab/ran";
import { useRunWith } from "../lab/run";
import { createScenario } from "../support/scenario";
import { expectApply } from "./support/apply";
import { report } from "./support/report";
import { buildTimeline } from "./support/timeline";

describe("a first apply of the shipped file is timed by phase", () => {
  const scenario = createScenario();
  const run = useRunWith(buildShippedFile, scenario);

  scenario.step(
    "a first apply of the shipped cluster file succeeds, and its timeline is written to the report",
    async () => {
      await run.first.prepare(run.file);
      const start = Date.now();
      const applied = await expectApply(run.project, run.first);
      report(
        "first-apply",
        run.file,
        "The shipped cluster file: three control planes, two workers, Cilium. Each line begins where the one before ends; much else happens at the same time.",
        buildTimeline(applied, start),
      );
      // They are the defaults, and this cluster is complete.
      await recordVersions(run.first.client(), run.first.stack, run.file);
    },
  );
});
