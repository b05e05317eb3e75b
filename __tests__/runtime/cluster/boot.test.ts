import { nodesReady } from "../../../steps/nodes-ready";
import { CONFIG, FakeCluster, type FakeNode, ILL, UNCONFIGURED, WELL } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { changedNodes, leaveChanged, noteTouched, runRollout, withBackup } from "../../support/rollout";
import { type FakeService, TALOSCTL_VERSIONS } from "../../support/talosctl";

const SERVICE_CONFIG = `${CONFIG}---\napiVersion: v1alpha1\nkind: ExtensionServiceConfig\nname: tailscale\n`;
const NO_CHANNEL: FakeService = [
  "Waiting",
  "?",
  'Waiting for file "/dev/virtio-ports/org.qemu.guest_agent.0" to exist',
];
const WORKERS = ["w-0", "w-1", "w-2"];

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

/** The schematic `tailscale` has an extension that waits for its config. */
function startExtension({ services, release, config }: FakeNode): void {
  if (release[1] !== "tailscale") Reflect.deleteProperty(services, "ext-tailscale");
  else services["ext-tailscale"] = config === SERVICE_CONFIG ? ["Running", "?", "Started task"] : UNCONFIGURED;
}

function bootAllWithExtension(): void {
  for (const node of cluster.nodes) {
    node.release = [node.release[0], "tailscale"];
    startExtension(node);
  }
  cluster.after = startExtension;
}

const waitUntilReady = (more = {}) =>
  cluster.operator.run(() =>
    nodesReady({ ...cluster.input, cni: "flannel", zones: [], talosconfig: "talos/talosconfig", seconds: 60, ...more }),
  );

describe("a new cluster whose nodes are Ready, and never end their boot", () => {
  beforeEach(bootAllWithExtension);

  test.each(TALOSCTL_VERSIONS)(
    "fails the apply with the service and Talos' reason (talosctl $version)",
    async (output) => {
      cluster.output = output;
      expect((await runRollout(cluster, { only: ["w-0"] })).failure).toBe(
        "w-0 has not ended its boot after 60s: Talos is still booting; ext-tailscale on 10.0.0.20 is Waiting: Waiting for extension service config. Talos reboots a node after 70 minutes of this. Add its ExtensionServiceConfig in a patch, or take the extension out of image.schematic (if it is the last one, write extensions: []), or revert the change; then apply again",
      );
    },
  );

  test("fails the next apply too", async () => {
    await runRollout(cluster);
    expect((await runRollout(cluster)).failure).toMatch(/^6 nodes have failed/);
  });

  test("fails the wait for nodes, if no rollout follows it", async () => {
    expect((await waitUntilReady()).failure).toMatch(/^cp-0 has not ended its boot .* ext-tailscale/);
  });

  test("is mended by an apply that adds the config", async () => {
    await runRollout(cluster);
    cluster.rendered = SERVICE_CONFIG;
    expect((await waitUntilReady({ rolloutFollows: true })).failure).toBeUndefined();
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.nodes.map(({ config }) => config)).toEqual(Array(6).fill(SERVICE_CONFIG));
  });

  test("is mended by an apply that takes the extension out", async () => {
    withBackup(cluster);
    await runRollout(cluster);
    const only = ["cp-0", ...WORKERS];
    expect((await runRollout(cluster, { only, wanted: { schematic: "plain" } })).failure).toBeUndefined();
    expect(only.map((name) => cluster.node(name).release[1])).toEqual(Array(4).fill("plain"));
  });

  test("still serves, so none of its control planes is changed while another one has no API server", async () => {
    cluster.node("cp-1").isApiBroken = true;
    cluster.rendered = SERVICE_CONFIG;
    expect((await runRollout(cluster, { only: ["cp-0"] })).failure).toMatch(/^cp-0 is not touched while/);
  });
});

