import { randomBytes } from "node:crypto";
import { constants } from "node:os";
import type { Kubernetes, KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { err, OK, ok, type Result, type Status } from "../../../runtime/result";
import { clock, pollUntil, retryQuery } from "../../../runtime/wait";

const LABEL = "talos-openstack/check";

/** Age in milliseconds from which a namespace counts as left by a killed check; no check runs that long. */
const STALE_AGE_MS = 30 * 60_000;

/** Patch of a volume that is deleted with its claim. */
const DELETE_POLICY_PATCH = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Delete" } });

interface Namespace extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly creationTimestamp: string };
  readonly status?: { readonly conditions?: readonly { readonly status: string; readonly message?: string }[] };
}

interface Volume extends KubernetesObject {
  readonly spec: {
    readonly persistentVolumeReclaimPolicy?: string;
    readonly claimRef?: { readonly namespace: string };
  };
}

/** A namespace with everything that one check creates. */
export class TestNamespace {
  /** Unique. Pods answer with it, so that no other server can be taken for them. */
  public readonly name = `talos-openstack-check-${randomBytes(5).toString("hex")}`;
  /** Image with busybox, for all pods. */
  public readonly image: string;
  /** Time on the clock at which the check gives up. */
  public readonly end: number;
  readonly #kubernetes: Kubernetes;
  #created: Promise<Status> | undefined;
  #isRemoved = false;

  public constructor(kubernetes: Kubernetes, image: string, timeoutSeconds: number) {
    this.#kubernetes = kubernetes;
    this.image = image;
    this.end = clock.now() + timeoutSeconds;
  }

  /** Creates the namespace and the first objects in it. */
  public create(objects: readonly object[]): Promise<Status> {
    const metadata = { name: this.name, labels: { [LABEL]: "" } };
    return (this.#created = this.add([{ apiVersion: "v1", kind: "Namespace", metadata }, ...objects]));
  }

  public add(items: readonly object[]): Promise<Status> {
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    // Unlike create, it can be repeated after a lost answer. Validation would download the schema of the whole API.
    const apply = ["--namespace", this.name, "apply", "--server-side", "--validate=false", "-f", "-"];
    return retryQuery(
      () => this.#kubernetes.do(apply, list),
      () => this.#isRemoved,
    );
  }

  public call(args: readonly string[]): Promise<Result<string>> {
    return this.#kubernetes.call(["--namespace", this.name, ...args]);
  }

  public find<T extends KubernetesObject>(kind: string, name: string): Promise<Result<T | undefined>> {
    return this.#kubernetes.find<T>([kind, name, "--namespace", this.name]);
  }

  public list<T extends KubernetesObject>(kind: string): Promise<Result<readonly T[]>> {
    return this.#kubernetes.list<T>([kind, "--namespace", this.name]);
  }

  /** Events of an object as "TYPE MESSAGE", oldest first. */
  public async listEvents(object: string): Promise<Result<readonly string[]>> {
    const format = 'jsonpath={range .items[*]}{.type} {.message}{"\\n"}{end}';
    const events = await this.call(["events", "--for", object, "-o", format]);
    return events.ok ? ok(events.value.split("\n").filter(Boolean)) : events;
  }

  /** Message of the last warning about an object, to explain a failure; none if it cannot be read. */
  public async findLastWarning(object: string): Promise<string | undefined> {
    const events = await this.listEvents(object);
    const warnings = (events.ok ? events.value : []).filter((event) => event.startsWith("Warning "));
    return warnings.at(-1)?.replace("Warning ", "");
  }

  /** Deletes the namespace, and waits up to `timeoutSeconds` until everything in it is gone. */
  public async remove(timeoutSeconds: number): Promise<Status> {
    this.#isRemoved = true;
    // Otherwise the namespace could be created after its deletion.
    await this.#created;
    return await this.#delete(this.name, timeoutSeconds);
  }

  /** Deletes what killed checks have left. Ages are by the clock of the cluster. */
  public async removeStale(): Promise<void> {
    const found = await this.#kubernetes.list<Namespace>(["namespaces", "--selector", LABEL]);
    const ages = found.ok ? found.value.map((one) => [one, Date.parse(one.metadata.creationTimestamp)] as const) : [];
    const now = Math.max(...ages.map(([, created]) => created));
    const left = ages.filter(([, created]) => now - created > STALE_AGE_MS);
    await Promise.all(left.map(([{ metadata }]) => this.#delete(metadata.name, 0)));
  }

  async #delete(name: string, timeoutSeconds: number): Promise<Status> {
    const end = clock.now() + timeoutSeconds;
    // A second Ctrl-C ends kubectl too, so one try may not be enough.
    const deleted = await pollUntil(clock.now() + 5, () =>
      this.#kubernetes.do(["delete", "namespace", name, "--ignore-not-found", "--wait=false"]),
    );
    return deleted.ok ? await pollUntil(end, () => this.#isGone(name)) : deleted;
  }

  async #isGone(name: string): Promise<Status> {
    const volumes = await this.#kubernetes.list<Volume>(["persistentvolumes"]);
    if (!volumes.ok) return volumes;
    const left = volumes.value.filter(({ spec }) => spec.claimRef?.namespace === name);
    // A class may keep the volumes of deleted claims.
    for (const { metadata } of left.filter(({ spec }) => spec.persistentVolumeReclaimPolicy !== "Delete")) {
      await this.#kubernetes.do(["patch", "persistentvolume", metadata.name, "--patch", DELETE_POLICY_PATCH]);
    }
    const namespace = await this.#kubernetes.find<Namespace>(["namespace", name]);
    if (!namespace.ok) return namespace;
    if (namespace.value !== undefined) {
      const reasons = namespace.value.status?.conditions?.filter(({ status }) => status === "True") ?? [];
      return err([`namespace ${name} stays`, ...reasons.map(({ message }) => message)].join(": "));
    }
    const [volume] = left;
    return volume === undefined ? OK : err(`volume ${volume.metadata.name} stays`);
  }
}

/** Calls `remove` before a signal ends this process; returns a function that stops this. */
export function cleanUpOnSignal(remove: () => Promise<unknown>): () => void {
  let isEnding = false;
  const end = (signal: NodeJS.Signals) => {
    // npm passes on the Ctrl-C that this process has received already.
    if (isEnding) return;
    isEnding = true;
    void remove().finally(() => process.exit(128 + constants.signals[signal]));
  };
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  for (const signal of signals) process.on(signal, end);
  return () => {
    for (const signal of signals) process.off(signal, end);
  };
}
