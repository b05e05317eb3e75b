import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../constructs/config/cluster";
import { addLoadBalancerImage } from "./bench/large-cluster";
import { buildEditedCluster, type EditedFile, PROTECTION_ERROR } from "./edits/cluster";
import { registerCommandChecks } from "./edits/commands";
import { type Edit, set } from "./edits/edit";
import { plan, type Planned } from "./edits/plan";
import { report, type Row } from "./edits/report";
import { registerReviewChecks } from "./edits/reviews";
import { SECOND_REGION, serveSecondRegion } from "./edits/second-region";
import { stubWaitingSteps } from "./edits/stub-waits";
import { EDITS } from "./edits/table";
import { Checkout } from "./lab/checkout";
import { CLUSTER, TALOS_IMAGE } from "./lab/cluster";
import { getLabDirectory } from "./lab/directory";
import { useRun } from "./lab/run";
import { STATE_KEY } from "./lab/state";
import { takeInventory } from "./support/inventory";
import { createScenario } from "./support/scenario";

const UNPROTECTED = "-var=protect=false";
const IMAGE = "debian-12-none";
/** What every plan may replace: rules, and records of nothing. */
const REPLACEABLE = /^openstack_networking_secgroup_rule_v2\./;

describe("a plan follows edits of the cluster file, and refuses destructive ones", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const wait = stubWaitingSteps();
  const run = useRun(scenario);
  const rows: Row[] = [];
  const others: Row[] = [];
  let file: EditedFile;

  afterAll(wait);

  const planned = (
    changed: ClusterFile,
    args: readonly string[] = [],
    environment: Readonly<Record<string, string>> = {},
  ) => plan(run.project, run.first, changed, args, environment);
  const expectRefused = ({ passes, text }: Planned, by: RegExp) => {
    expect({ passes, text }).toEqual({ passes: false, text: expect.stringMatching(by) as string });
  };
  const edited = ({ make }: Edit): ClusterFile => {
    const copy = JSON.parse(JSON.stringify(file)) as EditedFile;
    make(copy as unknown as Parameters<Edit["make"]>[0]);
    return copy;
  };
  const other = (what: string, outcome: string, does: string) => {
    others.push([what, outcome, does]);
  };

  step("a cluster with default protection is applied, and the next plan shows no changes", async () => {
    await addLoadBalancerImage(run.project);
    file = buildEditedCluster(run.file, IMAGE);
    // The default counts the control planes of the cluster, and not only those of the file.
    set("protect", undefined)(file as never);
    await run.first.prepare(file);
    await run.first.tofu("apply", "-input=false", "-auto-approve");
    await run.first.expectNoDiff();
  });

  for (const edit of EDITS) {
    check(`the edit "${edit.edit}" has the outcome "${edit.outcome.is}"`, async () => {
      const changed = edited(edit);
      const { outcome } = edit;
      if (outcome.is === "refused") {
        const output = await planned(changed).catch((error: unknown) => ({
          passes: false,
          text: String(error),
        }));
        expectRefused(output as Planned, outcome.by);
      } else if (outcome.is === "asked for twice") {
        expectRefused(await planned(changed), PROTECTION_ERROR);
        const second = await planned(changed, [UNPROTECTED]);
        expect(second.passes).toBe(true);
        expect(second.kept.filter((address) => address.includes("volume_v3"))).toHaveLength(outcome.keeps);
        expect(second.lost.filter((address) => address.includes("volume_v3"))).toEqual([]);
      } else {
        const { passes, lost, text } = await planned(changed);
        expect({ passes, text }).toEqual({ passes: true, text });
        expect(lost.filter((address) => !REPLACEABLE.test(address))).toEqual([]);
      }
      rows.push([edit.edit, outcome.is, edit.plan]);
    });
  }

  check("renaming a cluster is refused: by the synth in the original checkout, by the plan in a new one", async () => {
    const renamed: ClusterFile = { ...file, name: "other", state: { ...file.state, key: STATE_KEY } };
    await expect(run.first.synth(renamed)).rejects.toThrow(
      /belongs to cluster e2e, .* but its name is now other: set name/,
    );
    const elsewhere = new Checkout(run.project, "elsewhere");
    await elsewhere.synth(renamed);
    const options = { cwd: elsewhere.getStackDirectory("other") };
    await run.project.commands.run("tofu", ["init", "-no-color", "-input=false"], options);
    expectRefused(
      await plan(run.project, elsewhere, renamed),
      /cluster e2e has the name other in the file: set name back/,
    );
    rows.push(["`name`", "refused", "the synth ends; on a machine that never had the cluster, the plan"]);
  });

  check("credentials of another project are refused, for a plan and for a destroy", async () => {
    const environment = { OS_CLIENT_CONFIG_FILE: join(getLabDirectory(), "clouds.yaml"), OS_CLOUD: "lab-demo" };
    const sentence = new RegExp(
      `is in project ${run.project.name} \\(\\w+\\), but the credentials are for project demo \\(\\w+\\): use credentials of its project`,
    );
    expectRefused(await planned(file, [], environment), sentence);
    // The zone of the cluster's record is not there either, and that comes first.
    const destroy = await planned(file, ["-destroy", UNPROTECTED], environment);
    expectRefused(destroy, new RegExp(`returned no results|${PROTECTION_ERROR.source}`));
    other("credentials of another project", "refused", "would make a second cluster, and forget this one");
    other("the same, `destroy -var protect=false`", "refused", "would forget a cluster that lives");
  });

  check("a plan for another region of the same cloud is refused", async () => {
    const cloud = await serveSecondRegion(run.project);
    try {
      await run.first.synth(file);
      expect((await planned(file, [], cloud.environment)).passes).toBe(true);
      expectRefused(
        await planned({ ...file, openstack: { region: SECOND_REGION } }, [], cloud.environment),
        /is in region RegionOne, but this plan is for region RegionTwo: set openstack\.region or OS_REGION_NAME back/,
      );
    } finally {
      cloud.close();
    }
    other("another region of the same cloud", "refused", "would make a second cluster, and forget this one");
  });

  check("a plan refuses another cluster's secrets.yaml, and shows no changes with an empty one", async () => {
    const path = join(run.first.talosconfigDir, "secrets.yaml");
    const own = readFileSync(path, "utf8");
    const args = ["gen", "secrets", "--force", "--output-file", path];
    try {
      await run.project.commands.run("talosctl", args);
      expectRefused(
        await planned(file),
        /has an OS CA with SHA-256 \w{64}, but that of secrets\.yaml on this machine is/,
      );
      writeFileSync(path, "");
      expect((await planned(file)).text).toContain("No changes.");
    } finally {
      writeFileSync(path, own);
    }
    other("`secrets.yaml` of another cluster", "refused", "would render configs that nodes do not take");
    other("no `secrets.yaml`", "protected", "nothing");
  });

  registerCommandChecks(scenario, run, { file: () => file, planned, other });
  registerReviewChecks(scenario, run, () => file);

  step("an unconfirmed destroy is refused, and OpenTofu's -exclude hint deletes no node either", async () => {
    expectRefused(await planned(file, ["-destroy"]), PROTECTION_ERROR);
    const hint = "-exclude=terraform_data.protected_unless_var_protect_is_false";
    const { lost } = await planned(file, ["-destroy", hint]);
    expect(lost.filter((address) => address.includes(`compute_instance_v2.cluster_pools`))).toEqual([]);
    other("`destroy`", "asked for twice", "everything; images and data volumes stay in the cloud");
    other(`\`destroy ${hint}\``, "protected", "the servers stay");
  });

  step("a destroy with protect=false leaves the image and the data volumes, which have keep: true", async () => {
    // Without the flag, OpenTofu ends with 1 when it has left something behind, as it was told to.
    await run.first.tofu("destroy", "-input=false", "-auto-approve", UNPROTECTED, "-suppress-forget-errors");
    const left = await takeInventory(run.project.cloud);
    expect(left).toEqual({
      ...run.before,
      images: [...(run.before["images"] ?? []), IMAGE, TALOS_IMAGE].sort(),
      volumes: [0, 1].map((node) => `${CLUSTER}-db-${node}-data`),
    });
  });

  scenario.record(() => {
    report(file, rows, others);
  });
});
