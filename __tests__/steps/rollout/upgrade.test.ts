import { schematicId } from "../../../constructs/machine/schematic";
import type { WantedNode } from "../../../runtime/node/spec";
import { CONFIG, FakeCluster, ILL } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import {
  changedNodes,
  leaveChanged,
  noteTouched,
  type RolloutChanges,
  runRollout,
  withBackup,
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
  wanted: Partial<WantedNode> = {},
  { node = "w-0", ...changes }: RolloutChanges & { node?: string } = {},
) => runRollout(cluster, { only: [node], wanted: { version: "v1.13.10", ...wanted }, ...changes });
const worker = () => cluster.node("w-0");
/** What was done to nodes, in order: the first words of the commands. */
const done = () => cluster.changes.map((change) => /^(image pull|[\w-]+)/.exec(change)?.[0]);

const EMPTIED = ["cordon", "drain"];
const UPGRADED = ["image pull", ...EMPTIED, "upgrade", "reboot"];
const FINISHED = ["apply-config", "uncordon"];

test("a node gets the version of the file: pods leave, it reboots, and pods may come back", async () => {
  expect((await apply()).failure).toBeUndefined();
  expect([done(), worker().release]).toEqual([
    [...UPGRADED, ...FINISHED],
    ["v1.13.10", "old"],
  ]);
  expect([worker().unschedulable, changedNodes(cluster)]).toEqual([false, []]);
});

test("a Talos before 1.13 reboots by itself", async () => {
  worker().release = ["v1.12.11", "old"];
  expect((await apply()).failure).toBeUndefined();
  expect([worker().release, worker().boots, done().includes("reboot")]).toEqual([["v1.13.10", "old"], 1, false]);
});

describe("a snapshot of etcd is stored before a control plane is upgraded", () => {
  test("by the cluster's own backup", async () => {
    withBackup(cluster);
    expect((await apply({}, { node: "cp-0" })).failure).toBeUndefined();
    const { calls } = cluster.operator;
    const backup = calls.findIndex((call) => call.includes("get job now-"));
    expect(backup).toBeGreaterThan(0);
    expect(backup).toBeLessThan(calls.findIndex((call) => call.includes(" drain ")));
  });

  test("and nothing is touched without it", async () => {
    cluster.answers.push(["etcd snapshot", refusal("no space left on device")]);
    expect((await apply({}, { node: "cp-1" })).failure).toMatch(
      /^there is no snapshot of etcd after 60s: no space left/,
    );
    expect(done()).toEqual(["image pull"]);
  });
});

test("another schematic alone keeps the version that runs", async () => {
  expect((await apply({ version: "", schematic: "new" })).failure).toBeUndefined();
  expect(worker().release).toEqual(["v1.13.9", "new"]);
});

describe("an installer of no factory", () => {
  const elsewhere = (installer: string) => apply({ installer, imageSchematic: "" });
  const installed = () => cluster.changes.flatMap((change) => /upgrade --image (\S+)/.exec(change)?.[1] ?? []);

  test("has no schematic in its name", async () => {
    worker().release = ["v1.13.9", ""];
    cluster.operator.export({ FORCE_INSTALLER: "" });
    await elsewhere("registry.example.org/installer");
    expect(installed()).toEqual(["registry.example.org/installer:v1.13.10"]);
  });

  test("must name the schematic of a node that has one, or the node would lose its extensions", async () => {
    expect((await elsewhere("registry.example.org/installer")).failure).toMatch(
      /^w-0 has extensions .* schematic old, and would lose them .* The node is not touched$/,
    );
    expect([done(), cluster.objects]).toEqual([[], []]);
    await elsewhere("registry.example.org/openstack-installer/old");
    expect(installed()).toEqual(["registry.example.org/openstack-installer/old:v1.13.10"]);
  });

  test("may have them under any name, if the operator says so", async () => {
    cluster.operator.export({ FORCE_NODES: "w-0" });
    expect((await elsewhere("registry.example.org/installer")).failure).toMatch(/^w-0 has extensions/);
    cluster.operator.export({ FORCE_INSTALLER: "registry.example.org/installer:v1.13.10" });
    await elsewhere("registry.example.org/installer");
    expect(installed()).toEqual(["registry.example.org/installer:v1.13.10"]);
  });

  test("names none for an image that has nothing but Talos", async () => {
    worker().release = ["v1.13.9", schematicId({ extensions: [], kernelArgs: [] })];
    await elsewhere("registry.example.org/openstack-installer");
    expect(installed()).toEqual(["registry.example.org/openstack-installer:v1.13.10"]);
  });

  test.each(["ghcr.io/siderolabs/installer", "factory.talos.dev/metal-installer/old"])(
    "is not one for bare metal: %s",
    async (installer) => {
      expect((await elsewhere(installer)).failure).toMatch(/ is for bare metal, .* The node is not touched$/);
      expect(done()).toEqual([]);
    },
  );
});

