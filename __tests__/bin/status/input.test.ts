import { buildStatusInput } from "../../../bin/lib/status/input";
import { StoredCluster } from "../../../bin/lib/status/stored-cluster";
import { listPools } from "../../../constructs/config/nodes";
import { findAll, getStepInput, loadFileAt, synthCluster } from "../../support/synth";

/** Paths, which an apply has from its stack on. */
const OTHERS = ["secrets", "secretPatches", "registryCredentials", "output"];

test("status renders machine configs from the same inputs as an apply", () => {
  const file = loadFileAt("__tests__/fixtures/full.yaml");
  const configs = Object.entries(findAll(synthCluster(file), "null_resource")).filter(([name]) =>
    name.includes("_configs_"),
  );
  const names = listPools(file.config).flatMap(({ nodes }) => nodes.map(({ name }) => name));
  const outputs = { nodes: { value: Object.fromEntries(names.map((name) => [name, "10.0.0.1"])) } };
  const stored = new StoredCluster(file.config, { version: 4, serial: 1, lineage: "line", outputs, resources: [] });
  const { desired } = buildStatusInput(file.config, stored);
  expect(desired.map(({ node }) => node).sort()).toEqual([...names].sort());
  expect(configs).toHaveLength(names.length);
  for (const [, config] of configs) {
    const applyInput = getStepInput(config, "render-machine-config");
    // What only the apply knows is an expression, in whose place a status has what the state says.
    const literal = Object.entries(applyInput).filter(
      ([key, value]) => !OTHERS.includes(key) && !JSON.stringify(value).includes("${"),
    );
    expect(desired.find(({ node }) => node === applyInput.node)).toMatchObject(Object.fromEntries(literal));
  }
});
