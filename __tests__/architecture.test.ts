import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { ROOT } from "./support/root";
import * as ts from "typescript";

const read = (file: string) => readFileSync(join(ROOT, file), "utf8");

/** Paths from the repository's root. */
const listFiles = (directory: string): readonly string[] =>
  readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => `${directory}/${file}`)
    .sort();
const constructs = listFiles("constructs");
const steps = [...listFiles("runtime"), ...listFiles("steps")];
const files = [...constructs, ...steps];
const commands = listFiles("bin");

/** What a file imports or exports again: modules as written, own files by path from the repository's root. */
const readImports = (file: string): string[] =>
  [...read(file).matchAll(/\bfrom "([^"]+)"|\bimport\("([^"]+)"\)|^import "([^"]+)"/gm)].map(([, a, b, c]) => {
    const from = a ?? b ?? c ?? "";
    return from.startsWith(".") ? relative(ROOT, join(ROOT, dirname(file), from)) : from;
  });

const BINDINGS = /^@cdktf\/provider-(openstack|null)\/./;
const NODE = /^node:/;
const CDKTF = /^(node:path|cdktf|constructs)$/;
const CONTRACTS = /^constructs\/contracts$/;
const ASSETS = /^constructs\/assets$/;
const CONFIG = /^constructs\/config\//;
const MACHINE = /^constructs\/machine\//;
const CORE = /^constructs\/core\//;
const STEPS = /^steps(\/|$)/;
const RUNTIME = /^runtime\//;
const COMMON = /^runtime\/common\//;
const LIBRARIES = /^(yaml|proxy-from-env|https?-proxy-agent)$/;

