import type { Command, ExecResult } from "../../runtime/exec";
import { refusal } from "../support/refusal";
import type { Calls } from "./calls";
import type { StepProcess } from "./process";

export const SECRETS = "talos/secrets.yaml";

const UNREACHED = "rpc error: code = Unavailable desc = connection error: desc = ";

/** The CAs of a cluster, and `talosctl rotate-ca`: pkg/rotate/pki of Talos. */
export class Rotation {
  readonly #calls: Calls;
  /** The CAs of the Talos API that nodes accept; undefined before the first rotation. */
  #accepted: readonly string[] | undefined;
  #made = 1;
  #isRunning = false;
  /** Kubeconfigs from before this time are refused. */
  #kubernetesAt = -1;

  public constructor(calls: Calls) {
    this.#calls = calls;
    calls.write(SECRETS, renderSecrets(calls.world.authorities));
  }

  public get authoritiesInSecrets(): string {
    return [...this.#calls.read(SECRETS).matchAll(/crt: "(.*?)"/g)].map(([, crt]) => crt).join(" ");
  }

  /** `talosctl gen secrets --from-controlplane-config` */
  public takeSecrets(args: readonly string[]): string {
    const authorities = /ca: (.*)/.exec(this.#calls.read(args[4] ?? ""))?.[1] ?? "";
    this.#calls.write(args.at(-1) ?? "", renderSecrets(authorities));
    return "";
  }

  /** The refusal of a call with a certificate of an old CA. */
  public refuse({ program, args }: Command, process: StepProcess): Partial<ExecResult> | undefined {
    if (this.#accepted === undefined) return undefined;
    if (program === "kubectl") {
      return process.kubeconfigAt < this.#kubernetesAt
        ? refusal("tls: failed to verify certificate: x509: certificate signed by unknown authority")
        : undefined;
    }
    const talosconfig = args[1] ?? "";
    const ca = /ca: (\S+)/.exec(this.#calls.read(talosconfig))?.[1] ?? "";
    // This one trusts the new CA, and has a certificate of the old one.
    const isRefused = talosconfig.endsWith("/before") || !this.#accepted.includes(ca);
    return isRefused
      ? refusal(`${UNREACHED}"error reading server preface: remote error: tls: bad certificate"`)
      : undefined;
  }

  /** It prints the new CA, lets nodes accept it, and then takes the old one away. It goes on when its caller is killed. */
  public rotate(call: Command, process: StepProcess): Promise<ExecResult> {
    const { scheduler, world, promises, disk, faults } = this.#calls;
    const { args, logFile = "" } = call;
    const isTalos = args.includes("--kubernetes=false");
    const fault = faults.at(
      `talosctl rotate-ca ${isTalos ? "talos" : "kubernetes"}`,
      process.session,
      scheduler.now,
    )?.fault;
    this.#calls.note(
      () => `${process.session.name} rotate: talosctl rotate-ca ${args[7] ?? ""}${fault ? ` [${fault}]` : ""}`,
    );
    const print = (text: string) => {
      disk.write(logFile, disk.read(logFile) + text);
    };
    return new Promise((resolve) => {
      const end = (status: number) => {
        process.after(0, () => {
          resolve({ status, stdout: "", stderr: "" });
        });
      };
      if (fault === "kill before" || fault === "kill after") process.session.kill();
      if (fault === "kill before") return;
      const fails = ["fails once", "fails for good", "begins an outage"].includes(fault ?? "");
      if (fails || this.refuse(call, process) !== undefined) {
        print("error verifying connectivity with the existing PKI\n");
        end(1);
        return;
      }
      if (this.#isRunning) promises.report("data", "two rotations run at once, each with a CA of its own");
      this.#isRunning = true;
      const pid = this.#calls.nextPid();
      disk.write(`/proc/${pid}/stat`, `${pid} (talosctl) ${"1 ".repeat(20)}`);
      call.onStart?.(pid);
      const [os = "", k8s = ""] = world.authorities.split(" ");
      const made = Buffer.from(`${isTalos ? "os" : "k8s"}${++this.#made}`).toString("base64");
      const talosconfig = `context: demo\ncontexts:\n  demo:\n    ca: ${made}\n`;
      print(isTalos ? `> Generating new talosconfig:\n${talosconfig}\n` : `> New Kubernetes CA:\n  crt: ${made}\n`);
      if (isTalos) scheduler.after(30, () => (this.#accepted = [os, made]));
      scheduler.after(90, () => {
        const before = world.authorities;
        world.authorities = isTalos ? `${made} ${k8s}` : `${os} ${made}`;
        for (const node of world.cluster.nodes) node.config = node.config.replace(before, world.authorities);
        if (isTalos) {
          this.#accepted = [made];
          disk.write(args[args.indexOf("--output") + 1] ?? "", talosconfig);
        } else this.#kubernetesAt = scheduler.now;
        this.#isRunning = false;
        disk.remove(`/proc/${pid}/stat`);
        end(0);
      });
    });
  }
}

function renderSecrets(authorities: string): string {
  const [os, k8s] = authorities.split(" ");
  return `certs: { os: { crt: "${os ?? ""}", key: a2V5 }, k8s: { crt: "${k8s ?? ""}", key: a2V5 } }\n`;
}
