import { clock } from "../../../runtime/wait";
import { type CheckResult, createAttentionResult, createResult } from "../cluster/checks";
import type { TestNamespace } from "./namespace";
import { formatNodeCount, groupProblems, PORT, type TestPod } from "./pods";
import type { Targets } from "./targets";

/**
 * Asks from inside a pod, all at the same time: the pod $1, the Service, cluster DNS, the name $2, and port $4 of host $3. Each
 * line of the output begins with the name of its question. Works with the small and the large `nc` of busybox, and without the
 * time limit of `wget`, which crashes Debian's static busybox.
 */
const PROBE = `
page() { busybox timeout 5 busybox wget -q -O - "http://$1:${PORT}/" 2>&1 | busybox tail -n 1; }
mark() { busybox sed "s/^/$1 /"; }
domain=$(busybox sed -n 's/^search .* svc[.]\\([^ ]*\\).*/\\1/p' /etc/resolv.conf)
page "$1" | mark pod &
page check | mark service &
busybox nslookup "kubernetes.default.svc.$domain" 2>&1 | mark cluster &
[ -z "$2" ] || busybox nslookup "$2" 2>&1 | mark outside &
[ -z "$3" ] || { busybox nc -w 5 "$3" "$4" -e busybox true 2>&1 && echo connected; } | mark egress &
wait`;

/** Number of pods that are probed in parallel, and attempts for each: a new Service reaches nodes after its pods. */
const [CONCURRENCY, MAX_ATTEMPTS] = [16, 3];

/** Answer of a new kubelet whose serving certificate has not been approved yet, which may take a minute. */
const NO_CERTIFICATE = /tls: internal error/;

const KUBELET_REMEDY =
  "let control planes reach port 10250 of the nodes; after a TLS error, see whether kubectl get csr lists pending ones, which manifests.kubeletServingCertApprover approves";

// Without an IPv6 address, some name servers make nslookup fail although it has found another one.
const hasAddress = (probeOutput: string) => /^Name:.*\nAddress/m.test(probeOutput);

interface NetworkCheck {
  readonly name: string;
  /** What pods do if the check passes. */
  readonly does: string;
  readonly remedy: string;
  /** Name of the probe, and a test of its output. */
  readonly probe?: readonly [name: string, isExpected: (probeOutput: string) => boolean];
}

function buildChecks(expectedPage: string, targets: Targets): readonly NetworkCheck[] {
  const isPage = (probeOutput: string) => probeOutput === expectedPage;
  return [
    { name: "kubectl logs", does: "show their logs", remedy: KUBELET_REMEDY },
    { name: "kubectl exec", does: "run commands", remedy: KUBELET_REMEDY },
    {
      name: "pod network",
      does: "reach the pod on the next node",
      probe: ["pod", isPage],
      remedy: "open the ports of the pod network between nodes (docs/network.md); if they are open, lower its MTU",
    },
    {
      name: "Services",
      does: "reach a Service by its name",
      probe: ["service", isPage],
      remedy: "if cluster DNS works, look for Cilium or kube-proxy: kubectl -n kube-system get pods -o wide",
    },
    {
      name: "cluster DNS",
      does: "resolve names of the cluster",
      probe: ["cluster", hasAddress],
      remedy: "read the log of CoreDNS: kubectl -n kube-system logs -l k8s-app=kube-dns",
    },
    {
      name: "outside DNS",
      does: `resolve ${targets.name}`,
      probe: ["outside", hasAddress],
      remedy: "correct the record or the name servers of the nodes' subnet, or name another one with --outside",
    },
    {
      name: "way out",
      does: `connect to ${targets.host}:${targets.port}`,
      probe: ["egress", (probeOutput) => probeOutput.endsWith("connected")],
      remedy:
        "let the nodes' network out, or name another HOST:PORT with --egress; none for a cluster without internet",
    },
  ];
}

/** Reasons of failed checks of a pod; empty for those that passed, missing for those that did not run. */
type Reasons = Readonly<Record<string, string>>;

