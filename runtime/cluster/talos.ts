import { ask, type Call, lastLine } from "../exec";
import { type Answer, type Check, known, no, unknown, YES, type Yes } from "../result";

/** Output of `talosctl get`. */
interface Resource<Spec> {
  readonly metadata: { readonly id: string };
  readonly node: string;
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
  readonly #seconds: number;
  readonly #renew: (() => Promise<void>) | undefined;

  /**
   * @param seconds - default time limit of a call
   * @param renew - called before each call, to replace a talosconfig that expires soon
   */
  public constructor(talosconfig: string, endpoints: readonly string[], seconds = 30, renew?: () => Promise<void>) {
    this.#renew = renew;
    this.#seconds = seconds;
    this.#options = ["--talosconfig", talosconfig, "--endpoints", endpoints.join(",")];
  }

  public async call(
    address: string,
    args: readonly string[],
    seconds = this.#seconds,
    wholeReason = false,
  ): Promise<Answer<string>> {
    await this.#renew?.();
    return await ask({ ...this.callOf(address, args, seconds), wholeReason });
  }

  /** Arguments of a call, for callers that need its complete output. */
  public callOf(address: string, args: readonly string[], seconds: number): Call {
    return { program: "talosctl", args: [...this.#options, "--nodes", address, ...args], seconds };
  }

  /** Specs of all resources of a type on a node, by ID. */
  public async list<Spec>(address: string, type: string): Promise<Answer<ReadonlyMap<string, Spec>>> {
    const answer = await this.call(address, ["get", type, "--output", "json"]);
    return answer.known
      ? known(new Map(resourcesIn<Spec>(answer.value).map(({ metadata, spec }) => [metadata.id, spec])))
      : answer;
  }

  /** Spec of a resource; undefined if the node has none. */
  public async find<Spec>(address: string, type: string, id: string): Promise<Answer<Spec | undefined>> {
    const answer = await this.call(address, ["get", type, id, "--output", "json"]);
    if (answer.known) return known(resourcesIn<Spec>(answer.value)[0]?.spec);
    return answer.reason.includes("code = NotFound") ? known(undefined) : answer;
  }

  /** Spec of a resource that every node has. */
  public async get<Spec>(address: string, type: string, id: string): Promise<Answer<Spec>> {
    const answer = await this.find<Spec>(address, type, id);
    if (!answer.known) return answer;
    return answer.value === undefined ? unknown(`${address} has no ${type} ${id} yet`) : known(answer.value);
  }

  public async answers(address: string): Promise<Yes> {
    const answer = await this.call(address, ["version", "--short"]);
    return answer.known ? YES : answer;
  }

  /** State of a service on a node. No other command includes the reason, and this one has no JSON output. */
  public async service(address: string, name: string): Promise<Answer<Service>> {
    const answer = await this.call(address, ["service", name]);
    if (!answer.known) return answer;
    const value = (pattern: RegExp) => pattern.exec(answer.value)?.[1]?.trim().replace(/\s+/g, " ") ?? "";
    const health = value(/^HEALTH (.*)$/m);
    // The newest event comes first and may span lines: EVENTS   [Waiting]: Waiting for time sync (2s ago)
    const event = value(/^EVENTS +\[\w+\]: ([^]*?) \([^()]* ago\)$/m);
    const reason = (health === "Fail" && value(/^LAST HEALTH MESSAGE (.*)$/m)) || event;
    return known({ state: value(/^STATE (.*)$/m), health, reason });
  }

  /** All services of a node by name, each with its last event. `talosctl get services` has only those that run. */
  public async services(address: string): Promise<Answer<ReadonlyMap<string, Service>>> {
    const answer = await this.call(address, ["service"]);
    if (!answer.known) return answer;
    // NODE, SERVICE, STATE, HEALTH, LAST CHANGE, LAST EVENT
    const rows = [...answer.value.matchAll(/^\S+ +(\S+) +(\w+) +(OK|Fail|\?) +\S* ago +(.*)$/gm)];
    return known(
      new Map(rows.map(([, name = "", state = "", health = "", reason = ""]) => [name, { state, health, reason }])),
    );
  }

  /** Check that a service is running and healthy. */
  public async isHealthy(address: string, name: string): Promise<Check> {
    const answer = await this.service(address, name);
    if (!answer.known) return unknown(`${name} on ${address} cannot be checked: ${answer.reason}`);
    const { state, health } = answer.value;
    if (state === "Running" && health === "OK") return YES;
    // Talos has not checked a service yet that has just started.
    return (state === "Running" && health !== "Fail" ? unknown : no)(inWords(name, address, answer.value));
  }

  /** File names in a directory of a node. */
  public async names(address: string, directory: string): Promise<Answer<readonly string[]>> {
    const answer = await this.call(address, ["list", directory], 10);
    if (!answer.known) return answer;
    // Before 1.14, talosctl prints the node's address before each name.
    const rows = answer.value.trimEnd().split("\n");
    const names = rows.map((row) => (row.startsWith(`${address} `) ? row.slice(address.length).trimStart() : row));
    // A valid list always includes the directory itself.
    if (!names.includes(".")) return unknown(`${address} does not list ${directory}`);
    return known(names.filter((name) => name !== "." && !/^NODE +NAME$/.test(name)));
  }

  /** Boot ID, which changes with each boot. */
  public async boot(address: string): Promise<Answer<string>> {
    const answer = await this.call(address, ["read", "/proc/sys/kernel/random/boot_id"]);
    // talosctl may print warnings first.
    return answer.known ? known(lastLine(answer.value)) : answer;
  }
}

/** Describes a service, with the reason that Talos gives. */
export function inWords(name: string, address: string, { state, health, reason }: Service): string {
  const is = `${name} on ${address} is ${state || "not there yet"}`;
  const because = reason === "" ? "" : `: ${reason}`;
  return health === "OK" ? `${is}, health OK` : `${is}${health === "Fail" ? ", health Fail" : ""}${because}`;
}

/** Parses concatenated JSON objects. */
const resourcesIn = <Spec>(text: string): readonly Resource<Spec>[] =>
  text
    .split(/^(?=\{)/m)
    .filter((part) => part.startsWith("{"))
    .map((part) => JSON.parse(part) as Resource<Spec>);
