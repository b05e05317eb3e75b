import { readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "..", "..", "..");

/** The first block of YAML below a heading of the manual. */
export function readYamlExample(page: string, heading: string): string {
  const [, below = ""] = readFileSync(join(ROOT, page), "utf8").split(`# ${heading}\n`);
  const [, example] = /^```yaml\n([^]*?)^```$/m.exec(below) ?? [];
  if (example === undefined) throw new Error(`${page} has no example below the heading ${heading}`);
  return example;
}

/** Blocks of commands in a chapter of the manual, in their order. */
export function readCommandBlocks(page: string, chapter: string): readonly string[] {
  const text = readFileSync(join(ROOT, page), "utf8");
  const [, found = ""] = text.split(`\n## ${chapter}\n`);
  const [own = ""] = found.split("\n## ");
  return Array.from(own.matchAll(/^```sh\n([^]*?)^```$/gm), ([, commands = ""]) => commands);
}
