import { join } from "node:path";
import { command } from "../../bin/lib/cli/command";
import { disableLinks, restoreLinks } from "./links";

void command(
  {
    usage: "npm run postpack",
    does: "Restores the links of the pages that prepack has turned into text, as npm pack does after it has packed.",
    example: "npm run postpack # after an interrupted npm pack",
    flags: { disable: "turns links to files that the package lacks into text instead, as prepack does" },
  },
  (_, option) => {
    (option("disable").length > 0 ? disableLinks : restoreLinks)(join(__dirname, "..", ".."));
  },
);
