import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { findDeadLinks } from "../__tests__/support/dead-links";
import { PACKAGE } from "../bin/lib/cli/commands";
import { PACKAGE_MANAGERS } from "./matrix";
import { run } from "./project";

/** Goes from an empty directory to a stack, with the commands of the manual. */
export async function checkFirstProject(directory: string, tarball: string): Promise<void> {
  mkdirSync(directory);
  await run([...PACKAGE_MANAGERS.npm, tarball], directory);
  checkPages(directory);
  await run(["npx", PACKAGE, "init", "--yes", "--offline", "--name", "demo", "--pipeline", "github"], directory);
  await run(
    ["git", "add", "cluster.yaml", "cdktf.json", "pipelines/plan.sh", ".github/workflows/cluster.yaml"],
    directory,
  );
  const synths = [
    ["npm run synth", "cdk.tf.json"],
    ["npx cdktf synth", "cdk.tf.json"],
    ["npx cdktf synth --hcl", "cdk.tf"],
  ] as const;
  for (const [command, file] of synths) {
    rmSync(join(directory, "cdktf.out"), { recursive: true, force: true });
    await run(command.split(" "), directory);
    if (!existsSync(join(directory, "cdktf.out", "stacks", "demo", file)))
      throw new Error(`${command} has not written ${file}`);
  }
}

/** Fails if a page of the installed package has a link that leads nowhere. */
export function checkPages(directory: string): void {
  const root = join(directory, "node_modules", PACKAGE);
  const dead = findDeadLinks(root, readdirSync(root, { recursive: true, encoding: "utf8" }));
  if (dead.length > 0) throw new Error(`links of the package lead nowhere:\n${dead.join("\n")}`);
}

/** Installs the packages of a project again as a pipeline does, after which the command must run. */
export async function checkPipelineInstall(directory: string): Promise<void> {
  await run([join(directory, "node_modules", PACKAGE, "examples", "pipelines", "install.sh")], directory);
  await run([join(directory, "node_modules", ".bin", PACKAGE), "--version"], directory);
}
