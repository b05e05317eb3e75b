import { readFileSync } from "node:fs";
import { COMMANDS, PACKAGE } from "../../bin/lib/cli/commands";
import { getAssetPath } from "../../constructs/assets";
import { renderTable } from "./ports";

/** Usage of a command, read from its program: importing that would run the command. */
function readUsage(name: string): string {
  const program = name === "synth" ? "main.ts" : `bin/${name}.ts`;
  const [, usage] = /^ +usage: ["`](.+)["`],$/m.exec(readFileSync(getAssetPath(program), "utf8")) ?? [];
  if (usage === undefined) throw new Error(`${program} declares no usage`);
  return usage.replace("${PACKAGE}", PACKAGE);
}

/** The table of commands in `docs/commands.md`. */
export const renderCommandsTable = (): string =>
  renderTable(
    ["Command", "What it does"],
    Object.entries(COMMANDS).map(([name, does]) => [`\`${readUsage(name).replaceAll("|", "\\|")}\``, does]),
  );
