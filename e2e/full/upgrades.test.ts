import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { DEFAULT_VERSIONS, listUpgradeNotes, NEW_CLUSTERS } from "../../constructs/config/releases";
import { buildImageConfig, CONTROL_PLANES, NODES } from "../lab/cluster";
import { buildLabPart } from "../lab/directory";
import { offerInstaller } from "../lab/installers";
import { OPERATOR } from "../lab/project";
import { destroyAndExpectEmpty, useRun } from "../lab/run";
import { bumpVersion } from "../lab/versions";
import { type ClusterClient, isReady } from "../support/kubernetes";
import { createScenario } from "../support/scenario";
import { deleteLeftovers } from "./support/adopt";
import { type Applied, apply, expectApply, listErrors } from "./support/apply";
import { BootWatch } from "./support/boots";
import { describeCrashes } from "./support/crashes";
import { createFreshRunner } from "./support/fresh-runner";
import { killApply, unlock, type Victim } from "./support/kill";
import { listObjects, makeObjects } from "./support/objects";
import { report } from "./support/report";
import { sendRequestsDuring, waitForAnswers } from "./support/steady-requests";
import { listVolumes } from "./support/volumes";
import { WebService } from "./support/web-service";
import * as neutron from "../support/neutron";

const { talos: OLD, kubernetes: OLD_KUBERNETES } = DEFAULT_VERSIONS;
const { talos: NEW, kubernetes: NEW_KUBERNETES } = NEW_CLUSTERS;
/** The lab runs every patch version with the programs of its minor version. */
const [BAD, MISSING] = [bumpVersion(NEW, "patch", 2), bumpVersion(NEW, "patch", 3)];
const TOO_NEW = bumpVersion(OLD, "minor", 2);
const SCHEMATIC = { extensions: ["siderolabs/qemu-guest-agent", "siderolabs/gvisor"], kernelArgs: [] };

/** Lines of a rollout, in an order in which an upgrade that is killed again and again comes to all of them. */
const MOMENTS: readonly (readonly [name: string, line: string])[] = [
  ["the installer is pulled", "\\S+ pulls "],
  ["the first node is changed", "\\S+ is changed now"],
  ["its pods leave", "\\S+ is cordoned"],
  ["it installs", "\\S+ installs Talos"],
  ["it reboots", "\\S+ reboots: at most"],
  ["another one has rebooted", "\\S+ to reboot: done"],
  ["another one is healthy", `\\S+ runs Talos ${NEW}`],
  ["a worker installs", "\\S+-general-\\d installs Talos"],
  ["the upgrade of Kubernetes begins", "Kubernetes is upgraded from"],
  ["one API server is new", "kube-apiserver of \\S+ runs"],
  ["one scheduler is new", "kube-scheduler of \\S+ runs"],
  ["one kubelet is new", "kubelet of \\S+ runs"],
];

