import { CONFIG, FakeCluster, type FakeObject } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { type RolloutChanges, runRollout } from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.rendered = `${CONFIG}  sysctls: {}\n`;
});
afterEach(() => {
  cluster.operator.leave();
});

const apply = (node: string, changes: RolloutChanges = {}) => runRollout(cluster, { only: [node], ...changes });

const NAME = "cilium-install-0a1b2c3d";
const job = (version: string, conditions: readonly string[] = ["Complete"]): FakeObject => ({
  kind: "Job",
  metadata: { name: NAME, namespace: "kube-system" },
  spec: { template: { spec: { containers: [{ env: [{ name: "CILIUM_VERSION", value: version }] }] } } },
  status: { conditions: conditions.map((type) => ({ type, status: "True" })) },
});

describe("a control plane's machine config may hold a Job that installs Cilium", () => {
  const rights = () => cluster.object("clusterrolebinding", "cilium-install");
  beforeEach(() => {
    cluster.objects.push({ kind: "ClusterRoleBinding", metadata: { name: "cilium-install" } });
  });

  test("whose rights end with a control plane's change, not with a worker's", async () => {
    cluster.objects.push(job("1.20.2"));
    expect([(await apply("w-0")).failure, rights()]).toEqual([undefined, expect.anything()]);
    expect([(await apply("cp-1")).failure, rights()]).toEqual([undefined, undefined]);
  });

  test("and also when the control plane has its config: the apply before may have been killed", async () => {
    cluster.objects.push(job("1.20.2"));
    cluster.rendered = CONFIG;
    expect([(await apply("cp-1")).failure, rights()]).toEqual([undefined, undefined]);
  });

  test("which has its rights while it is still running, and that fails nothing", async () => {
    cluster.objects.splice(0, 1, job("1.20.2", []));
    const { failure, said } = await apply("cp-1");
    expect([failure, rights()]).toEqual([undefined, expect.anything()]);
    expect(said).toContain(
      `cilium-install keeps its cluster-admin rights until the next apply: the Job ${NAME} is still running`,
    );
  });

  test.each(["get jobs", "delete clusterrolebinding"])("whose rights fail the apply while %s fails", async (words) => {
    cluster.objects.push(job("1.20.2"));
    cluster.answers.push([words, refusal("connection refused")]);
    expect((await apply("cp-1")).failure).toMatch(/^cilium-install may still have cluster-admin rights: connection/);
  });

  test("of another pod network it has none", async () => {
    await apply("cp-1");
    expect(cluster.changes.filter((change) => change.includes("cilium"))).toEqual([]);
  });
});

describe("the Cilium that runs", () => {
  const install = (version: string) =>
    `${CONFIG}---\nmanifest: |\n    kind: Job\n    metadata:\n      name: ${NAME}\n    env:\n      - name: CILIUM_VERSION\n        value: ${version}\n`;
  const installed = () => /CILIUM_VERSION\n +value: (.*)/.exec(cluster.node("cp-1").config)?.[1];
  /** What the cluster file says, and what the machine config of new nodes has then. */
  const say = (ciliumVersion: string, version = ciliumVersion) => {
    cluster.rendered = install(version);
    return apply("cp-1", { wanted: { ciliumVersion } });
  };

  beforeEach(() => {
    const containers = [{ name: "cilium-agent", image: "quay.io/cilium/cilium:v1.20.2@sha256:abc" }];
    cluster.objects.push({
      kind: "DaemonSet",
      metadata: { name: "cilium" },
      spec: { template: { spec: { containers } } },
    });
  });

  test("stays when the file says nothing of it, whatever new clusters get", async () => {
    expect((await say("", "1.23.1")).failure).toBeUndefined();
    expect(installed()).toBe("1.20.2");
  });

  test("is installed by a Job that cannot be changed, and that keeps what it says", async () => {
    cluster.objects.push(job("1.20.1"));
    expect((await say("", "1.23.1")).failure).toBeUndefined();
    expect(installed()).toBe("1.20.1");
  });

  test("is what the node's config says while its pods cannot be seen", async () => {
    cluster.objects.splice(0, 1);
    cluster.node("cp-1").config = install("1.19.4");
    expect((await say("", "1.23.1")).failure).toBeUndefined();
    expect(installed()).toBe("1.19.4");
  });

  test("is not guessed for a new Job while Kubernetes does not answer", async () => {
    cluster.node("cp-1").config = install("1.19.4").replace(NAME, "cilium-install-ffff");
    cluster.answers.push(["get daemonset cilium", refusal("connection refused")]);
    expect((await say("", "1.23.1")).failure).toMatch(/^the installed version of Cilium is unknown: connection/);
    expect(cluster.changes).toEqual([]);
  });

  test("does not keep a control plane from its repair while Kubernetes does not answer", async () => {
    cluster.node("cp-1").config = install("1.19.4");
    cluster.answers.push(["get daemonset cilium", refusal("connection refused")]);
    expect([(await say("", "1.23.1")).failure, installed()]).toEqual([undefined, "1.19.4"]);
  });

  test.each(["1.21.3", "1.19.9"])(
    "goes to the next minor that the file says, or back to the last one: %s",
    async (version) => {
      expect((await say(version)).failure).toBeUndefined();
      expect(installed()).toBe(version);
    },
  );

  test.each([
    ["1.17.0", "1.19"],
    ["1.22.0", "1.21"],
  ])("skips no minor: %s", async (version, next) => {
    expect((await say(version)).failure).toContain(
      `the cluster runs Cilium 1.20.2, and cni.cilium.version is ${version}: Cilium is upgraded one minor at a time. Write the newest ${next} first`,
    );
    expect([cluster.node("cp-1").config, cluster.changes]).toEqual([CONFIG, []]);
  });
});
