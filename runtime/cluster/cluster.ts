import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureWorkDir, writePrivate } from "../files";
import { err, OK, type Result, type Status, unwrap } from "../result";
import { clock, waitFor } from "../wait";
import { Kubernetes } from "./kubernetes";
import { type ClusterNode, isControlPlane } from "./nodes";
import { requireSecrets, type Secrets, writeTalosconfig } from "./secrets";
import { Talos } from "./talos";

/** Addresses and files that an apply needs to reach a cluster. */
export interface ClusterInput {
  readonly cluster: string;
  /** Host of the Talos API and the Kubernetes API. */
  readonly endpoint: string;
  /** Path of secrets.yaml. */
  readonly secrets: string;
  /** Path of the operator's kubeconfig, for messages. */
  readonly kubeconfig?: string;
  /** The nodes, control planes first. */
  readonly nodes: readonly ClusterNode[];
  /** False if nodes stay NotReady for lack of a pod network. */
  readonly podNetwork: boolean;
  /** True if the endpoint is a virtual IP of the control planes, which exists only while etcd runs. */
  readonly sharedAddress: boolean;
}

/** Lifetime of the operator's talosconfig, the same as that of the kubeconfig. */
const OPERATOR_HOURS = 90 * 24;

/** Lifetime of the talosconfig of a step. It is renewed when half of that has passed. */
const STEP_HOURS = 24;

/** A running cluster; access needs only its secrets.yaml. */
export class Cluster {
  public readonly name: string;
  public readonly endpoint: string;
  public readonly podNetwork: boolean;
  public readonly secrets: Secrets;
  public readonly talos: Talos;
  public readonly kubernetes: Kubernetes;
  /** Working directory of this process. */
  public readonly workDir: string;
  public nodes: readonly ClusterNode[];
  readonly #sharedAddress: boolean;
  /** The talosconfig that this object has written, and when. */
  #issued = { text: "", at: Infinity };
  #renewing: Promise<void> | undefined;

  private constructor(input: ClusterInput, timeoutSeconds: number) {
    this.name = input.cluster;
    this.endpoint = input.endpoint;
    this.podNetwork = input.podNetwork;
    this.secrets = { cluster: input.cluster, file: input.secrets };
    this.nodes = input.nodes;
    this.#sharedAddress = input.sharedAddress;
    this.workDir = ensureWorkDir(input.secrets);
    this.talos = new Talos(join(this.workDir, "talosconfig"), this.talosEndpoints, timeoutSeconds, () =>
      this.#renewIfOld(),
    );
    this.kubernetes = new Kubernetes(join(this.workDir, "kubeconfig"), () => this.#fetchKubeconfig(), timeoutSeconds);
  }

  /**
   * Connects with a talosconfig of its own, so that interrupted or parallel processes cannot damage the operator's. It is valid
   * for a day, and renewed while it is used.
   *
   * @param timeoutSeconds - time limit of an API call
   */
  public static async open(input: ClusterInput, timeoutSeconds = 30): Promise<Cluster> {
    const cluster = new Cluster(input, timeoutSeconds);
    await requireSecrets(cluster.secrets);
    await cluster.renewTalosconfig();
    return cluster;
  }

  /** Replaces the talosconfig of this process by one that is valid for a day, and for so many seconds more. */
  public async renewTalosconfig(seconds = 0): Promise<void> {
    const [path, draft] = [join(this.workDir, "talosconfig"), join(this.workDir, "talosconfig.new")];
    await writeTalosconfig(this.secrets, STEP_HOURS + Math.ceil(seconds / 3600), draft);
    renameSync(draft, path);
    this.#issued = { text: readFileSync(path, "utf8"), at: clock.now() };
  }

  async #renewIfOld(): Promise<void> {
    if (clock.now() - this.#issued.at < (STEP_HOURS / 2) * 3600) return;
    // A rotation puts one of the new CA there, before secrets.yaml has that CA.
    if (readFileSync(join(this.workDir, "talosconfig"), "utf8") !== this.#issued.text) return;
    await (this.#renewing ??= this.renewTalosconfig().finally(() => (this.#renewing = undefined)));
  }

  public get controlPlanes(): readonly ClusterNode[] {
    return this.nodes.filter(isControlPlane);
  }

  public get workers(): readonly ClusterNode[] {
    return this.nodes.filter((node) => !isControlPlane(node));
  }

  /** Addresses of the Talos API. */
  public get talosEndpoints(): readonly string[] {
    return this.#sharedAddress ? this.controlPlanes.map(({ address }) => address) : [this.endpoint];
  }

  /** Writes the operator's talosconfig, with the endpoint and every control plane. */
  public async saveTalosconfig(path: string): Promise<void> {
    const tempFile = join(this.workDir, "operator");
    const nodes = this.controlPlanes.map(({ address }) => address);
    await writeTalosconfig(this.secrets, OPERATOR_HOURS, tempFile, { endpoints: this.talosEndpoints, nodes });
    writePrivate(path, readFileSync(tempFile, "utf8"));
  }

  /** Waits for the admin kubeconfig and returns its path. */
  public async requireKubeconfig(
    timeoutSeconds: number,
    message = (reason: string) => `talosctl cannot get the kubeconfig: ${reason}`,
  ): Promise<string> {
    unwrap(await waitFor(timeoutSeconds, "the kubeconfig", () => this.#fetchKubeconfig()), message);
    return join(this.workDir, "kubeconfig");
  }

  /** Takes the kubeconfig from the first control plane that answers. */
  async #fetchKubeconfig(): Promise<Status> {
    let last: Result<string> = err("no control plane is known");
    // Merged into a file that is there, it would get another context, and keep the old credentials beside it.
    const internalKubeconfig = join(this.workDir, "kubeconfig.inside");
    for (const { address } of this.controlPlanes) {
      last = await this.talos.call(address, ["kubeconfig", internalKubeconfig, "--merge=false", "--force"]);
      if (!last.ok) continue;
      // The kubeconfig has the internal address of the API; clients outside need the endpoint.
      const toExternalUrl = (_: string, scheme: string) => `${scheme}${this.endpoint}:6443`;
      const text = readFileSync(internalKubeconfig, "utf8").replace(/^( *server: https:\/\/).*/m, toExternalUrl);
      // A kubectl of this process may be reading the old one.
      writeFileSync(join(this.workDir, "kubeconfig.new"), text, { mode: 0o600 });
      renameSync(join(this.workDir, "kubeconfig.new"), join(this.workDir, "kubeconfig"));
      return OK;
    }
    return last.ok ? OK : last;
  }
}
