import { formatClusterCheck } from "../../../bin/lib/check/check";
import { cleanUpOnSignal } from "../../../bin/lib/check/namespace";
import { resolveTargets } from "../../../bin/lib/check/targets";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { send } from "../../../runtime/http";
import { clock } from "../../../runtime/wait";
import { good } from "../../config/good";
import { refusal } from "../../support/operator";
import { resolveTestConfig } from "../../support/synth";
import { buildNamespace, formatPods, formatService, KubectlCluster, NOT_READY } from "./kubectl-cluster";

jest.mock("../../../runtime/http", () => ({ send: jest.fn() }));

let cluster: KubectlCluster;
beforeEach(() => {
  cluster = new KubectlCluster();
  jest
    .mocked(send)
    .mockImplementation(() => Promise.resolve({ status: 200, headers: {}, text: `1\n${cluster.namespace}\n` }));
});
afterEach(() => {
  cluster.operator.leave();
});

const findCalls = (words: string) => cluster.operator.calls.filter((call) => call.includes(words));

test("check passes on a working cluster, and removes everything it created", async () => {
  const check = await cluster.check();
  expect(check).toMatchObject({ format: 1, cluster: "demo", status: "well" });
  expect(formatClusterCheck(check)).toMatchInlineSnapshot(`
    "demo  works

    ok  pods            run on 3 nodes
    ok  kubectl logs    pods on 3 nodes show their logs
    ok  kubectl exec    pods on 3 nodes run commands
    ok  pod network     pods on 3 nodes reach the pod on the next node
    ok  Services        pods on 3 nodes reach a Service by its name
    ok  cluster DNS     pods on 3 nodes resolve names of the cluster
    ok  outside DNS     pods on 3 nodes resolve demo.k8s.example.org
    ok  way out         pods on 3 nodes connect to ghcr.io:443
    ok  volumes         cinder: written on w-0, read on w-1
    ok  load balancers  192.0.2.20 answers this machine"
  `);
  expect(cluster.isRemoved).toBe(true);
  const names = cluster.created.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  expect(names.slice(1)).toEqual([
    "ServiceAccount check",
    "DaemonSet check",
    "Service check",
    "Service public",
    "PersistentVolumeClaim check",
    "Pod write",
    "Pod read",
  ]);
});

test("check's pods meet the restricted Pod Security level, and its DaemonSet tolerates every taint", async () => {
  await cluster.check();
  const pods = cluster.created.filter(({ kind }) => ["DaemonSet", "Pod"].includes(kind));
  for (const pod of pods) {
    const text = JSON.stringify(pod);
    for (const part of [
      '"runAsNonRoot":true',
      '"seccompProfile":{"type":"RuntimeDefault"}',
      '"allowPrivilegeEscalation":false',
      '"capabilities":{"drop":["ALL"]}',
    ]) {
      expect(text).toContain(part);
    }
  }
  expect(JSON.stringify(pods[0])).toContain('"tolerations":[{"operator":"Exists"}]');
});

/** Output of kubectl 1.36 and of busybox 1.35 and 1.37, and how check reports it. */
test.each<[about: string, words: string, answer: string | ReturnType<typeof refusal>, expected: RegExp]>([
  [
    "an unreachable API",
    "get nodes",
    refusal("The connection to the server demo.example.org:6443 was refused - did you specify the right host or port?"),
    /^attention +Kubernetes API +The connection to the server .* was refused/m,
  ],
  [
    "an API that refuses to create objects",
    "apply --server-side",
    refusal('Error from server (InternalError): Internal error occurred: failed calling webhook "x.example.org"'),
    /^attention +Kubernetes API +Error from server .* failed calling webhook/m,
  ],
  [
    "a node that is not Ready",
    "get nodes",
    NOT_READY,
    /no pod runs on w-0: the node is not Ready: Kubelet stopped posting/,
  ],
  [
    "a registry that nodes do not reach",
    "get pods",
    formatPods({
      containerStatuses: [{ state: { waiting: { message: 'Back-off pulling image "busybox": ErrImagePull' } } }],
    }),
    /no pod runs on w-0: Back-off pulling image "busybox": ErrImagePull\n +-> let the nodes reach the registry/,
  ],
  [
    "a node without room for a pod",
    "get pods",
    formatPods({
      conditions: [{ type: "PodScheduled", status: "False", message: "0/3 nodes are available: 1 Too many pods." }],
    }),
    /no pod runs on w-0: 0\/3 nodes are available: 1 Too many pods/,
  ],
  [
    "a kubelet without an approved certificate",
    "logs check-1",
    refusal(
      'Error from server: Get "https://10.0.0.21:10250/containerLogs/x/check-1/check": remote error: tls: internal error',
    ),
    /^attention +kubectl logs +pods on w-0 do not show their logs: .*tls: internal error\n +-> .*kubectl get csr/m,
  ],
  [
    "an unreachable kubelet",
    "exec check-1",
    refusal(
      'error: Internal error occurred: error sending request: Post "https://10.0.0.21:10250/exec/x/check-1/check?command=busybox&command=sh&error=1&output=1": dial tcp 10.0.0.21:10250: connect: connection refused',
    ),
    /^attention +kubectl exec +pods on w-0 do not run commands: .*\/check": dial tcp .* refused[^]*^unknown +5 checks +only 2 of 3 pods/m,
  ],
])("check reports %s, and removes everything it created", async (_about, words, result, output) => {
  cluster.answers.push([words, result]);
  expect(formatClusterCheck(await cluster.check())).toMatch(output);
  expect(cluster.isRemoved).toBe(cluster.created.length > 0);
});

