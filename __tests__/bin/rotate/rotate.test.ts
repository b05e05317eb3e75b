import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import type { Addon } from "../../../bin/lib/rotate/restart";
import { rotateCas } from "../../../bin/lib/rotate/rotate";
import { programs } from "../../../runtime/exec";
import { FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";

const KEY = "8rqsnr.i6vqzvx9kuww2dnc";
const FILE = "talos/secrets.yaml";
const [OLD, NEW] = ["b2xk", "bmV3"] as const;

const formatSecrets = (ca: string) =>
  stringify({ certs: { os: { crt: ca, key: "a2V5" }, k8s: { crt: `azhz${ca}`, key: "a2V5" } } });
const readCa = (talosconfig: string) =>
  (parse(readFileSync(talosconfig, "utf8")) as { contexts: { demo: { ca: string } } }).contexts.demo.ca;

// What talosctl prints if a node refuses its certificate, and if it refuses that of the node.
const UNREACHED = "rpc error: code = Unavailable desc = connection error: desc = ";
const BAD = "remote error: tls: bad certificate";
const HANDSHAKE =
  "transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority";

let cluster: FakeCluster;
/** The nodes' CA; they refuse certificates of any other. */
let ca: string;
/** What cannot be rotated. */
let fails: string;
/** CA of the Kubernetes API that talosctl has made; nodes have it if it is `NEW`. */
let printed: string;
beforeEach(() => {
  cluster = new FakeCluster();
  [ca, fails, printed] = [OLD, "", NEW];
  cluster.operator.write(FILE, formatSecrets(OLD));
  cluster.operator.write("talos/nodes/cp-0.yaml", "config of old\n");
  cluster.answers.push(
    [
      "talosctl --talosconfig",
      (args) => {
        if (args[1]?.endsWith("/before") === true) return refusal(`${UNREACHED}"error reading server preface: ${BAD}"`);
        return readCa(args[1] ?? "") === ca ? fakeRotateCa(args) : refusal(`${UNREACHED}"${HANDSHAKE}"`);
      },
    ],
    ["gen secrets", (args) => writeTo(args.at(-1), formatSecrets(readFileSync(args[4] ?? "", "utf8")))],
  );
});
afterEach(() => {
  cluster.operator.leave();
});

const writeTo = (path = "", text = "") => {
  writeFileSync(path, text);
  return "";
};

function fakeRotateCa(args: readonly string[]) {
  if (!args.includes("rotate-ca")) return undefined;
  const isTalos = args.includes("--kubernetes=false");
  if (fails === (isTalos ? "talos" : "kubernetes")) return refusal("a node is gone");
  if (!isTalos) {
    const stdout = `> New Kubernetes CA:\n  crt: ${printed}\n  key: ${KEY}\n> Verifying connectivity with existing PKI...\n`;
    return fails === "unseen" ? { status: 1, stdout } : stdout;
  }
  ca = NEW;
  for (const node of cluster.nodes) node.config = NEW;
  const talosconfig = stringify({ context: "demo", contexts: { demo: { ca } } });
  const output = `> New Talos CA:\n  key: ${KEY}\n> Generating new talosconfig:\n${talosconfig}\n  - 10.0.0.10: OK\n`;
  if (fails === "last round") return { ...refusal("error patching node 10.0.0.22"), stdout: output };
  writeTo(args[args.indexOf("--output") + 1], talosconfig);
  return output;
}

const run = (without: readonly Addon[] = []) =>
  cluster.operator.run(() =>
    rotateCas({
      ...cluster.input,
      talosconfig: "talos/talosconfig",
      kubeconfig: "kube/kubeconfig-demo",
      without,
    }),
  );
const listRotations = () => cluster.operator.calls.flatMap((call) => / rotate-ca (--\w+=false) /.exec(call)?.[1] ?? []);

test("rotate replaces both CAs on every node, and rewrites secrets.yaml from a control plane's config", async () => {
  const { output, failure } = await run();
  expect([failure, output]).toEqual([
    undefined,
    expect.stringContaining("done: what the old CAs have signed is refused"),
  ]);
  expect(listRotations()).toEqual(["--kubernetes=false", "--talos=false"]);
  expect(cluster.operator.calls.find((call) => call.includes("rotate-ca"))).toContain(
    "--control-plane-nodes 10.0.0.10,10.0.0.11,10.0.0.12 --worker-nodes 10.0.0.20,10.0.0.21,10.0.0.22 ",
  );
  const { operator } = cluster;
  expect([operator.read(FILE), operator.mode(FILE)]).toEqual([formatSecrets(NEW), "600"]);
  expect(operator.read(`${FILE}.before-rotation`)).toBe(formatSecrets(OLD));
  expect([readCa("talos/talosconfig"), operator.exists("kube/kubeconfig-demo")]).toEqual([NEW, true]);
});

test("rotate removes machine configs with the old CAs, and temporary files with new keys", async () => {
  await run();
  expect(readdirSync("talos/nodes")).toEqual([]);
  expect(readdirSync("talos").join(" ")).not.toMatch(/rotate-ca\.log|rotated/);
});

test("rotate shows talosctl's progress, but not the keys that it prints", async () => {
  const { output } = await run();
  expect(output).toContain("  - 10.0.0.10: OK\n");
  expect(output).not.toContain(KEY);
});

test("rotate changes nothing while a node is unreachable", async () => {
  cluster.node("w-0").isDown = true;
  expect((await run()).failure).toMatch(/^nothing is rotated: 10\.0\.0\.20 does not answer/);
  expect(listRotations()).toEqual([]);
});

test("a resumed rotation does not rotate the Talos CA a second time", async () => {
  fails = "kubernetes";
  expect((await run()).failure).toBe("the rotation has failed: a node is gone. Run this again to continue");
  expect(cluster.operator.read(FILE)).toBe(formatSecrets(OLD));
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(listRotations()).toEqual(["--kubernetes=false", "--talos=false", "--talos=false"]);
  expect(cluster.operator.read(FILE)).toBe(formatSecrets(NEW));
});

test("a rotation resumes after secrets.yaml has already been rewritten", async () => {
  let isUnreachable = true;
  cluster.answers.unshift([
    " kubeconfig ",
    () => (isUnreachable && ca === NEW ? refusal("connection refused") : undefined),
  ]);
  expect((await run()).failure).toBe("talosctl cannot get the kubeconfig: connection refused");
  expect(cluster.operator.read(FILE)).toBe(formatSecrets(NEW));
  isUnreachable = false;
  expect(await run()).toMatchObject({ failure: undefined });
});

test("a rotation that failed after all nodes got the new CA resumes with the printed talosconfig", async () => {
  fails = "last round";
  expect((await run()).failure).toBe(
    "the rotation has failed: error patching node 10.0.0.22. Run this again to continue",
  );
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(listRotations()).toEqual(["--kubernetes=false", "--talos=false"]);
});

test.each([
  ["is not rotated again if all nodes have the printed one", NEW, 1],
  ["is rotated again if nodes lack the printed one", "b3RoZXI=", 2],
])("after talosctl fails late, the Kubernetes CA %s", async (_, crt, count) => {
  [fails, printed] = ["unseen", crt];
  expect((await run()).failure).toMatch(/^the rotation has failed/);
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(listRotations().filter((one) => one === "--talos=false")).toHaveLength(count);
});

/** From the rotation of Kubernetes' CA on, a node is cut off. */
function cutOff(name: string, seconds?: number) {
  cluster.operator.before = (call) => {
    if (call.includes("--talos=false")) cluster.cutOff(cluster.node(name), seconds);
  };
}

test("rotate fails if a worker loses the Kubernetes API and is still reported as Ready", async () => {
  cutOff("w-1");
  const { output, failure } = await run();
  expect(failure).toMatch(/^the CAs are rotated, .* not Ready, among them w-1\. Resolve that/);
  expect(output).toContain("have sent no new heartbeat, among them w-1");
  expect(output).not.toContain("done: ");
});

test("rotate waits for a worker that returns to the Kubernetes API late", async () => {
  cutOff("w-1", 45);
  expect([(await run()).failure, cluster.node("w-1").lastHeartbeat]).toEqual([undefined, undefined]);
});

describe("restarting add-ons", () => {
  const READY = { observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  const ON_NODES = { observedGeneration: 1, desiredNumberScheduled: 6, updatedNumberScheduled: 6, numberAvailable: 6 };
  const WORKLOADS = [
    ...["kube-proxy", "kube-flannel", "node"].map((name) => ["DaemonSet", name] as const),
    ...["coredns", "metrics-server", "cloud-controller", "shop"].map((name) => ["Deployment", name] as const),
  ];
  const change = (kind: string, name: string, fields: object) =>
    Object.assign(cluster.object(kind, name) ?? {}, fields);
  const trust = (text: string) => change("configmap", "kube-root-ca.crt", { data: { "ca.crt": text } });
  const listPatches = () => cluster.changes.filter((one) => one.startsWith("patch "));
  const listRestarted = () => listPatches().map((one) => one.split(" ")[2]);
  beforeEach(() => {
    cluster.objects.push({ kind: "ConfigMap", metadata: { name: "kube-root-ca.crt" } });
    trust("k8snew\n");
    for (const [kind, name] of WORKLOADS) {
      const metadata = { name, generation: 1 };
      const spec = { selector: { matchLabels: { app: name } } };
      cluster.objects.push({ kind, metadata, spec, status: kind === "DaemonSet" ? ON_NODES : READY });
    }
    cluster.answers.push([" patch ", ""]);
  });

  test("rotate restarts the shipped add-ons, networking first, and no user workloads", async () => {
    expect((await run(["metrics-server"])).failure).toBeUndefined();
    expect(listRestarted()).toEqual(["kube-proxy", "kube-flannel", "coredns", "cloud-controller", "node"]);
  });

  test.each(["k8sold", "k8sold\nk8snew", ""])(
    "rotate restarts no add-on while kube-root-ca.crt contains %j",
    async (text) => {
      trust(text);
      expect((await run()).failure).toMatch(/^the CAs are rotated, .* has not updated the ConfigMap kube-root-ca\.crt/);
      expect(listRestarted()).toEqual([]);
    },
  );

  test("rotate restarts no further add-ons while networking is not ready", async () => {
    change("daemonset", "kube-proxy", { status: { ...ON_NODES, numberAvailable: 5 } });
    expect((await run()).failure).toContain("daemonset kube-system/kube-proxy: 5 of 6 pods are ready; see kubectl");
    expect(listRestarted()).toEqual(["kube-proxy", "kube-flannel"]);
  });

  test.each([
    ["has not been seen by its controller", { observedGeneration: 0 }],
    ["has only its old pod", { updatedReplicas: 0 }],
    ["has an old pod beside a new one that is not ready", { replicas: 2 }],
    ["has no ready pod", { availableReplicas: 0 }],
  ])("rotate does not finish while CoreDNS %s", async (_, status) => {
    change("deployment", "coredns", { status: { ...READY, ...status } });
    const { output, failure } = await run();
    expect(failure).toMatch(/deployment kube-system\/coredns: .* get pods -l app=coredns\. Resolve that/);
    expect(output).not.toContain("done: ");
  });

  test("rotate skips an add-on whose pods are unschedulable, with a warning", async () => {
    change("deployment", "metrics-server", { status: { ...READY, availableReplicas: 0 } });
    const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }];
    cluster.answers.push(["app=metrics-server", JSON.stringify({ items: [{ status: { conditions } }] })]);
    const { output, failure } = await run();
    expect([failure, listRestarted().includes("metrics-server")]).toEqual([undefined, false]);
    expect(output).toContain("warning: no node takes the pods of deployment kube-system/metrics-server");
  });

  test.each(["tier=control-plane", "get deployment coredns", "get configmap", "patch deployment", "get nodes"])(
    "rotate fails while restarting add-ons if the kubectl call with %s fails",
    async (words) => {
      cluster.answers.unshift([words, refusal("connection refused")]);
      expect((await run()).failure).toMatch(/^the CAs are rotated, .*: connection refused\. /);
    },
  );

  test("rotate waits for a stable Kubernetes API before it restarts add-ons", async () => {
    const { operator } = cluster;
    const isDown = () => operator.seconds > 5 && operator.seconds < 60;
    cluster.answers.push(["tier=control-plane", () => (isDown() ? refusal("connection refused") : undefined)]);
    let first = 0;
    operator.before = (call) => {
      if (call.includes(" patch ")) first ||= operator.seconds;
    };
    expect((await run()).failure).toBeUndefined();
    expect(first).toBeGreaterThan(60);
  });

  test("a rotation killed while restarting add-ons resumes with the same patch, without rotating again", async () => {
    cluster.operator.before = (call) => {
      if (call.includes("patch deployment coredns")) throw new Error("killed");
    };
    expect((await run()).failure).toBe("killed");
    cluster.operator.before = () => undefined;
    expect((await run()).output).toContain("done: ");
    expect(listRotations()).toEqual(["--kubernetes=false", "--talos=false"]);
    expect([listPatches().length, new Set(listPatches()).size]).toEqual([9, 6]);
  });
});

