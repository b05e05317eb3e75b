import { awaitNodesReady } from "../../steps/nodes-ready";
import { FakeCluster, UNHEALTHY_SERVICE } from "../support/fake-cluster";

let cluster: FakeCluster;
beforeEach(() => {
  cluster = new FakeCluster();
});
afterEach(() => {
  cluster.operator.leave();
});

const run = (changes: Partial<Parameters<typeof awaitNodesReady>[0]> = {}) =>
  cluster.operator.run(() =>
    awaitNodesReady({
      ...cluster.input,
      cni: "flannel",
      zones: [],
      talosconfig: "talos/talosconfig",
      timeoutSeconds: 60,
      ...changes,
    }),
  );

const LABELLED = "label nodes w-0 w-1 w-2 node-role.kubernetes.io/worker= --overwrite";

test("only workers get the worker role label", async () => {
  expect(await run()).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual([LABELLED]);
});

// A kubectl that was ended after half a minute had labelled one of four.
test("after kubectl times out, labelling is retried for the remaining workers only", async () => {
  let tries = 0;
  const timeOut = () => {
    cluster.node("w-0").labels["node-role.kubernetes.io/worker"] = "";
    return { status: "late", stdout: "node/w-0 labeled\n" } as const;
  };
  cluster.answers.push([LABELLED, () => (++tries === 1 ? timeOut() : undefined)]);
  const { failure, output } = await run();
  expect([failure, cluster.changes]).toEqual([undefined, [LABELLED, LABELLED.replace("w-0 ", "")]]);
  expect(output).toContain("waiting for the workers to be labelled: 0s of at most 60s (kubectl gave no answer in 30s)");
});

test("workers are labelled in batches of five, and a second run labels none", async () => {
  const more = [3, 4, 5].map((n) => ({ ...cluster.node("w-2"), name: `w-${n}`, address: `10.0.0.2${n}`, labels: {} }));
  cluster.nodes.push(...more);
  expect(await run()).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual([LABELLED.replace("w-2", "w-2 w-3 w-4"), LABELLED.replace("w-0 w-1 w-2", "w-5")]);
  cluster.operator.calls.length = 0;
  expect(await run()).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual([]);
});

test("nodes are labelled with their server's zone if its name is a valid label value", async () => {
  await run({
    zones: [
      { name: "cp-0", zone: "az1" },
      { name: "w-0", zone: "az2" },
      { name: "w-1", zone: "az1" },
      { name: "w-2", zone: "Rack 7" },
    ],
  });
  const zones = cluster.nodes.map(({ labels }) => labels["topology.kubernetes.io/zone"]);
  expect(zones).toEqual(["az1", undefined, undefined, "az2", "az1", undefined]);
});

test("no node is labelled in a cluster without workers", async () => {
  cluster.nodes.splice(3);
  expect(await run()).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual([]);
});

test("the nodes-ready step fails if a worker does not register", async () => {
  cluster.node("w-1").ready = undefined;
  expect((await run()).failure).toMatch(/^not every worker has registered after 60s: .*w-1/);
});

test("the error for an unregistered worker mentions an etcd NOSPACE alarm", async () => {
  cluster.node("w-1").ready = undefined;
  cluster.alarm = "NOSPACE";
  expect((await run()).failure).toContain("among them w-1; etcd has the alarm NOSPACE and refuses every change, see ");
});

describe("the error while a control plane is not yet an etcd voter", () => {
  const getFailure = async () => {
    const { failure } = await run();
    expect(failure).toMatch(/^etcd is not healthy on every control plane after 60s: /);
    return failure;
  };
  beforeEach(() => {
    cluster.node("cp-1").services.etcd = ["Preparing", "?"];
    cluster.node("cp-2").services.etcd = UNHEALTHY_SERVICE;
    cluster.healthLags = true;
  });

  test("the etcd health error names the learner and the control plane that waits for it", async () => {
    cluster.members = [["10.0.0.10"], ["10.0.0.12", true]];
    expect(await getFailure()).toContain(
      "1 of 3 are healthy voters; cp-1 waits to join, since etcd accepts one learner at a time, " +
        "cp-2 is a learner, which Talos tries to promote every 15 to 45 s",
    );
  });

  test("the etcd health error names a new voter that Talos has not rechecked, and the next node to join", async () => {
    cluster.members = [["10.0.0.10"], ["10.0.0.12"]];
    expect(await getFailure()).toContain(
      "cp-1 is about to join, cp-2 has become a voter, and Talos checks its health every 20 s",
    );
  });

  test("the etcd health error shows each node's service state if the members cannot be listed", async () => {
    for (const name of ["cp-0", "cp-1", "cp-2"]) cluster.node(name).services.etcd = ["Running", "Fail", "Started task"];
    cluster.answers.push(["etcd members", ""]);
    expect(await getFailure()).toContain(
      "0 of 3 are healthy voters; cp-0: etcd on 10.0.0.10 is Running, health Fail: Started task, cp-1: ",
    );
  });
});

