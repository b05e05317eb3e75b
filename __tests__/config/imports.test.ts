import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const CONFIG = join(__dirname, "..", "..", "constructs", "config");
const PACKAGES = ["zod", "node:path", "node:crypto"];
/** Imports that are allowed in one file only, which wraps them. */
const EXCLUSIVE_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  "ip.ts": ["{ Address4, Address6 } from ip-address"],
  "releases.ts": ["{ compare, parse } from semver"],
  "reader/files.ts": ["{ readFileSync, type Stats, statSync } from node:fs", "{ homedir } from node:os"],
  "reader/yaml.ts": [
    "{ type Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Node, type Pair, " +
      "parseAllDocuments, parseDocument, type Scalar, visit, YAMLMap } from yaml",
  ],
};

const files = readdirSync(CONFIG, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));

test.each(files)("%s imports only what the config layer allows", (file) => {
  const imports = [
    ...readFileSync(join(CONFIG, file), "utf8").matchAll(/^(?:import|export) ([^"]*?) from "([^"]+)";$/gm),
  ];
  const foreign = imports.flatMap(([, lines = "", from = ""]) => {
    const names = lines.replace(/\s+/g, " ").replace(", }", " }");
    const inside = from.startsWith(".") && join(CONFIG, file, "..", from).startsWith(CONFIG);
    const isCommon = from.includes("/runtime/common/");
    const isExclusive = EXCLUSIVE_IMPORTS[file]?.includes(`${names} from ${from}`) ?? false;
    return inside || isCommon || isExclusive || PACKAGES.includes(from) ? [] : [from];
  });
  expect(foreign).toEqual([]);
});