/** The imports that each layer may have. A file belongs to the first layer that matches it. */
const LAYERS: readonly (readonly [layer: string, files: RegExp, allowed: readonly RegExp[]])[] = [
  ["common", COMMON, [COMMON, NODE]],
  ["runtime", RUNTIME, [RUNTIME, NODE, LIBRARIES]],
  ["steps", STEPS, [STEPS, RUNTIME, NODE, LIBRARIES]],
  ["assets", /^constructs\/assets\.ts$/, [NODE]],
  ["config", CONFIG, [CONFIG, NODE, /^(yaml|zod|semver|ip-address)$/]],
  ["machine", MACHINE, [MACHINE, CONFIG, ASSETS, /^runtime\/node\/spec$/, NODE, /^yaml$/]],
  [
    "review",
    /^constructs\/review\//,
    [/^constructs\/review\//, /^constructs\/openstack\/firewall\/rules$/, MACHINE, CONFIG],
  ],
  ["load", /^constructs\/load\.ts$/, [CONFIG, MACHINE, NODE]],
  ["core", CORE, [CORE, CONFIG, ASSETS, STEPS, NODE, CDKTF]],
  [
    "openstack",
    /^constructs\/openstack\//,
    [/^constructs\/openstack\//, CONTRACTS, CORE, MACHINE, CONFIG, ASSETS, NODE, CDKTF, BINDINGS, /^yaml$/],
  ],
  [
    "dns",
    /^constructs\/dns\//,
    [/^constructs\/dns\//, CONTRACTS, CORE, CONFIG, ASSETS, STEPS, CDKTF, /^@cdktf\/provider-(null|openstack)\/./],
  ],
  [
    "talos",
    /^constructs\/talos\//,
    [
      /^constructs\/talos\//,
      CONTRACTS,
      CORE,
      MACHINE,
      CONFIG,
      ASSETS,
      STEPS,
      RUNTIME,
      NODE,
      CDKTF,
      /^@cdktf\/provider-null\/./,
    ],
  ],
  ["guard", /^constructs\/guard\//, [/^constructs\/guard\//, CONTRACTS, CORE, CONFIG, CDKTF, BINDINGS]],
  [
    "talos-cluster",
    /(talos-cluster|phases)\.ts$/,
    [/^constructs\/(phases|talos|openstack|dns|guard)(\/|$)/, CONTRACTS, CORE, CONFIG, CDKTF],
  ],
  ["contracts", /contracts\.ts$/, [CONFIG, CDKTF]],
  [
    "cluster-stack",
    /cluster-stack\.ts$/,
    [/^constructs\/(talos-cluster|review\/origin)$/, CORE, CONFIG, CDKTF, BINDINGS],
  ],
  ["index", /index\.ts$/, [/^constructs\//, /^@cdktf\/provider-(null\/lib|openstack)\/provider$/]],
];

const findLayer = (file: string) => LAYERS.find(([, pattern]) => pattern.test(file));

test.each(files)("%s imports only modules that its layer allows", (file) => {
  const [, , ofLayer = []] = findLayer(file) ?? [];
  const allowed = [...ofLayer, COMMON];
  expect(readImports(file).filter((from) => !allowed.some((pattern) => pattern.test(from)))).toEqual([]);
});

test("main.ts imports only startup, cdktf, the CLI library, the config and the stack", () => {
  const allowed = /^(startup|cdktf|bin\/lib\/.*|constructs\/(cluster-stack|load|config\/.*))$/;
  expect(readImports("main.ts").filter((from) => !allowed.test(from))).toEqual([]);
});

test("nothing in constructs imports a test, a tool or main.ts", () => {
  const own = constructs.flatMap(readImports).filter((from) => !/^(node:|@|[a-z-]+$)/.test(from));
  expect(own.filter((from) => !/^(constructs|runtime|steps)(\/|$)/.test(from))).toEqual([]);
});

// A synth writes the steps beside the JSON as one program, and runs none.
test("constructs import only types from steps", () => {
  const lines = constructs.flatMap(
    (file) => read(file).match(/^(?:import|export) [^;]* from "[./]*\/(steps|runtime(?!\/common))\b[^"]*";$/gm) ?? [],
  );
  expect(lines.length).toBeGreaterThan(0);
  expect(lines.filter((line) => !line.startsWith("import type "))).toEqual([]);
});

test("no command imports a step", () => {
  expect(commands.filter((file) => readImports(file).some((from) => STEPS.test(from)))).toEqual([]);
});

/** Directories of `bin/lib` that several commands use; each imports only from those before it. Every other one is a command's. */
const SHARED = ["cli", "tofu", "openstack", "cluster", "s3"];

/** `plan`, `apply` and `destroy` run these commands in turn. */
const RUN_BY_APPLY = ["synth", "preflight", "review"];

test("a directory of bin/lib imports only from shared ones below it", () => {
  const getDirectory = (file: string) => /^bin\/lib\/([^/]+)\//.exec(file)?.[1] ?? "";
  const wrong = listFiles("bin/lib").flatMap((file) => {
    const own = getDirectory(file);
    const allowed = [own, ...(SHARED.includes(own) ? SHARED.slice(0, SHARED.indexOf(own)) : SHARED)];
    if (file === "bin/lib/apply/run.ts") allowed.push(...RUN_BY_APPLY);
    const others = readImports(file).filter((from) => from.startsWith("bin/") && !allowed.includes(getDirectory(from)));
    return own === "" ? [`${file} is in no directory`] : others.map((other) => `${file} imports ${other}`);
  });
  expect(wrong).toEqual([]);
});

// They have to run on Alpine and macOS too.
test("steps and commands run only a fixed list of programs, without bash or GNU-only tools", () => {
  const calls = [...steps, ...commands].flatMap((file) => [
    ...read(file).matchAll(/\b(?:program: |\w*spawn\w*\()"([^"]+)"/g),
  ]);
  const programs = new Set(calls.map(([, program]) => program));
  expect([...programs].sort().join(" ")).toBe(
    "/bin/ps dig git kubectl nsupdate rclone sh ssh ssh-add ssh-keygen talosctl tofu",
  );
});

// Files in a cycle are one idea that was cut in two, also where they share only types.
test("constructs, runtime, steps and commands have no import cycles", () => {
  const imports = new Map(
    [...files, ...commands].map((file) => [
      file.replace(/\.ts$/, ""),
      readImports(file).filter((from) => from !== "constructs"),
    ]),
  );
  const reach = (from: string, seen: Set<string>): Set<string> => {
    for (const next of imports.get(from) ?? imports.get(`${from}/index`) ?? []) {
      if (!seen.has(next)) reach(next, seen.add(next));
    }
    return seen;
  };
  expect([...imports.keys()].filter((file) => reach(file, new Set()).has(file))).toEqual([]);
});

test("constructs/index.ts exports values by name, never with a wildcard", () => {
  const statements = read("constructs/index.ts").match(/^export .*/gm) ?? [];
  expect(
    statements.filter(
      (line) => !/^export (type )?\{|^export type \* from "\.\/(config\/cluster-file|contracts)";/.test(line),
    ),
  ).toEqual([]);
});

test("no source file in constructs or steps has more than 400 lines, unless it is generated", () => {
  const written = files.filter((file) => !read(file).startsWith('/** Written by "npm run'));
  const long = written.filter((file) => read(file).trimEnd().split("\n").length > 400);
  expect(long).toEqual([]);
});

// `FooProps` and the input of a step need no doc comment; their properties have their own.
test.each(files)("every export of %s has a doc comment", (file) => {
  const exported = readExports(file);
  const classes = exported.map(({ name }) => name);
  const isInput = (name: string) => steps.includes(file) && name.endsWith("Input");
  const needed = exported.filter(
    ({ name }) => !(name.endsWith("Props") && classes.includes(name.slice(0, -5))) && !isInput(name),
  );
  expect(needed.filter(({ documented }) => !documented)).toEqual([]);
});

test.each(files)("every optional property in %s documents its default", (file) => {
  expect(readOptionalProperties(file).filter(({ documented }) => !documented)).toEqual([]);
});

interface Symbol {
  readonly name: string;
  readonly documented: boolean;
}

const sources = new Map<string, ts.SourceFile>();
function parse(file: string): ts.SourceFile {
  const source = sources.get(file) ?? ts.createSourceFile(file, read(file), ts.ScriptTarget.ES2022, true);
  sources.set(file, source);
  return source;
}
const readDocComment = (node: ts.Node) =>
  ts
    .getJSDocCommentsAndTags(node)
    .map((doc) => doc.getText())
    .join("\n");

/** What a file declares and exports. */
function readExports(file: string): Symbol[] {
  return parse(file).statements.flatMap((statement) => {
    const modifiers = ts.canHaveModifiers(statement) ? (ts.getModifiers(statement) ?? []) : [];
    if (!modifiers.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) return [];
    const documented = readDocComment(statement) !== "";
    const names = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations.map(({ name }) => name.getText())
      : [(statement as ts.DeclarationStatement).name?.getText() ?? ""];
    return names.map((name) => ({ name, documented }));
  });
}

/** Optional properties of exported `…Props` and of other options that people write. */
function readOptionalProperties(file: string): Symbol[] {
  return parse(file)
    .statements.filter(ts.isInterfaceDeclaration)
    .filter(({ name }) => name.text.endsWith("Props") || name.text.endsWith("Inputs") || name.text.endsWith("Options"))
    .flatMap((declared) =>
      declared.members
        .filter((member) => member.questionToken !== undefined)
        .map((member) => ({
          name: `${declared.name.text}.${member.name?.getText() ?? ""}`,
          documented: readDocComment(member).includes("@default"),
        })),
    );
}
