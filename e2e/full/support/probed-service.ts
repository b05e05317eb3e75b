import { isReady } from "../../support/kubernetes";
import { waitUntil } from "../../support/wait";
import { IMAGE, WebService } from "./web-service";

/**
 * Calls an address five times a second, each time over a new connection, and prints one line for each call.
 *
 * The wget of the lab's busybox crashes if it has a time limit, and nc limits only the time to connect: without `timeout`, a call
 * to a pod that vanishes would never end. An answer can take seconds while a node boots on the same machine.
 */
const buildProbeScript = (address: string): string => `
set -f
while :; do
  output=$({ printf 'GET / HTTP/1.0\\r\\n\\r\\n' | busybox timeout 10 busybox nc ${address} 80; } 2>&1)
  case $output in
    *here) echo answered ;;
    *) echo "failed at $(busybox date -u +%T):" $output ;;
  esac
  busybox sleep 0.2
done`;

const buildProbePod = (node: string, address: string): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "probe" },
  spec: {
    nodeName: node,
    tolerations: [{ operator: "Exists" }],
    // A restart would begin a new log, without the failures so far.
    restartPolicy: "Never",
    containers: [{ name: "probe", image: IMAGE, command: ["busybox", "sh", "-c", buildProbeScript(address)] }],
  },
});

/** What became of the probe's calls. */
export interface ProbeStats {
  readonly calls: number;
  /** A line for each call that failed. */
  readonly failed: readonly string[];
}

/** A Service that is called all the time, by a pod on a node that stays. */
export class ProbedService extends WebService {
  /** How many calls have been accounted for. */
  private counted = 0;

  /** Starts the Service and the probe. Calls count from when it answers. */
  public async start(node: string): Promise<void> {
    await this.serve();
    const address = await this.client.kubectl("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
    await this.apply(buildProbePod(node, address));
    await this.waitForAnswers(0, 120);
    await this.takeStats();
  }

  /** The node of each pod that the Service sends calls to. */
  public async listServingNodes(): Promise<string[]> {
    const nodes = "jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}";
    const selector = "--selector=kubernetes.io/service-name=web";
    return (await this.client.kubectl("get", "endpointslices", selector, "-o", nodes)).match(/\S+/g) ?? [];
  }

  /** Waits until three pods serve and the probe gets answers. The pods of a dead node can stay ready for minutes, and do not count. */
  public async waitForRecovery(): Promise<void> {
    await waitUntil("three pods to serve, all on nodes that are Ready", 180, async () => {
      const [serving, nodes] = await Promise.all([this.listServingNodes(), this.client.nodes()]);
      return (serving.length === 3 && serving.every((name) => isReady(nodes.get(name)))) || undefined;
    });
    await this.waitForAnswers((await this.readCalls()).length, 180);
  }

  /** Returns the calls since the last time, including the one under way. Fails if the probe has stopped, since it then sees no failure. */
  public async takeStats(): Promise<ProbeStats> {
    const { length: ended } = await this.readCalls();
    const all = await waitUntil("the probe's next call to end", 30, async () => {
      const calls = await this.readCalls();
      return calls.length > ended ? calls : undefined;
    });
    const calls = all.slice(this.counted);
    this.counted = all.length;
    return { calls: calls.length, failed: calls.filter((call) => call !== "answered") };
  }

  /** Waits until the last six calls are answered, all of them later than the first `skipped`. */
  private async waitForAnswers(skipped: number, timeoutSeconds: number): Promise<void> {
    await waitUntil("six answers in a row", timeoutSeconds, async () => {
      const last = (await this.readCalls()).slice(skipped).slice(-6);
      return last.filter((call) => call === "answered").length === 6 || undefined;
    });
  }

  private async readCalls(): Promise<string[]> {
    return (await this.client.kubectl("logs", "probe")).split("\n").filter((line) => line !== "");
  }
}
