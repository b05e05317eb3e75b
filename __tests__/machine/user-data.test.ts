import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { ConfigError } from "../../constructs/config/reader/errors";
import { loadConfig } from "../../constructs/load";
import { getMaxUserDataBytes } from "../../constructs/machine/user-data";
import { generateIncompressible, buildPool } from "../support/clusters";
import { ROOT } from "../support/root";
import { resolveTestConfig } from "../support/synth";

/** The problems of the minimal cluster with a pool of workers, after changing these keys. */
function findProblems(changes: Partial<ClusterFile>): readonly string[] {
  try {
    resolveTestConfig({ workers: { general: buildPool() }, ...changes });
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems.map(({ path, message }) => `${path}: ${message}`);
    throw error;
  }
}

const buildLargePatch = (length: number) => [{ machine: { env: { BIG: generateIncompressible(length) } } }];

test("the user data limit is 64 KB with a config drive and 16 KB without one", () => {
  expect([getMaxUserDataBytes(true), getMaxUserDataBytes(false)]).toEqual([65535, 16384]);
});

test("the shipped patches fit into user data, with and without a config drive", () => {
  expect(findProblems({})).toEqual([]);
  expect(findProblems({ talos: { configDrive: false } })).toEqual([]);
});

test("a patch that exceeds the user data limit is reported for the affected pool", () => {
  expect(findProblems({ patches: { worker: buildLargePatch(85_000) } })).toEqual([
    expect.stringMatching(
      /^workers\.general: the machine config of its nodes will take about \d+ bytes of user data; at most 65535 are possible; the patches take \d+ of them: .*manifests\.extra$/,
    ),
  ]);
});

test("without a config drive, the error about user data size suggests talos.configDrive", () => {
  expect(findProblems({ talos: { configDrive: false }, patches: { worker: buildLargePatch(30_000) } })).toEqual([
    expect.stringMatching(/at most 16384 are possible without talos\.configDrive; .* or set talos\.configDrive: true$/),
  ]);
});

test("a single node's patch counts toward the user data limit", () => {
  expect(findProblems({ patches: { nodes: { "demo-general-1": buildLargePatch(85_000) } } })).toEqual([
    expect.stringMatching(/^workers\.general: /),
  ]);
});

test("the user data limit is not checked for an empty pool", () => {
  expect(
    findProblems({ workers: { general: buildPool({ count: 0 }) }, patches: { worker: buildLargePatch(85_000) } }),
  ).toEqual([]);
});

test("the error about user data size points to the pool's line in the cluster file", () => {
  const directory = mkdtempSync(join(tmpdir(), "user-data-"));
  try {
    cpSync(join(ROOT, "__tests__/fixtures/minimal.yaml"), join(directory, "cluster.yaml"));
    const patch = `{ machine: { env: { BIG: ${generateIncompressible(85_000)} } } }`;
    writeFileSync(
      join(directory, "cluster.yaml"),
      `workers:\n  general:\n    count: 2\n    flavor: m1.large\npatches:\n  worker:\n    - ${patch}\n`,
      { flag: "a" },
    );
    const load = () => loadConfig(join(directory, "cluster.yaml"));
    expect(load).toThrow(ConfigError);
    expect(load).toThrow(/cluster\.yaml:18:3 {2}workers\.general: the machine config of its nodes will take about/);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("the user data limit applies after compression, so long repetitive patches fit", () => {
  const zeros = [{ machine: { files: [{ path: "/var/zeros", permissions: 0o644, content: "0".repeat(130_000) }] } }];
  expect(findProblems({ patches: { worker: zeros }, workers: { general: buildPool({ patches: zeros }) } })).toEqual([]);
});
