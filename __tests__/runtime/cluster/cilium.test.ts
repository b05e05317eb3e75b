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
const buildJob = (version: string, conditions: readonly string[] = ["Complete"]): FakeObject => ({
  kind: "Job",
  metadata: { name: NAME, namespace: "kube-system" },
  spec: { template: { spec: { containers: [{ env: [{ name: "CILIUM_VERSION", value: version }] }] } } },
  status: { conditions: conditions.map((type) => ({ type, status: "True" })) },
});

describe("the cluster-admin rights of the Cilium install Job", () => {
  const findBinding = () => cluster.object("clusterrolebinding", "cilium-install");
  beforeEach(() => {
    cluster.objects.push({ kind: "ClusterRoleBinding", metadata: { name: "cilium-install" } });
  });

  test("the Cilium install Job loses its rights when a control plane is changed, but not a worker", async () => {
    cluster.objects.push(buildJob("1.20.2"));
    expect([(await apply("w-0")).failure, findBinding()]).toEqual([undefined, expect.anything()]);
    expect([(await apply("cp-1")).failure, findBinding()]).toEqual([undefined, undefined]);
  });

  test("the Cilium install Job loses its rights even if the control plane already has its config", async () => {
    cluster.objects.push(buildJob("1.20.2"));
    cluster.rendered = CONFIG;
    expect([(await apply("cp-1")).failure, findBinding()]).toEqual([undefined, undefined]);
  });

  test("a running Cilium install Job keeps its rights, and the apply succeeds", async () => {
    cluster.objects.splice(0, 1, buildJob("1.20.2", []));
    const { failure, output } = await apply("cp-1");
    expect([failure, findBinding()]).toEqual([undefined, expect.anything()]);
    expect(output).toContain(
      `cilium-install keeps its cluster-admin rights: the Job ${NAME} is still running. When it has ended, run 'kubectl delete clusterrolebinding cilium-install'`,
    );
  });

  test.each(["get jobs", "delete clusterrolebinding"])(
    "the apply fails if the Cilium install Job's rights cannot be revoked because %s fails",
    async (command) => {
      cluster.objects.push(buildJob("1.20.2"));
      cluster.answers.push([command, refusal("connection refused")]);
      expect((await apply("cp-1")).failure).toMatch(/^cilium-install may still have cluster-admin rights: connection/);
    },
  );

  test("a rollout changes no Cilium object in a cluster with another pod network", async () => {
    await apply("cp-1");
    expect(cluster.changes.filter((change) => change.includes("cilium"))).toEqual([]);
  });
});

describe("the installed Cilium version", () => {
  const buildInstallConfig = (version: string) =>
    `${CONFIG}---\nmanifest: |\n    kind: Job\n    metadata:\n      name: ${NAME}\n    env:\n      - name: CILIUM_VERSION\n        value: ${version}\n`;
  const getInstalledVersion = () => /CILIUM_VERSION\n +value: (.*)/.exec(cluster.node("cp-1").config)?.[1];
  /** Applies with a Cilium version in the cluster file, and the version that new nodes would get. */
  const applyVersion = (ciliumVersion: string, version = ciliumVersion, podNetwork = true) => {
    cluster.rendered = buildInstallConfig(version);
    return apply("cp-1", { desired: { ciliumVersion }, podNetwork });
  };

  beforeEach(() => {
    const containers = [{ name: "cilium-agent", image: "quay.io/cilium/cilium:v1.20.2@sha256:abc" }];
    cluster.objects.push({
      kind: "DaemonSet",
      metadata: { name: "cilium" },
      spec: { template: { spec: { containers } } },
    });
  });

  test("the installed Cilium version is kept if the cluster file sets none, whatever the default is", async () => {
    expect((await applyVersion("", "1.23.1")).failure).toBeUndefined();
    expect(getInstalledVersion()).toBe("1.20.2");
  });

  test("an existing Cilium install Job, which is immutable, keeps its version in the machine config", async () => {
    cluster.objects.push(buildJob("1.20.1"));
    expect((await applyVersion("", "1.23.1")).failure).toBeUndefined();
    expect(getInstalledVersion()).toBe("1.20.1");
  });

  test("without a Cilium DaemonSet, the version in the node's machine config is kept", async () => {
    cluster.objects.splice(0, 1);
    cluster.node("cp-1").config = buildInstallConfig("1.19.4");
    expect((await applyVersion("", "1.23.1")).failure).toBeUndefined();
    expect(getInstalledVersion()).toBe("1.19.4");
  });

  test.each(["1.20.5", ""])(
    "a Cilium version that was never installed can be corrected to '%s' with waitForReady: false",
    async (version) => {
      cluster.objects.splice(0, 1);
      cluster.node("cp-1").config = buildInstallConfig("1.200.5");
      const { failure } = await applyVersion(version, "1.20.5", false);
      expect([failure, getInstalledVersion()]).toEqual([undefined, "1.20.5"]);
    },
  );

  test("a running Cilium cannot skip a minor version with waitForReady: false either", async () => {
    expect((await applyVersion("1.22.0", "1.22.0", false)).failure).toContain("Cilium is upgraded one minor at a time");
  });

  test("a new Cilium install Job fails the apply if the installed version cannot be read", async () => {
    cluster.node("cp-1").config = buildInstallConfig("1.19.4").replace(NAME, "cilium-install-ffff");
    cluster.answers.push(["get daemonset cilium", refusal("connection refused")]);
    expect((await applyVersion("", "1.23.1")).failure).toMatch(
      /^the installed version of Cilium is unknown: connection/,
    );
    expect(cluster.changes).toEqual([]);
  });

  test("a control plane can be repaired while the installed Cilium version cannot be read", async () => {
    cluster.node("cp-1").config = buildInstallConfig("1.19.4");
    cluster.answers.push(["get daemonset cilium", refusal("connection refused")]);
    expect([(await applyVersion("", "1.23.1")).failure, getInstalledVersion()]).toEqual([undefined, "1.19.4"]);
  });

  test.each(["1.21.3", "1.19.9"])("Cilium can move to the next or the previous minor version: %s", async (version) => {
    expect((await applyVersion(version)).failure).toBeUndefined();
    expect(getInstalledVersion()).toBe(version);
  });

  test.each([
    ["1.17.0", "1.19"],
    ["1.22.0", "1.21"],
  ])("a Cilium version that skips a minor is refused: %s", async (version, next) => {
    expect((await applyVersion(version)).failure).toContain(
      `the cluster runs Cilium 1.20.2, and cni.cilium.version is ${version}: Cilium is upgraded one minor at a time. Write the newest ${next} first`,
    );
    expect([cluster.node("cp-1").config, cluster.changes]).toEqual([CONFIG, []]);
  });
});
