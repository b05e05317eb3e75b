import type { ClusterFile } from "../../constructs/config/cluster";
import { NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildImageConfig, CONTROL_PLANES, NODES } from "../lab/cluster";
import { offerInstaller } from "../lab/installers";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { bumpVersion } from "../lab/versions";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { type Applied, apply, expectApply, listErrors, parseRolloutRows } from "./support/apply";
import { BootWatch } from "./support/boots";
import { createFreshRunner } from "./support/fresh-runner";
import { killApply, unlock, type Victim } from "./support/kill";
import { report } from "./support/report";
import * as neutron from "../support/neutron";

/** The lab runs every patch version with the programs of its minor version. */
const [NEXT, BAD, MISSING] = [1, 2, 3].map((count) => bumpVersion(NEW_CLUSTERS.talos, "patch", count)) as [
  string,
  string,
  string,
];
const TOO_NEW = bumpVersion(NEW_CLUSTERS.talos, "minor", 2);
const NEXT_KUBERNETES = bumpVersion(NEW_CLUSTERS.kubernetes, "patch");
const SCHEMATIC = { extensions: ["siderolabs/qemu-guest-agent", "siderolabs/gvisor"], kernelArgs: [] };
const STEP_OUTPUT = " \\(local-exec\\): ";
const VICTIMS: readonly Victim[] = ["all", "tofu"];

/** In an order in which one rollout, killed again and again, comes to all of them. */
const TALOS_MOMENTS: readonly (readonly [name: string, line: string])[] = [
  ["the installer is pulled", `${STEP_OUTPUT}\\S+ pulls `],
  ["the first node is changed", `${STEP_OUTPUT}\\S+ is changed now`],
  ["its pods leave", `${STEP_OUTPUT}\\S+ is cordoned`],
  ["it installs", `${STEP_OUTPUT}\\S+ installs Talos`],
  ["it reboots", `${STEP_OUTPUT}\\S+ reboots: at most`],
  ["another one has rebooted", `${STEP_OUTPUT}\\S+ to reboot: done`],
  ["another one is healthy", `${STEP_OUTPUT}\\S+ runs Talos ${NEXT}`],
  ["a worker installs", `${STEP_OUTPUT}\\S+-general-\\d installs Talos`],
];
const KUBERNETES_MOMENTS: readonly (readonly [name: string, line: string])[] = [
  ["it begins", `${STEP_OUTPUT}Kubernetes is upgraded from`],
  ["one API server is new", `${STEP_OUTPUT}kube-apiserver of \\S+ runs`],
  ["one scheduler is new", `${STEP_OUTPUT}kube-scheduler of \\S+ runs`],
  ["one kubelet is new", `${STEP_OUTPUT}kubelet of \\S+ runs`],
];