test.each([
  ["has both already", { version: "v1.13.9", schematic: "old" }],
  ["is asked for neither", { version: "" }],
])("a node that %s is left alone", async (_, wanted) => {
  expect((await apply(wanted)).failure).toBeUndefined();
  expect([done(), cluster.object("lease", "talos-openstack-turn")]).toEqual([[], undefined]);
});

test("its machine config comes after the new version, which may be the only one to understand it", async () => {
  cluster.rendered = `${CONFIG}  sysctls: {}\n`;
  cluster.dryRun = "Applied configuration with a reboot\n";
  expect((await apply()).failure).toBeUndefined();
  expect(done()).toEqual([...UPGRADED, "drain", "apply-config", "reboot", "uncordon"]);
  expect([worker().release, worker().config]).toEqual([["v1.13.10", "old"], cluster.rendered]);
});

test("the pods of the only node for pods stay", async () => {
  cluster.nodes.splice(4, 2);
  expect((await apply()).said).toContain("the pods of w-0 stay there");
  expect(done()).toEqual(["image pull", "upgrade", "reboot", "apply-config"]);
});

describe("nothing is touched", () => {
  test.each([
    ["v1.15.1", /runs Talos v1\.13\.9, and talos\.version is v1\.15\.1: .* Write the newest v1\.14 first/],
    ["v1.12.3", /talos\.version is v1\.12\.3, an older minor: .* Write v1\.13\.9 or newer/],
  ])("when the version is not the next one: %s", async (version, said) => {
    expect((await apply({ version })).failure).toMatch(said);
    expect([done(), cluster.objects]).toEqual([[], []]);
  });

  test("when the new Talos would not run the Kubernetes that is there", async () => {
    expect((await apply({ oldestKubernetes: 36 })).failure).toMatch(
      /runs Kubernetes v1\.35\.9, and Talos v1\.13\.10 needs v1\.36/,
    );
    expect(done()).toEqual([]);
  });

  test("when the installer cannot be pulled", async () => {
    cluster.answers.push(["image pull", refusal("not found")]);
    expect((await apply()).failure).toMatch(
      /^w-0 cannot pull factory\S+v1\.13\.10: not found\. The node is not touched\./,
    );
    expect(new Set(done())).toEqual(new Set(["image pull"]));
  });

  test("when its pods do not leave", async () => {
    cluster.answers.push([" drain ", refusal("connection refused")]);
    expect((await apply()).failure).toMatch(/^w-0 is not touched, its pods have not moved/);
    expect([done().includes("upgrade"), worker().unschedulable]).toEqual([false, false]);
  });

  test("when the control plane would not be healthy without it", async () => {
    cluster.node("cp-2").services["etcd"] = ILL;
    expect((await apply()).failure).toMatch(/^w-0 is not touched while the control plane is not healthy/);
    expect(done()).toEqual([]);
  });
});

test("the way back from another etcd begins with its downgrade", async () => {
  withBackup(cluster);
  noteTouched(cluster, ({ services }) => {
    services["kubelet"] = ILL;
  });
  expect((await apply({ version: "v1.14.1" }, { node: "cp-0" })).failure).toMatch(
    /'talosctl -n 10\.0\.0\.10 etcd downgrade enable 3\.6'; then 'talosctl -n 10\.0\.0\.10 rollback'/,
  );
});