describe(`from Talos ${OLD} and Kubernetes ${OLD_KUBERNETES} to ${NEW} and ${NEW_KUBERNETES} by two lines`, () => {
  const scenario = createScenario();
  const { step } = scenario;
  const run = useRun(scenario);
  const rows: (string | number)[][] = [];
  const failures: string[] = [];
  let old: ClusterFile;
  let file: ClusterFile;
  let client: ClusterClient;
  let address: string;
  let kept: { readonly objects: readonly string[]; readonly volumes: readonly string[] };
  let runners = 0;

  const data = async () => ({
    objects: await listObjects(client),
    volumes: (await listVolumes(run.project.cloud))
      .map(({ id, attachments }) => `${id} ${attachments[0]?.server_id}`)
      .sort(),
  });
  const expectAll = async (talos: string, kubernetes: string) => {
    const nodes = [...(await client.nodes()).values()];
    expect(
      nodes.map((node) => [
        /\((v[^)]+)\)/.exec(node.status.nodeInfo.osImage)?.[1],
        node.status.nodeInfo.kubeletVersion,
        isReady(node),
        node.spec.unschedulable ?? false,
      ]),
    ).toEqual(NODES.map(() => [talos, kubernetes, true, false]));
    expect(await data()).toEqual(kept);
  };
  /** What happens while the Service is asked, as a row. */
  const during = async (what: string, victim: string, happens: () => Promise<Pick<Applied, "seconds">>) => {
    const { result, calls, failed } = await sendRequestsDuring(address, happens);
    rows.push([what, victim, `${result.seconds}s`, `${failed.length} of ${calls}`]);
    process.stderr.write(`${rows.at(-1)?.join(" | ") ?? ""}\n${failed.join("\n")}\n`);
    if (failed.length > 0) process.stderr.write(await describeCrashes(client));
    failures.push(...failed);
  };
  const fresh = () => createFreshRunner(run, `runner-${runners++}`, file);
  const killAt = async (line: string, victim: Victim) => {
    const runner = await fresh();
    const ended = await killApply(run.project, runner, new RegExp(` \\(local-exec\\): ${line}`), victim);
    await unlock(run.project, runner);
    return ended;
  };
  const finish = async () => expectApply(run.project, await fresh());
  const expectFailure = async (what: string) => {
    const applied = await apply(run.project, await fresh());
    expect(applied.code).toBe(1);
    rows.push([what, "-", `${applied.seconds}s`, "-"]);
    return listErrors(applied);
  };

  step("a cluster on the previous Talos and Kubernetes minors comes up, with data and a Service", async () => {
    await buildLabPart("releases");
    const { general } = run.file.workers;
    old = {
      ...run.file,
      talos: { version: OLD },
      kubernetes: { version: OLD_KUBERNETES },
      workers: { general: { ...general, volumes: [{ name: "data", sizeGiB: 1, keep: false }] } },
      loadBalancer: { ...run.file.loadBalancer, ingress: { pool: "general" } },
      access: { ...run.file.access, ingress: [`${OPERATOR}/32`] },
      timeouts: { ...run.file.timeouts, nodesReady: 600, drain: 120 },
    };
    file = old;
    await run.first.prepare(file);
    await expectApply(run.project, run.first);
    client = run.first.client();
    await makeObjects(client, 5);
    await new WebService(client, run.project.directory).serve();
    address = await neutron.getFloatingIp(run.project.cloud);
    await waitForAnswers(address, 60);
    kept = await data();
    await expectAll(OLD, OLD_KUBERNETES);
    await run.first.expectNoDiff();
  });

  step("npm run review prints the upgrade notes for the new Talos and Kubernetes minors", async () => {
    // Nodes that went back install the old version again, if the new one waits for their next boot.
    for (const version of [OLD, NEW]) offerInstaller(run.file.image.schematic, version);
    file = { ...old, talos: { version: NEW }, kubernetes: { version: NEW_KUBERNETES } };
    await run.first.synth(file);
    await run.first.tofu("plan", "-input=false", "-out=reviewed");
    writeFileSync(join(run.first.directory, "plan.json"), await run.first.tofu("show", "-json", "reviewed"));
    const args = ["--import", "tsx", "bin/review.ts", "plan.json"];
    const { text } = await run.project.commands.attempt("node", args, { cwd: run.first.directory });
    for (const note of [
      ...listUpgradeNotes("Talos", OLD, NEW),
      ...listUpgradeNotes("Kubernetes", OLD_KUBERNETES, NEW_KUBERNETES),
    ]) {
      expect(text.replace(/\s+/g, " ")).toContain(note);
    }
  });

  step("a Talos upgrade whose installer image is missing fails without changing any node", async () => {
    file = { ...old, talos: { version: MISSING } };
    expect(await expectFailure("an installer that is not there")).toContainEqual(
      expect.stringMatching(new RegExp(` cannot pull \\S+${MISSING}: .*The node is not touched`)),
    );
    await expectAll(OLD, OLD_KUBERNETES);
  });

  step("a Talos upgrade that skips a minor version is refused without changing any node", async () => {
    file = { ...old, talos: { version: TOO_NEW } };
    expect(await expectFailure("a version that skips a minor")).toContainEqual(
      expect.stringMatching(/Write the newest v1\.\d+ first/),
    );
    await expectAll(OLD, OLD_KUBERNETES);
  });

  step("a minor upgrade is undone after the first node by talosctl rollback and the old cluster file", async () => {
    file = { ...old, talos: { version: NEW }, kubernetes: { version: NEW_KUBERNETES } };
    let name = "";
    await during("the first node is upgraded", "all", async () => {
      const ended = await killAt(`\\S+ runs Talos ${NEW}`, "all");
      name = /: (\S+) runs Talos/.exec(ended.moment ?? "")?.[1] ?? "";
      return ended;
    });
    const { [name]: node = "" } = await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES);
    await client.talosctl("-n", node, "rollback");
    file = old;
    await during("talosctl rollback, and the old file", "-", finish);
    await expectAll(OLD, OLD_KUBERNETES);
  });

  step(
    "a minor upgrade of Talos and Kubernetes that is killed twelve times completes with one reboot per node",
    async () => {
      offerInstaller(SCHEMATIC, NEW);
      const image = { ...run.file.image, ...buildImageConfig(SCHEMATIC) };
      file = { ...old, talos: { version: NEW }, kubernetes: { version: NEW_KUBERNETES }, image };
      const watch = await BootWatch.start(run.project);
      for (const [i, [name, line]] of MOMENTS.entries()) {
        const victim = i % 2 === 0 ? "all" : "tofu";
        await during(name, victim, () => killAt(line, victim));
      }
      await during("the rest", "-", finish);
      const { boots, away } = watch.end();
      expect([boots, away]).toEqual([Object.fromEntries(NODES.map((one) => [one, 1])), 1]);
      await expectAll(NEW, NEW_KUBERNETES);
      await run.first.synth(file);
      await run.first.expectNoDiff();
    },
  );

  step("after the kills, npm run adopt finds no other leftovers than images", async () => {
    const commands = await deleteLeftovers(run.project, run.first);
    expect(commands.filter((command) => !command.startsWith("image delete "))).toEqual([]);
  });

  scenario.check("no request through the load balancer fails during the minor upgrades and the rollback", () => {
    expect(failures).toEqual([]);
  });

  step("an upgrade to a broken Talos stops at the first node, and talosctl rollback recovers it", async () => {
    offerInstaller(SCHEMATIC, BAD, "broken-installer");
    const good = file;
    file = {
      ...good,
      talos: { version: BAD, installer: "factory.talos.dev/broken-installer" },
      timeouts: { ...good.timeouts, nodesReady: 90 },
    };
    const errors = (await expectFailure("a Talos that runs no pods")).join("\n");
    const [, name = "", node = ""] = /^(\S+) is not healthy after .*talosctl -n (\S+) rollback/m.exec(errors) ?? [];
    expect(await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES)).toMatchObject({ [name]: node });
    await client.talosctl("-n", node, "rollback");
    file = good;
    rows.push(["talosctl rollback, and the file before", "-", `${(await finish()).seconds}s`, "-"]);
    await expectAll(NEW, NEW_KUBERNETES);
    await run.first.expectNoDiff();
  });

  step("a destroy leaves nothing behind", async () => {
    await destroyAndExpectEmpty(run);
  });

  scenario.record(() => {
    report(
      "upgrades",
      file,
      `Three control planes and two workers with volumes go from Talos ${OLD} and Kubernetes ${OLD_KUBERNETES} to the versions above. Old nodes run the old programs, upgraded ones the new. Each apply is of a new checkout that has nothing of the ones before but secrets.yaml. SIGKILL ends \`tofu\` alone, or \`all\` that it has started. A Service is asked five times a second through the load balancer.`,
      { head: ["apply", "killed", "took", "failed requests"], rows },
    );
  });
});
