import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, getFqdn, WORKERS } from "../lab/cluster";
import { type LabProject, OPERATOR } from "../lab/project";
import { routerReaches, serverReaches } from "../lab/reach";
import { listServers } from "../support/nova";
import type { Scenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { NODE_PORT, type WorkloadContext } from "./pods";
import * as neutron from "../support/neutron";

/** The pod network, as pods see it; and what of it is open to others. */
export function registerNetworkChecks(
  { check }: Scenario,
  context: () => WorkloadContext,
  project: () => LabProject,
  hasPolicies: boolean,
): void {
  const inPod = (...command: string[]) => context().client.kubectl("exec", "client", "--", ...command);
  // The busybox of the lab ends in a fault when its wget has a time limit, and its nc limits only the connecting.
  const get = (host: string, port: number) =>
    inPod("sh", "-c", `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | busybox timeout 5 busybox nc ${host} ${port}`);
  const nodes = () => neutron.getNodeAddresses(project().cloud, WORKERS);

  check("a pod reaches a Service on another node, by its DNS name and by the node port of each worker", async () => {
    expect(await get("web.default.svc.cluster.local", 80)).toContain("it works");
    for (const [name, address] of Object.entries(await nodes())) {
      expect([name, await get(address, NODE_PORT)]).toEqual([name, expect.stringContaining("it works")]);
    }
  });

  // Flannel does not enforce them.
  if (hasPolicies)
    check("a deny-all NetworkPolicy blocks traffic from another node until it is deleted", async () => {
      const { client, directory } = context();
      const policy = join(directory, "policy.json");
      const spec = { podSelector: { matchLabels: { app: "web" } }, policyTypes: ["Ingress"] };
      const kind = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "closed" } };
      writeFileSync(policy, JSON.stringify({ ...kind, spec }));
      const answers = () =>
        get("web.default.svc.cluster.local", 80).then(
          (text) => text.includes("it works"),
          () => false,
        );
      await client.kubectl("apply", "-f", policy);
      try {
        await waitUntil("the policy to deny", 30, async () => !(await answers()) || undefined);
      } finally {
        // The checks after this one need the Service.
        await client.kubectl("delete", "-f", policy);
      }
      await waitUntil("the Service to answer again", 30, async () => (await answers()) || undefined);
    });

  check("a node port that is in no access list is open on the node, and closed from outside", async () => {
    const ids = await listServers(project().cloud);
    const router = await neutron.getRouterId(project().cloud);
    const loadBalancer = [...ids].find(([name]) => name.endsWith("-lb"))?.[1].id ?? "";
    for (const [name, address] of Object.entries(await nodes())) {
      expect([name, serverReaches(ids.get(name)?.id ?? "", address, NODE_PORT)]).toEqual([name, true]);
      expect([name, serverReaches(loadBalancer, address, NODE_PORT)]).toEqual([name, false]);
      expect([name, routerReaches(router, address, NODE_PORT)]).toEqual([name, false]);
    }
  });

  check("pods resolve cluster names, and external names through the node's resolver", async () => {
    const service = await context().client.kubectl("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}");
    expect(await inPod("nslookup", "web.default.svc.cluster.local")).toContain(`Address: ${service}`);
    // Nodes have the cluster's name with the address inside the network, and since 1.14 Talos tells pods, too.
    const inside = neutron.getPortAddress((await neutron.listPorts(project().cloud)).get(`${CLUSTER}-lb`));
    expect(await inPod("nslookup", getFqdn(project()))).toContain(`Address: ${inside}`);
    expect(await inPod("nslookup", "quay.io")).toContain(OPERATOR);
    await expect(inPod("nslookup", `nobody.${project().zone}`)).rejects.toThrow(/NXDOMAIN|can't find/);
  });
}