describe("a node that is not well afterwards keeps the lock", () => {
  afterEach(() => {
    expect(changedNodes(cluster)).toEqual([["w-0", true]]);
  });

  test("when its pods do not run, and the way back is said", async () => {
    noteTouched(cluster, ({ services }) => {
      services["kubelet"] = ILL;
    });
    expect((await apply()).failure).toMatch(
      /^w-0 is not healthy after 60s with Talos v1\.13\.10: .*talosctl -n 10\.0\.0\.20 rollback/,
    );
    expect(worker().unschedulable).toBe(true);
  });

  test("when Talos has rolled back by itself", async () => {
    noteTouched(cluster, (node) => {
      node.release = ["v1.13.9", "old"];
    });
    expect((await apply()).failure).toMatch(
      /^w-0 runs Talos v1\.13\.9 with schematic old after its upgrade by factory/,
    );
  });

  test("when the installer fails, which leaves the node as it was, with pods", async () => {
    cluster.answers.push([" upgrade ", refusal("exit code 1")]);
    expect((await apply()).failure).toMatch(
      /^w-0 cannot install factory\S+: exit code 1\. It keeps its current version/,
    );
    expect(worker()).toMatchObject({ unschedulable: false, release: ["v1.13.9", "old"] });
  });
});

describe("an apply that was killed is finished", () => {
  const INSTALLED = "talos-openstack/installed";
  /** Has an installer run on the node, whose version it boots next time. */
  const install = (version: string) => {
    worker().installed = [version, "old"];
    worker().annotations[INSTALLED] = `boot-0 factory.talos.dev/openstack-installer/old:${version}`;
  };

  beforeEach(() => {
    leaveChanged(cluster, "w-0");
    worker().unschedulable = true;
    worker().annotations["talos-openstack/cordoned"] = "yes";
  });
  afterEach(() => {
    expect([worker().unschedulable, changedNodes(cluster)]).toEqual([false, []]);
  });

  test("after the installation: the node only reboots, or a rollback would find the new version twice", async () => {
    install("v1.13.10");
    expect((await apply()).failure).toBeUndefined();
    expect([done(), worker().release]).toEqual([
      ["image pull", "drain", "reboot", ...FINISHED],
      ["v1.13.10", "old"],
    ]);
  });

  test("after an installation of something else, which no boot ever runs", async () => {
    install("v1.13.11");
    expect((await apply()).failure).toBeUndefined();
    expect([done().includes("upgrade"), worker().release]).toEqual([true, ["v1.13.10", "old"]]);
  });

  test("after an installation that the file has taken back: the next boot would run it", async () => {
    install("v1.13.10");
    expect((await apply({ version: "v1.13.9" })).failure).toBeUndefined();
    expect([worker().boots, worker().installed]).toEqual([0, ["v1.13.9", "old"]]);
    expect(worker().annotations[INSTALLED]).toBeUndefined();
  });

  test("after an installation that was not seen to end: the next boot may run it", async () => {
    cluster.answers.push([" upgrade ", refusal("context deadline exceeded")]);
    expect((await apply()).failure).toMatch(/^w-0 cannot install /);
    cluster.answers.pop();
    expect((await apply({ version: "v1.13.9" })).failure).toBeUndefined();
    expect([worker().boots, worker().installed]).toEqual([0, ["v1.13.9", "old"]]);
  });

  test("after the reboot: pods may come back, and nothing else is done", async () => {
    worker().release = ["v1.13.10", "old"];
    expect((await apply()).failure).toBeUndefined();
    expect([done(), worker().boots]).toEqual([FINISHED, 0]);
  });
});

test("an installation that fails says the installer's reason, which talosctl prints before its own lines", async () => {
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
])("talosctl %s upgrades Talos: %s; otherwise no node is drained for it", async (client, works) => {
  cluster.answers.push([" version --client", `Client:\n\tTag:         ${client}\n`]);
  const { failure } = await apply();
  expect([failure, cluster.changes.length > 0]).toEqual(
    works ? [undefined, true] : [expect.stringContaining("install talosctl v1.13.7 or newer"), false],
  );
});
