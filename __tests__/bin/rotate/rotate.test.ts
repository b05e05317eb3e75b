import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import type { Addon } from "../../../bin/lib/rotate/restart";
import { rotateAuthorities } from "../../../bin/lib/rotate/rotate";
import { programs } from "../../../runtime/exec";
import { FakeCluster } from "../../support/fake-cluster";
import { refusal } from "../../support/operator";

const KEY = "8rqsnr.i6vqzvx9kuww2dnc";
const FILE = "talos/secrets.yaml";
const [OLD, NEW] = ["b2xk", "bmV3"] as const;

const secretsOf = (ca: string) =>
  stringify({ certs: { os: { crt: ca, key: "a2V5" }, k8s: { crt: `azhz${ca}`, key: "a2V5" } } });
const caIn = (talosconfig: string) =>
  (parse(readFileSync(talosconfig, "utf8")) as { contexts: { demo: { ca: string } } }).contexts.demo.ca;

// What talosctl prints if a node refuses its certificate, and if it refuses that of the node.
const UNREACHED = "rpc error: code = Unavailable desc = connection error: desc = ";
const BAD = "remote error: tls: bad certificate";
const HANDSHAKE =
  "transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority";

let cluster: FakeCluster;
/** CA that the nodes have: it opens nothing to whoever has a certificate of another one. */
let ca: string;
/** What cannot be rotated. */
let fails: string;
/** CA of the Kubernetes API that talosctl has made; nodes have it if it is `NEW`. */
let printed: string;
beforeEach(() => {
  cluster = new FakeCluster();
  [ca, fails, printed] = [OLD, "", NEW];
  cluster.operator.write(FILE, secretsOf(OLD));
  cluster.operator.write("talos/nodes/cp-0.yaml", "config of old\n");
  cluster.answers.push(
    [
      "talosctl --talosconfig",
      (args) => {
        if (args[1]?.endsWith("/before") === true) return refusal(`${UNREACHED}"error reading server preface: ${BAD}"`);
        return caIn(args[1] ?? "") === ca ? rotated(args) : refusal(`${UNREACHED}"${HANDSHAKE}"`);
      },
    ],
    ["gen secrets", (args) => writeTo(args.at(-1), secretsOf(readFileSync(args[4] ?? "", "utf8")))],
  );
});
afterEach(() => {
  cluster.operator.leave();
});

const writeTo = (path = "", text = "") => {
  writeFileSync(path, text);
  return "";
};

function rotated(args: readonly string[]) {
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
  const said = `> New Talos CA:\n  key: ${KEY}\n> Generating new talosconfig:\n${talosconfig}\n  - 10.0.0.10: OK\n`;
  if (fails === "last round") return { ...refusal("error patching node 10.0.0.22"), stdout: said };
  writeTo(args[args.indexOf("--output") + 1], talosconfig);
  return said;
}

const run = (without: readonly Addon[] = []) =>
  cluster.operator.run(() =>
    rotateAuthorities({
      ...cluster.input,
      talosconfig: "talos/talosconfig",
      kubeconfig: "kube/kubeconfig-demo",
      without,
    }),
  );
const rotations = () => cluster.operator.calls.flatMap((call) => / rotate-ca (--\w+=false) /.exec(call)?.[1] ?? []);

test("rotates both CAs of every node, and writes secrets.yaml from a control plane's config", async () => {
  const { said, failure } = await run();
  expect([failure, said]).toEqual([
    undefined,
    expect.stringContaining("done: what the old CAs have signed is refused"),
  ]);
  expect(rotations()).toEqual(["--kubernetes=false", "--talos=false"]);
  expect(cluster.operator.calls.find((call) => call.includes("rotate-ca"))).toContain(
    "--control-plane-nodes 10.0.0.10,10.0.0.11,10.0.0.12 --worker-nodes 10.0.0.20,10.0.0.21,10.0.0.22 ",
  );
  const { operator } = cluster;
  expect([operator.read(FILE), operator.mode(FILE)]).toEqual([secretsOf(NEW), "600"]);
  expect(operator.read(`${FILE}.before-rotation`)).toBe(secretsOf(OLD));
  expect([caIn("talos/talosconfig"), operator.exists("kube/kubeconfig-demo")]).toEqual([NEW, true]);
});

test("leaves no machine config with the old CAs, and no new key but in secrets.yaml", async () => {
  await run();
  expect(readdirSync("talos/nodes")).toEqual([]);
  expect(readdirSync("talos").join(" ")).not.toMatch(/rotate-ca\.log|rotated/);
});