test.each(["get nodes", "apply --server-side", "get storageclasses"])(
  "one lost response to kubectl %s does not fail the check",
  async (words) => {
    cluster.answers.push([words, refusal("error: unexpected error when reading response body. Please retry.")]);
    void clock.sleep(1).then(() => cluster.answers.pop());
    expect(await cluster.check()).toMatchObject({ status: "well" });
    expect(findCalls(words).length).toBeGreaterThan(1);
  },
);

test("check waits until a new kubelet's certificate is approved", async () => {
  const refused = refusal(
    "error: unable to upgrade connection: error dialing backend: remote error: tls: internal error",
  );
  cluster.answers.push(["exec check-1", refused]);
  void clock.sleep(60).then(() => cluster.answers.pop());
  expect(await cluster.check()).toMatchObject({ status: "well" });
});

test.each([
  [
    "pod",
    "wget: can't connect to remote host (10.244.1.5): Connection refused",
    /pod network +pods on cp-0, w-0, w-1 do not .*refused/,
  ],
  ["pod", "", /pods on cp-0, w-0, w-1 do not reach the pod on the next node: no answer in 5 seconds/],
  [
    "service",
    "wget: bad address 'check:8080'",
    /Services +pods on .* do not reach a Service by its name: wget: bad address/,
  ],
  [
    "cluster",
    ";; connection timed out; no servers could be reached\n",
    /cluster DNS +pods on .*no servers could be reached\n.*CoreDNS/,
  ],
  [
    "outside",
    "** server can't find x.example.org: NXDOMAIN\n",
    /outside DNS +pods on .* do not resolve demo.k8s.example.org: .*NXDOMAIN/,
  ],
  ["egress", "nc: timed out", /way out +pods on .* do not connect to ghcr.io:443: nc: timed out/],
])("check reports a problem if a pod's %s probe returns %j", async (question, result, output) => {
  cluster.probe[question] = result;
  const check = await cluster.check();
  expect(check.status).toBe("attention");
  expect(formatClusterCheck(check)).toMatch(output);
});

test("check skips the pod network test in a single-node cluster", async () => {
  const one = (result: string) =>
    JSON.stringify({ items: (JSON.parse(result) as { items: unknown[] }).items.slice(0, 1) });
  cluster.answers.push(["get nodes", one(NOT_READY)], ["get pods", one(formatPods({}))]);
  const check = await cluster.check();
  expect([check.status, formatClusterCheck(check)]).toEqual([
    "well",
    expect.stringMatching(/^note +pod network +there is no other node/m),
  ]);
});

test("check passes if a Service becomes reachable after a few seconds", async () => {
  cluster.probe["service"] = "wget: can't connect to remote host (10.96.3.4): Connection refused";
  cluster.operator.before = (call) => {
    if (call.includes("exec") && cluster.operator.seconds > 2) cluster.probe["service"] = "NAMESPACE";
  };
  expect((await cluster.check()).status).toBe("well");
});

