import type { ClusterClient } from "../../support/kubernetes";
import { waitUntil } from "../../support/wait";

/** Names of what the installer of Cilium has in kube-system, or in the whole cluster: `jobs`, `clusterrolebindings`. */
export const listInstallerObjects = async (client: ClusterClient, kind: string): Promise<string[]> =>
  (await client.kubectl("-n", "kube-system", "get", kind, "-o", "name")).match(/(?<=\/)cilium-install.*/g) ?? [];

/** Waits until that many agents are Ready, all of this version. */
export const waitForAgents = (client: ClusterClient, version: string, count: number): Promise<true> =>
  waitUntil(`${count} agents of Cilium ${version} to be Ready`, 300, async () => {
    const pods = await client.kubectl(
      "-n",
      "kube-system",
      "get",
      "pods",
      "-l",
      "k8s-app=cilium",
      "-o",
      'jsonpath={range .items[*]}{.spec.containers[0].image}={.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}',
    );
    const ready = `quay.io/cilium/cilium:v${version}=True\n`;
    return pods === ready.repeat(count) ? true : undefined;
  });

/** How many operators the cluster is to have. */
export const countOperators = async (client: ClusterClient): Promise<number> =>
  Number(
    await client.kubectl("-n", "kube-system", "get", "deployment/cilium-operator", "-o", "jsonpath={.spec.replicas}"),
  );
