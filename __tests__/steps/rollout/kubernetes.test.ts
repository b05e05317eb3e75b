import { FakeCluster, type FakeObject, UNHEALTHY_SERVICE } from "../../support/fake-cluster";
import { buildPendingPod } from "../../support/fake-kubectl";
import { refusal } from "../../support/operator";
import { readChangedNodes, recordFailedNodes, runRollout, enableBackup } from "../../support/rollout";

/** What `talosctl upgrade-k8s` says of one control plane and one worker. */
const UPGRADE_OUTPUT = `automatically detected the lowest Kubernetes version 1.36.3
updating "kube-apiserver" to version "1.36.4"
 > "10.0.0.10": starting update
 < "10.0.0.10": successfully updated
updating kubelet to version "1.36.4"
 < "10.0.0.10": successfully updated
 < "10.0.0.20": successfully updated
`;

const MARK = "talos-openstack/kubernetes-upgrade";
const INVENTORY = "talos-bootstrap-manifests-inventory";

const buildObject = (apiVersion: string, kind: string, name: string, namespace?: string): FakeObject => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
});

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  for (const node of cluster.nodes) node.kubelet = node.apiServer = "v1.36.3";
  cluster.manifests["11-core-dns"] = [buildObject("v1", "ConfigMap", "coredns", "kube-system")];
  cluster.manifests["99-https://example.org/a.yaml"] = [];
  cluster.urls = ["https://example.org/a.yaml"];
  enableBackup(cluster);
});
afterEach(() => {
  cluster.operator.leave();
});

const upgrade = (kubernetes = "v1.36.4") => runRollout(cluster, { only: [], kubernetes });
const listUpgradeCalls = () => cluster.operator.calls.filter((call) => call.includes(" upgrade-k8s --to "));
const getUpgradeMark = () => cluster.node("cp-0").annotations[MARK];
const listVersions = () => new Set(cluster.nodes.flatMap(({ kubelet, apiServer }) => [kubelet, apiServer]));
/** Has the upgrade end with this output. */
const stubUpgradeOutput = (stdout: string, status = 0) =>
  cluster.answers.push([" upgrade-k8s --to ", { status, stdout }]);
/** Creates Talos' inventory of applied objects. */
const setInventory = (...keys: readonly string[]) => {
  const data = Object.fromEntries(keys.map((key) => [key, ""]));
  cluster.objects.push({ ...buildObject("v1", "ConfigMap", INVENTORY, "kube-system"), data });
};

test("Kubernetes is upgraded to the cluster file's version through the first control plane", async () => {
  expect((await upgrade()).failure).toBeUndefined();
  expect(listUpgradeCalls()).toEqual([
    expect.stringMatching(
      /--nodes 10\.0\.0\.10 upgrade-k8s --to 1\.36\.4 --endpoint https:\/\/demo\.example\.org:6443/,
    ),
  ]);
  expect([listVersions(), readChangedNodes(cluster), getUpgradeMark()]).toEqual([new Set(["v1.36.4"]), [], undefined]);
});

test.each([
  ["v1.12.7", false],
  ["v1.13.0", true],
  ["v1.14.1", true],
])("upgrading Kubernetes on Talos 1.13 needs talosctl 1.13 or newer (%s accepted: %s)", async (client, isNewEnough) => {
  // talosctl version --client
  cluster.answers.push([" version --client", `Client:\n\tTag:         ${client}\n\tSHA:         2a1b3c4d\n`]);
  const { failure } = await upgrade();
  expect(listUpgradeCalls()).toHaveLength(isNewEnough ? 1 : 0);
  if (!isNewEnough) expect(failure).toContain(`talosctl on this machine is ${client}, and cp-0 runs Talos v1.13.`);
});

test("a Kubernetes upgrade logs each step with the node's name and a progress count", async () => {
  stubUpgradeOutput(UPGRADE_OUTPUT);
  expect((await upgrade()).output.match(/.* runs v1\.36\.4 .*/g)).toEqual([
    "kube-apiserver of cp-0 runs v1.36.4 (1/15)",
    "kubelet of cp-0 runs v1.36.4 (2/15)",
    "kubelet of w-0 runs v1.36.4 (3/15)",
  ]);
});

