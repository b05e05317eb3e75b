import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterFile } from "../../constructs/config/cluster";
import { buildShippedFile, CLUSTER, WORKERS } from "../lab/cluster";
import { OPERATOR } from "../lab/project";
import { destroyAndExpectEmpty, useRunWith } from "../lab/run";
import type { ClusterClient } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { expectApply } from "./support/apply";
import { deleteServer, switchOff, switchOn } from "./support/machines";
import { report, secondsSince } from "./support/report";
import { callDuring, RESOLUTION } from "./support/steady-calls";
import { request, waitForAnswers } from "./support/steady-requests";

const IMAGE = "docker.io/library/busybox:1";
const ADDRESSES = 2;
/**
 * Seconds without an answer that docs/cloud-provider.md promises at most. Cilium's agents read the Lease every 2 to 4.4 seconds.
 * They take a released one at the next reading; a lost worker's lasts 15 seconds from the reading that showed its last renewal.
 */
const MAX_OUTAGE = { shutdown: 5, loss: 25 };
/** No worker may take a Lease that still holds. After a shorter outage, something other than its holder has answered. */
const MIN_OUTAGE_AFTER_LOSS = 10;

interface Reserved {
  readonly address: string;
  readonly floating_ip: string;
}

describe("Services get addresses on a cloud without Octavia", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith(buildShippedFile, scenario);
  const rows: (string | number)[][] = [];
  let file: ClusterFile;
  let client: ClusterClient;
  /** Floating IP of the Service. */
  let outside: string;

  const pairs = async () => {
    const { ports } = await run.project.cloud.get<{
      ports: { name: string; allowed_address_pairs: { ip_address: string }[] }[];
    }>("network", `/v2.0/ports?project_id=${run.project.cloud.projectId}`);
    return WORKERS.map((name) =>
      ports
        .filter((port) => port.name === name)
        .flatMap((port) => port.allowed_address_pairs.map(({ ip_address: address }) => address))
        .sort(),
    );
  };
  /** Worker that answers for the Service. */
  const holder = async () => {
    const leases = await client.kubectl(
      "-n",
      "kube-system",
      "get",
      "leases",
      "-o",
      'jsonpath={range .items[*]}{.metadata.name} {.spec.holderIdentity}{"\\n"}{end}',
    );
    return /^cilium-l2announce-default\S*web (\S+)$/m.exec(leases)?.[1];
  };
  const answers = () => waitForAnswers(outside, 120);
  const call = async () => {
    const failure = await request(outside);
    if (failure !== undefined) process.stderr.write(`${failure}\n`);
    return failure === undefined;
  };
  /** Asks the Service while the worker that answers for it goes, until another one does. */
  const takeOver = async (what: string, maxOutage: number, go: (worker: string) => Promise<void>) => {
    const before = (await holder()) ?? "";
    expect(WORKERS).toContain(before);
    const { calls, failed, longestOutage } = await callDuring({ call }, async () => {
      await go(before);
      const now = await waitUntil("another worker to answer", 120, async () => {
        const found = await holder();
        return found !== undefined && found !== "" && found !== before ? found : undefined;
      });
      expect(WORKERS).toContain(now);
      await answers();
    });
    rows.push([what, `${longestOutage} without an answer`, `${failed} of ${calls}`]);
    expect(longestOutage).toBeLessThanOrEqual(maxOutage + RESOLUTION);
    return { worker: before, longestOutage };
  };

  step("one apply brings up a cluster", async () => {
    file = {
      ...run.file,
      image: { ...run.file.image, keep: false },
      controlPlane: { ...run.file.controlPlane, count: 1 },
      workers: { general: { ...run.file.workers.general, count: WORKERS.length } },
      manifests: { metricsServer: false },
    };
    await run.first.prepare(file);
    const { seconds } = await expectApply(run.project, run.first);
    rows.push(["the cluster is created", seconds, "-"]);
    client = run.first.client();
  });

  step("enabling Cilium load balancer addresses on a running cluster keeps its servers", async () => {
    const before = await listServers(run.project.cloud);
    file = {
      ...file,
      cloudProvider: { loadBalancers: { kind: "cilium", addresses: ADDRESSES } },
      access: { ...run.file.access, ingress: [`${OPERATOR}/32`] },
    };
    await run.first.synth(file);
    const { seconds } = await expectApply(run.project, run.first);
    rows.push([`it gets ${ADDRESSES} addresses`, seconds, "-"]);
    const ids = (all: typeof before) => [...all.values()].map(({ id }) => id).sort();
    expect(ids(await listServers(run.project.cloud))).toEqual(ids(before));
    await run.first.expectNoDiff();
  });

  step("a LoadBalancer Service gets a reserved address, and is reachable on its floating IP", async () => {
    const labels = { app: "web" };
    // On the control plane, so that workers only pass requests on.
    const pod = {
      nodeSelector: { "node-role.kubernetes.io/control-plane": "" },
      tolerations: [{ operator: "Exists" }],
      containers: [
        {
          name: "web",
          image: IMAGE,
          readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
          command: ["busybox", "sh", "-c", "echo well >/tmp/index.html; exec busybox httpd -f -p 8080 -h /tmp"],
        },
      ],
    };
    const items = [
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "web" },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
      },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "web" },
        spec: { type: "LoadBalancer", selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
      },
    ];
    const path = join(run.project.directory, "objects.json");
    writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const start = Date.now();
    await client.kubectl("apply", "-f", path);
    const address = await waitUntil("the Service to have an address", 60, async () => {
      const ip = await client.kubectl("get", "service", "web", "-o", "jsonpath={.status.loadBalancer.ingress[0].ip}");
      return ip === "" ? undefined : ip;
    });
    const reserved = JSON.parse(await run.first.tofu("output", "-json", "service_addresses")) as Record<
      string,
      Reserved
    >;
    expect(Object.keys(reserved)).toEqual([`${CLUSTER}-service-a`, `${CLUSTER}-service-b`]);
    const all = Object.values(reserved).map((one) => one.address);
    expect(await pairs()).toEqual(WORKERS.map(() => [...all].sort()));
    outside = Object.values(reserved).find((one) => one.address === address)?.floating_ip ?? "";
    await client.kubectl("rollout", "status", "deployment/web", "--timeout=120s");
    await answers();
    rows.push(["a Service answers from outside", secondsSince(start), "-"]);
  });

  check("npm run check reaches a LoadBalancer Service on its floating IP", async () => {
    const args = ["bin/run.mjs", "bin/check.ts", "--timeout=300"];
    const { text } = await run.project.commands.attempt("node", args, { cwd: run.first.directory });
    expect(text).toMatch(/ok +load balancers +198\.51\.100\.\d+ answers this machine/);
  });

  step("a Service's address fails over to another worker when its worker shuts down", async () => {
    const { worker } = await takeOver("the worker that answers shuts down", MAX_OUTAGE.shutdown, (name) =>
      switchOff(run.project.cloud, name),
    );
    const stopped = Date.now();
    await switchOn(run.project.cloud, worker);
    // The next step needs this worker's agent. After so short a stop, its Node has never ceased to be Ready.
    await waitUntil(`Cilium to be ready again on ${worker}`, 300, async () => {
      const started = await client.kubectl(
        ...["-n", "kube-system", "get", "pods", "-l", "k8s-app=cilium", `--field-selector=spec.nodeName=${worker}`],
        "-o=jsonpath={.items[*].status.containerStatuses[?(@.ready==true)].state.running.startedAt}",
      );
      return Date.parse(started) > stopped || undefined;
    });
  });

  step("a Service's address fails over when its worker is deleted, and still works after the next apply", async () => {
    const { longestOutage } = await takeOver("the worker that answers is lost", MAX_OUTAGE.loss, (name) =>
      deleteServer(run.project.cloud, name),
    );
    expect(longestOutage).toBeGreaterThan(MIN_OUTAGE_AFTER_LOSS);
    const { seconds } = await expectApply(run.project, run.first);
    rows.push(["the lost worker gets another server", seconds, "-"]);
    await answers();
    await run.first.expectNoDiff();
  });

  step(
    "addresses: 0 removes the workers' address pairs and the IP pool, and the section can then be removed",
    async () => {
      await run.first.synth({ ...file, cloudProvider: { loadBalancers: { kind: "cilium", addresses: 0 } } });
      await expectApply(run.project, run.first);
      expect(await pairs()).toEqual(WORKERS.map(() => []));
      expect(await client.kubectl("get", "ciliumloadbalancerippools", "-o", "name")).toBe("");
      await run.first.expectNoDiff();
      await run.first.synth({ ...file, access: run.file.access, cloudProvider: {} });
      await expectApply(run.project, run.first);
      await run.first.expectNoDiff();
    },
  );

  step("a destroy leaves nothing behind, even with reserved Service addresses", async () => {
    await run.first.synth(file);
    await expectApply(run.project, run.first);
    await destroyAndExpectEmpty(run);
  });

  scenario.record(() => {
    report(
      "service-addresses",
      file,
      "One control plane with a pod, and two workers. A Service of type LoadBalancer is asked 200 times a minute from outside.",
      { head: ["what", "seconds", "failed requests"], rows },
    );
  });
});
