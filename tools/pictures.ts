import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { PICTURES, renderPictures } from "./docs/pictures";

void command(
  {
    usage: "npm run pictures",
    does: "Draws the shipped cluster file and every example, and the recorded first apply, into docs/pictures.",
    example: "npm run pictures && git diff --stat docs/pictures",
  },
  () => {
    const drawn = renderPictures();
    rmSync(PICTURES, { recursive: true, force: true });
    mkdirSync(PICTURES);
    for (const [name, text] of drawn) writeFileSync(join(PICTURES, name), text);
  },
);
