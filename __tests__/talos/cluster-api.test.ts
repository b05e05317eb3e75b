import { TerraformStack } from "cdktf";
import { getClusterInput } from "../../constructs/talos/cluster-api";
import { createClusterApi, createTestNode } from "../support/api";
import { createApp, resolve, synth } from "../support/synth";

const NODES = [createTestNode("control-plane"), createTestNode("general")];

test("the node table appears once in the JSON, with one row per node", () => {
  const { locals = {} } = synth((stack) => {
    createClusterApi(stack, NODES);
  });
  const tables = Object.entries(locals).filter(([name]) => name.startsWith("nodes_"));
  expect(tables.map(([, table]) => table)).toEqual([
    [
      {
        name: "demo-control-plane-0",
        machineType: "controlplane",
        pool: "control-plane",
        address: "demo-control-plane-0-address",
      },
      { name: "demo-general-0", machineType: "worker", pool: "general", address: "demo-general-0-address" },
    ],
  ]);
});

test("ClusterApi's environment has the cluster's connection details and a reference to the node table", () => {
  const stack = new TerraformStack(createApp(), "test");
  expect(resolve(stack, createClusterApi(stack, NODES, false).environment)).toEqual({
    CLUSTER: "demo",
    API_ENDPOINT: "demo.example.org",
    SECRETS: "talosconfig/secrets.yaml",
    TALOS_CONTRACT: "v1.13",
    NODES: expect.stringMatching(/^\$\{join\("\\n", \[for node in local\.nodes_\w+ : /) as string,
    POD_NETWORK: "false",
  });
});

test("an IClusterApi of another program gives steps the nodes of its variables", () => {
  const environment = { CLUSTER: "demo", NODES: "cp-0 controlplane control-plane 10.0.0.10\nw-0 worker w 10.0.0.20\n" };
  expect(getClusterInput({ cluster: "demo", endpoint: "", nodes: [], environment }).nodes).toEqual([
    { name: "cp-0", machineType: "controlplane", pool: "control-plane", address: "10.0.0.10" },
    { name: "w-0", machineType: "worker", pool: "w", address: "10.0.0.20" },
  ]);
});
