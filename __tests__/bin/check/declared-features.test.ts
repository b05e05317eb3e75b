import { formatClusterCheck } from "../../../bin/lib/check/check";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { send } from "../../../runtime/http";
import { clock } from "../../../runtime/wait";
import { good } from "../../config/good";
import { refusal } from "../../support/operator";
import { formatService, KubectlCluster } from "./kubectl-cluster";

jest.mock("../../../runtime/http", () => ({ send: jest.fn() }));

let cluster: KubectlCluster;
beforeEach(() => {
  cluster = new KubectlCluster();
  jest.mocked(send).mockImplementation(() => Promise.resolve({ status: 200, headers: {}, text: cluster.namespace }));
});
afterEach(() => {
  cluster.operator.leave();
});

const network = { name: "nodes", cidr: "10.0.0.0/24" };
const OCTAVIA: Partial<ClusterFile> = { network, cloudProvider: { loadBalancers: { floatingIpPool: "public" } } };
const CILIUM: Partial<ClusterFile> = {
  access: { ...good.access, ingress: ["0.0.0.0/0"] },
  cloudProvider: { loadBalancers: { kind: "cilium" } },
};
const readOutput = async (file: Partial<ClusterFile> = {}) => formatClusterCheck(await cluster.check(file));

describe("a Service without an address", () => {
  beforeEach(() => {
    cluster.answers.push(["get service public", formatService({ loadBalancer: {} })]);
  });

  test.each([
    ["kubectl -n cloud-controller logs", OCTAVIA],
    ["kubectl -n kube-system logs -l io.cilium/app=operator", CILIUM],
  ])("a Service without an address needs attention if load balancers are configured; advice: %s", async (log, file) => {
    const text = await readOutput(file);
    expect(text).toMatch(/^attention +load balancers +a Service gets no address: no controller has begun/m);
    expect(text).toContain(log);
  });

  test("check keeps waiting for a Service's address if the cluster file configures load balancers", async () => {
    void clock.sleep(100).then(() => cluster.answers.pop());
    expect((await cluster.check(OCTAVIA)).status).toBe("well");
  });

  test("a Service without an address is only a note if the cluster file reserves no addresses", async () => {
    const file = { cloudProvider: { loadBalancers: { kind: "cilium", addresses: 0 } } } as const;
    expect(await readOutput(file)).toMatch(/^note +load balancers/m);
  });

  test("a Service without an address needs attention if its events cannot be read", async () => {
    cluster.answers.push(["events --for service", refusal("connection refused")]);
    expect(await readOutput()).toMatch(/^attention +load balancers .*connection refused/m);
  });
});

test("an unreachable floating IP of an amphora needs attention, even without an access rule", async () => {
  jest.mocked(send).mockRejectedValue(new Error("connect ETIMEDOUT"));
  expect(await readOutput(OCTAVIA)).toMatch(/^attention +load balancers +192.0.2.20 does not answer/m);
});

describe("a Service that is unreachable from this machine", () => {
  const rule = (port: number, protocol: "tcp" | "udp" = "tcp") => ({
    access: { ...good.access, rules: [{ to: "nodes" as const, protocol, port, from: ["198.51.100.0/24"] }] },
  });
  const OVN = { network, cloudProvider: { loadBalancers: { floatingIpPool: "public", provider: "ovn" as const } } };
  const INTERNAL = { network, cloudProvider: { loadBalancers: {} } };
  const has = (ingress: object, annotations = {}) => {
    const [metadata, spec] = [{ name: "public", annotations }, { ports: [{ nodePort: 31000 }] }];
    const status = { loadBalancer: { ingress: [ingress] } };
    cluster.answers.push(["get service public", JSON.stringify({ metadata, spec, status })]);
  };
  beforeEach(() => {
    jest.mocked(send).mockRejectedValue(new Error("connect ETIMEDOUT"));
  });

  test("an unreachable Service is not blamed on the firewall if the firewall admits the amphorae", async () => {
    expect(await readOutput(OCTAVIA)).toMatch(/-> the firewall admits 10.0.0.0\/24; .*loadbalancer status show/);
  });

  test.each([
    ["attention", "its node port", { ...OVN, ...rule(31000) }],
    ["note", "another port", { ...OVN, ...rule(9000) }],
    ["note", "its node port by UDP", { ...OVN, ...rule(31000, "udp") }],
    ["attention", "port 80, with your own controller", rule(80)],
    ["note", "another port, with your own controller", rule(9000)],
  ])("an unreachable Service gets the status %s if a rule opens %s", async (status, _, file) => {
    has({ ip: "192.0.2.20" });
    expect(await readOutput(file)).toMatch(new RegExp(`^${status} +load balancers`, "m"));
  });

  test("a Service without a floating IP is called from a pod, and hides its address from the nodes", async () => {
    has({ hostname: "check.invalid" }, { "loadbalancer.openstack.org/load-balancer-address": "10.0.0.77" });
    expect(await readOutput(INTERNAL)).toMatch(/^ok +load balancers +10.0.0.77 answers a pod/m);
    expect(JSON.stringify(cluster.created)).toContain('"loadbalancer.openstack.org/hostname":"check.invalid"');
  });

  test("a Service without a floating IP needs attention if a pod cannot reach it", async () => {
    cluster.answers.push(["exec daemonset/check", ""]);
    expect(await readOutput(INTERNAL)).toMatch(
      /^attention +load balancers +192.0.2.20 does not answer a pod: no answer/m,
    );
  });
});

