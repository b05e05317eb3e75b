import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Document, parseDocument } from "yaml";
import { buildImageConfig, readMirrorPatch } from "../lab/cluster";
import { type LabProject, OPERATOR } from "../lab/project";
import { Commands, type Ended, waitForExit, waitForOutput } from "../support/commands";
import { replayTerminal } from "./terminal";

export const REPOSITORY = join(__dirname, "..", "..");

/** What the README has people type on their cloud, without the comments. */
export function readQuickStart(): readonly string[] {
  const blocks = [...readFileSync(join(REPOSITORY, "README.md"), "utf8").matchAll(/^```sh\n([^]*?)\n```$/gm)];
  return (blocks[1]?.[1] ?? "").split("\n").map((line) => line.replace(/ +#.*/, ""));
}

/** The answers to init's questions for a small cluster on the lab. */
const ANSWERS = `--yes --network external --load-balancer haproxy --control-planes 1 --workers 1 --flavor l2.c2r4.20 --zones any --domain none --access ${OPERATOR}`;

/** An operator in a directory of their own, outside the checkout, with the project's key in an SSH agent. */
export class OwnProject {
  public readonly directory: string;
  public readonly stack = "cdktf.out/stacks/prod";
  private readonly commands: Commands;
  private readonly agent: ChildProcess;
  /** The `export` lines typed so far, since each command gets a new shell. */
  private readonly exports: string[] = [];

  public constructor(
    private readonly project: LabProject,
    environment: NodeJS.ProcessEnv = {},
  ) {
    this.directory = join(project.directory, "prod");
    mkdirSync(this.directory);
    const [clouds, socket] = [join(project.directory, "clouds.yaml"), join(project.directory, "agent")];
    const entry = readFileSync(project.cloudsFile, "utf8").replace(`${project.name}:`, "mycloud:");
    writeFileSync(clouds, entry, { mode: 0o600 });
    this.agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    // Without what the npm that runs the tests has set for its own project.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cache|cafile))|INIT_CWD|NODE_ENV|CI$|OS_CLOUD$)/.test(name),
    );
    const PATH = process.env["PATH"]?.split(":").filter((path) => !path.includes("node_modules"));
    this.commands = new Commands(project.directory, {
      ...Object.fromEntries(inherited),
      PATH: PATH?.join(":"),
      TERM: "xterm",
      SHELL: "/bin/bash",
      OS_CLIENT_CONFIG_FILE: clouds,
      SSH_AUTH_SOCK: socket,
      AWS_ACCESS_KEY_ID: project.bucket.credential.access,
      AWS_SECRET_ACCESS_KEY: project.bucket.credential.secret,
      ...environment,
    });
  }

  /** Types a line; returns its output if it succeeds. */
  public type(line: string, cwd = this.directory): Promise<string> {
    if (line.startsWith("export ")) this.exports.push(line);
    return this.commands.run("bash", ["-eo", "pipefail", "-c", [...this.exports, line].join("\n")], { cwd });
  }

  /** Types a line in a terminal, and answers the question with yes; with `stopAt`, presses Ctrl-C at that text. */
  public async typeInTerminal(line: string, stopAt?: string): Promise<Ended & { readonly screen: string }> {
    const script = ["stty cols 130 rows 40", ...this.exports, `exec ${line}`].join("\n");
    const child = this.commands.start("script", ["-qec", script, "/dev/null"], {
      cwd: this.directory,
      interactive: true,
    });
    const press = (at: string, keys: string) => {
      waitForOutput(child, at).then(
        () => child.stdin?.write(keys),
        () => undefined,
      );
    };
    press("Only yes is accepted: ", "yes\n");
    if (stopAt !== undefined) press(stopAt, "\x03");
    const ended = await waitForExit(child);
    return { ...ended, screen: replayTerminal(ended.text) };
  }

  /**
   * Follows the README from the empty directory to the list of nodes; returns that and the output of the apply. `source` replaces the
   * address of the package, and `options` are further answers for init.
   */
  public async followQuickStart(source: string, factoryUrl: string, options = "") {
    const lines = readQuickStart();
    const [install = "", cloud = "", init = "", apply = "", variables = "", use = ""] = lines;
    expect([lines.length, variables, use]).toEqual([
      6,
      expect.stringMatching(/^export KUBECONFIG=/),
      "kubectl get nodes",
    ]);
    await this.type(`until [ -S "$SSH_AUTH_SOCK" ]; do sleep 0.1; done; ssh-add -q ${this.project.privateKey}`);
    await this.type(install.replace(/git\+https:\S+/, source));
    await this.type(cloud);
    await this.type(`${init} ${ANSWERS} ${options}`);
    this.edit((file) => {
      // What no cloud needs: the lab has its own images, name server and registry, and builds Cilium last.
      const image = buildImageConfig({ extensions: [], kernelArgs: [] });
      file.set("image", { ...image, factoryUrl, allowHttp: true, keep: false });
      file.setIn(["network", "create", "dnsServers"], [OPERATOR]);
      file.set("patches", { global: [readMirrorPatch()] });
      file.set("cni", { kind: "flannel" });
    });
    const applied = await this.typeInTerminal(apply);
    if (applied.code !== 0) throw new Error(`the apply ended with ${String(applied.code)}:\n${applied.screen}`);
    await this.type(/^ +(export KUBECONFIG=.*)$/m.exec(applied.screen)?.[1] ?? "false");
    // Elsewhere, since the line has to work wherever it is pasted.
    return { applied, nodes: await this.type(use, "/") };
  }

  public edit(change: (file: Document) => void): void {
    const path = join(this.directory, "cluster.yaml");
    const file = parseDocument(readFileSync(path, "utf8"));
    change(file);
    writeFileSync(path, file.toString());
  }

  public has(path: string): boolean {
    return existsSync(join(this.directory, path));
  }

  public close(): void {
    this.agent.kill();
  }
}
