import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeStack } from "../../../bin/lib/synth/write-stack";

let directory: string;
let out: string;
const before = process.env["CDKTF_OUTDIR"];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "undo-"));
  out = join(directory, "cdktf.out");
  process.env["CDKTF_OUTDIR"] = out;
});
afterEach(() => {
  if (before === undefined) delete process.env["CDKTF_OUTDIR"];
  else process.env["CDKTF_OUTDIR"] = before;
  rmSync(directory, { recursive: true });
});

/** A synth that breaks when half of its files are written. */
const createFailingSynth = (name: string) => (): void => {
  mkdirSync(join(out, "stacks", name), { recursive: true });
  writeFileSync(join(out, "stacks", name, "cdk.tf.json"), "{");
  throw new TypeError("broken");
};

test("a failed first synth leaves no cdktf.out", () => {
  expect(() => {
    writeStack("demo", createFailingSynth("demo"));
  }).toThrow(new TypeError("broken"));
  expect(existsSync(out)).toBe(false);
});

test("a failed synth keeps the stacks of other clusters", () => {
  mkdirSync(join(out, "stacks", "other"), { recursive: true });
  expect(() => {
    writeStack("demo", createFailingSynth("demo"));
  }).toThrow("broken");
  expect(readdirSync(join(out, "stacks"))).toEqual(["other"]);
});

test("a failed synth keeps the stack's existing files, such as a saved plan", () => {
  const stack = join(out, "stacks", "demo");
  mkdirSync(stack, { recursive: true });
  writeFileSync(join(stack, "saved.tfplan"), "plan");
  expect(() => {
    writeStack("demo", createFailingSynth("demo"));
  }).toThrow("broken");
  expect(existsSync(join(stack, "saved.tfplan"))).toBe(true);
});
