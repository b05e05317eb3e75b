import { type Command, exec, getLastLine } from "../exec";
import { type Check, err, no, OK, ok, type Result, type Status } from "../result";

/** Output of `talosctl get`. */
interface Resource<Spec> {
  readonly metadata: { readonly id: string };
  readonly spec: Spec;
}

/** State of a service on a node. */
export interface Service {
  readonly state: string;
  readonly health: string;
  readonly reason: string;
}

/** Client of the Talos API that runs talosctl. Every call names its node and has a time limit. */
export class Talos {
  readonly #options: readonly string[];
  readonly #timeoutSeconds: number;
  readonly #renew: (() => Promise<void>) | undefined;

  /**
   * @param timeoutSeconds - default time limit of a call
   * @param renew - called before each call, to replace a talosconfig that expires soon
   */
  public constructor(
    talosconfig: string,
    endpoints: readonly string[],
    timeoutSeconds = 30,
    renew?: () => Promise<void>,
  ) {
    this.#renew = renew;
    this.#timeoutSeconds = timeoutSeconds;
    this.#options = ["--talosconfig", talosconfig, "--endpoints", endpoints.join(",")];
  }

  public async call(
    address: string,
    args: readonly string[],
    timeoutSeconds = this.#timeoutSeconds,
    hasFullReason = false,
  ): Promise<Result<string>> {
    await this.#renew?.();
    return await exec({ ...this.buildCall(address, args, timeoutSeconds), hasFullReason });
  }

  /** Arguments of a call, for callers that need its complete output. */
  public buildCall(address: string, args: readonly string[], timeoutSeconds: number): Command {
    return { program: "talosctl", args: [...this.#options, "--nodes", address, ...args], timeoutSeconds };
  }

  /** Specs of all resources of a type on a node, by ID. */
  public async list<Spec>(address: string, type: string): Promise<Result<ReadonlyMap<string, Spec>>> {
    const result = await this.call(address, ["get", type, "--output", "json"]);
    return result.ok
      ? ok(new Map(parseResources<Spec>(result.value).map(({ metadata, spec }) => [metadata.id, spec])))
      : result;
  }

  /** Spec of a resource; undefined if the node has none. */
  public async find<Spec>(address: string, type: string, id: string): Promise<Result<Spec | undefined>> {
    const result = await this.call(address, ["get", type, id, "--output", "json"]);
    if (result.ok) return ok(parseResources<Spec>(result.value)[0]?.spec);
    return result.reason.includes("code = NotFound") ? ok(undefined) : result;
  }

  /** Spec of a resource that every node has. */
  public async get<Spec>(address: string, type: string, id: string): Promise<Result<Spec>> {
    const result = await this.find<Spec>(address, type, id);
    if (!result.ok) return result;
    return result.value === undefined ? err(`${address} has no ${type} ${id} yet`) : ok(result.value);
  }

  public async ping(address: string): Promise<Status> {
    const result = await this.call(address, ["version", "--short"]);
    return result.ok ? OK : result;
  }

  /** State of a service on a node. No other command includes the reason, and this one has no JSON output. */
  public async getService(address: string, name: string): Promise<Result<Service>> {
    const result = await this.call(address, ["service", name]);
    if (!result.ok) return result;
    const getValue = (pattern: RegExp) => pattern.exec(result.value)?.[1]?.trim().replace(/\s+/g, " ") ?? "";
    const health = getValue(/^HEALTH (.*)$/m);
    // The newest event comes first and may span lines: EVENTS   [Waiting]: Waiting for time sync (2s ago)
    const event = getValue(/^EVENTS +\[\w+\]: ([^]*?) \([^()]* ago\)$/m);
    const reason = (health === "Fail" && getValue(/^LAST HEALTH MESSAGE (.*)$/m)) || event;
    return ok({ state: getValue(/^STATE (.*)$/m), health, reason });
  }

  /** All services of a node by name, each with its last event. `talosctl get services` has only those that run. */
  public async listServices(address: string): Promise<Result<ReadonlyMap<string, Service>>> {
    const result = await this.call(address, ["service"]);
    if (!result.ok) return result;
    // NODE, SERVICE, STATE, HEALTH, LAST CHANGE, LAST EVENT
    const rows = [...result.value.matchAll(/^\S+ +(\S+) +(\w+) +(OK|Fail|\?) +\S* ago +(.*)$/gm)];
    return ok(
      new Map(rows.map(([, name = "", state = "", health = "", reason = ""]) => [name, { state, health, reason }])),
    );
  }

  /** Check that a service is running and healthy. */
  public async isHealthy(address: string, name: string): Promise<Check> {
    const result = await this.getService(address, name);
    if (!result.ok) return err(`${name} on ${address} cannot be checked: ${result.reason}`);
    const { state, health } = result.value;
    if (state === "Running" && health === "OK") return OK;
    // Talos has not checked a service yet that has just started.
    return (state === "Running" && health !== "Fail" ? err : no)(describeService(name, address, result.value));
  }

  /** File names in a directory of a node. */
  public async listDirectory(address: string, directory: string): Promise<Result<readonly string[]>> {
    const result = await this.call(address, ["list", directory], 10);
    if (!result.ok) return result;
    // Before 1.14, talosctl prints the node's address before each name.
    const rows = result.value.trimEnd().split("\n");
    const names = rows.map((row) => (row.startsWith(`${address} `) ? row.slice(address.length).trimStart() : row));
    // A valid list always includes the directory itself.
    if (!names.includes(".")) return err(`${address} does not list ${directory}`);
    return ok(names.filter((name) => name !== "." && !/^NODE +NAME$/.test(name)));
  }

  /** Boot ID, which changes with each boot. */
  public async getBootId(address: string): Promise<Result<string>> {
    const result = await this.call(address, ["read", "/proc/sys/kernel/random/boot_id"]);
    // talosctl may print warnings first.
    return result.ok ? ok(getLastLine(result.value)) : result;
  }
}

/** Describes a service, with the reason that Talos gives. */
export function describeService(name: string, address: string, { state, health, reason }: Service): string {
  const summary = `${name} on ${address} is ${state || "not there yet"}`;
  const detail = reason === "" ? "" : `: ${reason}`;
  return health === "OK" ? `${summary}, health OK` : `${summary}${health === "Fail" ? ", health Fail" : ""}${detail}`;
}

/** Parses concatenated JSON objects. */
const parseResources = <Spec>(text: string): readonly Resource<Spec>[] =>
  text
    .split(/^(?=\{)/m)
    .filter((part) => part.startsWith("{"))
    .map((part) => JSON.parse(part) as Resource<Spec>);
