import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildFlannelFile, buildImageConfig, readMirrorPatch } from "../lab/cluster";
import { offerInstaller } from "../lab/installers";
import { useRunWith } from "../lab/run";
import { S3_ENDPOINT } from "../lab/s3";
import { OwnProject, REPOSITORY } from "../own-project/project";
import { takeInventory } from "../support/inventory";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { AGE, installEncryptionTools } from "./support/forge";

const SCHEMATIC = { extensions: ["siderolabs/gvisor"], kernelArgs: [] };
const APPLY = "npx talos-openstack apply";

describe("a project of one's own, with the package installed from a tarball", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith(buildFlannelFile, scenario);
  const screens = new Map<string, string>();
  let own: OwnProject;
  afterAll(() => {
    own.close();
  });
  const countReadyNodes = async () => (await own.type("kubectl get nodes")).match(/ Ready /g)?.length;

  step("five commands lead to a kubectl that lists Ready nodes", async () => {
    const { directory, bucket } = run.project;
    own = new OwnProject(run.project, { PATH: [installEncryptionTools(AGE), process.env["PATH"]].join(delimiter) });
    execFileSync("npm", ["pack", "--pack-destination", directory], { cwd: REPOSITORY, stdio: "pipe" });
    const options = `--state ${S3_ENDPOINT} --bucket ${bucket.name} --pipeline gitlab`;
    const { applied } = await own.followQuickStart(`${directory}/talos-openstack-*.tgz`, run.images.url, options);
    screens.set("first-apply", applied.screen);
    expect(await countReadyNodes()).toBe(2);
    const [, last, total] = [...applied.screen.matchAll(/^(\d+)\/(\d+) /gm)].at(-1) ?? [];
    expect(Number(last)).toBe(Number(total ?? 0));
  });

  check("a second apply finds no changes, and does not ask", async () => {
    expect(await own.type(APPLY)).toContain("prod: no changes");
  });

  step("an apply with a patch that Talos refuses ends with the cause and the remedy, once", async () => {
    const patch = { cluster: { etcd: { extraArgs: { "election-timeout": "5000" } } } };
    own.edit((file) => {
      file.setIn(["patches", "global"], [readMirrorPatch(), patch]);
    });
    const { code, screen } = await own.typeInTerminal(APPLY);
    screens.set("failure", screen);
    expect([code, screen.match(/error:/g)]).toEqual([1, ["error:"]]);
    expect(screen).toMatch(/\nerror: .*move it to patches\.controlPlane.*$/);
    own.edit((file) => {
      file.setIn(["patches", "global"], [readMirrorPatch()]);
    });
  });

  step("Ctrl-C stops an upgrade and frees the state, and the next apply completes it", async () => {
    offerInstaller(SCHEMATIC, NEW_CLUSTERS.talos);
    own.edit((file) => {
      for (const [key, value] of Object.entries(buildImageConfig(SCHEMATIC))) file.setIn(["image", key], value);
    });
    const stopped = await own.typeInTerminal(APPLY, "...    rollout");
    // npx waits for the command, and then ends by the signal, whatever the command's status is.
    expect([stopped.code, stopped.screen]).toEqual([130, expect.stringMatching(/run the apply again to continue$/)]);
    const { code, screen } = await own.typeInTerminal(APPLY);
    screens.set("upgrade", screen);
    expect([code, screen]).toEqual([0, expect.stringMatching(/prod-general-0 runs Talos [^]*kubectl get nodes$/)]);
    expect(screen).not.toContain("safe place");
    expect(await countReadyNodes()).toBe(2);
  });

  check("plan.sh reviews a change in a fresh clone, and saves its plan", async () => {
    await own.type(
      `git add --all && git -c user.name=ops -c user.email=ops@example.org commit -m cluster && git clone . ../job`,
    );
    const job = join(own.directory, "..", "job");
    const script = `sed -i 's/^    count: 1/    count: 2/' cluster.yaml
git -c user.name=ops -c user.email=ops@example.org commit -am worker
pipelines/install.sh
AGE_RECIPIENT=$(age-keygen | age-keygen -y) pipelines/plan.sh
npx talos-openstack bucket get "plan-$(git rev-parse 'HEAD^{tree}').age" | sed -n 1p
cat review.md`;
    expect(await own.type(script, job)).toMatch(/BEGIN AGE ENCRYPTED FILE[^]*prod-general-1.*new server/);
  });

  step("a protected cluster is destroyed only by the command that the refusal names", async () => {
    own.edit((file) => {
      file.set("protect", true);
    });
    const refused = await own.typeInTerminal("npx talos-openstack destroy");
    expect([refused.code, (await listServers(run.project.cloud)).size]).toEqual([1, 3]);
    const { code, screen } = await own.typeInTerminal(/To confirm it: (.*?)\. /.exec(refused.screen)?.[1] ?? "false");
    screens.set("destroy", screen);
    expect(code).toBe(0);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  step("a cluster that cdktf synth --hcl and tofu apply have created shows no change as JSON", async () => {
    const tofu = `tofu -chdir=${own.stack}`;
    await own.type(`rm -r cdktf.out talosconfig kubeconfigs && npx cdktf synth --hcl && ${tofu} init`);
    expect([own.has(`${own.stack}/cdk.tf`), own.has(`${own.stack}/cdk.tf.json`)]).toEqual([true, false]);
    const output = await own.type(`${tofu} apply -no-color -auto-approve`);
    await own.type([...output.matchAll(/^export KUBECONFIG=.*$/gm)].at(-1)?.[0] ?? "false");
    expect(await countReadyNodes()).toBe(2);
    expect(await own.type(`npx cdktf synth && ${tofu} plan -no-color -detailed-exitcode`)).toContain("No changes.");
    expect([own.has(`${own.stack}/cdk.tf`), own.has(`${own.stack}/cdk.tf.json`)]).toEqual([false, true]);
  });

  step("destroy --yes leaves nothing in the cloud", async () => {
    await own.type("npx talos-openstack destroy --yes -var protect=false");
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  // The manual and its picture show these.
  scenario.record(() => {
    for (const [name, screen] of screens) {
      const text = screen.replaceAll(own.directory, "/srv/prod");
      writeFileSync(join(REPOSITORY, "e2e", "own-project", `${name}.txt`), `${text}\n`);
    }
  });
});
