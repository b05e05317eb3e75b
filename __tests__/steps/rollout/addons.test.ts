import { FakeCluster } from "../../support/fake-cluster";
import { buildPendingPod } from "../../support/fake-kubectl";
import { runRollout } from "../../support/rollout";

const [APPROVER, METRICS] = ["kubelet-serving-cert-approver", "metrics-server"];
const NAMES = ["coredns", APPROVER, METRICS];
const AVAILABLE = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  for (const name of [APPROVER, METRICS]) cluster.manifests[`99-${name}`] = [];
  const waiting = { state: { waiting: { reason: "CrashLoopBackOff" } } };
  for (const name of NAMES) {
    const spec = { replicas: 1, selector: { matchLabels: { app: name } } };
    cluster.objects.push({ kind: "Deployment", metadata: { name }, spec, status: AVAILABLE });
    const pod = { metadata: { name: `${name}-x` }, status: { containerStatuses: [waiting] } };
    cluster.answers.push([`app=${name}`, () => JSON.stringify({ items: [pod] })]);
  }
});
afterEach(() => {
  cluster.operator.leave();
});

const setStatus = (name: string, status: object) => Object.assign(cluster.object("Deployment", name) ?? {}, { status });
const onCall = (pattern: string, action: () => void) => {
  cluster.operator.before = (call) => {
    if (call.includes(pattern)) action();
  };
};

describe("a rollout on Ready nodes that need no change", () => {
  test("a rollout fails and names the node if a pod of the pod network crashes", async () => {
    cluster.node("w-1").agent = "crashes";
    expect((await runRollout(cluster)).failure).toMatch(/^the pod network does not run .*: on w-1, kube-flannel-w-1 /);
  });

  test("a rollout fails if the pod network crashes even on a node that it does not compare", async () => {
    cluster.node("w-1").agent = "crashes";
    expect((await runRollout(cluster, { only: ["w-0"] })).failure).toMatch(/^the pod network does not run/);
  });

  test("a rollout fails if a crashing pod of the pod network is briefly Ready at the first check", async () => {
    cluster.node("w-1").agent = "runs";
    onCall("k8s-app in (", () => {
      cluster.later(1, () => (cluster.node("w-1").agent = "crashes"));
    });
    expect((await runRollout(cluster)).failure).toMatch(/^the pod network does not run/);
  });

  test("a rollout fails and names the node if kube-proxy finds no room on it", async () => {
    cluster.pendingPods.push(buildPendingPod("w-1"));
    expect((await runRollout(cluster, { only: ["w-0"] })).failure).toMatch(
      /^the pod network does not run .*: on w-1, kube-proxy-fcxbq: .* 1 Insufficient cpu/,
    );
  });

  test("a rollout does not wait for a pending kube-proxy of another node that is down", async () => {
    cluster.pendingPods.push(buildPendingPod("w-1"));
    cluster.node("w-1").ready = ["Unknown"];
    expect((await runRollout(cluster, { only: ["w-0"] })).failure).toBeUndefined();
  });

  test("a rollout does not wait for the pod network of another node that is down", async () => {
    Object.assign(cluster.node("w-1"), { agent: "runs", ready: ["Unknown"] });
    expect((await runRollout(cluster, { only: ["w-0"] })).failure).toBeUndefined();
  });

  test.each(NAMES)("a rollout fails with the reason if no pod of %s becomes ready", async (name) => {
    setStatus(name, {});
    expect((await runRollout(cluster)).failure).toMatch(new RegExp(`^${name} does not run .*-x: CrashLoopBackOff`));
  });

  test.each(NAMES)("a rollout fails if only the outdated pod of %s is ready", async (name) => {
    setStatus(name, { ...AVAILABLE, replicas: 2 });
    expect((await runRollout(cluster)).failure).toMatch(new RegExp(`^${name} does not run`));
  });

  test.each(NAMES)("a rollout waits until a pod of %s is ready", async (name) => {
    setStatus(name, {});
    onCall(`app=${name}`, () => setStatus(name, AVAILABLE));
    const { failure, output } = await runRollout(cluster);
    expect([failure, output]).toEqual([undefined, expect.stringContaining(`${name}: done after`)]);
  });

  test.each([METRICS, APPROVER])(
    "a rollout does not wait for metrics-server if %s is not in the manifests",
    async (name) => {
      Reflect.deleteProperty(cluster.manifests, `99-${name}`);
      setStatus(METRICS, {});
      expect((await runRollout(cluster)).failure).toBeUndefined();
    },
  );

  const runWithTaint = (name: string, key: string) => {
    setStatus(name, {});
    const tainted = { spec: { taints: [{ key, effect: "NoSchedule" }] } };
    onCall(`get deployment ${name}`, () => {
      cluster.answers.push(["get nodes -o", () => JSON.stringify({ items: [tainted] })]);
    });
    return runRollout(cluster);
  };

  test.each([
    ["coredns", "example.org/dedicated"],
    ["coredns", "node-role.kubernetes.io/infra"],
    ["coredns", "node.kubernetes.io/unschedulable"],
    [METRICS, "node-role.kubernetes.io/control-plane"],
    [METRICS, "node.cloudprovider.kubernetes.io/uninitialized"],
  ])("a rollout only warns if %s is kept off every node by the taint %s", async (name, key) => {
    const { failure, output } = await runWithTaint(name, key);
    expect([failure, output]).toEqual([undefined, expect.stringContaining(`warning: no pod of ${name} can start`)]);
  });

  test.each([
    ["coredns", "node-role.kubernetes.io/control-plane"],
    ["coredns", "node.cilium.io/agent-not-ready"],
    [APPROVER, "node-role.kubernetes.io/control-plane"],
    [METRICS, "node.kubernetes.io/not-ready"],
  ])("a rollout fails if %s does not run, even if every node has the taint %s", async (name, key) => {
    expect((await runWithTaint(name, key)).failure).toMatch(new RegExp(`^${name} does not run`));
  });
});
