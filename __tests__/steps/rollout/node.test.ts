import { readdirSync } from "node:fs";
import { join } from "node:path";
import { CONFIG, FakeCluster, UNHEALTHY_SERVICE, HEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import {
  readChangedNodes,
  recordFailedNodes,
  trackTouchedNodes,
  type RolloutChanges,
  runRollout,
} from "../../support/rollout";
import { TALOSCTL_VERSIONS } from "../../support/talosctl";

const CHANGED = `${CONFIG}  sysctls:\n    vm.max_map_count: 262144\n`;

let cluster: FakeCluster;
let touched: readonly string[];
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.rendered = CHANGED;
  touched = trackTouchedNodes(cluster);
});
afterEach(() => {
  cluster.operator.leave();
});

/** Runs a rollout for one node. */
const apply = ({ node = "w-0", ...changes }: RolloutChanges & { readonly node?: string } = {}) =>
  runRollout(cluster, { only: [node], ...changes });
const getWorker = () => cluster.node("w-0");
const getLease = () => cluster.object("lease", "talos-openstack-turn");
/** Versions of Kubernetes that machine configs were made for. */
const listRenderedVersions = () =>
  cluster.operator.calls.flatMap((call) => /--kubernetes-version (\S+)/.exec(call)?.[1] ?? []);

test("a node whose Talos cannot block the metadata service still gets the rest of its config", async () => {
  getWorker().release = ["v1.12.11", "old"];
  const { failure, output } = await apply();
  expect([failure, getWorker().config]).toEqual([undefined, CHANGED]);
  expect(output).toContain("w-0 cannot block the metadata service for its pods: this needs Talos 1.13 or newer");
  expect(cluster.patches).not.toContain("BlackholeRouteConfig");
  await apply({ node: "w-1" });
  expect(cluster.patches).toContain("BlackholeRouteConfig");
});

describe("a data volume that is not mounted", () => {
  const desired = { volumes: [{ name: "data", filesystem: "xfs", id: "6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11" }] };
  beforeEach(() => {
    getWorker().unmounted["data"] = "no disks matched selector for volume";
  });

  test.each([CONFIG, CHANGED])(
    "an unmounted data volume fails the apply with Talos' reason, whether or not the config changes",
    async (config) => {
      cluster.rendered = config;
      expect((await apply({ desired })).failure).toMatch(
        /^a data volume of w-0 is not mounted after 60s: data: no disks matched selector/,
      );
    },
  );

  test.each(TALOSCTL_VERSIONS)(
    "a data volume is not mounted over files that pods wrote to its mount point: talosctl $version",
    async (output) => {
      cluster.output = output;
      getWorker().files["/var/mnt/data"] = ["a file"];
      expect((await apply({ desired })).failure).toMatch(
        /^the data volume data of w-0 is not mounted, and \/var\/mnt\/data has files/,
      );
      expect(touched).toEqual([]);
    },
  );

  test("a data volume is mounted if its mount point is empty", async () => {
    getWorker().files["/var/mnt/data"] = [];
    touched = trackTouchedNodes(cluster, ({ unmounted }) => delete unmounted["data"]);
    expect((await apply({ desired })).failure).toBeUndefined();
    expect(touched).toEqual(["w-0"]);
  });
});

