import type { ClusterClient } from "../../support/kubernetes";

/** The last lines of each pod of the pod network that has started again: the usual cause of failed requests. */
export async function describeCrashes(client: ClusterClient): Promise<string> {
  const kubectl = (...args: string[]) => client.kubectl("-n", "kube-system", ...args);
  const path = 'jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[0].restartCount}{"\\n"}{end}';
  const pods = await kubectl("get", "pods", "-l", "k8s-app in (flannel, kube-proxy)", "-o", path);
  const texts = Array.from(pods.matchAll(/^(\S+) ([1-9]\d*)$/gm), async ([, name = "", restarts = ""]) => {
    const log = await kubectl("logs", "--previous", "--tail=5", name).catch(String);
    return `${name} has restarted ${restarts} times, last after:\n${log}\n`;
  });
  return (await Promise.all(texts)).join("");
}
