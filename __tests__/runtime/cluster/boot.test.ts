import { awaitNodesReady } from "../../../steps/nodes-ready";
import {
  CONFIG,
  FakeCluster,
  type FakeNode,
  UNHEALTHY_SERVICE,
  UNCONFIGURED,
  HEALTHY_SERVICE,
} from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import {
  readChangedNodes,
  recordFailedNodes,
  trackTouchedNodes,
  runRollout,
  enableBackup,
} from "../../support/rollout";
import { type FakeService, TALOSCTL_VERSIONS } from "../../support/talosctl";

const SERVICE_CONFIG = `${CONFIG}---\napiVersion: v1alpha1\nkind: ExtensionServiceConfig\nname: tailscale\n`;
const WAITING_FOR_GUEST_AGENT: FakeService = [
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
    awaitNodesReady({
      ...cluster.input,
      cni: "flannel",
      zones: [],
      talosconfig: "talos/talosconfig",
      timeoutSeconds: 60,
      ...more,
    }),
  );

describe("a new cluster whose nodes are Ready but never finish booting", () => {
  beforeEach(bootAllWithExtension);

  test.each(TALOSCTL_VERSIONS)(
    "an unfinished boot fails the apply with the waiting service and its reason (talosctl $version)",
    async (output) => {
      cluster.output = output;
      expect((await runRollout(cluster, { only: ["w-0"] })).failure).toBe(
        "w-0 has not ended its boot after 60s: Talos is still booting; ext-tailscale on 10.0.0.20 is Waiting: Waiting for extension service config. Talos reboots a node after 70 minutes of this. Add its ExtensionServiceConfig in a patch, or take the extension out of image.schematic (if it is the last one, write extensions: []), or revert the change; then apply again",
      );
    },
  );

  test("nodes that never finish booting also fail the next apply", async () => {
    await runRollout(cluster);
    expect((await runRollout(cluster)).failure).toMatch(/^6 nodes have failed/);
  });

  test("an unfinished boot fails the nodes-ready step if no rollout follows", async () => {
    expect((await waitUntilReady()).failure).toMatch(/^cp-0 has not ended its boot .* ext-tailscale/);
  });

  test("an apply that adds the missing extension config repairs nodes stuck in boot", async () => {
    await runRollout(cluster);
    cluster.rendered = SERVICE_CONFIG;
    expect((await waitUntilReady({ rolloutFollows: true })).failure).toBeUndefined();
    expect((await runRollout(cluster)).failure).toBeUndefined();
    expect(cluster.nodes.map(({ config }) => config)).toEqual(Array(6).fill(SERVICE_CONFIG));
  });

  test("an apply that removes the waiting extension repairs nodes stuck in boot", async () => {
    enableBackup(cluster);
    await runRollout(cluster);
    const only = ["cp-0", ...WORKERS];
    expect((await runRollout(cluster, { only, desired: { schematic: "plain" } })).failure).toBeUndefined();
    expect(only.map((name) => cluster.node(name).release[1])).toEqual(Array(4).fill("plain"));
  });

  test("a control plane stuck in boot is not changed while another one has no API server", async () => {
    cluster.node("cp-1").isApiBroken = true;
    cluster.rendered = SERVICE_CONFIG;
    expect((await runRollout(cluster, { only: ["cp-0"] })).failure).toMatch(/^cp-0 is not touched while/);
  });
});

