import { join } from "node:path";
import { command } from "../../bin/lib/cli/command";
import { disableLinks, restoreLinks } from "./links";

void command(
  {
    usage: "node --import tsx tools/pack/pages.ts [--restore]",
    does: "Turns links to files that the package lacks into text, as npm pack does before it packs.",
    example: "npm run postpack # restores the pages after an interrupted npm pack",
    flags: { restore: "turns them into links again, as npm pack does after it has packed" },
  },
  (_, option) => {
    (option("restore").length > 0 ? restoreLinks : disableLinks)(join(__dirname, "..", ".."));
  },
);
