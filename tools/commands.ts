import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { renderCommandsTable } from "./docs/commands";

const FILE = join(__dirname, "..", "docs", "commands.md");
const MARKED = /(<!-- commands: .*-->\n\n)[^]*?(<!-- \/commands -->)/;

void command(
  {
    usage: "npm run commands",
    does: "Writes the table of commands into docs/commands.md, between its two markers.",
    example: "npm run commands && git diff docs/commands.md",
  },
  () => {
    const text = readFileSync(FILE, "utf8");
    if (!MARKED.test(text)) throw new Error(`${FILE} has no "<!-- commands: … -->" and "<!-- /commands -->"`);
    writeFileSync(
      FILE,
      text.replace(MARKED, (_, start: string, end: string) => `${start}${renderCommandsTable()}\n${end}`),
    );
  },
);
