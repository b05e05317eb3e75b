import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { NEW_CLUSTERS } from "../constructs/config/releases";
import { sendRequestsDuring, waitForAnswers } from "./full/support/steady-requests";
import { WebService } from "./full/support/web-service";
import { CLUSTER, OTHER_NETWORK } from "./lab/cluster";
import { OPERATOR } from "./lab/project";
import { addUnlistedAddress, reaches, routerReaches, serverReaches, UNLISTED_ADDRESS } from "./lab/reach";
import { destroyAndExpectEmpty, useRun } from "./lab/run";
import { LOCK_KEY } from "./lab/state";
import { bumpVersion } from "./lab/versions";
import { waitForExit, waitForOutput } from "./support/commands";
import { type ClusterClient, isReady } from "./support/kubernetes";
import { listServers } from "./support/nova";
import { createScenario } from "./support/scenario";
import { waitUntil } from "./support/wait";
import * as neutron from "./support/neutron";

const [CONTROL_PLANE, OLD_WORKER, NEW_WORKER] = [
  `${CLUSTER}-control-plane-0`,
  `${CLUSTER}-general-0`,
  `${CLUSTER}-general-1`,
] as const;
const API_PORTS = [6443, 50000] as const;
/** What the lab has besides the default. */
const NEXT_KUBERNETES = bumpVersion(NEW_CLUSTERS.kubernetes, "patch");
/** A manifest in the control planes' config, as an operator of storage has one. */
const STORAGE = {
  cluster: {
    inlineManifests: [
      { name: "storage", contents: "apiVersion: v1\nkind: Namespace\nmetadata: { name: storage-system }\n" },
    ],
  },
};