describe("Talos and Kubernetes are upgraded by a line of the cluster file", () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const talos: (string | number)[][] = [];
  const kubernetes: (string | number)[][] = [];
  const plans: string[] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  let runners = 0;

  const applyFresh = async (): Promise<Applied> =>
    apply(run.project, await createFreshRunner(run, `runner-${runners++}`, file));
  /** What each node runs, as Kubernetes knows it: Talos and kubelet. */
  const releases = async () =>
    Array.from(await client.nodes(), ([, { status }]) => [
      /\((v[^)]+)\)/.exec(status.nodeInfo.osImage)?.[1],
      status.nodeInfo.kubeletVersion,
    ]);
  const expectHealthy = async (version: string, kubelet: string) => {
    expect(await releases()).toEqual(NODES.map(() => [version, kubelet]));
    const nodes = [...(await client.nodes()).values()];
    expect(nodes.map((node) => [isReady(node), node.spec.unschedulable ?? false])).toEqual(
      NODES.map(() => [true, false]),
    );
    await run.first.synth(file);
    await run.first.expectNoDiff();
  };
  /** Kills an apply at each moment, each by a fresh runner, then lets one end. */
  const killAtEach = async (moments: typeof TALOS_MOMENTS, rows: (string | number)[][]) => {
    for (const [i, [name, line]] of moments.entries()) {
      const victim = VICTIMS[i % VICTIMS.length] ?? "all";
      const runner = await createFreshRunner(run, `runner-${runners++}`, file);
      const { moment, seconds, text } = await killApply(run.project, runner, new RegExp(line), victim);
      if (i === 0) plans.push(...parseRolloutRows(text), "");
      if (moment === undefined) throw new Error(`this apply ended before its moment, ${name}:\n${text}`);
      await unlock(run.project, runner);
      rows.push([
        name,
        victim === "tofu" ? "tofu" : "tofu and all it started",
        `${seconds}s`,
        /([\w-]+) \(local-exec\): (.*)/.exec(moment)?.[2] ?? "",
      ]);
      process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n`);
    }
    const last = await applyFresh();
    if (last.code !== 0) throw new Error(`the last apply ended with ${String(last.code)}:\n${last.text}`);
    rows.push(["not killed", "-", `${last.seconds}s`, "complete"]);
  };

  step("a cluster of three control planes and two workers comes up healthy", async () => {
    file = { ...run.file, timeouts: { ...run.file.timeouts, drain: 120 } };
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    await expectHealthy(NEW_CLUSTERS.talos, NEW_CLUSTERS.kubernetes);
  });

  step("a Talos upgrade whose installer image is missing fails without changing any node", async () => {
    file = { ...file, talos: { version: MISSING } };
    const applied = await applyFresh();
    expect(listErrors(applied)).toContainEqual(
      expect.stringMatching(new RegExp(` cannot pull \\S+${MISSING}: .*The node is not touched`)),
    );
    await expectVersions([NEW_CLUSTERS.talos]);
    talos.push(["an installer that is not there", "-", `${applied.seconds}s`, "no node touched"]);
  });

  step("a Talos upgrade that skips a minor version is refused without changing any node", async () => {
    file = { ...file, talos: { version: TOO_NEW } };
    const applied = await applyFresh();
    expect(listErrors(applied)).toContainEqual(expect.stringMatching(/Write the newest v1\.\d+ first/));
    await expectVersions([NEW_CLUSTERS.talos]);
    talos.push(["a version that skips a minor", "-", `${applied.seconds}s`, "no node touched"]);
  });

  step("a Talos upgrade that is killed at eight points completes with one reboot per node", async () => {
    offerInstaller(SCHEMATIC, NEXT);
    file = { ...file, talos: { version: NEXT }, image: { ...file.image, ...buildImageConfig(SCHEMATIC) } };
    const watch = await BootWatch.start(run.project);
    await killAtEach(TALOS_MOMENTS, talos);
    const { boots, away } = watch.end();
    expect([boots, away]).toEqual([Object.fromEntries(NODES.map((name) => [name, 1])), 1]);
    await expectHealthy(NEXT, NEW_CLUSTERS.kubernetes);
    talos.push(["all of it", "-", "-", "each node has booted once; never two control planes away"]);
  });

  step("an upgrade to a broken Talos stops at the first node, and talosctl rollback recovers it", async () => {
    offerInstaller(SCHEMATIC, BAD, "broken-installer");
    const good = file;
    file = {
      ...good,
      talos: { version: BAD, installer: "factory.talos.dev/broken-installer" },
      timeouts: { ...good.timeouts, nodesReady: 90 },
    };
    const applied = await applyFresh();
    expect(applied.code).toBe(1);
    const [output = ""] = listErrors(applied).filter((message) => message.includes("is not healthy after"));
    const [, name = "", address = ""] = /^(\S+) is not healthy .*talosctl -n (\S+) rollback/.exec(output) ?? [];
    expect([CONTROL_PLANES, await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES)]).toEqual([
      expect.arrayContaining([name]),
      expect.objectContaining({ [name]: address }),
    ]);
    talos.push(["a Talos that runs no pods", "-", `${applied.seconds}s`, `stops: ${output}`]);
    await client.talosctl("-n", address, "rollback");
    file = good;
    const back = await applyFresh();
    if (back.code !== 0) throw new Error(`the apply after the rollback ended with ${String(back.code)}:\n${back.text}`);
    await expectHealthy(NEXT, NEW_CLUSTERS.kubernetes);
    talos.push(["rolled back, and the change taken back", "-", `${back.seconds}s`, "all healthy"]);
  });

  step("a Kubernetes upgrade that is killed at four points still completes", async () => {
    file = { ...file, kubernetes: { version: NEXT_KUBERNETES } };
    await killAtEach(KUBERNETES_MOMENTS, kubernetes);
    await expectHealthy(NEXT, NEXT_KUBERNETES);
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
    const head = ["moment", "killed", "apply took", "what happened"];
    report(
      "upgrades",
      file,
      "Three control planes and two workers. Each apply is of a new checkout that has nothing of the ones before but secrets.yaml; it is killed by SIGKILL at its moment, and the next one goes on. First `talos.version` and `image.schematic`, then `kubernetes.version`.",
      { head, rows: talos },
      { head, rows: kubernetes },
      "The last lines of the first plan of each.",
      ["```", ...plans.slice(0, -1), "```"].join("\n"),
    );
  });

  const expectVersions = async (versions: readonly string[]) => {
    expect([...new Set((await releases()).map(([version]) => version))]).toEqual(versions);
  };
});
