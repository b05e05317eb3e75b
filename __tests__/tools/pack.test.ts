import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import packageJson from "../../package.json";
import { disableLinks, restoreLinks } from "../../tools/pack/links";
import { findDeadLinks } from "../support/dead-links";
import { ROOT } from "../support/root";
import { Shell } from "../support/shell";

const shell = new Shell();
const copy = shell.path("clone");
const read = (page: string) => shell.read(join("clone", page));
let packed: readonly string[];

// In a copy with empty sources and without scripts, npm lists what it would pack, and compiles nothing.
beforeAll(() => {
  const listed = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: ROOT });
  for (const file of listed.toString().split("\0")) {
    if (file !== "" && existsSync(join(ROOT, file)))
      shell.write(join("clone", file), file.endsWith(".md") ? readFileSync(join(ROOT, file)) : "");
  }
  const { name, version, files } = packageJson;
  shell.write("clone/package.json", JSON.stringify({ name, version, files }));
  const json = execFileSync("npm", ["pack", "--dry-run", "--json"], { cwd: copy, encoding: "utf8" });
  packed = (JSON.parse(json) as { files: { path: string }[] }[]).flatMap((one) => one.files.map(({ path }) => path));
});
afterAll(() => {
  shell.remove();
});

test("no link in the packaged pages leads to a file that the package lacks", () => {
  expect(findDeadLinks(copy, packed)).toContain("README.md: CONTRIBUTING.md");
  disableLinks(copy);
  expect(findDeadLinks(copy, packed)).toEqual([]);
  expect(read("README.md")).toContain("](docs/start.md)");
});

test("npm pack leaves the pages of the clone as they were, even after an interrupted one", () => {
  disableLinks(copy);
  disableLinks(copy);
  restoreLinks(copy);
  const pages = packed.filter((file) => file.endsWith(".md"));
  expect(pages.filter((page) => read(page) !== readFileSync(join(ROOT, page), "utf8"))).toEqual([]);
});

test("the package has the examples, the pipelines and the program behind npx cdktf", () => {
  const pipelines = readdirSync(join(ROOT, "examples", "pipelines")).map((name) => `examples/pipelines/${name}`);
  const others = ["examples/octavia.yaml", "examples/bastion.ts", "tools/cdktf/cdktf.mjs", "tools/cdktf/package.json"];
  expect([...pipelines, ...others].filter((file) => !packed.includes(file))).toEqual([]);
});
