import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { buildFlannelFile } from "./lab/cluster";
import { useRunWith } from "./lab/run";
import { OwnProject, REPOSITORY } from "./own-project/project";
import { takeInventory } from "./support/inventory";
import { createScenario } from "./support/scenario";

/** Commits the working tree to a new repository: the result names the code as it is, which the last commit may not have. */
function commitWorkingTree(repository: string): string {
  const identity = ["-c", "user.name=e2e", "-c", "user.email=e2e@example.org", "-c", "commit.gpgSign=false"];
  const git = (...args: string[]) =>
    execFileSync("git", [...identity, "--git-dir", repository, "--work-tree", ".", ...args], { cwd: REPOSITORY });
  execFileSync("git", ["init", "--quiet", "--bare", repository]);
  git("add", "--all");
  git("commit", "--quiet", "--message", "Working tree");
  return `git+file://${repository}`;
}

describe("the README's commands, in an empty directory, with the program installed from a Git URL", () => {
  const scenario = createScenario();
  const run = useRunWith(buildFlannelFile, scenario);
  let own: OwnProject;
  afterAll(() => {
    own.close();
  });

  scenario.step("five commands lead to a kubectl that lists Ready nodes", async () => {
    own = new OwnProject(run.project);
    const url = commitWorkingTree(join(run.project.directory, "program.git"));
    const { applied, nodes } = await own.followQuickStart(url, run.images.url);
    expect(nodes.match(/^prod-\S+(?= +Ready)/gm)).toEqual(["prod-control-plane-0", "prod-general-0"]);
    expect(applied.screen).toContain(`\n  ${own.directory}/talosconfig/prod/secrets.yaml\n`);
    expect(await own.type("git add --all && git ls-files")).not.toMatch(/secrets|config|tfstate|cdktf\.out/);
  });

  scenario.step("cdktf synth and tofu apply find nothing to change in the same project", async () => {
    const output = await own.type(
      `rm -r cdktf.out && npx cdktf synth && cd ${own.stack} && tofu init && tofu apply -no-color`,
    );
    expect(output).toContain("No changes.");
  });

  scenario.step("destroy asks, and leaves nothing in the cloud", async () => {
    const { code, screen } = await own.typeInTerminal("npx talos-openstack destroy");
    expect([code, screen]).toEqual([0, expect.stringContaining("Destroy prod?")]);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });
});