/** Checks from a pod of each node: its log, commands in it, and the network as it sees it. */
export async function checkNetwork(
  namespace: TestNamespace,
  pods: readonly TestPod[],
  targets: Targets,
): Promise<readonly CheckResult[]> {
  const { end } = namespace;
  const checks = buildChecks(namespace.name, targets);
  const results: (readonly [node: string, reasons: Reasons])[] = [];
  const waiting = [...pods.entries()];
  const certificateDeadline = (clock.now() + end) / 2;
  const runWorker = async () => {
    for (let entry = waiting.shift(); entry !== undefined && clock.now() < end; entry = waiting.shift()) {
      const [i, pod] = entry;
      const next = pods[(i + 1) % pods.length] ?? pod;
      const reasons = await probePod(namespace, pod, next, targets, checks, certificateDeadline);
      results.push([pod.spec.nodeName ?? "", reasons]);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, runWorker));
  const notes: Readonly<Record<string, string | undefined>> = {
    ...(pods.length === 1 ? { "pod network": "there is no other node" } : {}),
    ...(targets.name === "" ? { "outside DNS": "not checked" } : {}),
    ...(targets.host === "" ? { "way out": "not checked" } : {}),
  };
  return checks.map(({ name, does, remedy }) => {
    const note = notes[name];
    if (note !== undefined) return createResult(name, "note", note);
    const tested = results.flatMap(([node, { [name]: reason }]) =>
      reason === undefined ? [] : [[node, reason] as const],
    );
    const failed = tested.filter(([, reason]) => reason !== "");
    const formatFailure = (nodes: string, reason: string) => `pods on ${nodes} do not ${does}: ${reason}`;
    if (failed.length > 0) return createAttentionResult(name, groupProblems(failed, formatFailure, remedy));
    if (pods.length === 0) return createResult(name, "unknown", "no pod runs that could be asked");
    return tested.length === pods.length
      ? createResult(name, "well", `pods on ${formatNodeCount(pods)} ${does}`)
      : createResult(name, "unknown", `only ${tested.length} of ${pods.length} pods could be asked`);
  });
}

/** Probes a pod until all checks pass. Attempts count only once its kubelet has a certificate. */
async function probePod(
  namespace: TestNamespace,
  { metadata: { name } }: TestPod,
  next: TestPod,
  { name: outside, host, port }: Targets,
  checks: readonly NetworkCheck[],
  certificateDeadline: number,
): Promise<Reasons> {
  const command = ["busybox", "sh", "-c", PROBE, "sh", next.status.podIP ?? "", outside, host, port];
  let tries = 0;
  for (;;) {
    const [podLog, output] = await Promise.all([
      namespace.call(["logs", name]),
      namespace.call(["exec", name, "--", ...command]),
    ]);
    const probed = checks.flatMap(({ name: check, probe }) => {
      if (probe === undefined || !output.ok) return [];
      const [probeName, isExpected] = probe;
      const answer = extractProbeOutput(probeName, output.value);
      return [[check, isExpected(answer) ? "" : answer.split("\n").at(-1) || "no answer in 5 seconds"] as const];
    });
    const reasons: Reasons = {
      "kubectl logs": !podLog.ok ? podLog.reason : podLog.value.includes(namespace.name) ? "" : "the log is empty",
      "kubectl exec": output.ok ? "" : output.reason,
      ...Object.fromEntries(probed),
    };
    const failures = Object.values(reasons).filter((reason) => reason !== "");
    const isNew = clock.now() < certificateDeadline && failures.some((reason) => NO_CERTIFICATE.test(reason));
    if (!isNew) tries++;
    if (failures.length === 0 || tries === MAX_ATTEMPTS || clock.now() >= namespace.end) return reasons;
    await clock.sleep(3);
  }
}

const extractProbeOutput = (probeName: string, output: string): string =>
  output
    .split("\n")
    .flatMap((line) => (line.startsWith(`${probeName} `) ? [line.slice(probeName.length + 1)] : []))
    .join("\n")
    .trim();
