import { Calls, SNAPSHOT } from "./calls";
import { CloudWorld } from "./cloud";
import { type ClusterFile, applyEdit, createInitialFile, listNodeNames, TALOS, getMachineType } from "./cluster-file";
import { OpenTofu } from "./opentofu";
import { Session } from "./process";
import type { Breach } from "./promises";
import { Random } from "./random";
import { SECRETS } from "./rotation";
import { type Edit, type Scenario, simplifyScenario } from "./scenario";
import type { Steps } from "./steps";
import { LOST_MEMBER } from "./world";

/** Applies within which the operator must get there: two with faults, and one for each thing that there may be to repair. */
const APPLIES = 12;

/** The end of a run. */
export interface Result {
  readonly breach: Breach | undefined;
  /** The scenario, with the names of the calls that its faults have hit. */
  readonly scenario: Scenario;
  readonly calls: number;
  /** Number of Node objects that the steps have read. */
  readonly nodesRead: number;
  /** Calls, errors and what the operator did, if the run was recorded. */
  readonly log: readonly string[];
}

/** An operator who makes the edits of a scenario, applies them, and does what each error says until an apply succeeds. */
class Run {
  public readonly calls: Calls;
  readonly #scenario: Scenario;
  readonly #random: Random;
  readonly #tofu: OpenTofu;
  #edits: readonly Edit[];
  #file: ClusterFile;
  #restoreFrom = "";
  #sessions = 0;

