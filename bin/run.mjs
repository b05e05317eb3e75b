// Runs a program of this repository: node bin/run.mjs main.ts [ARGUMENTS]
//
// If a source has changed, all programs are bundled below .cache with their packages, so that a start loads one file instead of a
// thousand. Nothing is built during installation, which therefore works with --ignore-scripts.
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import Module, { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const CACHE = join(ROOT, ".cache");

const SOURCES = ["main.ts", "startup.ts", "bin", "constructs", "runtime", "steps"];
/** Files that change with the bundled packages: npm writes the first at each installation, and `npm run get` the second. */
const PACKAGES = ["node_modules/.package-lock.json", ".gen/providers/openstack/package.json"];
/** Programs that bundle. */
const BUNDLERS = ["bin/run.mjs", "steps/bundle.mjs"];
const HOUR = 3_600_000;
/** Log of the cdktf CLI, which is in the cache too. */
const LOG = "cdktf.log";

/** All TypeScript files below a directory, relative to the repository's root. `recursive` of readdir takes six times as long. */
const sourcesIn = (directory) =>
  readdirSync(join(ROOT, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? sourcesIn(path) : path.endsWith(".ts") ? [path] : [];
  });

/** Key that changes with every file, also if a newer file is replaced by an older one. */
function hashSources(files) {
  const hash = createHash("sha256").update(process.version);
  for (const file of [...files, ...PACKAGES, ...BUNDLERS]) {
    const { size, mtimeMs } = statSync(join(ROOT, file), { throwIfNoEntry: false }) ?? {};
    hash.update(`${file} ${size} ${mtimeMs}\n`);
  }
  return hash.digest("hex").slice(0, 16);
}

/** Bundles the programs into a directory that gets its final name when it is complete, so that parallel starts are safe. */
async function build(files, directory) {
  const { buildSync } = await import("esbuild");
  mkdirSync(CACHE, { recursive: true });
  const made = mkdtempSync(join(CACHE, "new-"));
  const programs = files.filter((file) => /^(main|bin\/[\w-]+)\.ts$/.test(file));
  const table = programs.map((file) => `${JSON.stringify(file)}: () => require(${JSON.stringify(`./${file}`)})`);
  const { outputFiles } = buildSync({
    stdin: { contents: `module.exports = { ${table.join(", ")} };`, resolveDir: ROOT },
    write: false,
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node20.9",
    logLevel: "error",
  });
  // Node reads and compiles a text of ASCII in half the time.
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(join(made, "programs.js"), outputFiles[0].text.replace(/[^\0-\x7f]/g, escaped));
  // The program for the steps of an apply, which a synth copies.
  const { bundle } = await import("../steps/bundle.mjs");
  writeFileSync(join(made, "steps.cjs"), bundle());
  try {
    renameSync(made, directory);
  } catch (error) {
    rmSync(made, { recursive: true, force: true });
    if (!existsSync(directory)) throw error;
  }
  removeOld(directory);
}

/** Removes older bundles, except for those that may still be running. */
function removeOld(kept) {
  for (const name of readdirSync(CACHE)) {
    const directory = join(CACHE, name);
    if (directory !== kept && name !== LOG && Date.now() - statSync(directory).mtimeMs > HOUR) {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}

/** Loads a program, with the code that V8 compiled in its first run: that halves the time of a start. */
function load(directory, program) {
  const file = join(directory, "programs.js");
  const compiled = join(directory, `${basename(program)}.compiled`);
  const cachedData = existsSync(compiled) ? readFileSync(compiled) : undefined;
  const script = new Script(Module.wrap(readFileSync(file, "latin1")), { filename: file, cachedData });
  if (cachedData === undefined) process.on("exit", () => store(compiled, script.createCachedData()));
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(file), module, file, directory);
  return module.exports[program];
}

/** Writes a file of the cache, which others may read or remove at the same time. Without it, the next start is slower. */
function store(file, content) {
  try {
    writeFileSync(`${file}-${process.pid}`, content);
    renameSync(`${file}-${process.pid}`, file);
  } catch {
    rmSync(`${file}-${process.pid}`, { force: true });
  }
}

const files = SOURCES.flatMap((entry) => (entry.endsWith(".ts") ? [entry] : sourcesIn(entry))).sort();
const directory = join(CACHE, hashSources(files));
try {
  if (!existsSync(directory)) await build(files, directory);
} catch (error) {
  const [missing] = /(?:Could not resolve|Cannot find package) ["'][^."'][^"']*["']/.exec(error.message) ?? [];
  if (missing === undefined) throw error;
  console.error(`error: ${missing}: what is installed does not fit package-lock.json; run npm ci`);
  process.exit(1);
}
const [program] = process.argv.splice(2, 1);
process.argv[1] = join(directory, program);
load(directory, program)();
