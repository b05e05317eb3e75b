import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PACKAGE } from "../bin/lib/cli/commands";
import { type Kind, PACKAGE_MANAGERS, STRICT } from "./matrix";
import packageJson from "../package.json";

const EXAMPLES = join(__dirname, "..", "examples");

/** The programs of `examples`, by their names. */
export const PROGRAMS = readdirSync(EXAMPLES)
  .filter((file) => file.endsWith(".ts"))
  .map((file) => file.replace(/\.ts$/, ""));

/** Runs a command; a failure throws with its output. */
export function run(command: readonly string[], cwd: string, env = process.env): Promise<string> {
  const [program = "", ...args] = command;
  return new Promise((resolve, reject) => {
    // The message has the command and its standard error; tsc writes its errors to the standard output.
    execFile(program, args, { cwd, env }, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${error.message}\n${stdout}`));
    }).stdin?.end();
  });
}

/** The JSON of stacks, by their names. */
export type Stacks = ReadonlyMap<string, string>;

const EACH = "for (const program of process.argv.slice(1)) await import(program);";

/** Runs programs in a directory, one after the other in a single process, which loads the package once. */
async function synth(directory: string, node: readonly string[], programs: readonly string[]): Promise<Stacks> {
  const stacks = join(directory, "cdktf.out", "stacks");
  rmSync(stacks, { recursive: true, force: true });
  await run([...node, "--input-type=module", "--eval", EACH, ...programs], directory);
  return new Map(readdirSync(stacks).map((name) => [name, readFileSync(join(stacks, name, "cdk.tf.json"), "utf8")]));
}

/** What the examples synthesize in this repository, where the constructs are beside them. */
export const synthHere = (directory: string): Promise<Stacks> =>
  synth(
    directory,
    [process.execPath, "--import", require.resolve("tsx")],
    PROGRAMS.map((program) => join(EXAMPLES, `${program}.ts`)),
  );

/** A new user project with only the package and a compiler installed. */
export class Project {
  public readonly directory: string;

  public constructor(directory: string) {
    this.directory = directory;
    mkdirSync(directory);
  }

  /** `source` is the package's dependency specifier in package.json. */
  public async install(manager: keyof typeof PACKAGE_MANAGERS, source: string): Promise<this> {
    const { devDependencies } = packageJson;
    this.write("package.json", {
      name: "somebody-elses",
      private: true,
      dependencies: { [packageJson.name]: source, cdktf: "^0.21.0", constructs: "^10.4.0" },
      devDependencies: { typescript: devDependencies.typescript, "@types/node": devDependencies["@types/node"] },
    });
    await run(PACKAGE_MANAGERS[manager], this.directory);
    return this;
  }

  /** Compiles the examples as programs of this project. */
  public async compile({ name, type, compilerOptions }: Kind): Promise<void> {
    const folder = join(this.directory, name);
    mkdirSync(folder);
    this.write(join(name, "package.json"), { type });
    this.write(join(name, "tsconfig.json"), { compilerOptions: { ...STRICT, ...compilerOptions }, include: ["*.ts"] });
    for (const file of PROGRAMS.map((program) => `${program}.ts`))
      writeFileSync(join(folder, file), rewriteImports(readFileSync(join(EXAMPLES, file), "utf8")));
    await run([process.execPath, join(this.directory, "node_modules", "typescript", "bin", "tsc"), "-p", "."], folder);
  }

  /** What the compiled examples synthesize. */
  public synth(node: string, { name }: Kind): Promise<Stacks> {
    const out = join(this.directory, name, "out");
    return synth(
      this.directory,
      [node],
      PROGRAMS.map((program) => join(out, `${program}.js`)),
    );
  }

  /** Help output of the command that the package manager installed. */
  public readHelp(): Promise<string> {
    return run([join(this.directory, "node_modules", ".bin", PACKAGE), "--help"], this.directory);
  }

  /** Creates a cluster file with the package's command, without a cloud, and synthesizes it. */
  public async synthByCommand(node: string, name: string): Promise<void> {
    const binPath = join(this.directory, "node_modules", packageJson.name, packageJson.bin[PACKAGE]);
    const environment = { PATH: process.env["PATH"], HOME: this.directory, CLUSTER_FILE: `${name}.yaml` };
    await run([node, binPath, "init", "--yes", "--name", name], this.directory, environment);
    await run([node, binPath, "synth"], this.directory, environment);
  }

  /** The files of the installed package, without its bundled dependencies. */
  public files(): readonly string[] {
    const root = join(this.directory, "node_modules", packageJson.name);
    return readdirSync(root, { recursive: true, encoding: "utf8" })
      .filter((file) => !file.startsWith("node_modules"))
      .sort();
  }

  /** Names that the package exports. */
  public async exported(): Promise<readonly string[]> {
    const names = `console.log(JSON.stringify(Object.keys(require("${packageJson.name}")).sort()))`;
    return JSON.parse(await run([process.execPath, "--eval", names], this.directory)) as string[];
  }

  private write(file: string, content: object): void {
    writeFileSync(join(this.directory, file), JSON.stringify(content, null, 2));
  }
}

/** An example with the imports that it has outside of this repository. */
const rewriteImports = (text: string): string =>
  text
    .replaceAll('"../constructs"', JSON.stringify(packageJson.name))
    .replaceAll("@cdktf/provider-openstack/", `${packageJson.name}/openstack/`);
