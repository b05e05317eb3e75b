import { readdirSync, readFileSync } from "node:fs";
import { type ObservedCluster, type ObservedNode, queryCluster } from "../../../bin/lib/status/query";
import type { NodeSpec } from "../../../runtime/node/spec";
import { FakeCluster, UNCONFIGURED, UNHEALTHY_SERVICE } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";
import { buildRolloutInput, recordFailedNodes } from "../../support/rollout";

const RUNNING = "machine:\n  kubelet:\n    image: ghcr.io/siderolabs/kubelet:v1.35.9\n";
const CERTIFICATE = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
  for (const node of cluster.nodes) {
    node.config = RUNNING;
    node.annotations["extensions.talos.dev/schematic"] = "376567988ad3";
  }
  cluster.answers.push(
    ["kubelet-client-current.pem", `${CERTIFICATE}\n-----BEGIN EC PRIVATE KEY-----\nMHcC\n`],
    // A config is made of its patches, as far as these tests look into it.
    ["gen config", (args) => (args.includes("talosconfig") ? undefined : readPatches(args))],
  );
});
afterEach(() => {
  cluster.operator.leave();
});

const readPatches = (args: readonly string[]) =>
  args.flatMap((word) => (word.startsWith("@") ? [readFileSync(word.slice(1), "utf8")] : [])).join("\n");

/** Answers of the cluster, and of some of its nodes; the changes are what the file says of a node besides. */
async function runQuery(changes: Readonly<Record<string, Partial<NodeSpec>>> = {}) {
  const input = buildRolloutInput(cluster);
  const desired = input.changes.map((node) => {
    return { ...input.roles[node.machineType], ...node, ...changes[node.node] } as NodeSpec;
  });
  let answers: ObservedCluster | undefined;
  const { failure } = await cluster.operator.run(async () => {
    answers = await queryCluster({ ...cluster.input, desired });
  });
  expect(failure).toBeUndefined();
  const getNode = (name: string): ObservedNode => answers?.nodes.get(name) ?? {};
  return { answers, controlPlane: getNode("cp-0"), worker: getNode("w-0") };
}

test("status collects the versions, health and config of each node in a healthy cluster", async () => {
  const { answers, controlPlane, worker } = await runQuery();
  expect(controlPlane).toMatchObject({
    talos: "Talos (v1.13.9)",
    kubelet: "v1.35.9",
    schematic: "376567988ad3",
    running: RUNNING,
    health: { ok: true },
    etcd: "voter",
  });
  expect(worker).toMatchObject({ running: RUNNING, health: { ok: true } });
  expect(worker.etcd).toBeUndefined();
  expect(answers).toMatchObject({ kubernetes: undefined, changed: [], alarm: "" });
});

test("status renders the desired config for the Kubernetes version that the node runs", async () => {
  await runQuery();
  expect(cluster.operator.calls).toContainEqual(
    expect.stringMatching(/gen config .* --kubernetes-version 1\.35\.9 .* --output-types worker /),
  );
});

test("status renders each node's desired config with that node's own values", async () => {
  const { controlPlane, worker } = await runQuery({
    "w-0": { ownAddresses: [{ component: "kubelet", address: "10.0.0.20" }] },
    "cp-0": { images: [{ component: "apiServer", image: "example.org/api" }] },
  });
  expect(worker.desired).toContain('"validSubnets":["10.0.0.20/32"]');
  expect(controlPlane.desired).not.toContain("validSubnets");
  expect(controlPlane.desired).toContain('"image":"example.org/api:v1.35.9"');
});

// Its name holds the checksum.
test("status does not fetch a pinned manifest to compare configs", async () => {
  const pinnedManifests = [{ sha256: "0123456789ab".padEnd(64, "c"), url: "https://example.org/a.yaml" }];
  const { controlPlane } = await runQuery({ "cp-0": { pinnedManifests } });
  expect(controlPlane.desired).toContain('"name":"pinned-0123456789ab"');
});

