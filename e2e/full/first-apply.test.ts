import { shippedFile } from "../lab/cluster";
import { recordVersions } from "../lab/ran";
import { useRunOf } from "../lab/run";
import { story } from "../support/story";
import { applyWell } from "./support/apply";
import { report } from "./support/report";
import { timeline } from "./support/timeline";

describe("a first apply of the shipped file takes its time", () => {
  const tale = story();
  const run = useRunOf(shippedFile, tale);

  tale.step("a first apply of the shipped cluster file succeeds, and its timeline is written to the report", async () => {
    await run.first.prepare(run.file);
    const start = Date.now();
    const applied = await applyWell(run.project, run.first);
    report(
      "first-apply",
      run.file,
      "The shipped cluster file: three control planes, two workers, Cilium. Each line begins where the one before ends; much else happens at the same time.",
      timeline(applied, start),
    );
    // They are the defaults, and this cluster is complete.
    await recordVersions(run.first.client(), run.first.stack, run.file);
  });
});
