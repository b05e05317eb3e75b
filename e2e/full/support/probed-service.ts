import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterClient } from "../../support/kubernetes";
import { waitUntil } from "../../support/wait";

const IMAGE = "docker.io/library/busybox:1";

/** Three pods behind a Service, of which a disruption budget lets one go at a time. */
const buildServerObjects = (available: number): object[] => [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: {
      replicas: 3,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: {
          topologySpreadConstraints: [
            {
              maxSkew: 1,
              topologyKey: "kubernetes.io/hostname",
              whenUnsatisfiable: "ScheduleAnyway",
              labelSelector: { matchLabels: { app: "web" } },
            },
          ],
          containers: [
            {
              name: "web",
              image: IMAGE,
              command: ["busybox", "sh", "-c", "echo here >/tmp/index.html; exec busybox httpd -f -p 8080 -h /tmp"],
              readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
              // Until every node has heard that the pod goes: some hear it late while another one boots on the same machine.
              lifecycle: { preStop: { exec: { command: ["busybox", "sleep", "20"] } } },
            },
          ],
        },
      },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    // The node port is the one behind port 80 of the load balancer.
    spec: { type: "NodePort", selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080, nodePort: 30080 }] },
  },
  buildBudget(available),
];

const buildBudget = (available: number): object => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name: "web" },
  spec: { minAvailable: available, selector: { matchLabels: { app: "web" } } },
});

/** Asks the Service five times a second, each time over a new connection, and says what came of it. */
const buildProbePod = (node: string, address: string): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "asker" },
  spec: {
    nodeName: node,
    tolerations: [{ operator: "Exists" }],
    containers: [
      {
        name: "asker",
        image: IMAGE,
        command: [
          "busybox",
          "sh",
          "-c",
          // The busybox of the lab ends in a fault when its wget has a time limit, and nc limits only the connecting: without
          // timeout, a call of a pod that vanishes would be the last one. An answer takes seconds while a node boots there.
          `while :; do if printf 'GET / HTTP/1.0\\r\\n\\r\\n' | busybox timeout 10 busybox nc ${address} 80 | busybox grep -q here; then echo answered; else echo "failed at $(busybox date -u +%T)"; fi; busybox sleep 0.2; done`,
        ],
      },
    ],
  },
});

/** How often somebody asked, and what did not go well. */
export interface ProbeStats {
  readonly calls: number;
  readonly failed: readonly string[];
}

/** A Service that is asked all the time, by a pod on a node that stays. */
export class ProbedService {
  private readonly client: ClusterClient;
  private readonly directory: string;

  /** The directory is for the file that kubectl applies. */
  public constructor(client: ClusterClient, directory: string) {
    this.client = client;
    this.directory = directory;
  }

  /** Starts the pods of the Service, which nobody asks yet. */
  public async serve(): Promise<void> {
    await this.apply(...buildServerObjects(2));
    await this.client.wait(180, "--for=condition=Available", "deployment/web");
  }

  public async start(node: string): Promise<void> {
    await this.serve();
    const address = await this.client.kubectl("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
    await this.apply(buildProbePod(node, address));
    await waitUntil("the first answers", 120, async () => {
      const { calls, failed } = await this.readStats();
      return calls > failed.length + 5 || undefined;
    });
  }

  /** Waits until all three pods are ready, and somebody has noticed. */
  public async waitForRecovery(): Promise<void> {
    await this.client.wait(300, "--for=jsonpath={.status.readyReplicas}=3", "deployment/web");
    const before = await this.readStats();
    // Pods of a node that is gone count as ready until Kubernetes deletes them, up to a minute later; then others start.
    await waitUntil("an answer", 180, async () => {
      const { calls, failed } = await this.readStats();
      return calls - failed.length > before.calls - before.failed.length || undefined;
    });
  }

  /** How many of the three pods have to stay. */
  public async setMinAvailable(available: number): Promise<void> {
    await this.apply(buildBudget(available));
  }

  /** Since the beginning. */
  public async readStats(): Promise<ProbeStats> {
    const lines = (await this.client.kubectl("logs", "asker")).trim().split("\n");
    return { calls: lines.length, failed: lines.filter((line) => line !== "answered") };
  }

  private async apply(...items: object[]): Promise<void> {
    const path = join(this.directory, "asked-service.json");
    writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await this.client.kubectl("apply", "-f", path);
  }
}