describe("the disk layout of a running node", () => {
  const desired = { encryptsDisks: true, etcdVolumeGiB: 20 };
  const DISKS = "  systemDiskEncryption:\n    state: {}\n";
  const ETCD = "---\napiVersion: v1alpha1\nkind: VolumeConfig\nname: ETCD\nprovisioning: { grow: true }\n";
  const findDiskPatches = () => ["systemDiskEncryption", '"ETCD"'].map((text) => cluster.patches.includes(text));

  test("new disk encryption and etcd volume settings are left out of a running node's config", async () => {
    expect((await apply({ desired })).failure).toBeUndefined();
    expect(findDiskPatches()).toEqual([false, false]);
  });

  test("a running node's config keeps the disk encryption and etcd volume that it was created with", async () => {
    getWorker().config = CONFIG + DISKS + ETCD;
    cluster.rendered = CHANGED + DISKS + ETCD;
    expect((await apply({ desired })).failure).toBeUndefined();
    expect(findDiskPatches()).toEqual([true, true]);
  });

  test.each([
    [DISKS, /^the root disk of w-0 is encrypted, .*: set talos\.diskEncryption to true again/],
    [ETCD, /^etcd has a separate volume on w-0, .*: restore controlPlane\.etcdVolume/],
  ])("removing disk settings that a running node was created with is refused: %j", async (running, message) => {
    getWorker().config = CONFIG + running;
    expect((await apply()).failure).toMatch(message);
    expect(touched).toEqual([]);
  });
});

describe("a node whose config is up to date", () => {
  beforeEach(() => {
    cluster.rendered = CONFIG;
  });

  test("a node whose config is up to date is left alone, and no lock is taken", async () => {
    const { failure, output } = await apply();
    expect([failure, output]).toEqual([undefined, expect.stringContaining("w-0 has this machine config already")]);
    expect([touched, cluster.changes, getLease()]).toEqual([[], [], undefined]);
  });

  test("an unhealthy node fails the apply even if its config is up to date", async () => {
    getWorker().services["kubelet"] = UNHEALTHY_SERVICE;
    expect((await apply()).failure).toMatch(
      /^w-0 is not healthy after 60s .*: kubelet on 10\.0\.0\.20 is Running, health Fail/,
    );
  });

  test("a node that is NotReady only for lack of a pod network passes if none is expected", async () => {
    const noNetwork = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady";
    getWorker().ready = ["False", noNetwork];
    expect((await apply({ podNetwork: false })).failure).toBeUndefined();
    expect((await apply()).failure).toMatch(/^w-0 is not healthy/);
    getWorker().ready = ["False", "PLEG is not healthy"];
    expect((await apply({ podNetwork: false })).failure).toMatch(/^w-0 is not healthy/);
  });

  test("the lock that an earlier apply left on a node is released once the node is healthy", async () => {
    recordFailedNodes(cluster, "w-0");
    getWorker().services["kubelet"] = UNHEALTHY_SERVICE;
    expect((await apply()).failure).toMatch(/^w-0 is not healthy after 60s/);
    expect(readChangedNodes(cluster)).toEqual([["w-0", true]]);
    getWorker().services["kubelet"] = HEALTHY_SERVICE;
    expect((await apply()).failure).toBeUndefined();
    expect(readChangedNodes(cluster)).toEqual([]);
  });
});