test("the load balancer check is unknown if the floating IPs of Services cannot be listed", async () => {
  cluster.answers.push(["get ciliumloadbalancerippools", refusal("connection refused")]);
  expect(await readOutput(CILIUM)).toMatch(/^unknown +load balancers +connection refused/m);
});

describe("StorageClasses of the cluster file", () => {
  const has = (...names: readonly string[]) =>
    cluster.answers.push([
      "get storageclasses",
      JSON.stringify({ items: names.map((name) => ({ metadata: { name } })) }),
    ]);

  test.each([
    ["is missing", []],
    ["is not the default one", ["cinder"]],
  ])("the volume check needs attention if a StorageClass of the cluster file %s", async (text, names) => {
    has(...names);
    expect(await readOutput({ cloudProvider: { volumes: {} } })).toMatch(
      new RegExp(`^attention +volumes .* ${text}`, "m"),
    );
  });

  test("check uses the cluster file's StorageClasses even if none is the default", async () => {
    has("fast", "slow");
    const file = { cloudProvider: { volumes: { classes: { fast: {}, slow: {} } } } };
    expect(await readOutput(file)).toMatch(/^ok +volumes +fast: written/m);
    expect(JSON.stringify(cluster.created)).toContain('"storageClassName":"fast"');
  });

  test("check tries every StorageClass of the cluster file, and reports one whose pod stays pending", async () => {
    has("fast", "slow");
    cluster.answers.push(["get pod write-1", JSON.stringify({ metadata: { name: "write-1" }, spec: {}, status: {} })]);
    const file = { cloudProvider: { volumes: { classes: { fast: {}, slow: {} } } } };
    expect(await readOutput(file)).toMatch(/^attention +volumes +slow: no pod can write/m);
    expect(JSON.stringify(cluster.created)).toContain('"claimName":"check-1"');
  });

  test.each<[string, ClusterFile["cloudProvider"], boolean]>([
    ["check's volume pods tolerate the taints of pools if the cluster file installs Cinder CSI", { volumes: {} }, true],
    ["check's volume pods do not tolerate the taints of pools with another CSI driver", {}, false],
  ])("%s", async (_, cloudProvider, tolerates) => {
    const metadata = { name: "cinder", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
    cluster.answers.push(["get storageclasses", JSON.stringify({ items: [{ metadata }] })]);
    const taints = [{ key: "gpu", value: "a100", effect: "NoSchedule" as const }];
    const workers = { gpu: { count: 1, flavor: "m1.large", taints } };
    expect(await readOutput({ cloudProvider, workers })).toMatch(/^ok +volumes/m);
    const found = JSON.stringify(cluster.created).match(/"tolerations":\[\{"key":"gpu","operator":"Exists"\}\]/g) ?? [];
    expect(found).toHaveLength(tolerates ? 2 : 0);
  });

  test("check points to the Cinder CSI log if a StorageClass of the cluster file provides no volume", async () => {
    cluster.answers.push(["get pod write", JSON.stringify({ metadata: { name: "write" }, spec: {}, status: {} })]);
    expect(await readOutput({ cloudProvider: { volumes: {} } })).toContain(
      "kubectl -n cinder-csi logs -l app=controller",
    );
  });
});

test("a node of the cluster file that Kubernetes does not know needs attention", async () => {
  cluster.options = { nodes: ["cp-0", "w-0", "w-1", "w-2"] };
  expect(await readOutput()).toMatch(/^attention +nodes +Kubernetes does not know w-2 /m);
});

test("check requires working metrics if the cluster file installs metrics-server", async () => {
  cluster.options = { metrics: true };
  expect(await readOutput()).toMatch(/^ok +metrics/m);
  cluster.answers.push(["top nodes", refusal("error: Metrics API not available")]);
  expect(await readOutput()).toMatch(/^attention +metrics .*not available\n.*k8s-app=metrics-server/m);
});