describe("volumes", () => {
  test.each([
    ["without a StorageClass", { items: [] }, /^note +volumes +there is no StorageClass/m],
    [
      "without a default StorageClass",
      { items: [{ metadata: { name: "ssd" } }] },
      /^note +volumes +no StorageClass is the default one; .* ssd:/m,
    ],
  ])("check passes with a note about volumes in a cluster %s", async (_about, classes, output) => {
    cluster.answers.push(["get storageclasses", JSON.stringify(classes)]);
    const check = await cluster.check();
    expect([check.status, formatClusterCheck(check)]).toEqual(["well", expect.stringMatching(output)]);
  });

  test("check reports the claim's warning event if a volume is not created", async () => {
    const status = {
      phase: "Pending",
      conditions: [{ type: "PodScheduled", status: "False", message: "unbound claims" }],
    };
    cluster.answers.push(["get pod write", JSON.stringify({ metadata: { name: "write" }, spec: {}, status })]);
    cluster.answers.push([
      "events --for persistentvolumeclaim/check",
      "Normal waiting\nWarning VolumeSizeExceedsAvailableQuota\n",
    ]);
    expect(formatClusterCheck(await cluster.check())).toMatch(
      /cinder: no pod can write to a new volume: VolumeSizeExceedsAvailableQuota/,
    );
  });

  test("check reports a volume that cannot be attached to a second node", async () => {
    const pod = { metadata: { name: "read" }, spec: { nodeName: "w-1" }, status: { phase: "Pending" } };
    cluster.answers.push(["get pod read", JSON.stringify(pod)]);
    cluster.answers.push(["events --for pod/read", "Warning Multi-Attach error for volume\n"]);
    expect(formatClusterCheck(await cluster.check())).toMatch(
      /what was written on w-0 cannot be read: Multi-Attach error for volume/,
    );
  });

  test("check deletes its own volume even if the reclaim policy is Retain", async () => {
    const volume = (name: string, namespace: string) => ({
      metadata: { name },
      spec: { persistentVolumeReclaimPolicy: "Retain", claimRef: { namespace } },
    });
    const items = [volume("pv-1", "NAMESPACE"), volume("pv-2", "default")];
    cluster.answers.push(["get persistentvolumes", JSON.stringify({ items })]);
    cluster.operator.before = (call) => {
      if (call.includes("patch")) cluster.answers.length = 0;
    };
    expect((await cluster.check()).status).toBe("well");
    expect(findCalls("patch")).toEqual([expect.stringMatching(/patch persistentvolume pv-1 .*"Delete"/)]);
  });
});

describe("load balancers", () => {
  const open: Partial<ClusterFile> = { access: { ...good.access, nodePorts: ["10.0.0.0/24"] } };

  test("check passes with a note if nothing in the cluster provides load balancers", async () => {
    cluster.answers.push(["get service public", formatService({ loadBalancer: {} })]);
    const check = await cluster.check();
    expect([check.status, formatClusterCheck(check)]).toEqual([
      "well",
      expect.stringMatching(/^note +load balancers +nothing gives Services an address/m),
    ]);
    expect(cluster.operator.seconds).toBeLessThan(60);
  });

  test.each([
    [
      "Warning SyncLoadBalancerFailed: Quota exceeded",
      /^attention +load balancers +a Service gets no address: .*Quota exceeded/m,
    ],
    ["Normal Ensuring load balancer", /^unknown +load balancers +a Service has no address yet; --timeout/m],
  ])("check reports a Service without an address according to its event %j", async (event, output) => {
    cluster.answers.push(["get service public", formatService({ loadBalancer: {} })]);
    cluster.answers.push(["events --for service/public", `${event}\n`]);
    expect(formatClusterCheck(await cluster.check())).toMatch(output);
  });

  test("an unreachable load balancer needs attention only if the cluster file admits clients", async () => {
    jest.mocked(send).mockRejectedValue(new Error("connect ETIMEDOUT"));
    expect(formatClusterCheck(await cluster.check())).toMatch(
      /^note +load balancers +192.0.2.20 .* the cluster file allows no source/m,
    );
    expect(formatClusterCheck(await cluster.check(open))).toMatch(
      /^attention +load balancers +192.0.2.20 .*: connect ETIMEDOUT/m,
    );
  });

  test("check only adds a note if other Services use up all load balancer addresses", async () => {
    const conditions = [{ type: "cilium.io/IPAMRequestSatisfied", status: "False", reason: "out_of_ips" }];
    cluster.answers.push(["get service public", formatService({ loadBalancer: {}, conditions })]);
    expect(formatClusterCheck(await cluster.check())).toMatch(/^note +load balancers +Services have every address/m);
    expect(cluster.operator.seconds).toBeLessThan(60);
  });

  test("check calls a Cilium load balancer at its floating IP", async () => {
    const annotations = { "talos-openstack/floating-ip": "203.0.113.5" };
    const pool = { metadata: { name: "demo-service-a", annotations }, spec: { blocks: [{ cidr: "192.0.2.20/32" }] } };
    cluster.answers.push(["get ciliumloadbalancerippools", JSON.stringify({ items: [pool] })]);
    const file: Partial<ClusterFile> = {
      access: { ...good.access, ingress: ["0.0.0.0/0"] },
      cloudProvider: { loadBalancers: { kind: "cilium" } },
    };
    expect(formatClusterCheck(await cluster.check(file))).toMatch(
      /^ok +load balancers +203.0.113.5 answers this machine/m,
    );
    jest.mocked(send).mockRejectedValue(new Error("connect ETIMEDOUT"));
    expect(formatClusterCheck(await cluster.check(file))).toMatch(
      /^attention +load balancers +203.0.113.5 .*access.ingress/ms,
    );
  });

  test("check reports if another server responds at the load balancer's address", async () => {
    jest.mocked(send).mockResolvedValue({ status: 404, headers: {}, text: "not found" });
    expect(formatClusterCheck(await cluster.check(open))).toMatch(/another server answers, with HTTP 404/);
  });
});

