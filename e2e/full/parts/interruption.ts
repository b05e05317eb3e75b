import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { CLUSTER, CONTROL_PLANES } from "../../lab/cluster";
import { OPERATOR } from "../../lab/project";
import type { Run } from "../../lab/run";
import { findDuplicates, takeInventory } from "../../support/inventory";
import { isReady } from "../../support/kubernetes";
import type { Scenario } from "../../support/scenario";
import { findAddress, listStateAddresses } from "../support/addresses";
import { adopt } from "../support/adopt";
import { CREATED, expectApply } from "../support/apply";
import { killApply, unlock, type Victim } from "../support/kill";
import { type Moment, MOMENTS, RUNNING_CLUSTER_DELAYS } from "../support/moments";
import { describeOrphans } from "../support/orphans";
import { report } from "../support/report";
import * as neutron from "../../support/neutron";

const VICTIMS: readonly Victim[] = ["tofu", "all"];
const NOT_YET = "not yet";
const ELSEWHERE = "192.0.2.0/24";

/** Kills a first apply at every moment, and then applies to the running cluster. It ends with three control planes and a worker. */
export function registerInterruptions(scenario: Scenario, run: Run): void {
  const { step } = scenario;
  const first: string[][] = [];
  const later: string[][] = [];
  let file: ClusterFile;
  let secrets: string | undefined;

  step("a cluster file with three control planes and one worker is synthesized", async () => {
    file = { ...run.file, workers: { general: { ...run.file.workers.general, count: 1 } } };
    await run.first.prepare(file);
  });

  for (const [i, moment] of MOMENTS.entries()) {
    step(`a first apply that is killed (${moment.name}) leaves no orphans after npm run adopt`, async () => {
      const { needsNewServers = false, closed } = moment;
      if (needsNewServers) await destroy();
      if (closed !== undefined) {
        await run.first.synth({
          ...file,
          access: { ...run.file.access, ssh: [`${OPERATOR}/32`], [closed]: [ELSEWHERE] },
        });
      }
      first.push(await killAt(moment, VICTIMS[i % VICTIMS.length] ?? "all"));
      if (closed !== undefined) await run.first.synth(file);
    });
  }

  step("after repeated kills, the next apply completes the cluster", async () => {
    const { seconds } = await expectApply(run.project, run.first);
    first.push(["not killed", "-", `after ${seconds}s`, "no", "none", ...(await state())]);
  });

  for (const [i, [name, delay]] of Object.entries(RUNNING_CLUSTER_DELAYS).entries()) {
    step(`on a running cluster, an apply that is killed (${name}) is completed by the next one`, async () => {
      const moment = MOMENTS.find((one) => one.name === name);
      if (moment === undefined) throw new Error(`there is no moment ${name}`);
      const begins = { ...moment, line: " \\(local-exec\\): " };
      const row = await killAt(begins, VICTIMS[i % VICTIMS.length] ?? "all", delay);
      const { seconds } = await expectApply(run.project, run.first);
      later.push([...row.slice(0, 5), `complete after ${seconds}s`, ...(await state())]);
    });
  }

  step("after all kills, a plan shows no changes, and no resource is orphaned or duplicated", async () => {
    await run.first.expectNoDiff();
    expect(await describeOrphans(run.project, run.before)).toEqual([]);
    expect(findDuplicates(await takeInventory(run.project.cloud))).toEqual([]);
    report(
      "interruption",
      file,
      "Every apply is killed by SIGKILL: tofu alone, with its children left to themselves, or all that it has started. A lock that is left is removed by `tofu force-unlock`; what was made and is not in the stored state is put there by `npm run adopt`; then the next apply goes on, to the next moment of the table, or, where that has been, begins anew after a destroy. For the waits for SSH and the Talos API, `access` excludes the operator.",
      {
        head: ["moment", "killed", "came", "lock left", "lost, and adopted", "etcd members", "same secrets"],
        rows: first,
      },
      {
        head: [
          "moment in a cluster that lives",
          "killed",
          "came",
          "lock left",
          "lost, and adopted",
          "next apply",
          "etcd members",
          "same secrets",
        ],
        rows: later,
      },
    );
  });

  /** One killed apply, and what it left, until the next one may begin. */
  const killAt = async (moment: Moment, victim: Victim, later = 0): Promise<string[]> => {
    const address = findAddress(run.first, moment.resource);
    const options = listStateAddresses(run.project).has(address) ? await makeRoomFor(address) : [];
    const pattern = new RegExp(`^${address.replaceAll(".", "\\.")}${moment.line}`);
    const { seconds, text } = await killApply(run.project, run.first, pattern, victim, options, later);
    // A kill after the end of the step would prove nothing about it.
    if (moment.line.includes("local-exec")) expect(text).not.toContain(address + CREATED);
    const locked = await unlock(run.project, run.first);
    const lost = await describeOrphans(run.project, run.before);
    const deleted = await adopt(run.project, run.first);
    expect(await describeOrphans(run.project, run.before)).toEqual([]);
    const what = victim === "tofu" ? "tofu" : "tofu and all it started";
    const left = [
      lost.join(", ") || "nothing",
      ...deleted.map((command) => `then deleted by \`openstack ${command}\``),
    ];
    const row = [moment.name, what, `after ${seconds}s`, locked ? "yes" : "no", left.join("; ")];
    process.stderr.write(`${row.join(" | ")}\n`);
    return [...row, NOT_YET, sameSecrets()];
  };

  /** What the apply before has made is made again: scripts by themselves, the rest from nothing. */
  const makeRoomFor = async (address: string): Promise<string[]> => {
    if (address.startsWith("null_resource.")) return [`-replace=${address}`];
    await destroy();
    return [];
  };

  const destroy = () => run.first.tofu("destroy", "-input=false", "-auto-approve");

  /** What there is now: the cluster is complete. */
  const state = async (): Promise<string[]> => {
    const client = run.first.client();
    const nodes = await client.nodes();
    expect([...nodes.values()].map(isReady)).toEqual([true, true, true, true]);
    const addresses = await neutron.getNodeAddresses(run.project.cloud, CONTROL_PLANES);
    const members = await client.talosctl("-n", addresses[CONTROL_PLANES[0] ?? ""] ?? "", "etcd", "members");
    const names = Array.from(members.matchAll(new RegExp(`${CLUSTER}-control-plane-\\d`, "g")), ([name]) => name);
    expect(names.sort()).toEqual(CONTROL_PLANES);
    return [String(names.length), sameSecrets()];
  };

  /** The secrets are made once, whatever happens. */
  const sameSecrets = (): string => {
    const path = join(run.first.talosconfigDir, "secrets.yaml");
    const hash = existsSync(path) ? createHash("sha256").update(readFileSync(path)).digest("hex") : undefined;
    secrets ??= hash;
    expect(hash).toBe(secrets);
    return hash === undefined ? NOT_YET : "yes";
  };
}