test("shows the progress of talosctl, but none of the keys that it prints", async () => {
  const { said } = await run();
  expect(said).toContain("  - 10.0.0.10: OK\n");
  expect(said).not.toContain(KEY);
});

test("touches nothing while a node does not answer", async () => {
  cluster.node("w-0").isDown = true;
  expect((await run()).failure).toMatch(/^nothing is rotated: 10\.0\.0\.20 does not answer/);
  expect(rotations()).toEqual([]);
});

test("resumes where it was interrupted: the CA of Talos is rotated once", async () => {
  fails = "kubernetes";
  expect((await run()).failure).toBe("the rotation has failed: a node is gone. Run this again to continue");
  expect(cluster.operator.read(FILE)).toBe(secretsOf(OLD));
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(rotations()).toEqual(["--kubernetes=false", "--talos=false", "--talos=false"]);
  expect(cluster.operator.read(FILE)).toBe(secretsOf(NEW));
});

test("resumes if secrets.yaml is already the new one", async () => {
  let isSilent = true;
  cluster.answers.unshift([" kubeconfig ", () => (isSilent && ca === NEW ? refusal("connection refused") : undefined)]);
  expect((await run()).failure).toBe("talosctl cannot get the kubeconfig: connection refused");
  expect(cluster.operator.read(FILE)).toBe(secretsOf(NEW));
  isSilent = false;
  expect(await run()).toMatchObject({ failure: undefined });
});

test("resumes with the talosconfig that talosctl has printed, if it failed when all nodes had the new CA", async () => {
  fails = "last round";
  expect((await run()).failure).toBe(
    "the rotation has failed: error patching node 10.0.0.22. Run this again to continue",
  );
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(rotations()).toEqual(["--kubernetes=false", "--talos=false"]);
});

test.each([
  ["is not rotated again if every node has the one that talosctl has printed", NEW, 1],
  ["is rotated again if nodes lack the one that talosctl has printed", "b3RoZXI=", 2],
])("after a talosctl whose success nobody saw, the CA of Kubernetes %s", async (_, crt, count) => {
  [fails, printed] = ["unseen", crt];
  expect((await run()).failure).toMatch(/^the rotation has failed/);
  fails = "";
  expect(await run()).toMatchObject({ failure: undefined });
  expect(rotations().filter((one) => one === "--talos=false")).toHaveLength(count);
});

