import type { Command, ExecResult } from "../../runtime/exec";
import type { StubResponse } from "../support/cloud-stub";
import type { FakeNode, Host } from "../support/fake-cluster";
import type { Program } from "../support/operator";
import { refusal } from "../support/refusal";
import { createSnapshot } from "../support/snapshot";
import type { CloudWorld } from "./cloud";
import { renderMachineConfig, createInitialFile } from "./cluster-file";
import { Disk } from "./disk";
import { Faults } from "./faults";
import type { Outside, Session, StepProcess } from "./process";
import { Promises } from "./promises";
import type { Random } from "./random";
import { Rotation } from "./rotation";
import type { Scenario } from "./scenario";
import { Scheduler } from "./scheduler";
import { World } from "./world";

export const SNAPSHOT = createSnapshot();
export const CLUSTER_MARKER = "terraform_data.whole";

/** What a call that fails says: the errors of an overloaded API, and of a broken connection. */
const ERRORS: Readonly<Record<string, string>> = {
  kubectl: "Error from server (TooManyRequests): the server has received too many requests",
  talosctl: "rpc error: code = Unavailable desc = error reading from server: i/o timeout",
};

/** Seconds that calls take besides their way: a drain that fails has waited for its --timeout. */
const DURATIONS: Readonly<Record<string, number>> = { upgrade: 15, "upgrade-k8s": 60, image: 10 };

const toEnded = (result: string | Partial<ExecResult>): ExecResult =>
  typeof result === "string"
    ? { status: 0, stdout: result, stderr: "" }
    : { status: result.status ?? 0, stdout: result.stdout ?? "", stderr: result.stderr ?? "" };

/** Carries the calls of steps to the world, past the faults and the promises. */
export class Calls implements Outside, Host {
  public readonly scheduler = new Scheduler();
  public readonly disk = new Disk();
  /** The calls so far, if they are recorded. */
  public readonly calls: string[] = [];
  public count = 0;
  public readonly shortestSleep: number;
  public readonly world: World;
  public readonly promises: Promises;
  public readonly faults: Faults;
  public readonly rotation: Rotation;
  /** The rest of the project, in a destroy. */
  public cloud: { readonly world: CloudWorld; readonly keepVolumes: boolean } | undefined;
  /** Whether the state has the resource that a destroy removes first. */
  public hasClusterMarker = true;
  readonly #programs = new Map<string, Program>();
  readonly #random: Random;
  readonly #isRecorded: boolean;
  #pid = 100;

  public constructor(scenario: Scenario, random: Random, isRecorded: boolean) {
    this.#random = random;
    this.#isRecorded = isRecorded;
    this.shortestSleep = random.pick([0, 5, 10, 10, 15, 15, 15, 15]);
    this.world = new World(scenario, this, random);
    this.promises = new Promises(this.world, scenario, createInitialFile(scenario));
    this.faults = new Faults(scenario, this.world);
    this.rotation = new Rotation(this);
  }

  public get seconds(): number {
    return this.scheduler.now;
  }

  public install(name: string, program: Program): void {
    this.#programs.set(name, program);
  }

  public read(path: string): string {
    return this.disk.read(path);
  }

  public write(path: string, content: string): void {
    this.disk.write(path, content);
  }

  public nextPid(): number {
    return this.#pid++;
  }

  public skewOf(session: Session): number {
    return this.faults.skewOf(session);
  }

  public note(text: () => string): void {
    if (this.#isRecorded) this.calls.push(`${this.seconds.toFixed(1).padStart(7)}s ${text()}`);
  }

  public run(call: Command, process: StepProcess): Promise<ExecResult> {
    const { program, args } = call;
    const own = args.slice(args[0] === "--talosconfig" ? 6 : args[0] === "--kubeconfig" ? 3 : 0);
    // What talosctl does without a cluster neither fails nor takes time.
    if (program === "talosctl" && own.length === args.length)
      return Promise.resolve(toEnded(this.#local(call, process)));
    if (own[0] === "rotate-ca") return this.rotation.rotate(call, process);
    const [verb = "", what = ""] = own;
    const kind = `${program} ${verb}${["get", "etcd", "service"].includes(verb) ? ` ${what}` : ""}`;
    return this.#carry(kind, call.timeoutSeconds, process, {
      effect: () => toEnded(this.#answer(call, own, process)),
      duration: ({ status }) => (verb === "drain" ? (status === 0 ? 3 : 20) : (DURATIONS[verb] ?? 0)),
      failure: toEnded(refusal(ERRORS[program] ?? "failed")),
      timeout: toEnded({ status: "late" }),
      words: ({ status, stderr }) =>
        `${program} ${program === "talosctl" ? `-n ${args[5] ?? ""} ` : ""}${own.join(" ")}${status === 0 ? "" : ` -> ${stderr.trim() || status}`}`,
    }).then((result) => {
      if (call.onLine !== undefined) `${result.stdout}${result.stderr}`.trimEnd().split("\n").forEach(call.onLine);
      return result;
    });
  }

  public request(
    method: string,
    url: string,
    headers: object,
    body: string,
    process: StepProcess,
  ): Promise<StubResponse | Error> {
    const failure = Object.assign(new Error("socket hang up"), { code: "ECONNRESET" });
    const effect = () => {
      if (this.cloud === undefined)
        return this.world.cluster.servesApi ? { status: 401, headers: {}, text: "" } : failure;
      const response = this.cloud.world.respond(method, url, { ...headers }, body);
      const broken = this.cloud.world.broken(this.cloud.keepVolumes);
      if (broken !== undefined) this.promises.report(broken.includes("others") ? "ownership" : "data", broken);
      return response;
    };
    const path = new URL(url).pathname;
    return this.#carry<StubResponse | Error>(
      `${method} ${method === "GET" ? path : path.replace(/[^/]*$/, "")}`,
      60,
      process,
      {
        effect,
        duration: () => 0,
        failure,
        timeout: failure,
        words: (result) => `${method} ${url} -> ${result instanceof Error ? result.message : result.status}`,
      },
    );
  }

  /** A call is on its way for a while, takes effect, and its answer returns. A process that is killed meanwhile does not stop it. */
  #carry<T>(kind: string, limit: number, process: StepProcess, how: Carried<T>): Promise<T> {
    this.count += 1;
    const { session } = process;
    const fault = this.faults.at(kind, session, this.seconds);
    return new Promise((resolve) => {
      const respond = (seconds: number, result: T) => {
        this.note(() => `${session.name} ${process.step}: ${how.words(result)}${fault ? ` [${fault.fault}]` : ""}`);
        process.after(seconds, () => {
          resolve(result);
        });
      };
      const delay = 0.05 + this.#random.next() * 0.4 + (fault?.fault === "is late" ? fault.seconds : 0);
      if (fault?.fault === "kill before") session.kill();
      else if (delay > limit) respond(limit, how.timeout);
      else if (fault !== undefined && ["fails once", "fails for good", "begins an outage"].includes(fault.fault))
        respond(delay, how.failure);
      else {
        this.scheduler.after(delay, () => {
          // The programs of a killed step end within seconds: runtime/supervisor.ts.
          if (session.isKilled && delay > 2) return;
          this.world.cluster.catchUp();
          const result = how.effect();
          if (fault?.fault === "kill after") session.kill();
          respond(how.duration(result), fault?.fault === "loses its answer" ? how.failure : result);
        });
      }
    });
  }