test("rotate does not mistake an unreachable node for one that refuses the old CA", async () => {
  cluster.answers.unshift(["/before --endpoints", refusal(`${UNREACHED}"no route to host"`)]);
  expect((await run()).failure).toMatch(/^10\.0\.0\.10 does not answer, and may still accept the old CA: /);
});

test("rotate fails if a node still accepts a talosconfig of the old CA", async () => {
  cluster.answers.unshift(["/before --endpoints", "Talos v1.13.9\n"]);
  expect((await run()).failure).toBe("10.0.0.10 still accepts a talosconfig of the old CA. Run this again in a minute");
});

test.each([
  ["Talos", OLD],
  ["Kubernetes", `azhz${OLD}`],
  ["Kubernetes (as PEM)", "acceptedCAs:\n  - |\n    k8s\n    old\n"],
])("rotate fails with a remedy while a node accepts the old CA of the %s API", async (_api, old) => {
  const node = cluster.node("w-1");
  cluster.answers.unshift([
    " get machineconfig ",
    (args) => {
      if (args[5] === node.address) node.config = old;
      return undefined;
    },
  ]);
  const { output, failure } = await run();
  expect(failure).toMatch(/^w-1 still accepts an old CA, .* -replace=null_resource\.rollout\. Then run this again$/);
  expect(output).not.toContain("done: ");
  cluster.answers.shift();
  node.config = NEW;
  expect(await run()).toMatchObject({ failure: undefined });
});

