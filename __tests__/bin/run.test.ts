import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../support/root";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "run-"));
  mkdirSync(join(directory, "bin"));
  mkdirSync(join(directory, "constructs"));
  for (const name of ["runtime", "steps"]) mkdirSync(join(directory, name));
  for (const file of ["bin/run.mjs", "steps/bundle.mjs"]) cpSync(join(ROOT, file), join(directory, file));
  writeFileSync(join(directory, "steps", "main.ts"), "");
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  writeFileSync(join(directory, "startup.ts"), "");
  write('import { word } from "./constructs/word";\nconsole.log(word, process.argv.slice(2).join());', "first");
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function write(main: string, word: string): void {
  writeFileSync(join(directory, "main.ts"), main);
  writeFileSync(join(directory, "constructs", "word.ts"), `export const word: string = ${JSON.stringify(word)};`);
}

function run(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, ["bin/run.mjs", "main.ts", ...args], {
    cwd: directory,
    encoding: "utf8",
  });
  return { status, stdout, stderr };
}

test("run.mjs runs a program of several files, and passes its arguments", () => {
  expect(run("a", "-b")).toEqual({ status: 0, stdout: "first a,-b\n", stderr: "" });
});

test("run.mjs reuses its bundle until a source file changes", () => {
  run();
  const word = join(directory, "constructs", "word.ts");
  const { atime, mtime } = statSync(word);
  const built = () => readdirSync(join(directory, ".cache"));
  expect(built()).toHaveLength(1);
  run();
  expect(built()).toHaveLength(1);
  writeFileSync(word, 'export const word = "2nd";');
  // Older than what was built before: a file that came out of an archive.
  utimesSync(word, atime, new Date(mtime.getTime() - 1_000_000));
  expect(run().stdout).toBe("2nd \n");
});

test("run.mjs reports the position of a syntax error, and does not run the previous bundle", () => {
  run();
  writeFileSync(join(directory, "main.ts"), "const = 1;");
  const { status, stdout, stderr } = run();
  expect([status, stdout]).toEqual([1, ""]);
  expect(stderr).toContain("main.ts:1:6");
});