describe("control plane pods", () => {
  const stubPods = (...ready: readonly string[]) => {
    const items = ready.map((status, i) => ({
      metadata: { name: `pod-${i}` },
      spec: { nodeName: "cp-0", containers: [] },
      status: { conditions: [{ type: "Ready", status }] },
    }));
    cluster.answers.push(["tier=control-plane", JSON.stringify({ items })]);
  };

  test.each([
    ["is missing", ["True", "True"], "2 of the control plane's pods on cp-0"],
    ["is not Ready", ["True", "True", "True", "False"], "3 of the control plane's pods on cp-0"],
  ])("the nodes-ready step fails if a control plane pod %s", async (_name, ready, expected) => {
    stubPods(...ready);
    expect((await run()).failure).toContain(
      `not every control plane serves the Kubernetes API after 60s: ${expected} are Ready`,
    );
  });
});

test("the nodes-ready step rewrites the talosconfig with the current control planes", async () => {
  cluster.operator.write("talos/talosconfig", "of before", 0o644);
  await run();
  expect(cluster.operator.read("talos/talosconfig")).toMatch(/^context: demo\n[^]*- 10\.0\.0\.12\n/);
  expect(cluster.operator.mode("talos/talosconfig")).toBe("600");
});

test("the nodes-ready step fails if a node does not become Ready", async () => {
  cluster.node("w-0").ready = ["False"];
  expect((await run()).failure).toMatch(/^not every node is Ready after 60s: 1 of 6 not Ready, among them w-0/);
});

describe("a node that Kubernetes still reports as Ready", () => {
  /** The Lease of w-1 stays the same for so many queries, of which the first ones may fail. */
  const cutOff = (queries: number, failures = 0) => {
    let count = 0;
    const buildLease = ({ name }: { name: string }) => ({
      metadata: { name },
      spec: { renewTime: name === "w-1" && count <= queries ? "before" : String(count) },
    });
    const answer = () =>
      ++count <= failures ? { status: 1, stderr: "EOF" } : JSON.stringify({ items: cluster.nodes.map(buildLease) });
    cluster.answers.push(["kube-node-lease", answer]);
  };
  const FAILURE = /^not every node is Ready after 60s: 1 of 6 have sent no new heartbeat, among them w-1\./;

  test("the nodes-ready step waits for a Ready node that is cut off until it renews its Lease", async () => {
    cutOff(10);
    const { failure, output } = await run();
    expect(failure).toBeUndefined();
    expect(output).toContain("every node to be Ready: done after 18s");
  });

  test.each([0, 1, 3])(
    "the nodes-ready step fails if a Ready node does not renew its Lease, after %i failed queries",
    async (failures) => {
      cutOff(Infinity, failures);
      expect((await run()).failure).toMatch(FAILURE);
    },
  );

  test("the nodes-ready step fails if the Leases of the nodes cannot be read", async () => {
    cutOff(0, Infinity);
    expect((await run()).failure).toMatch(/^not every node is Ready after 60s: .*EOF/);
  });
});

