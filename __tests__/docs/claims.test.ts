import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { loadText } from "../../constructs/load";
import { renderCommandsTable } from "../../tools/docs/commands";
import { readDocuments } from "../support/markdown";
import { ROOT } from "../support/root";

const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const pages = readDocuments();
const everything = pages.map(({ text }) => text).join("\n");
const scripts = Object.keys((JSON.parse(read("package.json")) as { scripts: Record<string, string> }).scripts);

/** `npm run e2e:full`, or what npm calls by a shorter name. */
const formatInvocation = (script: string) =>
  ({ test: "npm test", prepack: "`prepack`", postpack: "`postpack`", prepare: "`prepare`" })[script] ??
  `npm run ${script}`;

/** Code blocks of a page in one language. */
const listCodeBlocks = (file: string, language: string): readonly string[] =>
  [...read(file).matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, "gm"))].map(([, text = ""]) => text);

test("the README's cluster file is valid", () => {
  const [file = ""] = listCodeBlocks("README.md", "yaml");
  expect(loadText(file, "README.md").config.name).toBe("prod");
});

test(".ci/run runs the README's commands that need no cloud", () => {
  const [offline = ""] = listCodeBlocks("README.md", "sh");
  const commands = offline.trim().split("\n");
  expect(commands).toHaveLength(2);
  for (const command of commands) expect(read(".ci/run")).toContain(`\nstep '${command}'\n`);
});

test("docs/velero.md installs the versions of Velero that the lab builds", () => {
  const modules = read("lab/go/velero/go.mod");
  const getBuiltVersion = (program: string) =>
    new RegExp(`^\\tgithub.com/vmware-tanzu/${program} (v\\S+)`, "m").exec(modules)?.[1] ?? "";
  const page = read("docs/velero.md");
  expect(page).toContain(`/releases/tag/${getBuiltVersion("velero")})`);
  expect(page).toContain(`--plugins velero/velero-plugin-for-aws:${getBuiltVersion("velero-plugin-for-aws")} `);
});

test("docs/commands.md has the table of commands that npm run commands writes", () => {
  expect(read("docs/commands.md")).toContain(` -->\n\n${renderCommandsTable()}\n<!-- /commands -->`);
});

test("every script in package.json is mentioned in the docs", () => {
  const isNamed = (script: string) => new RegExp(`${formatInvocation(script)}(?![\\w:-])`).test(everything);
  expect(scripts.filter((script) => !isNamed(script))).toEqual([]);
});

test("every script that a document names is in package.json", () => {
  const named = [...everything.matchAll(/npm run (?:--silent )?([\w:-]*\w)/g)].map(([, script = ""]) => script);
  expect([...new Set(named)].filter((script) => !scripts.includes(script))).toEqual([]);
});

test("every docs page that a message refers to is shipped in the package", () => {
  const { files } = JSON.parse(read("package.json")) as { files: readonly string[] };
  const sources = ["bin", "constructs", "runtime", "steps"].flatMap((directory) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(ts|sh)$/.test(file))
      .map((file) => read(join(directory, file))),
  );
  const named = sources.flatMap((text) => text.match(/(?<![\w/])docs\/[\w/-]+\.md/g) ?? []);
  expect(named).toContain("docs/changes.md");
  const isPacked = (page: string) =>
    files.some((file) => (file.endsWith("/*.md") ? dirname(page) === dirname(file) : page.startsWith(`${file}/`)));
  expect([...new Set(named)].filter((page) => !isPacked(page) || !existsSync(join(ROOT, page)))).toEqual([]);
});

test("docs/commands.md has every variable that operators set", () => {
  // Read by a program, or explained in a command's help.
  const patterns = {
    bin: /process\.env\["(\w+)"\]|^ {2,}([A-Z]+(?:_[A-Z]+)+): "/gm,
    runtime: /process\.env\["(\w+)"\]/g,
    steps: /process\.env\["(\w+)"\]/g,
  };
  const variables = Object.entries(patterns).flatMap(([directory, pattern]) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      // The variables that it sets for rclone look like those of a help text.
      .flatMap((file) =>
        [...read(join(directory, file)).matchAll(file === "lib/cluster/snapshots.ts" ? patterns.steps : pattern)].map(
          ([, a, b]) => a ?? b ?? "",
        ),
      ),
  );
  expect(variables).toEqual(expect.arrayContaining(["CLUSTER_FILE", "FORCE_NODES"]));
  const page = read("docs/commands.md");
  expect([...new Set(variables)].filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});

/** Folders whose files documents name by their paths. */
const NAMED =
  /`((?:constructs|runtime|steps|__tests__|e2e|lab|bin|tools|examples|patches|manifests|schemas|docs)\/[\w./-]*\w)\/?`/g;

test.each(pages.map(({ path }) => path))("every file that %s mentions exists", (path) => {
  const page = pages.find((one) => one.path === path);
  const named = [...(page?.prose ?? "").matchAll(NAMED)].map(([, file = ""]) => file);
  expect(named.filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
});

/** A table's cell that begins with what was measured: seconds or bytes. */
const FIGURE = /^\|(?:.*\|)? *(?:after )?\d+(?:\.\d+)? ?(?:s|ms|kB|MB)\b/m;

test.each(pages.filter(({ prose }) => FIGURE.test(prose)).map(({ path }) => path))(
  "every table of figures in %s says which command measured it",
  (path) => {
    const [head = "", ...chapters] = (pages.find((page) => page.path === path)?.prose ?? "").split(/^## /m);
    const isMeasured = (text: string) => /Measured by `npm run /.test(text);
    const bare = [head, ...chapters].filter((text) => FIGURE.test(text) && !isMeasured(text) && !isMeasured(head));
    expect(bare.map((text) => text.split("\n")[0])).toEqual([]);
  },
);
