import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterClient } from "../../support/kubernetes";

export const IMAGE = "docker.io/library/busybox:1";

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

/** The Service `web`, whose pods answer "here". */
export class WebService {
  protected readonly client: ClusterClient;
  private readonly directory: string;

  /** The directory is for the file that kubectl applies. */
  public constructor(client: ClusterClient, directory: string) {
    this.client = client;
    this.directory = directory;
  }

  /** Creates the Service, and waits until it is available. */
  public async serve(): Promise<void> {
    await this.apply(...buildServerObjects(2));
    await this.client.wait(180, "--for=condition=Available", "deployment/web");
  }

  /** How many of the three pods have to stay. */
  public async setMinAvailable(available: number): Promise<void> {
    await this.apply(buildBudget(available));
  }

  protected async apply(...items: object[]): Promise<void> {
    const path = join(this.directory, "web-service.json");
    writeFileSync(path, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await this.client.kubectl("apply", "-f", path);
  }
}
