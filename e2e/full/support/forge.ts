import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { stringify } from "yaml";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { Checkout } from "../../lab/checkout";
import { CLUSTER } from "../../lab/cluster";
import { getLabDirectory } from "../../lab/directory";
import type { LabProject } from "../../lab/project";
import type { Ended } from "../../support/commands";

export const AGE = ["filippo.io/age/cmd/age@v1.3.2", "filippo.io/age/cmd/age-keygen@v1.3.2"];
const SOPS = "github.com/getsops/sops/v3/cmd/sops@v3.13.3";

/** Builds sops and age, which the lab does not have; the first time takes minutes. Returns their directory. */
export function installEncryptionTools(programs = [...AGE, SOPS]): string {
  const directory = join(getLabDirectory(), "encryption-tools");
  const env = { ...process.env, GOBIN: directory, GOTOOLCHAIN: "local" };
  for (const program of programs)
    execFileSync("go", ["install", program], { env, stdio: ["ignore", "ignore", "inherit"] });
  return directory;
}

/** How a job of a pipeline ended, and the clone that it ran in. */
export interface Job extends Ended {
  readonly directory: string;
  readonly seconds: number;
}

/** A forge with one repository: the program, a cluster file and encrypted keys. Each job gets a clone of its own, and nothing else. */
export class Forge {
  /** What the forge gives to jobs. */
  public readonly secrets: NodeJS.ProcessEnv;
  private readonly project: LabProject;
  private readonly repository: string;
  private readonly packages: string;
  private jobs = 0;

  public constructor(project: LabProject) {
    const tools = installEncryptionTools();
    const identity = execFileSync(join(tools, "age-keygen"), { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
    this.project = project;
    this.repository = new Checkout(project, "forge").directory;
    this.packages = readlinkSync(join(this.repository, "node_modules"));
    this.secrets = {
      PATH: [tools, process.env["PATH"]].join(delimiter),
      AGE_RECIPIENT: /age1\w+/.exec(identity)?.[0],
      SOPS_AGE_KEY: /AGE-SECRET-KEY-\w+/.exec(identity)?.[0],
      SSH_PRIVATE_KEY: readFileSync(project.privateKey, "utf8").trimEnd(),
      TF_ENCRYPTION: 'key_provider "pbkdf2" "state" { passphrase = "the words of a test, and no secret" }',
    };
  }

  /** Makes the keys of the cluster, and the first commit. */
  public async open(file: ClusterFile): Promise<void> {
    const directory = join(this.repository, "talosconfig", CLUSTER);
    const secrets = join(directory, "secrets.yaml");
    mkdirSync(directory, { recursive: true });
    await this.run("talosctl", "gen", "secrets", "--output-file", secrets);
    const binary = ["--input-type", "binary", "--output-type", "binary"];
    const recipient = this.secrets["AGE_RECIPIENT"] ?? "";
    await this.run("sops", "encrypt", "--age", recipient, ...binary, "--output", `${secrets}.sops`, secrets);
    rmSync(secrets);
    await this.run("git", "init", "--quiet", "--initial-branch", "main");
    cpSync(join(__dirname, "..", "..", "..", ".gitignore"), join(this.repository, ".gitignore"));
    // Here it is a link, and no directory.
    writeFileSync(join(this.repository, ".git", "info", "exclude"), "node_modules\n");
    await this.run("git", "add", "--force", `${secrets}.sops`);
    await this.run("git", "config", "user.name", "operator");
    await this.run("git", "config", "user.email", "operator@example.org");
    await this.commit(file);
  }

  /** Makes a branch of main with another cluster file, as a change request does. */
  public async propose(branch: string, file: ClusterFile): Promise<void> {
    await this.run("git", "switch", "--quiet", "--create", branch, "main");
    await this.commit(file);
    await this.run("git", "switch", "--quiet", "main");
  }

  /** Merges a branch into main. */
  public async merge(branch: string): Promise<void> {
    await this.run("git", "merge", "--quiet", "--no-ff", "--no-edit", branch);
  }

  /** Runs a step of the pipeline for a branch, on a fresh runner. */
  public async job(step: "plan" | "apply" | "nightly", branch = "main"): Promise<Job> {
    const directory = join(this.project.directory, `job-${this.jobs++}-${step}`);
    await this.run("git", "clone", "--quiet", "--branch", branch, this.repository, directory);
    symlinkSync(this.packages, join(directory, "node_modules"));
    const start = Date.now();
    const script = join("examples", "pipelines", `${step}.sh`);
    const ended = await this.project.commands.attempt("bash", [script], { cwd: directory, env: this.secrets });
    return { ...ended, directory, seconds: Math.round((Date.now() - start) / 1000) };
  }

  private async commit(file: ClusterFile): Promise<void> {
    writeFileSync(join(this.repository, "cluster.yaml"), stringify(file));
    await this.run("git", "add", "--all");
    await this.run("git", "commit", "--quiet", "--message", "cluster");
  }

  private run(command: string, ...args: string[]): Promise<string> {
    return this.project.commands.run(command, args, { cwd: this.repository, env: this.secrets });
  }
}
