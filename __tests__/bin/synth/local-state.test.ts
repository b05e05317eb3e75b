import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocalState } from "../../../bin/lib/synth/write-stack";
import { buildFile } from "../../support/synth";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "state-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const createState = (changes: object) => {
  const { state } = buildFile({ state: { kind: "local" } }).settings;
  createLocalState({ ...state, path: join(directory, "demo.tfstate"), ...changes } as typeof state);
};

test("synth creates an empty local state in OpenTofu's format", () => {
  createState({});
  expect(JSON.parse(readFileSync(join(directory, "demo.tfstate"), "utf8"))).toEqual({
    version: 4,
    serial: 0,
    lineage: expect.stringMatching(/^[0-9a-f-]{36}$/) as string,
    outputs: {},
    resources: [],
  });
});

test("synth does not overwrite an existing local state", () => {
  writeFileSync(join(directory, "demo.tfstate"), "a cluster");
  createState({});
  expect(readFileSync(join(directory, "demo.tfstate"), "utf8")).toBe("a cluster");
});

test.each([
  ["is in S3", { kind: "s3" }],
  ["must be encrypted", { encryption: "required" }],
])("synth creates no local state file if the state %s", (_, changes) => {
  createState(changes);
  expect(readdirSync(directory)).toEqual([]);
});

test("synth does not fail if the local state cannot be written", () => {
  expect(() => {
    createState({ path: join(directory, "none", "demo.tfstate") });
  }).not.toThrow();
});
