import { existsSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { STACK_FILES } from "../../../constructs/core/hcl/files";
import { getStacksDirectory, readIfExists } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import { runTofu } from "../../../runtime/tofu";
import type { Stack, State } from "./stack";

/** A line of OpenTofu's JSON output. https://opentofu.org/docs/internals/machine-readable-ui/ */
interface Message {
  readonly type?: string;
  readonly change?: { readonly action: string; readonly resource: { readonly addr: string } };
  readonly changes?: { readonly add: number; readonly change: number; readonly remove: number };
  readonly diagnostic?: { readonly severity: string; readonly summary: string };
}

/** Parses the JSON lines in an output of tofu. */
export const parseMessages = (text: string): Message[] =>
  text
    .split("\n")
    .filter((line) => line.startsWith('{"@level":'))
    .map((line) => JSON.parse(line) as Message);

/** Summaries of the errors in an output of tofu, on one line. */
export const summarizeErrors = (text: string): string =>
  parseMessages(text)
    .flatMap(({ diagnostic }) => (diagnostic?.severity === "error" ? [diagnostic.summary] : []))
    .join("; ");

/** Path of the JSON of a stack, which may not exist. After a synth of HCL it is the copy that OpenTofu does not read. */
export function findStackJson(directory: string): string {
  const [json, copy] = [join(directory, STACK_FILES.json), join(directory, STACK_FILES.copy)];
  return !existsSync(json) && existsSync(copy) ? copy : json;
}

/** Working directory of OpenTofu for one cluster. */
export class StackDirectory {
  public readonly path: string;

  public constructor(cluster: string) {
    this.path = join(getStacksDirectory(), cluster);
  }

  public get stack(): Stack {
    return JSON.parse(this.read(basename(findStackJson(this.path)))) as Stack;
  }

  /** The state, or undefined where there is none. */
  public async readState(): Promise<State | undefined> {
    const text = await this.runTofu(["state", "pull", "-no-color"]);
    return text.trim() === "" ? undefined : (JSON.parse(text) as State);
  }

  /** Addresses in the state whose resources are missing in OpenStack, for example after an interrupted replacement. */
  public async findDeleted(): Promise<ReadonlySet<string>> {
    // Excludes data sources that look up new resources by name, since a refresh-only plan has no new resources.
    const lists = Object.entries(this.stack.data ?? {}).flatMap(([type, all]) =>
      Object.entries(all).flatMap(([name, { for_each: each }]) =>
        each === undefined ? [] : `-exclude=data.${type}.${name}`,
      ),
    );
    const output = await this.runTofu(["plan", "-refresh-only", "-json", "-input=false", "-lock=false", ...lists]);
    return new Set(
      parseMessages(output).flatMap(({ type, change }) =>
        type === "resource_drift" && change?.action === "delete" ? [change.resource.addr] : [],
      ),
    );
  }

  /** Source address of the OpenStack provider in the lock file. */
  public get provider(): string {
    const source = /^provider "(.*\/openstack)"/m.exec(this.read(".terraform.lock.hcl"))?.[1];
    if (source === undefined) throw new Failure(`${this.path} is not initialized: ${this.hint}`);
    return source;
  }

  /** Replaces the state; returns the file with the previous one, if there was one. */
  public async push(before: State | undefined, after: State): Promise<string | undefined> {
    const backupFile = before === undefined ? undefined : this.saveBackup(before);
    await this.runTofu(["state", "push", "-no-color", "-"], JSON.stringify(after));
    return backupFile;
  }

  /** Writes a state into a new file, so that a second run does not overwrite the first copy. */
  private saveBackup(state: State): string {
    const time = new Date().toISOString().replaceAll(":", "");
    const file = join(this.path, `before-adopt-${time}.tfstate`);
    writeFileSync(file, JSON.stringify(state), { mode: 0o600, flag: "wx" });
    return file;
  }

  /** Value of an output in the state. */
  public async readOutput(name: string): Promise<unknown> {
    return JSON.parse(await this.runTofu(["output", "-no-color", "-json", name]));
  }

  private read(file: string): string {
    const path = join(this.path, file);
    const text = readIfExists(path);
    if (text === undefined) throw new Failure(`${path} does not exist: ${this.hint}`);
    return text;
  }

  /** Runs tofu here and returns its output; errors contain its messages. */
  private async runTofu(args: readonly string[], input = ""): Promise<string> {
    const all = [`-chdir=${this.path}`, ...args];
    const { status, stdout, stderr, reason } = await runTofu({ args: all, input, timeoutSeconds: Infinity });
    if (reason === undefined) return stdout;
    if (status === "missing") throw new Failure(`${reason}: https://opentofu.org/docs/intro/install/`);
    const output = [stderr, summarizeErrors(stdout), reason].find(Boolean) ?? "";
    throw new Failure(`tofu ${all.join(" ")} failed: ${output.trim()}`);
  }

  private get hint(): string {
    return `run npm run synth and tofu -chdir=${this.path} init first, with access to the state`;
  }
}