/** What a plan would do, one address a line, without the null_resources whose scripts change nothing in the cloud. */
const parsePlannedChanges = (text: string) =>
  Array.from(text.matchAll(/^ {2}# (openstack_\S+) (.+)$/gm), ([, address, what]) => `${address ?? ""} ${what ?? ""}`);

describe("a cluster survives interruptions and changes, and refuses other sources", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRun(scenario);
  let client: ClusterClient;
  let file: ReturnType<typeof smallCluster>;
  let ids: Record<string, string>;
  let upgradeFailures: readonly string[];

  const smallCluster = () => ({
    ...run.file,
    controlPlane: { ...run.file.controlPlane, count: 1 },
    workers: { general: { ...run.file.workers.general, count: 1 } },
    patches: {
      ...run.file.patches,
      worker: [] as { machine: { sysctls: Record<string, string> } }[],
      controlPlane: [] as (typeof STORAGE)[],
    },
  });
  const serverIds = async () =>
    Object.fromEntries(Array.from(await listServers(run.project.cloud), ([name, { id }]) => [name, id]));
  const apply = async () => {
    await run.first.synth(file);
    const plan = parsePlannedChanges(await run.first.tofu("plan", "-input=false"));
    await run.first.tofu("apply", "-input=false", "-auto-approve");
    return plan;
  };
  const nodeAddress = async (name: string) => (await neutron.getNodeAddresses(run.project.cloud, [name]))[name] ?? "";
  const listFailedRequests = async (action: () => Promise<unknown>) => {
    const { calls, failed } = await sendRequestsDuring(await neutron.getFloatingIp(run.project.cloud), async () => {
      await action();
      // kube-proxy and Flannel count as Ready before they have set up their node.
      await sleep(20_000);
    });
    process.stderr.write(`${failed.length} of ${calls} requests have failed\n`);
    return failed;
  };

  step("the first apply is killed while it waits for the bootstrap", async () => {
    file = smallCluster();
    await run.first.prepare(file);
    const apply: ChildProcess = run.first.start("apply", "-input=false", "-auto-approve");
    await waitForOutput(apply, "talos_bootstrap (local-exec): waiting for");
    // The one that runs tofu; unshare and bash have made way for it.
    apply.kill("SIGKILL");
    expect((await waitForExit(apply)).code).toBeNull();
  });

  step("after force-unlock, the next apply completes a killed first apply with the same secrets", async () => {
    const secrets = run.first.read("talosconfig", CLUSTER, "secrets.yaml");
    const lock = JSON.parse(run.project.bucket.get(LOCK_KEY) ?? "{}") as { ID?: string };
    await run.first.tofu("force-unlock", "-force", lock.ID ?? "");
    await run.first.tofu("apply", "-input=false", "-auto-approve");
    expect(run.first.read("talosconfig", CLUSTER, "secrets.yaml")).toBe(secrets);
    client = run.first.client();
    const nodes = await client.nodes();
    expect([...nodes.values()].filter(isReady).map(({ metadata }) => metadata.name)).toEqual([
      CONTROL_PLANE,
      OLD_WORKER,
    ]);
    const { labels, taints } = run.file.workers.general;
    expect(nodes.get(OLD_WORKER)?.metadata.labels).toMatchObject(labels);
    expect(nodes.get(OLD_WORKER)?.spec.taints).toEqual(taints);
    const members = await client.talosctl("etcd", "members");
    expect(members.trim().split("\n")).toHaveLength(2); // a head and one member
    await run.first.expectNoDiff();
  });

  check("both APIs are closed to unlisted addresses, on the load balancer and on the nodes", async () => {
    addUnlistedAddress();
    const floating = await neutron.getFloatingIp(run.project.cloud);
    for (const port of API_PORTS) {
      expect([port, await reaches(floating, port)]).toEqual([port, true]);
      expect([port, await reaches(floating, port, UNLISTED_ADDRESS)]).toEqual([port, false]);
      // From outside there is no way to the nodes' addresses; who is routed into their network finds them closed.
      const router = await neutron.getRouterId(run.project.cloud);
      for (const node of [CONTROL_PLANE, OLD_WORKER]) {
        expect([node, port, routerReaches(router, await nodeAddress(node), port)]).toEqual([node, port, false]);
      }
    }
  });

  check("etcd is closed to all but control planes, and the floating IP's Talos API is closed to workers", async () => {
    ids = await serverIds();
    const address = await nodeAddress(CONTROL_PLANE);
    const worker = ids[OLD_WORKER] ?? "";
    const router = await neutron.getRouterId(run.project.cloud);
    // The same way of asking finds open what is open.
    expect(serverReaches(worker, address, 6443)).toBe(true);
    for (const port of [2379, 2380]) {
      expect([port, routerReaches(router, address, port)]).toEqual([port, false]);
      expect([port, serverReaches(worker, address, port)]).toEqual([port, false]);
      expect([port, serverReaches(ids[`${CLUSTER}-lb`] ?? "", address, port)]).toEqual([port, false]);
    }
    expect(serverReaches(worker, await neutron.getFloatingIp(run.project.cloud), 50000)).toBe(false);
  });

  step("adding a worker creates one server and one port, and changes nothing else", async () => {
    ids = await serverIds();
    file.workers.general.count = 2;
    const plan = await apply();
    expect(plan.map((line) => line.replace(/\.\S+/, ""))).toEqual([
      "openstack_compute_instance_v2 will be created",
      "openstack_networking_port_v2 will be created",
    ]);
    const nodes = await client.nodes();
    expect(isReady(nodes.get(NEW_WORKER))).toBe(true);
    expect(Object.keys(nodes.get(NEW_WORKER)?.metadata.labels ?? {})).toContain("node-role.kubernetes.io/worker");
    expect(await serverIds()).toMatchObject(ids);
    await run.first.expectNoDiff();
  });

  step("a new worker patch is applied in place, to the workers only", async () => {
    ids = await serverIds();
    file.patches.worker = [{ machine: { sysctls: { "vm.max_map_count": "262144" } } }];
    expect(await apply()).toEqual([]);
    for (const [node, found] of [
      [CONTROL_PLANE, false],
      [OLD_WORKER, true],
      [NEW_WORKER, true],
    ] as const) {
      const config = await client.talosctl("-n", await nodeAddress(node), "get", "machineconfig", "-o", "yaml");
      expect([node, config.includes("vm.max_map_count")]).toEqual([node, found]);
    }
    expect(await serverIds()).toEqual(ids);
    await run.first.expectNoDiff();
  });

  check("npm run status reports the key of a manual change on a node, but not its value", async () => {
    const setMaps = async (value: string) => {
      const patch = JSON.stringify({ machine: { sysctls: { "vm.max_map_count": value } } });
      await client.talosctl("-n", await nodeAddress(OLD_WORKER), "patch", "machineconfig", "--patch", patch);
    };
    const status = () =>
      run.project.commands.attempt("npm", ["run", "--silent", "status"], { cwd: run.first.directory });
    expect(await status()).toMatchObject({ code: 0, text: expect.stringMatching(/next apply +no changes/) as string });
    await setMaps("262145");
    const { code, text } = await status();
    expect([code, text.match(/attention .*/g)]).toEqual([
      2,
      [expect.stringMatching(`${OLD_WORKER}: .* differs from the file in machine.sysctls."vm.max_map_count"; `)],
    ]);
    expect(text).not.toContain("262145");
    await setMaps("262144");
    expect((await status()).code).toBe(0);
  });

  step("a patch that needs a reboot is refused, and the error suggests talos.allowReboots", async () => {
    const before = file.patches.worker;
    file.patches.worker = [...before, { machine: { env: { GRPC_GO_LOG_SEVERITY_LEVEL: "info" } } } as never];
    await run.first.synth(file);
    const { code, text } = await run.first.attempt("apply", "-input=false", "-auto-approve");
    expect(code).toBe(1);
    expect(text).toMatch(/error: e2e-general-\d would reboot .*talos\.allowReboots: true/);
    file.patches.worker = before;
    await apply();
    await run.first.expectNoDiff();
  });

  step("a new admin network and a new DNS TTL are applied without replacing a server", async () => {
    file.access = { ...file.access, kubernetesApi: [...file.access.kubernetesApi, OTHER_NETWORK] };
    file.dns = { ...file.dns, ttl: 60 };
    const plan = await apply();
    expect(plan.map((line) => line.replace(/\.\S+/, "")).sort()).toEqual([
      "openstack_dns_recordset_v2 will be updated in-place",
      "openstack_networking_secgroup_rule_v2 will be created",
    ]);
    const floating = await neutron.getFloatingIp(run.project.cloud);
    await waitUntil("the stranger is one no more", 30, async () =>
      (await reaches(floating, 6443, UNLISTED_ADDRESS)) ? true : undefined,
    );
    expect(await serverIds()).toEqual(ids);
  });

  step("with loadBalancer.ingress, a Service answers on port 80 of the load balancer", async () => {
    const loadBalancer = { ...file.loadBalancer, ingress: { pool: "general" } };
    const access = { ...file.access, ingress: [`${OPERATOR}/32`] };
    file = { ...file, loadBalancer, access };
    await apply();
    await new WebService(client, run.project.directory).serve();
    await waitForAnswers(await neutron.getFloatingIp(run.project.cloud), 60);
  });

  step("data in a Namespace survives the removal of its manifest and a Kubernetes upgrade", async () => {
    const storage = (...args: string[]) => client.kubectl("--namespace=storage-system", ...args);
    file.patches.controlPlane = [STORAGE];
    await apply();
    await waitUntil("the Namespace", 60, async () =>
      (await client.kubectl("get", "namespaces", "-o", "name")).includes("/storage-system") ? true : undefined,
    );
    await storage("create", "configmap", "data", "--from-literal=volume=500GiB");
    file.patches.controlPlane = [];
    await apply();
    file.kubernetes = { version: NEXT_KUBERNETES };
    upgradeFailures = await listFailedRequests(apply);
    expect((await client.nodes()).get(CONTROL_PLANE)?.status.nodeInfo.kubeletVersion).toBe(NEXT_KUBERNETES);
    expect(await storage("get", "configmap", "data", "-o", "jsonpath={.data.volume}")).toBe("500GiB");
    // Nor does anybody else's upgrade delete it.
    await client.talosctl("-n", await nodeAddress(CONTROL_PLANE), "upgrade-k8s", "--to", NEXT_KUBERNETES);
    expect(await storage("get", "configmap", "data", "-o", "jsonpath={.data.volume}")).toBe("500GiB");
  });

  check(
    "no request through the load balancer fails during an upgrade of Kubernetes, which restarts kube-proxy",
    async () => {
      const path = "jsonpath={.items[*].spec.containers[0].image}";
      const images = await client.kubectl("-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-proxy", "-o", path);
      expect(images.split(" ").filter((image) => image.endsWith(`:${NEXT_KUBERNETES}`))).toHaveLength(3);
      expect(upgradeFailures).toEqual([]);
    },
  );

  // As after an upgrade of Talos that brings a new Flannel.
  check("no request through the load balancer fails while Flannel restarts on every node", async () => {
    const failed = await listFailedRequests(async () => {
      await client.kubectl("-n", "kube-system", "rollout", "restart", "daemonset/kube-flannel");
      await client.kubectl("-n", "kube-system", "rollout", "status", "daemonset/kube-flannel", "--timeout=180s");
    });
    expect(failed).toEqual([]);
  });

  step("a destroy leaves nothing behind, even if the control plane was already deleted", async () => {
    const control = (await serverIds())[CONTROL_PLANE] ?? "";
    await run.project.cloud.send("DELETE", "compute", `/servers/${control}`);
    await destroyAndExpectEmpty(run);
    expect(readFileSync(run.project.commands.log, "utf8")).not.toContain("PRIVATE KEY");
  });
});