describe("outside the cluster", () => {
  test.each<[about: string, changes: Partial<ClusterFile>, options: readonly string[], targets: readonly string[]]>([
    ["the API's name and the registry by default", {}, [], ["demo.k8s.example.org", "ghcr.io", "443"]],
    [
      "the registry, if the API has no name",
      { domain: undefined, dns: { kind: "none" } },
      [],
      ["ghcr.io", "ghcr.io", "443"],
    ],
    [
      "a registry mirror if there is one",
      { registries: { "*": { mirrors: ["http://mirror.example.org:5000"] } } },
      [],
      ["demo.k8s.example.org", "mirror.example.org", "5000"],
    ],
    [
      "a proxy if there is one",
      {
        network: { name: "nodes", cidr: "10.0.0.0/24" },
        talos: { proxy: { http: "http://proxy.example.org" } },
      },
      [],
      ["demo.k8s.example.org", "proxy.example.org", "80"],
    ],
    [
      "the hosts given by --outside and --egress",
      {},
      ["x.example.org", "10.0.0.9:53"],
      ["x.example.org", "10.0.0.9", "53"],
    ],
    ["nothing if both options are none", {}, ["none", "none"], ["", "", ""]],
  ])("check's external DNS and egress probes target %s", (_about, changes, [outside, egress], [name, host, port]) => {
    expect(resolveTargets(resolveTestConfig(changes), outside, egress)).toEqual({ name, host, port });
  });

  test("check skips external DNS and egress, and passes, if both options are none", async () => {
    const check = await cluster.check({}, "none", "none");
    expect([check.status, formatClusterCheck(check)]).toEqual([
      "well",
      expect.stringMatching(/^note +outside DNS +not checked\nnote +way out +not checked/m),
    ]);
  });
});

describe("removal", () => {
  test("check removes the namespace of a killed check, but not that of a concurrent one", async () => {
    const items = [
      buildNamespace("killed", "11:00"),
      buildNamespace("other", "11:59"),
      buildNamespace("NAMESPACE", "12:00"),
    ];
    cluster.answers.push(["get namespaces", JSON.stringify({ items })]);
    await cluster.check();
    expect(findCalls("delete namespace killed")).toHaveLength(1);
    expect(findCalls("delete namespace other")).toEqual([]);
  });

  test("check reports a namespace stuck in deletion, with the reason from Kubernetes", async () => {
    const conditions = [
      { type: "NamespaceDeletionDiscoveryFailure", status: "True", message: "stale GroupVersion discovery" },
    ];
    cluster.answers.push(["get namespace talos", JSON.stringify({ metadata: { name: "x" }, status: { conditions } })]);
    expect(formatClusterCheck(await cluster.check())).toMatch(
      /^attention +removal +namespace talos-.* stays: stale GroupVersion discovery/m,
    );
  });

  test("check cleans up once on repeated SIGINT, then exits with 130", async () => {
    const exit = jest.spyOn(process, "exit").mockImplementation(() => undefined as never);
    const remove = jest.fn(() => Promise.resolve());
    const ignoreSignals = cleanUpOnSignal(remove);
    process.emit("SIGINT", "SIGINT");
    process.emit("SIGINT", "SIGINT");
    ignoreSignals();
    await new Promise(setImmediate);
    expect([remove.mock.calls.length, exit.mock.calls]).toEqual([1, [[130]]]);
  });
});
