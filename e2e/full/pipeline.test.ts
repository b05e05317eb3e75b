import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { CLUSTER, getFqdn } from "../lab/cluster";
import { useRun } from "../lab/run";
import { STATE_KEY } from "../lab/state";
import { ClusterClient, isReady } from "../support/kubernetes";
import { takeInventory } from "../support/inventory";
import { createScenario } from "../support/scenario";
import { Forge, type Job } from "./support/forge";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

const WORKERS = [0, 1].map((index) => `${CLUSTER}-general-${index}`);
const [FIRST = "", SECOND = ""] = WORKERS;
const buildSysctlPatch = (value: string) => ({ machine: { sysctls: { "vm.max_map_count": value } } });

describe("a pipeline works with a fresh clone for each job", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  let forge: Forge;
  let file: ClusterFile;
  let client: ClusterClient;
  let applied: Job;

  /** A job, its end in the report. */
  const job = async (what: string, name: "plan" | "apply" | "nightly", branch?: string): Promise<Job> => {
    const ended = await forge.job(name, branch);
    rows.push([what, `\`${name}.sh\``, `${ended.seconds}s`, String(ended.code)]);
    return ended;
  };
  const passes = async (...args: Parameters<typeof job>): Promise<Job> => {
    const ended = await job(...args);
    if (ended.code !== 0) throw new Error(`${args.join(", ")} ended with ${String(ended.code)}:\n${ended.text}`);
    return ended;
  };
  const textOf = ({ directory }: Job, name: string) => readFileSync(join(directory, name), "utf8");
  const plans = () => run.project.bucket.keys().filter((key) => key.startsWith(`${STATE_KEY}.plan-`));
  /** What somebody does by hand, with the credentials of the forge. */
  const tofu = (...args: string[]) =>
    run.project.commands.run("tofu", [`-chdir=cdktf.out/stacks/${CLUSTER}`, ...args], {
      cwd: applied.directory,
      env: forge.secrets,
    });
  /** Has OpenTofu replace the second worker's server, or not any more: each changes the state. */
  const mark = async (verb: "taint" | "untaint") => {
    const servers = (await tofu("state", "list")).split("\n").filter((line) => /instance_v2\..*_general_1_/.test(line));
    expect(servers).toHaveLength(1);
    await tofu(verb, "-no-color", ...servers);
  };
  const withWorkerPatch = (value: string): ClusterFile => ({
    ...file,
    patches: { ...file.patches, worker: [buildSysctlPatch(value)] },
  });

  step("the plan and apply jobs create a cluster from a Git repository", async () => {
    // The key comes from the forge, by an agent.
    const loadBalancer = { ...run.file.loadBalancer, sshPrivateKeyFile: undefined };
    file = {
      ...run.file,
      loadBalancer,
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: 1 } },
      timeouts: { ...run.file.timeouts, talosApi: 900, kubernetesApi: 900, nodesReady: 900 },
    };
    forge = new Forge(run.project);
    await forge.open(file);
    await passes("the first cluster file", "plan");
    expect(plans().map((key) => run.project.bucket.get(key)?.split("\n")[0])).toEqual([
      "-----BEGIN AGE ENCRYPTED FILE-----",
    ]);
    applied = await passes("the first cluster file", "apply");
    // Only the first apply writes them.
    client = new ClusterClient(run.project.commands, {
      kubeconfig: join(applied.directory, "kubeconfigs", `kubeconfig-${getFqdn(run.project)}`),
      talosconfig: join(applied.directory, "talosconfig", CLUSTER, "talosconfig"),
    });
    expect([...(await client.nodes()).values()].map(isReady)).toEqual([true, true]);
  });

  step(
    "a merge request that adds a worker and encrypts the state is planned, then applied after the merge",
    async () => {
      file = {
        ...file,
        workers: { general: { ...run.file.workers.general, count: 2 } },
        state: { ...run.file.state, encryption: "migrate" },
      };
      await forge.propose("worker", file);
      const planned = await passes("a worker more", "plan", "worker");
      expect(textOf(planned, "review.md")).toContain(SECOND);
      await forge.merge("worker");
      applied = await passes("a worker more", "apply");
      expect(isReady((await client.nodes()).get(SECOND))).toBe(true);
      expect(run.project.bucket.get(STATE_KEY)).toContain('"encrypted_data"');
    },
  );

  step("the apply job refuses a saved plan if the state has changed since", async () => {
    file = { ...file, state: { ...run.file.state, encryption: "required" } };
    await forge.propose("late", withWorkerPatch("262144"));
    await passes("a patch", "plan", "late");
    await mark("taint");
    await forge.merge("late");
    const { code, text } = await job("the same, after a change of the state by hand", "apply");
    expect([code, text]).toEqual([1, expect.stringContaining("Saved plan is stale")]);
  });

  step("the plan job refuses a change that replaces a server, and the apply job refuses its merge", async () => {
    const before = plans();
    await forge.propose("replaces", withWorkerPatch("262145"));
    const planned = await job("a server that would be replaced", "plan", "replaces");
    expect([planned.code, planned.text]).toEqual([2, expect.stringContaining("the plan was not saved")]);
    expect(textOf(planned, "review.md")).toContain(SECOND);
    expect(plans()).toEqual(before);
    await forge.merge("replaces");
    const { code, text } = await job("the same, merged all the same", "apply");
    expect([code, text]).toEqual([1, expect.stringContaining("there is no saved plan for these files")]);
  });

  step("the plan and apply jobs succeed on main once the server is untainted", async () => {
    await mark("untaint");
    await passes("main, planned again", "plan");
    applied = await passes("main, planned again", "apply");
  });

  step("the nightly job reports no drift for an unchanged cluster", async () => {
    expect(textOf(await passes("a night", "nightly"), "report.md")).toContain("The cloud matches the file");
  });

  check("the nightly job reports a security group that was renamed by hand", async () => {
    const { cloud } = run.project;
    const [id = "", name = ""] =
      [...(await neutron.listGroupNames(cloud))].find(([, group]) => group === `${CLUSTER}-nodes`) ?? [];
    const rename = (to: string) =>
      cloud.send("PUT", "network", `/v2.0/security-groups/${id}`, { security_group: { name: to } });
    await rename("by-hand");
    const night = await job("a security group renamed by hand", "nightly");
    await rename(name);
    expect([night.code, textOf(night, "report.md")]).toEqual([
      2,
      expect.stringMatching(/The cloud differs[^]*by-hand/),
    ]);
  });

  check("the nightly job reports a machine config that was changed by hand", async () => {
    const { [FIRST]: address = "" } = await neutron.getNodeAddresses(run.project.cloud, WORKERS);
    const patch = (value: string) =>
      client.talosctl("-n", address, "patch", "machineconfig", "--patch", JSON.stringify(buildSysctlPatch(value)));
    await patch("262146");
    const night = await job("a sysctl of a node changed by hand", "nightly");
    await patch("262145");
    expect([night.code, textOf(night, "report.md")]).toEqual([
      2,
      expect.stringMatching(`${FIRST}: .* differs from the file in machine.sysctls`),
    ]);
  });

  step("the job logs contain no cluster secret, age key or SSH key, and a destroy leaves nothing", async () => {
    const secrets = textOf(applied, join("talosconfig", CLUSTER, "secrets.yaml"));
    const { SOPS_AGE_KEY = "", SSH_PRIVATE_KEY = "" } = forge.secrets;
    const keys =
      secrets.match(/(?<=^ +(?:key|secret|token|bootstraptoken|secretboxencryptionsecret): )\S{16,}/gm) ?? [];
    expect(keys.length).toBeGreaterThan(5);
    const log = readFileSync(run.project.commands.log, "utf8");
    expect([SOPS_AGE_KEY, SSH_PRIVATE_KEY, ...keys].filter((key) => log.includes(key))).toHaveLength(0);
    await tofu("destroy", "-no-color", "-input=false", "-auto-approve");
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  scenario.record(() => {
    report(
      "pipeline",
      file,
      "The scripts of `examples/pipelines` as a forge runs them: each in a fresh clone, with real sops and age, a state that becomes encrypted on the way, and nothing from the jobs before it but the bucket of the state.",
      { head: ["what", "job", "took", "exit status"], rows },
    );
  });
});