describe("what this program has installed", () => {
  const READY = { observedGeneration: 1, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  const ON_NODES = { observedGeneration: 1, desiredNumberScheduled: 6, updatedNumberScheduled: 6, numberAvailable: 6 };
  const WORKLOADS = [
    ...["kube-proxy", "kube-flannel", "node"].map((name) => ["DaemonSet", name] as const),
    ...["coredns", "metrics-server", "cloud-controller", "shop"].map((name) => ["Deployment", name] as const),
  ];
  const change = (kind: string, name: string, fields: object) =>
    Object.assign(cluster.object(kind, name) ?? {}, fields);
  const trust = (text: string) => change("configmap", "kube-root-ca.crt", { data: { "ca.crt": text } });
  const patches = () => cluster.changes.filter((one) => one.startsWith("patch "));
  const restarted = () => patches().map((one) => one.split(" ")[2]);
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

  test("is restarted, the network first, and nothing of the user", async () => {
    expect((await run(["metrics-server"])).failure).toBeUndefined();
    expect(restarted()).toEqual(["kube-proxy", "kube-flannel", "coredns", "cloud-controller", "node"]);
  });

  test.each(["k8sold", "k8sold\nk8snew", ""])("is not restarted while new pods would trust %j", async (text) => {
    trust(text);
    expect((await run()).failure).toMatch(/^the CAs are rotated, .* has not updated the ConfigMap kube-root-ca\.crt/);
    expect(restarted()).toEqual([]);
  });

  test("is not restarted further while the network is not ready", async () => {
    change("daemonset", "kube-proxy", { status: { ...ON_NODES, numberAvailable: 5 } });
    expect((await run()).failure).toContain("daemonset kube-system/kube-proxy: 5 of 6 pods are ready; see kubectl");
    expect(restarted()).toEqual(["kube-proxy", "kube-flannel"]);
  });

  test.each([
    ["has not been seen by its controller", { observedGeneration: 0 }],
    ["has only its old pod", { updatedReplicas: 0 }],
    ["has an old pod beside a new one that is not ready", { replicas: 2 }],
    ["has no ready pod", { availableReplicas: 0 }],
  ])("keeps the rotation from being done while it %s", async (_, status) => {
    change("deployment", "coredns", { status: { ...READY, ...status } });
    const { said, failure } = await run();
    expect(failure).toMatch(/deployment kube-system\/coredns: .* get pods -l app=coredns\. Resolve that/);
    expect(said).not.toContain("done: ");
  });

  test("is left alone if no node takes its pods, which is no matter of the CA", async () => {
    change("deployment", "metrics-server", { status: { ...READY, availableReplicas: 0 } });
    const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }];
    cluster.answers.push(["app=metrics-server", JSON.stringify({ items: [{ status: { conditions } }] })]);
    const { said, failure } = await run();
    expect([failure, restarted().includes("metrics-server")]).toEqual([undefined, false]);
    expect(said).toContain("warning: no node takes the pods of deployment kube-system/metrics-server");
  });

  test.each(["tier=control-plane", "get deployment coredns", "get configmap", "patch deployment", "get nodes"])(
    "does not count as working while kubectl fails for %s",
    async (words) => {
      cluster.answers.unshift([words, refusal("connection refused")]);
      expect((await run()).failure).toMatch(/^the CAs are rotated, .*: connection refused\. /);
    },
  );

  test("waits for an API that answers for a moment, and then restarts once more", async () => {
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

  test("is restarted after a kill, with the same patch and without another rotation", async () => {
    cluster.operator.before = (call) => {
      if (call.includes("patch deployment coredns")) throw new Error("killed");
    };
    expect((await run()).failure).toBe("killed");
    cluster.operator.before = () => undefined;
    expect((await run()).said).toContain("done: ");
    expect(rotations()).toEqual(["--kubernetes=false", "--talos=false"]);
    expect([patches().length, new Set(patches()).size]).toEqual([9, 6]);
  });
});

test("does not take a node that is unreachable for one that refuses the old CA", async () => {
  cluster.answers.unshift(["/before --endpoints", refusal(`${UNREACHED}"no route to host"`)]);
  expect((await run()).failure).toMatch(/^10\.0\.0\.10 does not answer, and may still accept the old CA: /);
});

test("says so when the old CA still opens a node", async () => {
  cluster.answers.unshift(["/before --endpoints", "Talos v1.13.9\n"]);
  expect((await run()).failure).toBe("10.0.0.10 still accepts a talosconfig of the old CA. Run this again in a minute");
});

test.each([
  ["Talos", OLD],
  ["Kubernetes", `azhz${OLD}`],
  ["Kubernetes (as PEM)", "acceptedCAs:\n  - |\n    k8s\n    old\n"],
])("is not done while a node accepts the old CA of the %s API, and says how to end that", async (_api, old) => {
  const node = cluster.node("w-1");
  cluster.answers.unshift([
    " get machineconfig ",
    (args) => {
      if (args[5] === node.address) node.config = old;
      return undefined;
    },
  ]);
  const { said, failure } = await run();
  expect(failure).toMatch(/^w-1 still accepts an old CA, .* -replace=null_resource\.rollout\. Then run this again$/);
  expect(said).not.toContain("done: ");
  cluster.answers.shift();
  node.config = NEW;
  expect(await run()).toMatchObject({ failure: undefined });
});

test("gives talosctl three minutes for each node, which it changes one after the other", async () => {
  await run();
  const limits = jest
    .mocked(programs.run)
    .mock.calls.flatMap(([{ args, seconds }]) => (args.includes("rotate-ca") ? seconds : []));
  expect(limits).toEqual([3600 + 6 * 180, 3600 + 6 * 180]);
});

// Half a rotation is worse than none.
test("a program with a log is in a process group of its own, where no interruption of this one reaches it", async () => {
  cluster.operator.leave();
  cluster = new FakeCluster();
  jest.mocked(programs.run).mockRestore();
  const text = "process.kill(-process.pid, 0); console.log('leads a group'); console.error('and complains')";
  const ended = await programs.run({ program: process.execPath, args: ["-e", text], seconds: 60, log: "its.log" });
  expect(ended).toEqual({ status: 0, stdout: "", stderr: "" });
  expect([cluster.operator.read("its.log"), cluster.operator.mode("its.log")]).toEqual([
    "leads a group\nand complains\n",
    "600",
  ]);
});
