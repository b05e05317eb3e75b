import { parse } from "yaml";
import { restoreAccess } from "../../../runtime/cluster/access";
import { FakeCluster } from "../../support/fake-cluster";

const FILES = { talosconfig: "admin/talosconfig", kubeconfig: "kube/kubeconfig-demo" };

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const run = (changes: Partial<Parameters<typeof restoreAccess>[0]> = {}) =>
  cluster.operator.run(() => restoreAccess({ ...cluster.input, ...FILES, ...changes }));

test("restoreAccess writes the talosconfig and the kubeconfig with mode 600, and prints their paths", async () => {
  const { operator } = cluster;
  operator.write(FILES.kubeconfig, "expired\n", 0o644);
  const { output, failure } = await run();
  expect(failure).toBeUndefined();
  expect([operator.mode(FILES.talosconfig), operator.mode(FILES.kubeconfig)]).toEqual(["600", "600"]);
  expect(output).toContain("talosconfig: admin/talosconfig\n");
  expect(output).toContain("kubeconfig: kube/kubeconfig-demo\n");
});

test("the restored talosconfig lists the endpoint and every control plane", async () => {
  await run();
  expect(parse(cluster.operator.read(FILES.talosconfig))).toEqual({
    context: "demo",
    contexts: {
      demo: {
        endpoints: ["demo.example.org"],
        nodes: ["10.0.0.10", "10.0.0.11", "10.0.0.12"],
        ca: "Y3J0",
        crt: "Y3J0",
        key: "a2V5",
      },
    },
  });
});

// The nodes' own config names the address inside their network.
test("the restored kubeconfig uses the API endpoint for clients, not the nodes' internal address", async () => {
  await run();
  expect(cluster.operator.read(FILES.kubeconfig)).toBe(
    "clusters:\n- cluster:\n    server: https://demo.example.org:6443\n",
  );
});

test("restoreAccess succeeds while one control plane is down", async () => {
  cluster.node("cp-0").isDown = true;
  expect(await run()).toMatchObject({ failure: undefined });
});

test("with an unreachable cluster, restoreAccess writes only the talosconfig and fails with advice", async () => {
  for (const node of cluster.nodes) node.isDown = true;
  expect((await run()).failure).toMatch(
    /^the talosconfig is written, but the Talos API at demo\.example\.org:50000 returned no kubeconfig: rpc error: .*no route to host"?\. Check that the cluster is up/,
  );
  expect([cluster.operator.exists(FILES.talosconfig), cluster.operator.exists(FILES.kubeconfig)]).toEqual([
    true,
    false,
  ]);
});

test("without secrets.yaml, restoreAccess writes nothing and asks to restore that file", async () => {
  expect((await run({ secrets: "gone.yaml" })).failure).toMatch(
    /^gone\.yaml is missing, .*restore it.*not created again/,
  );
  expect([cluster.operator.exists("admin"), cluster.operator.exists("kube")]).toEqual([false, false]);
});