  public constructor(steps: Steps, scenario: Scenario, isRecorded: boolean) {
    this.#scenario = scenario;
    this.#random = new Random(scenario.seed ^ 0x5eed);
    this.calls = new Calls(scenario, this.#random, isRecorded);
    this.#file = createInitialFile(scenario);
    this.#edits = scenario.items.filter((item) => "edit" in item);
    this.#tofu = new OpenTofu(steps, this.calls, this.#random, this.#file);
  }

  public async operate(): Promise<void> {
    const { promises, scheduler, world, disk } = this.calls;
    this.#prepare();
    let errors = "";
    for (let apply = 1; apply <= APPLIES; apply++) {
      this.#file = this.#edits.reduce(applyEdit, createInitialFile(this.#scenario));
      promises.file = this.#has("destroy") ? { ...this.#file, pools: {} } : this.#file;
      const isJudged = this.#has("rotate") || this.#tofu.plan(this.#file).rollout;
      const [session, hasSucceeded] = await this.#applyOnce(apply);
      if (hasSucceeded) {
        await scheduler.sleep(120);
        world.cluster.catchUp();
        const { cloud } = this.calls;
        const flaw = cloud
          ? cloud.world.left(cloud.keepVolumes).map((one) => `${one} is left`)[0]
          : isJudged
            ? promises.findFlaw()
            : undefined;
        if (flaw !== undefined) promises.report("status 0", flaw);
        return;
      }
      const before = errors;
      // Steps print the errors of several nodes, and those of talosctl, before their own.
      const printed = session.output.split("\n").filter((line) => /^(error: |failed )/.test(line));
      errors = [...printed, ...session.errors].join("\n");
      this.calls.note(() => (session.isKilled ? `${session.name} is killed` : `error: ${errors}`));
      await scheduler.sleep(this.#random.pick([1, 10, 100]));
      world.cluster.catchUp();
      if (!this.#has("rotate") && this.#random.chance(0.5)) disk.keepOnly(SECRETS, "etcd.snapshot");
      if (this.#has("take back"))
        this.#edits = this.#edits.filter(({ edit }) => !["talos", "patch", "take back"].includes(edit));
      if (!session.isKilled) this.#followAdvice(errors, apply > 2 && before !== "");
    }
    promises.report("advice", errors);
  }

  #has(edit: Edit["edit"]): boolean {
    return this.#edits.some((one) => one.edit === edit);
  }

  #prepare(): void {
    const { calls } = this;
    const { world } = calls;
    for (const edit of this.#edits) {
      if (edit.edit === "destroy") {
        calls.cloud = {
          world: new CloudWorld(new Random(edit.projectSeed).next, () => calls.seconds),
          keepVolumes: edit.keepVolumes,
        };
      }
      if (edit.edit !== "restore") continue;
      const { onQuorumLost } = world.cluster;
      world.cluster.onQuorumLost = () => undefined;
      for (const name of listNodeNames(this.#file))
        if (getMachineType(name) === "controlplane") world.deleteServer(name);
      world.cluster.onQuorumLost = onQuorumLost;
      calls.disk.write((this.#restoreFrom = "etcd.snapshot"), SNAPSHOT);
      this.#tofu.taint("bootstrap", "nodes-ready", "rollout");
    }
  }

  /** Runs an apply, and a second one beside it if the scenario has one. Returns the one that ends last. */
  async #applyOnce(apply: number): Promise<readonly [Session, boolean]> {
    const { cloud, promises, faults, scheduler } = this.calls;
    const file = this.#file;
    const environment = {
      ...cloud?.world.environment,
      FORCE_NODES: promises.forced.join(" "),
      RESTORE_FROM: this.#restoreFrom,
    };
    const start = async (isHit: boolean) => {
      const session = new Session(`apply-${++this.#sessions}`, environment);
      if (isHit) faults.aimAt(session, apply);
      if (this.#has("rotate")) return [session, await this.#tofu.rotate(file, session)] as const;
      const ended = cloud
        ? this.#tofu.destroy(file, session, cloud.world.input(cloud.keepVolumes))
        : this.#tofu.apply(file, session);
      return [session, await ended] as const;
    };
    const second = this.#scenario.items.find((item) => "fault" in item && item.fault === "second apply");
    // Two applies that create servers need the lock of the state.
    const isAlone = apply > 1 || second === undefined || cloud !== undefined || this.#tofu.plan(file).servers;
    if (isAlone) return await start(true);
    const ends: (readonly [Session, boolean])[] = [];
    const first = start(true).then((end) => ends.push(end));
    await scheduler.sleep("seconds" in second ? second.seconds : 0);
    if (ends[0]?.[1] !== true) ends.push(await start(false));
    await first;
    // The failure of one may be what the other has mended; one more apply has to tell.
    const failed = ends.find(([, hasSucceeded]) => !hasSucceeded);
    if (failed !== undefined && !this.#has("rotate")) this.#tofu.taint("rollout");
    return failed ?? (ends[0] as readonly [Session, boolean]);
  }

  /** Does what the errors say, and nothing else. FORCE_NODES comes last, when nothing else is left to try. */
  #followAdvice(errors: string, isRepeated: boolean): void {
    const { world, promises } = this.calls;
    const { cluster } = world;
    const done: string[] = [];
    const hasBadTalos = this.#scenario.items.some((item) => "harm" in item && item.edit === "talos");
    const words = new Set(errors.split(/[^\w.-]+|\.(?:\s|$)/));
    for (const node of cluster.nodes.filter(({ name, address }) => words.has(name) || words.has(address))) {
      const failure = world.failures.get(node.name);
      const isStarted =
        node.isDown &&
        world.servers.has(node.name) &&
        errors.includes(`openstack server start ${node.name}`) &&
        !cluster.hasQuorum;
      if (failure?.isRepairable === true || isStarted) {
        world.repair(node);
        done.push(`repairs ${node.name}`);
      }
      if (failure?.isRepairable === false && errors.includes("raise maxUnavailable")) {
        this.#edits = [...this.#edits, { edit: "raise maxUnavailable" }];
        done.push("raises maxUnavailable");
      }
      if (
        errors.includes(`talosctl -n ${node.address} rollback`) &&
        node.release[0] === TALOS.after &&
        !node.isDown &&
        hasBadTalos
      ) {
        node.installed = [TALOS.before, "old"];
        cluster.boot(node);
        done.push(`rolls ${node.name} back`);
      }
    }
    if (errors.includes(`remove-member id-${LOST_MEMBER}`) && cluster.hasQuorum) {
      cluster.removeMember(LOST_MEMBER);
      done.push("removes the lost member");
    }
    if (/revert|correct the file/.test(errors) && this.#edits.some((edit) => "harm" in edit)) {
      this.#edits = this.#edits.filter((edit) => !("harm" in edit));
      done.push("reverts the change");
    }
    if (errors.includes("Write the newest v1.36 first")) {
      this.#edits = this.#edits.map((edit) => (edit.edit === "kubernetes" ? { ...edit, minors: 1 } : edit));
      done.push("writes the next minor version");
    }
    if (errors.includes("a disruption budget keeps") && this.#random.chance(0.6)) {
      cluster.workloads.minAvailable = 0;
      done.push("loosens the budget");
    }
    if (errors.includes("apply without RESTORE_FROM")) {
      this.#restoreFrom = "";
      done.push("drops RESTORE_FROM");
    }
    // Not where the error says that this loses the cluster.
    const offered = [...errors.matchAll(/(?<!RESTORE_FROM=nothing )FORCE_NODES=(?:"(.*?)"|(\S+))/g)].flatMap(
      ([, many, one]) => (many ?? one ?? "").split(" "),
    );
    if (done.length === 0 && isRepeated && offered.length > 0) {
      promises.forced = [...new Set([...promises.forced, ...offered])];
      done.push(`sets FORCE_NODES="${promises.forced.join(" ")}"`);
    }
    this.calls.note(() => `the operator ${[...done, "applies again"].join(", ")}`);
  }
}

/** Runs a scenario. The same steps and the same scenario give the same result. */
export async function simulate(steps: Steps, scenario: Scenario, isRecorded = false): Promise<Result> {
  const run = new Run(steps, scenario, isRecorded);
  const { scheduler, promises, faults } = run.calls;
  await scheduler.run(run.operate(), () => promises.breach !== undefined);
  const items = scenario.items.map((item) => faults.named.get(item) ?? item);
  return {
    breach: promises.breach,
    scenario: { ...scenario, items },
    calls: run.calls.count,
    nodesRead: run.calls.world.cluster.nodesRead,
    log: run.calls.calls,
  };
}

/** Takes away whatever a scenario does not need to break the same promise. */
export async function shrink(steps: Steps, result: Result): Promise<Result> {
  for (const scenario of simplifyScenario(result.scenario)) {
    const next = await simulate(steps, scenario);
    if (next.breach?.promise === result.breach?.promise) return await shrink(steps, next);
  }
  return result;
}