test("status reads the kubelet's certificate without its private key", async () => {
  expect((await runQuery()).worker.certificate).toBe(CERTIFICATE);
});

test("status records the error of an unreachable node, and still queries the others", async () => {
  cluster.node("w-0").isDown = true;
  const { controlPlane, worker } = await runQuery();
  expect(worker).toMatchObject({ unreachableReason: "no route to host" });
  expect([controlPlane.health?.ok, worker.health]).toEqual([true, undefined]);
});

test("status gets versions and health from Talos if the Kubernetes API is down", async () => {
  cluster.isApiDown = true;
  cluster.node("w-0").services.kubelet = UNHEALTHY_SERVICE;
  const { answers, controlPlane, worker } = await runQuery();
  expect(answers).toMatchObject({ kubernetes: "connection refused", backup: undefined });
  expect(controlPlane).toMatchObject({ talos: "v1.13.9", health: { ok: true } });
  expect(worker.health).toEqual({ ok: false, reason: "kubelet on 10.0.0.20 is Running, health Fail: Started task" });
});

test("status shows each control plane as an etcd voter, a learner or missing", async () => {
  cluster.members = [["10.0.0.11"], ["10.0.0.12", true]];
  const { answers } = await runQuery();
  expect(["cp-0", "cp-1", "cp-2"].map((name) => answers?.nodes.get(name)?.etcd)).toEqual([
    "missing",
    "voter",
    "learner",
  ]);
});

test("status records why a node's config cannot be rendered", async () => {
  cluster.answers.unshift(["--output-types worker", refusal("unknown keys")]);
  const { controlPlane, worker } = await runQuery();
  expect(worker).toMatchObject({
    renderError: expect.stringMatching(/^talosctl cannot render .* of w-0: unknown keys/) as string,
  });
  expect(controlPlane.renderError).toBeUndefined();
});

test("status lists nodes that a failed apply left unfinished", async () => {
  recordFailedNodes(cluster, "w-0");
  expect((await runQuery()).answers?.changed).toMatchObject([{ node: "w-0", hasFailed: true }]);
});

test("status changes nothing in the cluster, and leaves no temporary files", async () => {
  await runQuery();
  expect([cluster.changes, readdirSync("talos/.work")]).toEqual([[], []]);
});

test("status reads when the last backup was due and when one last succeeded", async () => {
  expect((await runQuery()).answers?.backup).toBeNull();
  const status = { lastScheduleTime: "2026-12-18T06:00:00Z", lastSuccessfulTime: "2026-12-18T06:01:00Z" };
  cluster.objects.push({ kind: "CronJob", metadata: { name: "etcd-backup" }, status });
  expect((await runQuery()).answers?.backup).toEqual({
    due: "2026-12-18T06:00:00Z",
    succeeded: "2026-12-18T06:01:00Z",
  });
});

test("status reads etcd's alarm and database size", async () => {
  cluster.alarm = "NOSPACE";
  cluster.databases["10.0.0.10"] = { size: "2.1 GB", inUse: "2.0 GB" };
  const { answers, controlPlane, worker } = await runQuery();
  expect([answers?.alarm, worker.database]).toEqual(["NOSPACE", undefined]);
  expect(controlPlane.database).toEqual({ size: 2.1e9, inUse: 2e9, isLeader: true, quota: 2 * 1024 ** 3 });
});

test("a Ready node that is still booting is unhealthy, and status names the waiting service", async () => {
  cluster.node("w-0").services["ext-tailscale"] = UNCONFIGURED;
  expect((await runQuery()).worker.health).toEqual({
    ok: false,
    reason:
      "Talos is still booting; ext-tailscale on 10.0.0.20 is Waiting: Waiting for extension service config. Talos reboots a node after 70 minutes of this. Add its ExtensionServiceConfig in a patch, or take the extension out of image.schematic (if it is the last one, write extensions: [])",
  });
});
