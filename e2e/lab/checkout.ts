import type { ChildProcess } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { ClusterFile } from "../../constructs/config/cluster";
import type { Ended } from "../support/commands";
import { ClusterClient } from "../support/kubernetes";
import { CLUSTER, getFqdn } from "./cluster";
import type { LabProject } from "./project";

const REPOSITORY = join(__dirname, "..", "..");
const PROGRAM = [
  "main.ts",
  "startup.ts",
  "bin",
  "cdktf.json",
  "package.json",
  "tsconfig.json",
  "constructs",
  "runtime",
  "steps",
  "examples",
  "patches",
  "manifests",
  "tools",
  ".gen",
];

/** A directory that holds the program and a cluster file, and nothing that an apply made: what a fresh clone is. */
export class Checkout {
  public readonly directory: string;
  private readonly project: LabProject;
  private readonly cluster: string;

  /**
   * With the name of another cluster, it is that one's in the same directory, with a cluster file of its own. With another
   * directory of sources, it holds the program of those.
   */
  public constructor(project: LabProject, name: string, cluster = CLUSTER, sources = REPOSITORY) {
    this.project = project;
    this.cluster = cluster;
    this.directory = join(project.directory, name);
    if (existsSync(this.directory)) return;
    // All checkouts of a run hold the same program, whatever is edited meanwhile.
    const program = sources === REPOSITORY ? join(project.directory, "program") : sources;
    if (!existsSync(program)) copy(REPOSITORY, program);
    copy(program, this.directory);
    const packages = join(program, "node_modules");
    symlinkSync(
      existsSync(packages) ? packages : join(REPOSITORY, "node_modules"),
      join(this.directory, "node_modules"),
    );
  }

  /** Name of the cluster file. */
  private get file(): string {
    return this.cluster === CLUSTER ? "cluster.yaml" : `${this.cluster}.yaml`;
  }

  private get here(): { readonly cwd: string; readonly env: Readonly<Record<string, string>> } {
    return { cwd: this.directory, env: { CLUSTER_FILE: this.file } };
  }

  /** Where OpenTofu runs. */
  public get stack(): string {
    return this.getStackDirectory(this.cluster);
  }

  /** Where OpenTofu runs for a cluster of this name. */
  public getStackDirectory(cluster: string): string {
    return join(this.directory, "cdktf.out", "stacks", cluster);
  }

  /** Directory of secrets.yaml, talosconfig and machine configs. */
  public get talosconfigDir(): string {
    return join(this.directory, "talosconfig", this.cluster);
  }

  /** Directory of the kubeconfigs. */
  public get kubeconfigsDir(): string {
    return join(this.directory, "kubeconfigs");
  }

  /** Uses the credentials that were written into this checkout, for the APIs of that name. */
  public client(api = getFqdn(this.project, this.cluster)): ClusterClient {
    return new ClusterClient(this.project.commands, {
      kubeconfig: join(this.kubeconfigsDir, `kubeconfig-${api}`),
      talosconfig: join(this.talosconfigDir, "talosconfig"),
    });
  }

  /** Takes over secrets.yaml, as another machine does that works on the same cluster. */
  public copySecretsFrom(other: Checkout): void {
    mkdirSync(this.talosconfigDir, { recursive: true, mode: 0o700 });
    cpSync(join(other.talosconfigDir, "secrets.yaml"), join(this.talosconfigDir, "secrets.yaml"));
  }

  /** Writes the cluster file, synthesizes it and initializes the stack, as an operator does before a plan. */
  public async prepare(file: ClusterFile): Promise<void> {
    await this.synth(file);
    await this.tofu("init", "-input=false");
  }

  /** Writes the cluster file and synthesizes it. */
  public synth(file: ClusterFile): Promise<string> {
    writeFileSync(join(this.directory, this.file), stringify(file));
    return this.project.commands.run("node", ["--import", "tsx", "main.ts"], this.here);
  }

  /** Asks the cloud whether an apply of the cluster file can work. */
  public preflight(option: string): Promise<Ended> {
    return this.project.commands.attempt("node", ["bin/run.mjs", "bin/preflight.ts", option], this.here);
  }

  /** Runs tofu in the stack, and returns what it printed. */
  public tofu(...args: string[]): Promise<string> {
    return this.project.commands.run("tofu", addNoColor(args), { cwd: this.stack });
  }

  /** Runs a command of `tofu state`, which knows no colours. */
  public state(...args: string[]): Promise<string> {
    return this.project.commands.run("tofu", ["state", ...args], { cwd: this.stack });
  }

  /** Runs tofu in the stack, however it ends. */
  public attempt(...args: string[]): Promise<Ended> {
    return this.project.commands.attempt("tofu", addNoColor(args), { cwd: this.stack });
  }

  /** Starts tofu in the stack, with its standard input open. */
  public start(...args: string[]): ChildProcess {
    return this.project.commands.start("tofu", addNoColor(args), { cwd: this.stack, interactive: true });
  }

  /** Plans, and expects no difference between the file and the cloud. */
  public async expectNoDiff(...args: string[]): Promise<void> {
    const { code, text } = await this.attempt("plan", "-input=false", "-detailed-exitcode", ...args);
    if (code !== 0) throw new Error(`a plan without changes ends with 0, this one with ${String(code)}:\n${text}`);
    expect(text).toContain("No changes.");
  }

  /** Text of a file of the checkout. */
  public read(...path: string[]): string {
    return readFileSync(join(this.directory, ...path), "utf8");
  }
}

const addNoColor = ([command = "", ...rest]: readonly string[]): string[] => [command, "-no-color", ...rest];

function copy(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  // Releases lack some of them.
  const there = PROGRAM.filter((entry) => existsSync(join(from, entry)));
  for (const entry of there) cpSync(join(from, entry), join(to, entry), { recursive: true });
}