describe("a node whose config has changed", () => {
  test("a changed machine config is applied to the node, and the lock is released", async () => {
    const { failure, output } = await apply();
    expect([failure, getWorker().config]).toEqual([undefined, CHANGED]);
    expect(output).toContain("w-0 is changed now (node 1 of 1)\n");
    expect([touched, readChangedNodes(cluster)]).toEqual([["w-0"], []]);
  });

  test("a config change keeps the node's Kubernetes version, which only upgrade-k8s changes", async () => {
    await apply();
    expect(new Set(listRenderedVersions())).toEqual(new Set(["1.35.9"]));
  });

  test("a config change during a Kubernetes upgrade keeps the new API server and the old kubelet", async () => {
    cluster.node("cp-1").apiServer = "v1.36.4";
    expect((await apply({ node: "cp-1" })).failure).toBeUndefined();
    expect(new Set(listRenderedVersions())).toEqual(new Set(["1.36.4"]));
    expect(cluster.patches).toContain('{"machine":{"kubelet":{"image":"ghcr.io/siderolabs/kubelet:v1.35.9"}}}');
  });

  test("the machine config diff, which contains secrets, is not printed", async () => {
    expect((await apply()).output).not.toContain("8rqsnr");
  });

  test("a config change leaves no rendered file on disk", async () => {
    await apply();
    const left = readdirSync(join(cluster.operator.directory, "talos"), { recursive: true });
    expect(left.sort()).toEqual([".gitignore", ".work", "secrets.yaml"]);
  });

  test("a config change that needs a reboot is refused without talos.allowReboots", async () => {
    cluster.dryRun = "Applied configuration with a reboot\n";
    expect((await apply()).failure).toMatch(
      /^w-0 would reboot for this change .*config; set talos\.allowReboots: true/,
    );
    expect([cluster.changes, cluster.objects]).toEqual([[], []]);
  });

  test("a change of the services' environment is refused without talos.allowReboots", async () => {
    cluster.rendered = `${CONFIG}  env:\n    https_proxy: http://proxy.example.org\n`;
    expect((await apply()).failure).toContain(
      "w-0 would reboot for this change of its machine config (the environment of services); set",
    );
    expect(cluster.changes).toEqual([]);
  });

  test("with talos.allowReboots, a node is drained and rebooted into its new config", async () => {
    cluster.dryRun = "Applied configuration with a reboot\n";
    expect((await apply({ allowReboots: true })).failure).toBeUndefined();
    expect(cluster.changes.map((change) => change.replace(/ --file \S+/, ""))).toEqual([
      "cordon w-0",
      "drain w-0 --ignore-daemonsets --delete-emptydir-data --timeout=20s",
      "apply-config --mode staged",
      "reboot --wait=false",
      "uncordon w-0",
    ]);
    expect([getWorker().config, getWorker().boots, readChangedNodes(cluster)]).toEqual([CHANGED, 1, []]);
  });

  test("the apply fails if a node does not come back from its reboot", async () => {
    cluster.dryRun = "Applied configuration with a reboot\n";
    trackTouchedNodes(cluster, (node) => {
      node.isDown = true;
    });
    expect((await apply({ allowReboots: true })).failure).toMatch(/^w-0 has not come back after 60s/);
    expect(readChangedNodes(cluster)).toEqual([["w-0", true]]);
  });

  test("when a node rejects its config, only the error line is printed, without secrets", async () => {
    const refused = "token: 8rqsnr.i6vqzvx9kuww2dnc\nerror: unknown keys found\ntoken: 8rqsnr.i6vqzvx9kuww2dnc";
    cluster.answers.push(["apply-config", refusal(refused)]);
    expect(await apply()).toEqual({
      failure: "w-0 refuses its machine config: error: unknown keys found",
      output: expect.not.stringContaining("8rqsnr") as string,
    });
  });

  test("a node that is unhealthy after a config change fails the apply and stays locked", async () => {
    trackTouchedNodes(cluster, ({ services }) => {
      services["kubelet"] = UNHEALTHY_SERVICE;
    });
    expect((await apply()).failure).toMatch(/^w-0 is not healthy after 60s .*No other node is touched/);
    expect(readChangedNodes(cluster)).toEqual([["w-0", true]]);
  });
});

describe("the Kubernetes version of a new node when the cluster file sets none", () => {
  const setApiServerVersions = (...servers: readonly string[]) => {
    servers.forEach((version, n) => {
      cluster.node(`cp-${n}`).apiServer = version;
    });
  };

  test.each([
    [["v1.34.2", "v1.34.2", "v1.34.2"], "1.34.2"],
    [["v1.34.2", "v1.34.2", "v1.35.9"], "1.35.9"],
    [["v1.36.4", "v1.36.4", "v1.36.4"], "1.35.9"],
  ])("a new node's Kubernetes is no newer than the newest API server: %j", async (servers, version) => {
    setApiServerVersions(...servers);
    expect((await apply({ desired: { followsCluster: true } })).failure).toBeUndefined();
    expect(new Set(listRenderedVersions())).toEqual(new Set([version]));
  });

  // `upgrade-k8s` changes the API servers before any kubelet.
  test("a new control plane takes its Kubernetes version from the other API servers", async () => {
    setApiServerVersions("v1.35.9", "v1.34.2", "v1.34.2");
    expect((await apply({ node: "cp-0", desired: { followsCluster: true } })).failure).toBeUndefined();
    expect(new Set(listRenderedVersions())).toEqual(new Set(["1.34.2"]));
  });

  test("the only control plane keeps its own Kubernetes version if the cluster file sets none", async () => {
    cluster.nodes.splice(1, 2);
    expect((await apply({ node: "cp-0", desired: { followsCluster: true } })).failure).toBeUndefined();
    expect(new Set(listRenderedVersions())).toEqual(new Set(["1.35.9"]));
  });
});