describe("an extension that is added to running nodes", () => {
  const add = (only = WORKERS) => runRollout(cluster, { only, wanted: { schematic: "tailscale" } });

  test("may wait for the config that the same apply brings after the upgrade", async () => {
    cluster.after = startExtension;
    cluster.rendered = SERVICE_CONFIG;
    expect((await add()).failure).toBeUndefined();
  });

  test("stops the rollout at the first node without that config, which stays cordoned", async () => {
    const touched = noteTouched(cluster, startExtension);
    expect((await add()).failure).toMatch(/^w-0 has not ended its boot/);
    expect([touched, changedNodes(cluster), cluster.node("w-0").unschedulable]).toEqual([
      ["w-0"],
      [["w-0", true]],
      true,
    ]);
  });

  test("reaches no second node in a later apply", async () => {
    cluster.node("w-0").services["ext-tailscale"] = UNCONFIGURED;
    leaveChanged(cluster, "w-0");
    expect((await add(["w-1"])).failure).toMatch(/^w-1 is not touched: another apply has left w-0, .* ext-tailscale/);
  });

  describe("with two nodes that earlier applies have left", () => {
    beforeEach(() => {
      bootAllWithExtension();
      leaveChanged(cluster, "w-0", "w-1");
      cluster.rendered = SERVICE_CONFIG;
    });

    test("gives both their config, if both wait for it", async () => {
      expect((await add()).failure).toBeUndefined();
      expect(changedNodes(cluster)).toEqual([]);
    });

    test("begins with the one that is unhealthy, since the other one still serves", async () => {
      cluster.node("w-1").services["kubelet"] = ILL;
      const touched = noteTouched(cluster, (node) => {
        startExtension(node);
        node.services["kubelet"] = WELL;
      });
      expect([(await add()).failure, touched]).toEqual([undefined, ["w-1", "w-0", "w-2"]]);
    });
  });

  test("goes on when the config is added, beginning with the node that waits", async () => {
    cluster.after = startExtension;
    await add(["w-2"]);
    const touched = noteTouched(cluster, startExtension);
    cluster.rendered = SERVICE_CONFIG;
    expect((await add()).failure).toBeUndefined();
    expect([touched, cluster.node("w-2").unschedulable]).toEqual([["w-2", "w-0", "w-1"], false]);
  });
});

describe("the reason for a boot that does not end", () => {
  const failure = async () => (await runRollout(cluster, { only: ["w-0"] })).failure;

  test("for the guest agent, the advice is the property of the image and a new server", async () => {
    cluster.node("w-0").services["ext-qemu-guest-agent"] = NO_CHANNEL;
    expect(await failure()).toMatch(/hw_qemu_guest_agent=yes, and give w-0 a new server with replace: \{ w-0: 1 \}/);
  });

  test("names each service that is not up, and no other", async () => {
    Object.assign(cluster.node("w-0").services, {
      apid: WELL,
      "ext-once": ["Finished", "?", "Service finished successfully"],
      "ext-plain": ["Running", "?", "Started task"],
      "ext-crashes": ["Waiting", "?", "Error running Containerd(ext-crashes), going to restart forever: exit code 1"],
      "ext-fails": ["Failed", "?", "Failed to run pre stage: no such file"],
      cri: ["Running", "Fail", "Health check failed: timeout"],
    });
    expect((await failure())?.match(/[\w-]+(?= on 10\.0\.0\.20 is)/g)).toEqual(["ext-crashes", "ext-fails", "cri"]);
  });

  test("is any other stage than running", async () => {
    cluster.answers.push(["get machinestatus", '{"metadata":{"id":"machine"},"spec":{"stage":"rebooting"}}\n']);
    expect(await failure()).toMatch(/Talos is in the stage rebooting\. See its console/);
  });

  test("is the silence of Talos, which is no success", async () => {
    cluster.answers.push(["get machinestatus", refusal("connection reset")]);
    expect(await failure()).toMatch(/its stage cannot be read: .*connection reset/);
  });
});

test("a node has booted without a pod network, although Talos does not call it ready", async () => {
  const spec = { stage: "running", status: { ready: false, unmetConditions: [{ name: "nodeReady" }] } };
  cluster.answers.push(["get machinestatus", `${JSON.stringify({ metadata: { id: "machine" }, spec })}\n`]);
  expect((await runRollout(cluster)).failure).toBeUndefined();
});

test("a rollout asks each node once for its stage", async () => {
  cluster.rendered = SERVICE_CONFIG;
  await runRollout(cluster);
  expect(cluster.operator.calls.filter((call) => call.includes("machinestatus"))).toHaveLength(6);
});
