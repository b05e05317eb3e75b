import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readIfExists, stacksDirectory } from "../../../runtime/files";
import { Failure } from "../../../runtime/result";
import type { Stack, State } from "./stack";
import { messages, tofu } from "./tofu";

/** Working directory of OpenTofu for one cluster. */
export class StackDirectory {
  public readonly path: string;

  public constructor(cluster: string) {
    this.path = join(stacksDirectory(), cluster);
  }

  public get stack(): Stack {
    return JSON.parse(this.read("cdk.tf.json")) as Stack;
  }

  /** The state, or undefined where there is none. */
  public async state(): Promise<State | undefined> {
    const text = await this.tofu(["state", "pull", "-no-color"]);
    return text.trim() === "" ? undefined : (JSON.parse(text) as State);
  }

  /** Addresses in the state whose resources are missing in OpenStack, for example after an interrupted replacement. */
  public async gone(): Promise<ReadonlySet<string>> {
    // Excludes data sources that look up new resources by name, since a refresh-only plan has no new resources.
    const lists = Object.entries(this.stack.data ?? {}).flatMap(([type, all]) =>
      Object.entries(all).flatMap(([name, { for_each: each }]) =>
        each === undefined ? [] : `-exclude=data.${type}.${name}`,
      ),
    );
    const said = await this.tofu(["plan", "-refresh-only", "-json", "-input=false", "-lock=false", ...lists]);
    return new Set(
      messages(said).flatMap(({ type, change }) =>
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
    const kept = before === undefined ? undefined : this.keep(before);
    await this.tofu(["state", "push", "-no-color", "-"], JSON.stringify(after));
    return kept;
  }

  /** Writes a state into a new file, so that a second run does not overwrite the first copy. */
  private keep(state: State): string {
    const time = new Date().toISOString().replaceAll(":", "");
    const file = join(this.path, `before-adopt-${time}.tfstate`);
    writeFileSync(file, JSON.stringify(state), { mode: 0o600, flag: "wx" });
    return file;
  }

  /** Value of an output in the state. */
  public async output(name: string): Promise<unknown> {
    return JSON.parse(await this.tofu(["output", "-no-color", "-json", name]));
  }

  private read(file: string): string {
    const path = join(this.path, file);
    const text = readIfExists(path);
    if (text === undefined) throw new Failure(`${path} does not exist: ${this.hint}`);
    return text;
  }

  private tofu(args: readonly string[], input?: string): Promise<string> {
    return tofu(this.path, args, input);
  }

  private get hint(): string {
    return `run npm run synth and tofu -chdir=${this.path} init first, with access to the state`;
  }
}
