import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Checkout } from "../../lab/checkout";
import type { LabProject } from "../../lab/project";
import { waitUntil } from "../../support/wait";

/** Runs `npm run adopt` and does what it says until it is content; what it said to delete. */
export async function adopt(project: LabProject, checkout: Checkout): Promise<string[]> {
  const deleted: string[] = [];
  // An apply that was killed early leaves what has no tags: whoever runs this test knows that all of it is the cluster's.
  let also: string[] = [];
  const env = hideOpenStackCli(project);
  await waitUntil("everything to be in the state", 180, async () => {
    const { code, text } = await project.commands.attempt("npm", ["run", "adopt", "--", ...also], {
      cwd: checkout.directory,
      env,
    });
    if (code === 0) return true;
    // What the interrupted apply asked for may still be built; the provider reads no such server.
    if (/Invalid power_state .* BUILD/.test(text)) return undefined;
    if (!text.includes("The state is unchanged."))
      throw new Error(`npm run adopt ended with ${String(code)}:\n${text}`);
    also = also.concat(/^ {2}npm run adopt -- (.*)$/m.exec(text)?.[1]?.split(" ") ?? []);
    deleted.push(...(await runPrintedCommands(project, text)));
    return undefined;
  });
  return deleted;
}

/** Deletes the leftovers that `npm run adopt` lists after a killed apply was repeated, and returns the commands. */
export async function deleteLeftovers(project: LabProject, checkout: Checkout): Promise<string[]> {
  const options = { cwd: checkout.directory, env: hideOpenStackCli(project) };
  return runPrintedCommands(project, await project.commands.run("npm", ["run", "adopt"], options));
}

async function runPrintedCommands(project: LabProject, text: string): Promise<string[]> {
  const commands = Array.from(text.matchAll(/^ +openstack (.*)$/gm), ([, command = ""]) => command);
  for (const command of commands) await project.commands.run("openstack", command.split(" "));
  return commands;
}

/** The environment of a machine that has no `openstack` command, which people have, and the program does not need. */
function hideOpenStackCli({ directory }: LabProject): NodeJS.ProcessEnv {
  const programs = join(directory, "programs");
  mkdirSync(programs, { recursive: true });
  writeFileSync(join(programs, "openstack"), "#!/bin/sh\necho 'openstack: command not found' >&2\nexit 127\n", {
    mode: 0o755,
  });
  return { PATH: `${programs}:${process.env["PATH"] ?? ""}` };
}