test("the timeout of talosctl rotate-ca is one hour plus three minutes per node", async () => {
  await run();
  const limits = jest
    .mocked(programs.run)
    .mock.calls.flatMap(([{ args, timeoutSeconds }]) => (args.includes("rotate-ca") ? timeoutSeconds : []));
  expect(limits).toEqual([3600 + 6 * 180, 3600 + 6 * 180]);
});

// Half a rotation is worse than none.
test("a program with a log file runs in its own process group, out of reach of Ctrl-C", async () => {
  cluster.operator.leave();
  cluster = new FakeCluster();
  jest.mocked(programs.run).mockRestore();
  const text = "process.kill(-process.pid, 0); console.log('leads a group'); console.error('and complains')";
  const ended = await programs.run({
    program: process.execPath,
    args: ["-e", text],
    timeoutSeconds: 60,
    logFile: "its.log",
  });
  expect(ended).toEqual({ status: 0, stdout: "", stderr: "" });
  expect([cluster.operator.read("its.log"), cluster.operator.mode("its.log")]).toEqual([
    "leads a group\nand complains\n",
    "600",
  ]);
});

test("rotate fails if a control plane stops sending heartbeats", async () => {
  cutOff("cp-2");
  expect((await run()).failure).toMatch(/^the CAs are rotated, .* not Ready, among them cp-2\. /);
});

test("rotate fails if the heartbeats cannot be read", async () => {
  cluster.answers.unshift(["kube-node-lease", refusal("connection refused")]);
  expect((await run()).failure).toMatch(/^the CAs are rotated, .*: connection refused\. /);
});
