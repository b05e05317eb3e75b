import { schematicId } from "../../../constructs/machine/schematic";
import type { NodeSpec } from "../../../runtime/node/spec";
import { CONFIG, FakeCluster, UNHEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import {
  enableBackup,
  readChangedNodes,
  recordFailedNodes,
  type RolloutChanges,
  runRollout,
  trackTouchedNodes,
} from "../../support/rollout";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

/** An apply whose file names another Talos for one node. */
const apply = (
  desired: Partial<NodeSpec> = {},
  { node = "w-0", ...changes }: RolloutChanges & { node?: string } = {},
) => runRollout(cluster, { only: [node], desired: { version: "v1.13.10", ...desired }, ...changes });
const getWorker = () => cluster.node("w-0");
/** What was done to nodes, in order: the first words of the commands. */
const listActions = () => cluster.changes.map((change) => /^(image pull|[\w-]+)/.exec(change)?.[0]);

const DRAINED = ["cordon", "drain"];
const UPGRADED = ["image pull", ...DRAINED, "upgrade", "reboot"];
const FINISHED = ["apply-config", "uncordon"];

test("a Talos upgrade drains the node, installs the new version, reboots and uncordons it", async () => {
  expect((await apply()).failure).toBeUndefined();
  expect([listActions(), getWorker().release]).toEqual([
    [...UPGRADED, ...FINISHED],
    ["v1.13.10", "old"],
  ]);
  expect([getWorker().unschedulable, readChangedNodes(cluster)]).toEqual([false, []]);
});

test("a node on Talos before 1.13 reboots by itself during an upgrade, without a reboot command", async () => {
  getWorker().release = ["v1.12.11", "old"];
  expect((await apply()).failure).toBeUndefined();
  expect([getWorker().release, getWorker().boots, listActions().includes("reboot")]).toEqual([
    ["v1.13.10", "old"],
    1,
    false,
  ]);
});

describe("a snapshot of etcd is stored before a control plane is upgraded", () => {
  test("the cluster's etcd backup runs before a control plane is drained for an upgrade", async () => {
    enableBackup(cluster);
    expect((await apply({}, { node: "cp-0" })).failure).toBeUndefined();
    const { calls } = cluster.operator;
    const backup = calls.findIndex((call) => call.includes("get job now-"));
    expect(backup).toBeGreaterThan(0);
    expect(backup).toBeLessThan(calls.findIndex((call) => call.includes(" drain ")));
  });

  test("a control plane is not upgraded if the etcd snapshot fails", async () => {
    cluster.answers.push(["etcd snapshot", refusal("no space left on device")]);
    expect((await apply({}, { node: "cp-1" })).failure).toMatch(
      /^there is no snapshot of etcd after 60s: no space left/,
    );
    expect(listActions()).toEqual(["image pull"]);
  });
});

test("changing only the schematic keeps the running Talos version", async () => {
  expect((await apply({ version: "", schematic: "new" })).failure).toBeUndefined();
  expect(getWorker().release).toEqual(["v1.13.9", "new"]);
});

describe("a custom installer image", () => {
  const applyWithInstaller = (installer: string) => apply({ installer, imageSchematic: "" });
  const installed = () => cluster.changes.flatMap((change) => /upgrade --image (\S+)/.exec(change)?.[1] ?? []);

  test("a custom installer image gets the version as its tag, and no schematic in its name", async () => {
    getWorker().release = ["v1.13.9", ""];
    cluster.operator.export({ FORCE_INSTALLER: "" });
    await applyWithInstaller("registry.example.org/installer");
    expect(installed()).toEqual(["registry.example.org/installer:v1.13.10"]);
  });

  test("a custom installer must name the node's schematic, or the node would lose its extensions", async () => {
    expect((await applyWithInstaller("registry.example.org/installer")).failure).toMatch(
      /^w-0 has extensions .* schematic old, and would lose them .* The node is not touched$/,
    );
    expect([listActions(), cluster.objects]).toEqual([[], []]);
    await applyWithInstaller("registry.example.org/openstack-installer/old");
    expect(installed()).toEqual(["registry.example.org/openstack-installer/old:v1.13.10"]);
  });

  test("FORCE_INSTALLER, but not FORCE_NODES, allows a custom installer that does not name the schematic", async () => {
    cluster.operator.export({ FORCE_NODES: "w-0" });
    expect((await applyWithInstaller("registry.example.org/installer")).failure).toMatch(/^w-0 has extensions/);
    cluster.operator.export({ FORCE_INSTALLER: "registry.example.org/installer:v1.13.10" });
    await applyWithInstaller("registry.example.org/installer");
    expect(installed()).toEqual(["registry.example.org/installer:v1.13.10"]);
  });

  test("a custom installer need not name a schematic that has no extensions", async () => {
    getWorker().release = ["v1.13.9", schematicId({ extensions: [], kernelArgs: [] })];
    await applyWithInstaller("registry.example.org/openstack-installer");
    expect(installed()).toEqual(["registry.example.org/openstack-installer:v1.13.10"]);
  });

  test.each(["ghcr.io/siderolabs/installer", "factory.talos.dev/metal-installer/old"])(
    "an installer for bare metal is refused: %s",
    async (installer) => {
      expect((await applyWithInstaller(installer)).failure).toMatch(/ is for bare metal, .* The node is not touched$/);
      expect(listActions()).toEqual([]);
    },
  );
});

test.each([
  ["already has the desired version and schematic", { version: "v1.13.9", schematic: "old" }],
  ["has no desired version or schematic", { version: "" }],
])("a node that %s is not upgraded", async (_, desired) => {
  expect((await apply(desired)).failure).toBeUndefined();
  expect([listActions(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
});

test("a new machine config is applied after the Talos upgrade, since it may need the new version", async () => {
  cluster.rendered = `${CONFIG}  sysctls: {}\n`;
  cluster.dryRun = "Applied configuration with a reboot\n";
  expect((await apply()).failure).toBeUndefined();
  expect(listActions()).toEqual([...UPGRADED, "drain", "apply-config", "reboot", "uncordon"]);
  expect([getWorker().release, getWorker().config]).toEqual([["v1.13.10", "old"], cluster.rendered]);
});

test("the only node that can run pods is upgraded without a drain", async () => {
  cluster.nodes.splice(4, 2);
  expect((await apply()).output).toContain("the pods of w-0 stay there");
  expect(listActions()).toEqual(["image pull", "upgrade", "reboot", "apply-config"]);
});

describe("an upgrade that is refused", () => {
  test.each([
    ["v1.15.1", /runs Talos v1\.13\.9, and talos\.version is v1\.15\.1: .* Write the newest v1\.14 first/],
    ["v1.12.3", /talos\.version is v1\.12\.3, an older minor: .* Write v1\.13\.9 or newer/],
  ])(
    "a Talos version that skips a minor or goes back one is refused before any change: %s",
    async (version, output) => {
      expect((await apply({ version })).failure).toMatch(output);
      expect([listActions(), cluster.objects]).toEqual([[], []]);
    },
  );

  test("a Talos upgrade is refused if the new version does not support the running Kubernetes", async () => {
    expect((await apply({ oldestKubernetes: 36 })).failure).toMatch(
      /runs Kubernetes v1\.35\.9, and Talos v1\.13\.10 needs v1\.36/,
    );
    expect(listActions()).toEqual([]);
  });

  test("a node is neither drained nor upgraded if the installer cannot be pulled", async () => {
    cluster.answers.push(["image pull", refusal("not found")]);
    expect((await apply()).failure).toMatch(
      /^w-0 cannot pull factory\S+v1\.13\.10: not found\. The node is not touched\./,
    );
    expect(new Set(listActions())).toEqual(new Set(["image pull"]));
  });

  test("a node whose drain fails is not upgraded, and is uncordoned", async () => {
    cluster.answers.push([" drain ", refusal("connection refused")]);
    expect((await apply()).failure).toMatch(/^w-0 is not touched, its pods have not moved/);
    expect([listActions().includes("upgrade"), getWorker().unschedulable]).toEqual([false, false]);
  });

  test("a worker is not upgraded while the control plane is unhealthy", async () => {
    cluster.node("cp-2").services["etcd"] = UNHEALTHY_SERVICE;
    expect((await apply()).failure).toMatch(/^w-0 is not touched while the control plane is not healthy/);
    expect(listActions()).toEqual([]);
  });
});

test("the rollback advice starts with an etcd downgrade if the Talos upgrade changed etcd's version", async () => {
  enableBackup(cluster);
  trackTouchedNodes(cluster, ({ services }) => {
    services["kubelet"] = UNHEALTHY_SERVICE;
  });
  expect((await apply({ version: "v1.14.1" }, { node: "cp-0" })).failure).toMatch(
    /'talosctl -n 10\.0\.0\.10 etcd downgrade enable 3\.6'; then 'talosctl -n 10\.0\.0\.10 rollback'/,
  );
});

describe("a node whose upgrade fails stays locked", () => {
  afterEach(() => {
    expect(readChangedNodes(cluster)).toEqual([["w-0", true]]);
  });

  test("a node that is unhealthy after its upgrade stays cordoned, and the error says how to roll back", async () => {
    trackTouchedNodes(cluster, ({ services }) => {
      services["kubelet"] = UNHEALTHY_SERVICE;
    });
    expect((await apply()).failure).toMatch(
      /^w-0 is not healthy after 60s with Talos v1\.13\.10: .*talosctl -n 10\.0\.0\.20 rollback/,
    );
    expect(getWorker().unschedulable).toBe(true);
  });

  test("an upgrade fails, and the node stays locked, if Talos rolls back by itself", async () => {
    trackTouchedNodes(cluster, (node) => {
      node.release = ["v1.13.9", "old"];
    });
    expect((await apply()).failure).toMatch(
      /^w-0 runs Talos v1\.13\.9 with schematic old after its upgrade by factory/,
    );
  });

  test("a failed installer leaves the node on its old version, uncordoned and still locked", async () => {
    cluster.answers.push([" upgrade ", refusal("exit code 1")]);
    expect((await apply()).failure).toMatch(
      /^w-0 cannot install factory\S+: exit code 1\. It keeps its current version/,
    );
    expect(getWorker()).toMatchObject({ unschedulable: false, release: ["v1.13.9", "old"] });
  });
});

describe("resuming a killed upgrade", () => {
  const INSTALLED = "talos-openstack/installed";
  /** Simulates a finished installation: the node boots this version next. */
  const install = (version: string) => {
    getWorker().installed = [version, "old"];
    getWorker().annotations[INSTALLED] = `boot-0 factory.talos.dev/openstack-installer/old:${version}`;
  };

  beforeEach(() => {
    recordFailedNodes(cluster, "w-0");
    getWorker().unschedulable = true;
    getWorker().annotations["talos-openstack/cordoned"] = "yes";
  });
  afterEach(() => {
    expect([getWorker().unschedulable, readChangedNodes(cluster)]).toEqual([false, []]);
  });

  test("an upgrade killed after the installation resumes with a reboot, without installing again", async () => {
    install("v1.13.10");
    expect((await apply()).failure).toBeUndefined();
    expect([listActions(), getWorker().release]).toEqual([
      ["image pull", "drain", "reboot", ...FINISHED],
      ["v1.13.10", "old"],
    ]);
  });

  test("if a killed upgrade installed another version, the next apply installs the desired one", async () => {
    install("v1.13.11");
    expect((await apply()).failure).toBeUndefined();
    expect([listActions().includes("upgrade"), getWorker().release]).toEqual([true, ["v1.13.10", "old"]]);
  });

  test("if a killed upgrade is reverted in the cluster file, the old version is reinstalled without a reboot", async () => {
    install("v1.13.10");
    expect((await apply({ version: "v1.13.9" })).failure).toBeUndefined();
    expect([getWorker().boots, getWorker().installed]).toEqual([0, ["v1.13.9", "old"]]);
    expect(getWorker().annotations[INSTALLED]).toBeUndefined();
  });

  test("if the installer is reverted too, the apply asks for one, and then reinstalls the old version", async () => {
    install("v1.13.10");
    expect((await apply({ version: "", installer: "" })).failure).toContain("Set talos.installer, then apply again");
    expect(listActions()).not.toContain("upgrade");
    expect((await apply({ version: "" })).failure).toBeUndefined();
    expect([getWorker().boots, getWorker().installed]).toEqual([0, ["v1.13.9", "old"]]);
  });

  test("if an installation timed out and is reverted, the old version is reinstalled without a reboot", async () => {
    cluster.answers.push([" upgrade ", refusal("context deadline exceeded")]);
    expect((await apply()).failure).toMatch(/^w-0 cannot install /);
    cluster.answers.pop();
    expect((await apply({ version: "v1.13.9" })).failure).toBeUndefined();
    expect([getWorker().boots, getWorker().installed]).toEqual([0, ["v1.13.9", "old"]]);
  });

  test("an upgrade killed after the reboot resumes by only applying the config and uncordoning the node", async () => {
    getWorker().release = ["v1.13.10", "old"];
    expect((await apply()).failure).toBeUndefined();
    expect([listActions(), getWorker().boots]).toEqual([FINISHED, 0]);
  });
});

test("a failed Talos installation reports the installer's reason in a short message", async () => {
  const lines = [
    ...Array<string>(200).fill("10.0.0.20: copying the boot assets"),
    "failed to install bootloader: write /boot/B/initramfs.xz: no space left on device",
    "10.0.0.20: upgrade failed with exit code 1",
    "error during upgrade: node 10.0.0.20: upgrade failed with exit code 1",
  ];
  cluster.answers.push([" upgrade ", refusal(lines.join("\n"))]);
  const { failure = "" } = await apply();
  expect(failure).toMatch(/^w-0 cannot install \S+ … .* no space left on device .* exit code 1\. It keeps/);
  expect(failure.length).toBeLessThan(800);
});

test.each([
  ["v1.12.11", false],
  ["v1.13.0", false],
  ["v1.13.6", false],
  ["v1.13.7", true],
  ["v1.13.10", true],
  ["v1.14.0", true],
])("a Talos upgrade needs talosctl v1.13.7 or newer before any drain (%s accepted: %s)", async (client, works) => {
  cluster.answers.push([" version --client", `Client:\n\tTag:         ${client}\n`]);
  const { failure } = await apply();
  expect([failure, cluster.changes.length > 0]).toEqual(
    works ? [undefined, true] : [expect.stringContaining("install talosctl v1.13.7 or newer"), false],
  );
});