describe("the quorum", () => {
  test.each(["cp-1", "w-0"])("%s is not touched while etcd is not healthy on another control plane", async (node) => {
    cluster.node("cp-2").services["etcd"] = UNHEALTHY_SERVICE;
    expect((await apply({ node })).failure).toMatch(
      /is not touched while the control plane is not healthy: etcd on 10\.0\.0\.12/,
    );
    expect(touched).toEqual([]);
  });

  test("a control plane is not touched while another one is not Ready", async () => {
    cluster.node("cp-0").ready = ["False"];
    expect((await apply({ node: "cp-1" })).failure).toMatch(
      /^cp-1 is not touched .*: 1 of 2 not Ready, among them cp-0/,
    );
    expect(touched).toEqual([]);
  });

  test("a control plane counts as healthy only once kube-apiserver runs with its new settings", async () => {
    const node = cluster.node("cp-0");
    node.isBusy = true;
    expect((await apply({ node: "cp-0" })).failure).toMatch(
      /^cp-0 is not healthy after 60s with its machine config: kube-apiserver on cp-0 has not started with its new settings yet/,
    );
    node.isBusy = false;
    expect((await apply({ node: "cp-0" })).failure).toBeUndefined();
  });

  test("an unhealthy control plane can be repaired", async () => {
    const node = cluster.node("cp-1");
    node.services["etcd"] = UNHEALTHY_SERVICE;
    node.ready = ["False"];
    touched = trackTouchedNodes(cluster, ({ services }) => {
      services["etcd"] = HEALTHY_SERVICE;
      node.ready = ["True"];
    });
    expect((await apply({ node: "cp-1" })).failure).toBeUndefined();
    expect(touched).toEqual(["cp-1"]);
  });

  test("the first control plane can be repaired even if it returns no kubeconfig", async () => {
    cluster.answers.push(["--nodes 10.0.0.10 kubeconfig", refusal("connection refused")]);
    expect((await apply({ node: "cp-0" })).failure).toBeUndefined();
    expect(touched).toEqual(["cp-0"]);
  });

  test("a single control plane is repaired while its API server is down, and leaves no lock", async () => {
    cluster.nodes.splice(1, 2);
    cluster.isApiDown = true;
    touched = trackTouchedNodes(cluster, () => {
      cluster.isApiDown = false;
    });
    expect((await apply({ node: "cp-0" })).failure).toBeUndefined();
    expect([touched, readChangedNodes(cluster)]).toEqual([["cp-0"], []]);
  });

  test("a single control plane is not changed if its API server runs but kubectl cannot reach it", async () => {
    cluster.nodes.splice(1, 2);
    cluster.answers.push(["kubectl", refusal("i/o timeout")]);
    expect([(await apply({ node: "cp-0" })).failure, touched]).toEqual([
      expect.stringContaining('FORCE_NODES="cp-0"'),
      [],
    ]);
  });

  test("with several control planes, none is changed while the lock cannot be read", async () => {
    cluster.isApiDown = true;
    expect((await apply({ node: "cp-1" })).failure).toMatch(
      /^the Kubernetes API does not answer, .*connection refused/,
    );
    expect(touched).toEqual([]);
  });
});