test("a cluster that already runs the desired Kubernetes version is left alone", async () => {
  expect((await upgrade("v1.36.3")).output).toContain("every node runs Kubernetes v1.36.3 already");
  expect([listUpgradeCalls(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
});

test.each([
  ["one kubelet is behind", "v1.36.3", undefined],
  ["every version is the new one, but the manifests were not reached", "v1.36.4", "v1.36.4"],
])("a killed Kubernetes upgrade is resumed: %s", async (_, kubelet, left) => {
  for (const node of cluster.nodes) node.kubelet = node.apiServer = "v1.36.4";
  cluster.node("w-2").kubelet = kubelet;
  if (left !== undefined) cluster.node("cp-0").annotations[MARK] = left;
  recordFailedNodes(cluster, "cp-0");
  expect((await upgrade()).failure).toBeUndefined();
  expect([listUpgradeCalls().length, listVersions(), readChangedNodes(cluster), getUpgradeMark()]).toEqual([
    1,
    new Set(["v1.36.4"]),
    [],
    undefined,
  ]);
});

test("a resumed Kubernetes upgrade fails until kube-proxy is replaced on every node", async () => {
  for (const node of cluster.nodes) node.kubelet = node.apiServer = "v1.36.4";
  cluster.node("cp-0").annotations[MARK] = "v1.36.4";
  cluster.pendingPods.push(buildPendingPod("w-1"));
  // As on the lab, where talosctl then ended with 0.
  const status = { observedGeneration: 2, desiredNumberScheduled: 4, updatedNumberScheduled: 1, numberAvailable: 3 };
  const proxy = { metadata: { name: "kube-proxy", generation: 2 }, status };
  cluster.answers.push(["get deployments,daemonsets", () => JSON.stringify({ items: [proxy] })]);
  expect((await upgrade()).failure).toMatch(
    /v1\.36\.4 is not complete .*: kube-proxy is not ready: .* Insufficient cpu/,
  );
  expect(getUpgradeMark()).toBe("v1.36.4");

  cluster.pendingPods.pop();
  Object.assign(status, { updatedNumberScheduled: 4, numberAvailable: 4 });
  expect([(await upgrade()).failure, getUpgradeMark()]).toEqual([undefined, undefined]);
});

test.each([
  ["v1.38.0", /runs Kubernetes v1\.36\.3, and kubernetes\.version is v1\.38\.0: .* Write the newest v1\.37 first/],
  ["v1.35.9", /kubernetes\.version is v1\.35\.9, an older minor: .* Write v1\.36\.3 or newer/],
])(
  "a Kubernetes version that skips a minor or goes back one is refused before any change: %s",
  async (version, output) => {
    expect((await upgrade(version)).failure).toMatch(output);
    expect([listUpgradeCalls(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
  },
);

test.each(["cp-0", "cp-2"])("Kubernetes is not upgraded while etcd is unhealthy on %s", async (name) => {
  cluster.node(name).services["etcd"] = UNHEALTHY_SERVICE;
  expect((await upgrade()).failure).toMatch(/^Kubernetes is not upgraded while the control plane is not healthy: etcd/);
  expect(listUpgradeCalls()).toEqual([]);
});

test("a failed Kubernetes upgrade prints the reason and stays marked as unfinished", async () => {
  stubUpgradeOutput(`${UPGRADE_OUTPUT}error: unsupported APIs are in use\n`, 1);
  const { failure, output } = await upgrade();
  expect(output).toContain("unsupported APIs are in use");
  expect(failure).toMatch(/^the upgrade to Kubernetes v1\.36\.4 has stopped, see the reason above/);
  expect([readChangedNodes(cluster), getUpgradeMark()]).toEqual([[["cp-0", true]], "v1.36.4"]);
});

test("a failed Kubernetes upgrade prints no manifest content", async () => {
  const difference = "--- a/v1.Secret\n+++ b/v1.Secret\n@@ -1 +1 @@\n+  token: 8rqsnr\n   kind: Secret\n";
  stubUpgradeOutput(`${UPGRADE_OUTPUT} < configured Secret/kube-system/bootstrap\n${difference}error: not ready\n`, 1);
  const { output } = await upgrade();
  expect(output).toContain("configured Secret/kube-system/bootstrap\nerror: not ready\n");
  expect(output).not.toContain("8rqsnr");
});

describe("pruning during an upgrade", () => {
  test.each([
    ["its help lists the option", "      --manifests-no-prune   whether", true],
    ["its help lacks the option", "      --pre-pull-images      pre-pull images before upgrade", false],
    ["its help is empty", "", true],
  ])(
    "talosctl upgrade-k8s gets --manifests-no-prune unless it is known not to prune: %s",
    async (_, help, hasNoPrune) => {
      cluster.answers.push(["upgrade-k8s --help", `${help}\n`]);
      expect((await upgrade()).failure).toBeUndefined();
      expect(listUpgradeCalls()[0]?.includes(" --manifests-no-prune")).toBe(hasNoPrune);
    },
  );

  test("objects removed from the manifests are reported and dropped from Talos' inventory, not deleted", async () => {
    setInventory("kube-system_coredns__ConfigMap", "_storage-system__Namespace");
    cluster.objects.push(buildObject("v1", "Namespace", "storage-system"));
    let inventory: unknown;
    cluster.operator.before = (call) => {
      if (call.includes(" upgrade-k8s --to ")) inventory = cluster.object("configmap", INVENTORY)?.["data"];
    };
    expect((await upgrade()).output).toContain(
      "these objects are no longer in the manifests; delete them if you do not need them: Namespace/storage-system\n",
    );
    expect(inventory).toEqual({ "kube-system_coredns__ConfigMap": "" });
    expect(cluster.object("namespace", "storage-system")).toBeDefined();
  });

  test("no object counts as removed from the manifests until Talos has fetched them all", async () => {
    setInventory("_storage-system__Namespace");
    cluster.urls = ["https://example.org/a.yaml", "https://example.org/b.yaml"];
    expect((await upgrade()).output).not.toContain("these objects are no longer in the manifests");
    expect(cluster.object("configmap", INVENTORY)).toMatchObject({ data: { "_storage-system__Namespace": "" } });
  });

  test("a Kubernetes upgrade deletes the install Job of another Cilium version", async () => {
    const jobs = ["cilium-install-0", "cilium-install-1"].map((name) =>
      buildObject("batch/v1", "Job", name, "kube-system"),
    );
    const status = { conditions: [{ type: "Complete", status: "True" }] };
    cluster.objects.push(...jobs.map((job) => ({ ...job, status })));
    cluster.manifests["12-cilium"] = jobs.slice(1);
    setInventory("kube-system_cilium-install-0_batch_Job", "kube-system_cilium-install-1_batch_Job");
    expect((await upgrade()).output).not.toContain("these objects are no longer in the manifests");
    expect([0, 1].map((n) => cluster.object("job", `cilium-install-${n}`) !== undefined)).toEqual([false, true]);
  });

  test("no Kubernetes upgrade starts while Talos does not report which manifests it has fetched", async () => {
    setInventory("_storage-system__Namespace");
    cluster.answers.push(["get extramanifestsconfig", refusal("connection refused")]);
    expect((await upgrade()).failure).toMatch(
      /objects that have left the manifests cannot be listed: .* Kubernetes is not upgraded yet/,
    );
    expect(listUpgradeCalls()).toEqual([]);
  });

  test("no Kubernetes upgrade starts while Talos lists no manifests", async () => {
    for (const name of Object.keys(cluster.manifests)) cluster.manifests[name] = [];
    expect((await upgrade()).failure).toMatch(/the control planes have no manifests.* Nothing is touched/);
    expect([listUpgradeCalls(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
  });
});

describe("an edit in Kubernetes is reset only on request", () => {
  const refuse = (text: string) => cluster.answers.push(["--dry-run=server", refusal(text)]);
  const formatConflict = (manager: string) =>
    `error: Apply failed with 1 conflict: conflict with "${manager}" using v1: .data.Corefile\nPlease review the fields above`;

  test("a Kubernetes upgrade that would reset an edited object is refused without FORCE_MANIFESTS", async () => {
    refuse(formatConflict("kubectl-edit"));
    expect((await upgrade()).failure).toMatch(
      /these were edited in the cluster: ConfigMap\/kube-system\/coredns \(by kubectl-edit\)\. Nothing is touched\..* FORCE_MANIFESTS="ConfigMap\/kube-system\/coredns" tofu apply$/,
    );
    expect([listUpgradeCalls(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
    cluster.operator.export({ FORCE_MANIFESTS: "ConfigMap/kube-system/coredns" });
    expect((await upgrade()).failure).toBeUndefined();
    expect(listUpgradeCalls()).toHaveLength(1);
  });

  test("a Kubernetes upgrade is refused if the API is unreachable for the check of edited objects", async () => {
    refuse("The connection to the server 192.0.2.10:6443 was refused - did you specify the right host or port?");
    expect((await upgrade()).failure).toMatch(
      /edits that an upgrade would reset cannot be checked: .* Nothing is touched/,
    );
    expect(listUpgradeCalls()).toEqual([]);
  });

  test("a field conflict with Talos itself does not block a Kubernetes upgrade", async () => {
    refuse(formatConflict("talos"));
    expect((await upgrade()).failure).toBeUndefined();
  });
});

test("an upgrade of Kubernetes fails if a worker reports the new version and then sends no heartbeat", async () => {
  cluster.node("w-0").lastHeartbeat = "before";
  expect([(await upgrade()).failure, listVersions()]).toEqual([
    expect.stringMatching(/^not every node is still Ready .* no new heartbeat, among them w-0\. /),
    new Set(["v1.36.4"]),
  ]);
});
