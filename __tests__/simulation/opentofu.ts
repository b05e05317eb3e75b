import type { LeaveInput } from "../../steps/leave";
import type { RolloutInput } from "../../steps/rollout/rollout";
import { DESIRED_NODE } from "../support/desired-node";
import { type Calls, CLUSTER_MARKER } from "./calls";
import { type ClusterFile, getMachineType, getPoolName, listNodeNames, renderPatch } from "./cluster-file";
import { runStep, type Session } from "./process";
import type { Random } from "./random";
import { SECRETS } from "./rotation";
import type { StepName, Steps } from "./steps";
import { computeMark } from "./world";

/** Shorter than the defaults, as the model's nodes are quicker than real ones. */
const TIMEOUTS = { timeoutSeconds: 150, drainSeconds: 60, kubernetesApiSeconds: 150, talosApiSeconds: 150 };

const VOLUME = { name: "data", filesystem: "xfs", id: "6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11" };

/** Something that an apply does, once those before it have succeeded. */
type Task = Promise<boolean>;

/**
 * OpenTofu with the graph of a cluster, as constructs/talos/lifecycle/README.md describes it. Whatever may begin does so after a random
 * delay. A failure stops only what depends on it.
 */
export class OpenTofu {
  readonly #steps: Steps;
  readonly #calls: Calls;
  readonly #random: Random;
  /** The state: the nodes that have yet to leave when their servers go, and the triggers of the steps that have succeeded. */
  readonly #members: Set<string>;
  readonly #triggers = new Map<StepName, string>();
  readonly #queues = new Map<string, number>();

  public constructor(steps: Steps, calls: Calls, random: Random, file: ClusterFile) {
    this.#steps = steps;
    this.#calls = calls;
    this.#random = random;
    this.#members = new Set(listNodeNames(file));
    for (const step of ["bootstrap", "nodes-ready", "rollout"] as const)
      this.#triggers.set(step, computeTrigger(step, file));
  }

  /** Whether the plan changes servers, and whether it has a rollout. */
  public plan(file: ClusterFile): { readonly servers: boolean; readonly rollout: boolean } {
    const has = (step: StepName) => this.#triggers.get(step) !== computeTrigger(step, file);
    return { servers: has("nodes-ready"), rollout: has("rollout") };
  }

  /** `-replace` of steps, as a restore does it. */
  public taint(...steps: readonly StepName[]): void {
    for (const step of steps) this.#triggers.delete(step);
  }