  #local(call: Command, process: StepProcess): string | Partial<ExecResult> {
    const { args } = call;
    // A certificate begins when it is made, by the clock of its machine: cmd/talosctl/cmd/mgmt/gen/crt.go.
    if (args[1] === "crt") process.validFrom = this.seconds + this.skewOf(process.session);
    if (args[1] === "secrets") return this.rotation.takeSecrets(args);
    const result = this.#programs.get("talosctl")?.(args, call) as string;
    if (args[1] !== "config" || args.includes("talosconfig")) return result;
    return renderMachineConfig(
      /^\{"patch".*/m.exec(this.world.cluster.patches)?.[0] ?? "",
      this.rotation.authoritiesInSecrets,
    );
  }

  #answer(call: Command, own: readonly string[], process: StepProcess): string | Partial<ExecResult> {
    const { program, args } = call;
    const { cluster } = this.world;
    if (own[0] === "state") return `terraform_data.facts\n${this.hasClusterMarker ? CLUSTER_MARKER : ""}\n`;
    const refused = this.rotation.refuse(call, process);
    if (refused !== undefined) return refused;
    if (program === "kubectl") {
      if (cluster.servesApi) this.promises.beforeKubectl(own, process);
      if (own[0] === "drain") this.faults.duringDrain(process.session, this.seconds);
    } else {
      if (this.seconds < process.validFrom)
        return refusal("error reading server preface: remote error: tls: expired certificate");
      if (own[0] === "kubeconfig") process.kubeconfigAt = this.seconds;
      const node = cluster.nodes.find(({ address, isDown, isForeign }) => address === args[5] && !isDown && !isForeign);
      const result = node === undefined ? undefined : this.#answerNode(node, own);
      if (result !== undefined) return result;
    }
    return this.#programs.get(program)?.(args, call) as string | Partial<ExecResult>;
  }

  /** The calls whose effects only the simulation follows. */
  #answerNode(node: FakeNode, own: readonly string[]): string | Partial<ExecResult> | undefined {
    const { cluster } = this.world;
    this.promises.beforeTalos(node, own, own.includes("--dry-run"));
    if (own[1] === "snapshot") {
      this.disk.write(own[2] ?? "", SNAPSHOT);
      return "snapshot info: revision 4711\n";
    }
    if (own[0] === "upgrade-k8s") {
      // It waits for each kubelet: pkg/cluster/kubernetes/kubelet.go of Talos.
      const stuck = cluster.nodes.find(({ isDown, ready }) => ready !== undefined && (isDown || ready[0] !== "True"));
      return stuck && refusal(`failed upgrading kubelet: error updating node "${stuck.address}": node is not ready`);
    }
    if (own[0] !== "bootstrap") return undefined;
    if (node.files["/var/lib/etcd"]?.includes("member") === true) {
      return refusal(
        "error executing bootstrap: rpc error: code = AlreadyExists desc = etcd data directory is not empty",
      );
    }
    if (own.length === 1 || cluster.hasQuorum)
      this.promises.report("data", "another etcd takes the place of the cluster's");
    this.world.bootstrap(node);
    return 'recovering from snapshot "etcd.snapshot": hash 1, revision 1767225600000000, total keys 9\n';
  }
}

interface Carried<T> {
  readonly effect: () => T;
  /** Seconds from the effect to the answer. */
  readonly duration: (result: T) => number;
  readonly failure: T;
  readonly timeout: T;
  readonly words: (result: T) => string;
}
