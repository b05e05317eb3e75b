import { parseConfig } from "../../constructs/load";
import { listNodes, countNodes, listNodeNames, getPoolPath } from "../../constructs/config/nodes";
import { good } from "./good";

const pool = { count: 2, flavor: "m1.large" };
const config = parseConfig({ ...good, workers: { storage: pool, general: pool } });

test("nodes are ordered with control planes first, then pools by name", () => {
  expect(listNodeNames(config)).toEqual([
    "demo-control-plane-0",
    "demo-control-plane-1",
    "demo-control-plane-2",
    "demo-general-0",
    "demo-general-1",
    "demo-storage-0",
    "demo-storage-1",
  ]);
  expect(countNodes(config)).toBe(7);
});

test("each node has its pool, machine type and index", () => {
  const found = listNodes(config).map(({ pool: name, machineType, index }) => [name, machineType, index]);
  expect([found[2], found[6]]).toEqual([
    ["control-plane", "controlplane", 2],
    ["storage", "worker", 1],
  ]);
});

test("a pool's path in the cluster file is controlPlane or workers.NAME", () => {
  expect([config.controlPlane, ...config.workers].map(getPoolPath)).toEqual([
    ["controlPlane"],
    ["workers", "general"],
    ["workers", "storage"],
  ]);
});

test("node names listed in without are skipped, and the other nodes keep theirs", () => {
  const workers = { general: { ...pool, count: 3, without: ["demo-general-0", "demo-general-2"] } };
  const { workers: found } = parseConfig({ ...good, workers });
  expect(found[0]?.nodes.map(({ name, index }) => [name, index])).toEqual([
    ["demo-general-1", 1],
    ["demo-general-3", 3],
    ["demo-general-4", 4],
  ]);
});

test("a node's generation combines replace.all with its own replace entry", () => {
  const workers = { general: { ...pool, replace: { all: 2, "demo-general-1": 1 } } };
  const { workers: found } = parseConfig({ ...good, workers });
  expect(found[0]?.nodes.map(({ generation }) => generation)).toEqual([{ pool: 2 }, { pool: 2, node: 1 }]);
});