  public async apply(file: ClusterFile, session: Session): Promise<boolean> {
    const { world, promises } = this.#calls;
    const names = listNodeNames(file);
    const due = (["bootstrap", "nodes-ready", "rollout"] as const).filter(
      (step) => this.#triggers.get(step) !== computeTrigger(step, file),
    );
    this.taint(...due);
    const task = (before: readonly Task[], work: () => boolean | Task) => this.#task(session, before, work);
    const leave = (name: string, returns: boolean) => async () =>
      !this.#members.has(name) || (await this.#run(session, "leave", this.#leaveInput(file, name, returns)));
    const deleteServer = (name: string) => () => {
      if (world.servers.has(name)) promises.beforeDeletion(name);
      world.deleteServer(name);
      this.#members.delete(name);
      return true;
    };
    const removed = [...this.#members].filter((name) => !names.includes(name));
    const departures = new Map(removed.map((name) => [name, task([], leave(name, false))]));
    const deletions = [...departures].map(([name, left]) => task([left], deleteServer(name)));
    // Control planes are replaced one after the other, then workers in a few queues. Removed control planes leave before all of them.
    const lastIn = new Map<number, Task>();
    const creations = names.map((name) => {
      const isThere = world.servers.get(name) === (file.generations[name] ?? 0);
      const queue = this.#queueOf(name);
      const ahead = [...departures].flatMap(([other, left]) =>
        [-1, queue].includes(this.#queueOf(other)) ? [left] : [],
      );
      const previous = lastIn.get(queue) ?? lastIn.get(-1);
      if (isThere) return Promise.resolve(true);
      let gone: readonly Task[] = [];
      if (this.#members.has(name)) {
        const left = task([...ahead, ...(previous ? [previous] : [])], leave(name, true));
        lastIn.set(queue, left);
        gone = [task([left], deleteServer(name))];
      }
      return task(gone, () => {
        world.createServer(name, file);
        this.#members.add(name);
        return true;
      });
    });
    let before: readonly Task[] = creations;
    for (const step of due) {
      const done = task(before, async () => {
        const hasSucceeded = await this.#run(session, step, this.#inputOf(step, file));
        if (hasSucceeded) this.#triggers.set(step, computeTrigger(step, file));
        return hasSucceeded;
      });
      before = [done];
    }
    return await this.#end(session, [...deletions, ...creations, ...before]);
  }

  public async destroy(file: ClusterFile, session: Session, input: object): Promise<boolean> {
    const calls = this.#calls;
    const task = (before: readonly Task[], work: () => boolean | Task) => this.#task(session, before, work);
    const clusterMarker = task([], async () => {
      if (calls.hasClusterMarker) await this.#run(session, "note-destroying", { cluster: "demo" });
      calls.hasClusterMarker = false;
      return true;
    });
    calls.world.cluster.onQuorumLost = () => undefined;
    const servers = [...this.#members].map((name) =>
      task([task([clusterMarker], () => this.#run(session, "leave", this.#leaveInput(file, name, false)))], () => {
        calls.world.deleteServer(name);
        return this.#members.delete(name);
      }),
    );
    const rest = task([clusterMarker, ...servers], () =>
      this.#run(session, "made-by-kubernetes", { ...input, clusterMarker: CLUSTER_MARKER }),
    );
    return await this.#end(session, [...servers, rest]);
  }

  /** `npm run rotate`, which is no part of an apply. */
  public rotate(file: ClusterFile, session: Session): Promise<boolean> {
    const input = { ...this.#clusterInput(file), talosconfig: "talos/talosconfig", kubeconfig: "kube/kubeconfig-demo" };
    return this.#end(session, [this.#run(session, "rotate", input)]);
  }

  async #end(session: Session, tasks: readonly Task[]): Promise<boolean> {
    const results = await Promise.race([Promise.all(tasks), session.killed]);
    return results?.every(Boolean) ?? false;
  }

  async #task(session: Session, before: readonly Task[], work: () => boolean | Task): Task {
    if (!(await Promise.all(before)).every(Boolean)) return false;
    await this.#calls.scheduler.sleep(this.#random.next() * this.#random.pick([1, 1, 5, 60]));
    this.#calls.world.cluster.catchUp();
    return !session.isKilled && (await work());
  }

  #run(session: Session, step: StepName, input: unknown): Task {
    return runStep(this.#steps, this.#calls, session, step, input);
  }

  /** The queue of a worker follows from a hash of its name; -1 for control planes. */
  #queueOf(name: string): number {
    if (!this.#queues.has(name))
      this.#queues.set(name, getMachineType(name) === "worker" ? this.#random.between(0, 3) : -1);
    return this.#queues.get(name) ?? -1;
  }

  #clusterInput(file: ClusterFile) {
    const { world } = this.#calls;
    const nodes = listNodeNames(file).map((name) => ({
      name,
      machineType: getMachineType(name),
      pool: getPoolName(name),
      address: world.addressOf(name),
    }));
    return {
      cluster: "demo",
      endpoint: "demo.example.org",
      secrets: SECRETS,
      nodes,
      podNetwork: true,
      sharedAddress: false,
    };
  }

  #leaveInput(file: ClusterFile, node: string, returns: boolean): LeaveInput {
    const isWorker = getMachineType(node) === "worker";
    return {
      ...this.#clusterInput(file),
      nodes: listNodeNames(file).map((name) => ({
        prefix: name,
        machineType: getMachineType(name),
        pool: getPoolName(name),
      })),
      ...TIMEOUTS,
      node,
      address: this.#calls.world.addressOf(node),
      machineType: getMachineType(node),
      isReplaced: returns,
      ...(returns ? { volumes: isWorker ? ["data"] : [] } : {}),
      maxOthersDown: returns && isWorker ? file.maxUnavailable - 1 : 0,
      clusterMarker: CLUSTER_MARKER,
    };
  }

  #inputOf(step: StepName, file: ClusterFile): object {
    const common = { ...this.#clusterInput(file), ...TIMEOUTS, talosconfig: "talos/talosconfig" };
    if (step === "bootstrap") return { ...common, loadBalancer: "demo.example.org", clusterMarker: CLUSTER_MARKER };
    if (step === "nodes-ready") return { ...common, cni: "flannel", zones: [], rolloutFollows: true };
    const desired = { ...DESIRED_NODE, version: file.talos, blocksMetadata: false };
    return {
      ...common,
      roles: { controlplane: desired, worker: { ...desired, volumes: [VOLUME] } },
      changes: listNodeNames(file).map((node) => ({
        node,
        machineType: getMachineType(node),
        mark: computeMark(file, node),
        rolePatches: [renderPatch(file, node)].filter(Boolean),
      })),
      maxUnavailable: { w: file.maxUnavailable, db: file.maxUnavailable },
      allowReboots: true,
      kubernetes: file.kubernetes,
      kubernetesImages: [],
    } satisfies RolloutInput;
  }
}

function computeTrigger(step: StepName, file: ClusterFile): string {
  const names = listNodeNames(file).filter((name) => step !== "bootstrap" || getMachineType(name) === "controlplane");
  if (step === "rollout") return [file.kubernetes, ...names.map((name) => `${name}=${computeMark(file, name)}`)].join();
  return names.map((name) => `${name}=${file.generations[name] ?? 0}`).join();
}
