import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { command } from "../bin/lib/cli/command";
import { buildClusterJsonSchema } from "./schema/json-schema";
import { renderClusterReference } from "./schema/reference";
import { renderClusterTypes } from "./schema/types";

const ROOT = join(__dirname, "..");

void command(
  {
    usage: "npm run schema",
    does: "Writes cluster.schema.json, docs/cluster-file.md and constructs/config/cluster-file.ts from the sections.",
    example: "npm run schema && git diff docs/cluster-file.md",
  },
  () => {
    writeFileSync(join(ROOT, "cluster.schema.json"), `${JSON.stringify(buildClusterJsonSchema(), null, 2)}\n`);
    writeFileSync(join(ROOT, "docs", "cluster-file.md"), renderClusterReference());
    writeFileSync(join(ROOT, "constructs", "config", "cluster-file.ts"), renderClusterTypes());
  },
);