test("the nodes-ready step fails with Helm's error if Cilium cannot be installed", async () => {
  // As Helm 4 said it on the lab.
  const error = 'failed to perform "FetchReference" on source: quay.io/cilium/charts/cilium:1.200.5: not found';
  const pod = { metadata: { name: "cilium-install-d944bf8c-x7k2p" }, spec: { nodeName: "cp-1" }, status: {} };
  cluster.node("w-0").ready = ["False"];
  cluster.answers.push(
    ["--selector app.kubernetes.io/instance", JSON.stringify({ items: [pod] })],
    [`logs --kubernetes kube-system/${pod.metadata.name}:helm`, `2026-12-29T20:15:00Z stderr F Error: ${error}\n`],
  );
  expect((await run({ cni: "cilium" })).failure).toContain(
    `among them w-0. Helm cannot install Cilium: ${error}. Resolve that`,
  );
});

test("the nodes-ready step does not blame Helm for an earlier attempt of a pod that has succeeded", async () => {
  const metadata = { name: "cilium-install-d944bf8c-x7k2p" };
  const pod = { metadata, spec: { nodeName: "cp-1" }, status: { phase: "Succeeded" } };
  cluster.node("w-0").ready = ["False"];
  cluster.answers.push(
    ["--selector app.kubernetes.io/instance", JSON.stringify({ items: [pod] })],
    ["logs --kubernetes", "2026-12-29T20:15:00Z stderr F Error: Kubernetes cluster unreachable\n"],
  );
  expect((await run({ cni: "cilium" })).failure).toContain("among them w-0. See 'kubectl describe node'");
});

test.each([
  ["the pod network is not managed by this cluster", { cni: "none", podNetwork: false }],
  ["the cluster file turns the wait off", { podNetwork: false }],
])("workers are labelled without waiting for Ready when %s", async (_name, changes) => {
  cluster.node("w-0").ready = ["False"];
  expect(await run(changes)).toMatchObject({ failure: undefined });
  expect(cluster.changes).toEqual([LABELLED]);
});

describe("the rights of the Job that installs Cilium", () => {
  const BINDING = { kind: "ClusterRoleBinding", metadata: { name: "cilium-install" } };
  const REMOVED = "delete clusterrolebinding cilium-install --ignore-not-found";

  /** Adds a Job, with the types of its conditions; returns how to end it. */
  const addJob = (name: string, ...types: readonly string[]) => {
    const conditions = types.map((type) => ({ type, status: "True" }));
    cluster.objects.push({ kind: "Job", metadata: { name }, status: { conditions } });
    return () => conditions.push({ type: "Complete", status: "True" });
  };
  const hasRights = () => cluster.object("clusterrolebinding", "cilium-install") !== undefined;

  test("the Cilium install Job loses its rights when it completes, even if an earlier Job failed", async () => {
    cluster.objects.push(BINDING);
    addJob("other");
    addJob("cilium-install-0123", "FailureTarget", "Failed");
    addJob("cilium-install-abcd", "SuccessCriteriaMet", "Complete");
    expect(await run({ cni: "cilium" })).toMatchObject({ failure: undefined });
    expect([hasRights(), cluster.changes]).toEqual([false, [LABELLED, REMOVED]]);
  });

  test("a Cilium install Job that is still running keeps its rights, and the step succeeds", async () => {
    cluster.objects.push(BINDING);
    addJob("cilium-install-abcd");
    const { output, failure } = await run({ cni: "cilium" });
    expect([failure, hasRights()]).toEqual([undefined, true]);
    expect(output).toContain(
      "cilium-install keeps its cluster-admin rights: the Job cilium-install-abcd is still running. When it has ended, run 'kubectl delete clusterrolebinding cilium-install'",
    );
  });

  // Talos makes the binding once; a Job of later values finds none.
  test("a later Cilium install Job gets the rights again, and loses them when it completes", async () => {
    addJob("cilium-install-0123", "Complete");
    const end = addJob("cilium-install-abcd");
    const create =
      "create clusterrolebinding cilium-install --clusterrole=cluster-admin --serviceaccount=kube-system:cilium-install";
    cluster.answers.push([
      create,
      () => {
        end();
        return "";
      },
    ]);
    expect(await run({ cni: "cilium" })).toMatchObject({ failure: undefined });
    expect(cluster.changes).toEqual([LABELLED, create, REMOVED]);
  });

  test("the cilium-install binding is left alone in a cluster with another pod network", async () => {
    cluster.objects.push(BINDING);
    addJob("cilium-install-abcd", "Complete");
    await run();
    expect(hasRights()).toBe(true);
  });
});