describe("an extension that is added to running nodes", () => {
  const add = (only = WORKERS) => runRollout(cluster, { only, desired: { schematic: "tailscale" } });

  test("a new extension may wait for a config that the same apply delivers after the upgrade", async () => {
    cluster.after = startExtension;
    cluster.rendered = SERVICE_CONFIG;
    expect((await add()).failure).toBeUndefined();
  });

  test("an extension without its config stops the rollout at the first node, which stays cordoned", async () => {
    const touched = trackTouchedNodes(cluster, startExtension);
    expect((await add()).failure).toMatch(/^w-0 has not ended its boot/);
    expect([touched, readChangedNodes(cluster), cluster.node("w-0").unschedulable]).toEqual([
      ["w-0"],
      [["w-0", true]],
      true,
    ]);
  });

  test("a later apply changes no second node while the first still waits for its extension config", async () => {
    cluster.node("w-0").services["ext-tailscale"] = UNCONFIGURED;
    recordFailedNodes(cluster, "w-0");
    expect((await add(["w-1"])).failure).toMatch(/^w-1 is not touched: another apply has left w-0, .* ext-tailscale/);
  });

  describe("with two nodes that earlier applies left unfinished", () => {
    beforeEach(() => {
      bootAllWithExtension();
      recordFailedNodes(cluster, "w-0", "w-1");
      cluster.rendered = SERVICE_CONFIG;
    });

    test("two unfinished nodes that wait for an extension config are both repaired by one apply", async () => {
      expect((await add()).failure).toBeUndefined();
      expect(readChangedNodes(cluster)).toEqual([]);
    });

    test("of two unfinished nodes, the unhealthy one is changed before the one that still serves", async () => {
      cluster.node("w-1").services["kubelet"] = UNHEALTHY_SERVICE;
      const touched = trackTouchedNodes(cluster, (node) => {
        startExtension(node);
        node.services["kubelet"] = HEALTHY_SERVICE;
      });
      expect([(await add()).failure, touched]).toEqual([undefined, ["w-1", "w-0", "w-2"]]);
    });
  });

  test("adding the missing extension config resumes the rollout, starting with the waiting node", async () => {
    cluster.after = startExtension;
    await add(["w-2"]);
    const touched = trackTouchedNodes(cluster, startExtension);
    cluster.rendered = SERVICE_CONFIG;
    expect((await add()).failure).toBeUndefined();
    expect([touched, cluster.node("w-2").unschedulable]).toEqual([["w-2", "w-0", "w-1"], false]);
  });
});

describe("the error for an unfinished boot", () => {
  const failure = async () => (await runRollout(cluster, { only: ["w-0"] })).failure;

  test("a boot blocked by the guest agent fails with advice to set the image property and replace the node", async () => {
    cluster.node("w-0").services["ext-qemu-guest-agent"] = WAITING_FOR_GUEST_AGENT;
    expect(await failure()).toMatch(/hw_qemu_guest_agent=yes, and give w-0 a new server with replace: \{ w-0: 1 \}/);
  });

  test("the error for an unfinished boot names exactly the services that are not up", async () => {
    Object.assign(cluster.node("w-0").services, {
      apid: HEALTHY_SERVICE,
      "ext-once": ["Finished", "?", "Service finished successfully"],
      "ext-plain": ["Running", "?", "Started task"],
      "ext-crashes": ["Waiting", "?", "Error running Containerd(ext-crashes), going to restart forever: exit code 1"],
      "ext-fails": ["Failed", "?", "Failed to run pre stage: no such file"],
      cri: ["Running", "Fail", "Health check failed: timeout"],
    });
    expect((await failure())?.match(/[\w-]+(?= on 10\.0\.0\.20 is)/g)).toEqual(["ext-crashes", "ext-fails", "cri"]);
  });

  test("any Talos stage other than running counts as an unfinished boot", async () => {
    cluster.answers.push(["get machinestatus", '{"metadata":{"id":"machine"},"spec":{"stage":"rebooting"}}\n']);
    expect(await failure()).toMatch(/Talos is in the stage rebooting\. See its console/);
  });

  test("a node whose boot stage cannot be read fails the rollout", async () => {
    cluster.answers.push(["get machinestatus", refusal("connection reset")]);
    expect(await failure()).toMatch(/its stage cannot be read: .*connection reset/);
  });
});

test("a node without a pod network counts as booted, although Talos does not report it ready", async () => {
  const spec = { stage: "running", status: { ready: false, unmetConditions: [{ name: "nodeReady" }] } };
  cluster.answers.push(["get machinestatus", `${JSON.stringify({ metadata: { id: "machine" }, spec })}\n`]);
  expect((await runRollout(cluster)).failure).toBeUndefined();
});

test("a rollout queries each node's boot stage once", async () => {
  cluster.rendered = SERVICE_CONFIG;
  await runRollout(cluster);
  expect(cluster.operator.calls.filter((call) => call.includes("machinestatus"))).toHaveLength(6);
});
