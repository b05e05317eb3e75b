import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabProject } from "../../lab/project";
import type { ClusterClient } from "../../support/kubernetes";
import { listServers } from "../../support/nova";
import { probeFromPods } from "../../support/pods";
import { waitUntil } from "../../support/wait";

/** More changes than a restored cluster makes by itself in the minute that a change may take to be heard of. */
const CHANGES = 4000;

const SECONDS = 60;

/** What watches the Kubernetes API from a worker: its kubelet hears of pods, and its kube-proxy of services. */
export class Watchers {
  private readonly project: LabProject;
  private readonly client: ClusterClient;
  private readonly worker: string;

  public constructor(project: LabProject, client: ClusterClient, worker: string) {
    this.project = project;
    this.client = client;
    this.worker = worker;
  }

  /** Has them know a revision of etcd that a snapshot taken before has yet to reach. */
  public async advanceRevision(): Promise<void> {
    const items = Array.from({ length: CHANGES / 2 }, (_, n) => ({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: `change-${n}` },
    }));
    const file = join(this.project.directory, "changes.json");
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await this.client.kubectl("create", "namespace", "ahead");
    await this.client.kubectl("-n", "ahead", "create", "-f", file);
    await this.client.kubectl("delete", "namespace", "ahead", "--timeout=120s", "--request-timeout=0");
    await this.expectUpdatesSeen("before");
  }

  /** Makes a pod for the worker and a service, which answers there when both have heard of it. */
  public async expectUpdatesSeen(name: string): Promise<void> {
    const pod = {
      apiVersion: "v1",
      spec: {
        nodeName: this.worker,
        containers: [{ name, image: "busybox:1", command: ["/bin/busybox", "httpd", "-f", "-p", "80"] }],
      },
    };
    await this.client.kubectl("run", name, "--image=busybox:1", `--overrides=${JSON.stringify(pod)}`);
    await this.client.wait(SECONDS, "--for=condition=Ready", `pod/${name}`);
    await this.client.kubectl("expose", "pod", name, "--port=80");
    const address = await this.client.kubectl("get", "service", name, "-o", "jsonpath={.spec.clusterIP}");
    const server = (await listServers(this.project.cloud)).get(this.worker);
    await waitUntil(`the service ${name} on ${this.worker}`, SECONDS, () => {
      const proxy = probeFromPods(server?.id ?? "", `http://${address.trim()}/`).find(
        ({ who }) => who === "kube-proxy",
      );
      return Promise.resolve((proxy !== undefined && proxy.status > 0) || undefined);
    });
  }
}
