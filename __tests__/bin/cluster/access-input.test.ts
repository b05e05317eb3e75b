import { buildAccessInput, findControlPlanes, findNodes } from "../../../bin/lib/cluster/access-input";
import { loadConfig } from "../../../constructs/load";
import { programs } from "../../../runtime/exec";

const ADDRESSES = {
  "demo-control-plane-0": "10.0.0.10",
  "demo-control-plane-1": "10.0.0.11",
  "demo-control-plane-2": "10.0.0.12",
  "demo-general-0": "10.0.0.20",
};
const { config } = loadConfig("cluster.yaml");

let calls: string[];
beforeEach(() => {
  calls = [];
  jest.replaceProperty(process, "env", {});
  jest.spyOn(programs, "run").mockImplementation(({ program, args }) => {
    calls.push([program, ...args].join(" "));
    return Promise.resolve({ status: 0, stdout: JSON.stringify(ADDRESSES), stderr: "" });
  });
});
afterEach(() => {
  jest.restoreAllMocks();
});

test("commands read the control planes' addresses from the state", async () => {
  expect(await findControlPlanes(config)).toEqual([
    { name: "control-plane-0", machineType: "controlplane", pool: "any", address: "10.0.0.10" },
    { name: "control-plane-1", machineType: "controlplane", pool: "any", address: "10.0.0.11" },
    { name: "control-plane-2", machineType: "controlplane", pool: "any", address: "10.0.0.12" },
  ]);
  expect(calls).toEqual(["tofu -chdir=cdktf.out/stacks/demo output -no-color -json nodes"]);
});

test("CONTROL_PLANES overrides the addresses in the state", async () => {
  jest.replaceProperty(process, "env", { CONTROL_PLANES: "192.0.2.1, 192.0.2.2" });
  expect(await findControlPlanes(config)).toEqual([
    { name: "control-plane-0", machineType: "controlplane", pool: "any", address: "192.0.2.1" },
    { name: "control-plane-1", machineType: "controlplane", pool: "any", address: "192.0.2.2" },
  ]);
  expect(calls).toEqual([]);
});

test("the node list for a rotation has every node in the state", async () => {
  expect((await findNodes(config)).map(({ name }) => name)).toEqual(Object.keys(ADDRESSES));
});

test("commands use the same paths for secrets, talosconfig and kubeconfig as an apply", async () => {
  const nodes = await findNodes(config);
  expect(await buildAccessInput(config, nodes)).toMatchObject({
    cluster: "demo",
    endpoint: config.fqdn,
    nodes,
    secrets: "talosconfig/demo/secrets.yaml",
    talosconfig: "talosconfig/demo/talosconfig",
    kubeconfig: expect.stringMatching(new RegExp(`/kubeconfig-${config.fqdn}$`)) as string,
  });
});

test("listing control planes fails if the state is unreadable, with the reason and both remedies", async () => {
  jest.mocked(programs).run.mockResolvedValue({ status: 1, stdout: "", stderr: "Error: no backend\n" });
  await expect(findControlPlanes(config)).rejects.toThrow(
    `the output nodes of the stack cannot be read: tofu -chdir=cdktf.out/stacks/demo output -no-color -json nodes failed: Error: no backend
Run npm run synth and tofu -chdir=cdktf.out/stacks/demo init with access to the state, or set CONTROL_PLANES to their addresses.`,
  );
});
