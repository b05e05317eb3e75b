import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { ClusterFile } from "../../constructs/config/cluster";
import { buildClusterFile, CLUSTER, getFqdn, HELM_IMAGE } from "../lab/cluster";
import { type LabProject, OPERATOR } from "../lab/project";
import { IPV6, reaches, serverReaches } from "../lab/reach";
import { useRunWith } from "../lab/run";
import { takeInventory } from "../support/inventory";
import { type ClusterClient, getInternalAddress } from "../support/kubernetes";
import { listServers } from "../support/nova";
import { createResource } from "../support/openstack";
import { createScenario } from "../support/scenario";
import { waitUntil } from "../support/wait";
import { expectApply } from "./support/apply";
import { BgpRouter, requestFromRouter } from "./support/bgp";
import { findExternalNetwork, type TeamNetwork } from "./support/existing-network";
import { readYamlExample } from "./support/manual";
import { createProviderNetwork } from "./support/provider-networks";
import { readClientAddress, renderHeaderPod, renderHeaderService } from "./support/proxy-protocol";
import { report, secondsSince } from "./support/report";
import * as neutron from "../support/neutron";

const [CONTROL_PLANE, WORKER] = [`${CLUSTER}-control-plane-0`, `${CLUSTER}-general-0`];
const NODES = [CONTROL_PLANE, WORKER];
const NODE_PORTS = { httpNodePort: 30090, httpsNodePort: 30453 };
/** Of the load balancer. */
const PUBLIC_PORTS = [6443, 50000, 443];
/** Of nodes: both APIs, trustd, etcd, the kubelet, Cilium's health checks, and ingress. */
const INNER_PORTS = [6443, 50000, 50001, 2379, 2380, 10250, 4240, NODE_PORTS.httpsNodePort];

/** Stands for the 192.0.2 of the manual, which may be this machine's own network. The manual's clients are in `external`. */
const SITE = "100.64.82";
const PEERING = {
  address: `${SITE}.1`,
  asn: 65000,
  peers: `${SITE}.0/26`,
  peerAsn: 65010,
  announced: `${SITE}.64/28`,
};
/** The manual's rule opens the first of its ports. */
const SITE_SERVICE = `
apiVersion: v1
kind: Service
metadata: { name: site, namespace: default }
spec:
  type: LoadBalancer
  selector: { app: header }
  ports: [{ name: open, port: 443, targetPort: 8080 }, { name: closed, port: 8443, targetPort: 8080 }]
`;
/** Enough for the header and an IPv6 address. */
const BYTES = 32;
const ZEROS = "30".repeat(BYTES);

/** The file of the tests on a provider's network, with the manual's example for BGP. */
function buildSiteFile(project: LabProject, factoryUrl: string) {
  const base = buildClusterFile(project, factoryUrl);
  const bgp = parse(readYamlExample("docs/cloud-provider.md", "BGP").replaceAll("192.0.2.", `${SITE}.`)) as ClusterFile;
  const network = `${project.name}-default`;
  const { general } = base.workers;
  return {
    ...base,
    network: { name: network, cidr: PEERING.peers },
    loadBalancer: { ...base.loadBalancer, network, ingress: { pool: "general", ...NODE_PORTS, proxyProtocol: true } },
    dns: { ...base.dns, wildcard: "apps" },
    controlPlane: { ...base.controlPlane, count: 1 },
    workers: { general: { ...bgp.workers?.["general"], ...general, count: 1 } },
    cni: { cilium: { ...bgp.cni?.cilium, helmImage: HELM_IMAGE } },
    access: { ...base.access, ...bgp.access, ingress: [`${OPERATOR}/32`] },
    patches: { ...base.patches, ...bgp.patches },
    manifests: { metricsServer: false },
    timeouts: { ...base.timeouts, nodesReady: 600 },
  } satisfies ClusterFile;
}

describe("without floating IPs and Octavia, the APIs are reached by IPv6 and Services by BGP", () => {
  const scenario = createScenario();
  const { step, check } = scenario;
  const run = useRunWith(buildSiteFile, scenario);
  const rows: (string | number)[][] = [];
  let network: TeamNetwork;
  let router: BgpRouter | undefined;
  /** ID of the Neutron router behind which the client of the Service is. */
  let office: string;
  let client: ClusterClient;
  let ports: Map<string, neutron.Port>;
  /** IPv6 address of the load balancer. */
  let loadBalancerIpv6: string;
  let before: object;
  let service = "";

  afterAll(() => router?.stop());

  step("the lab is set up with a dual-stack provider network and a BGP router", async () => {
    const { cloud, directory } = run.project;
    network = await createProviderNetwork(run.project, "default", PEERING.peers, "2001:db8:82::/64");
    office = await createResource(cloud, "network", "/v2.0/routers", {
      router: { name: "office", external_gateway_info: { network_id: await findExternalNetwork(cloud) } },
    });
    router = await BgpRouter.start(directory, PEERING);
  });

  step("one apply brings up a cluster with the manual's example for BGP", async () => {
    await run.first.prepare(run.file);
    rows.push(["the cluster is created", (await expectApply(run.project, run.first)).seconds]);
    client = run.first.client();
    ports = await neutron.listPorts(run.project.cloud);
    loadBalancerIpv6 = neutron.getPortAddress(ports.get(`${CLUSTER}-lb`), 6);
    const manifest = join(run.project.directory, "objects.yaml");
    const { httpNodePort: http, httpsNodePort: https } = NODE_PORTS;
    writeFileSync(manifest, [renderHeaderPod(BYTES), renderHeaderService(http, https), SITE_SERVICE].join("---"));
    await client.kubectl("apply", "-f", manifest);
    await client.wait(180, "--for=condition=Ready", "pod/header");
  });

  check(
    "without loadBalancer.ipv6, there is no AAAA record and the load balancer's IPv6 address is closed",
    async () => {
      before = await machines();
      expect(loadBalancerIpv6).toMatch(/^2001:db8:82:/);
      await expectNoIpv6();
    },
  );

  check("enabling loadBalancer.ipv6 on a running cluster changes no node or server", async () => {
    const { loadBalancer, access } = run.file;
    const both = [`${OPERATOR}/32`, IPV6.network];
    await run.first.synth({
      ...run.file,
      loadBalancer: { ...loadBalancer, ipv6: true },
      access: { ...access, kubernetesApi: both, talosApi: both, ingress: both },
    });
    rows.push(["it gets IPv6", (await expectApply(run.project, run.first)).seconds]);
    expect(await machines()).toEqual(before);
    await run.first.expectNoDiff();
  });

  check("kubectl and talosctl work when the cluster's name has only an AAAA record", async () => {
    const name = getFqdn(run.project);
    expect([await dig("AAAA", name), await dig("A", name)]).toEqual([loadBalancerIpv6, ""]);
    expect(await client.kubectl("get", "nodes")).toContain(WORKER);
    expect(await client.talosctl("-e", name, "-n", ipv4Of(WORKER), "get", "hostname")).toContain(WORKER);
  });

  check("a pod behind port 443 sees the client's IPv4 or IPv6 address in the PROXY header", async () => {
    const address = await dig("AAAA", `shop.apps.${getFqdn(run.project)}`);
    expect(address).toBe(loadBalancerIpv6);
    expect(await waitUntil("the pod to answer", 30, () => readClientAddress(address, 443))).toBe(IPV6.operator);
    expect(await readClientAddress(ipv4Of(`${CLUSTER}-lb`), 443)).toBe(OPERATOR);
  });

  check("over IPv6, both APIs and port 443 are open to the allowed network and closed to another one", async () => {
    expect(await openPorts(loadBalancerIpv6, PUBLIC_PORTS, IPV6.operator)).toEqual(PUBLIC_PORTS);
    expect(await openPorts(loadBalancerIpv6, PUBLIC_PORTS, IPV6.stranger)).toEqual([]);
  });

  check("the nodes' IPv6 addresses are closed from outside, and their InternalIP stays IPv4", async () => {
    const nodes = await client.nodes();
    for (const name of NODES) {
      const [address, server] = [neutron.getPortAddress(ports.get(name), 6), ports.get(name)?.device_id ?? ""];
      // It listens there, so it is the firewall that closes it.
      expect(serverReaches(server, address, 50000)).toBe(true);
      expect(await openPorts(address, INNER_PORTS, IPV6.operator)).toEqual([]);
      expect(serverReaches(ports.get(`${CLUSTER}-lb`)?.device_id ?? "", address, 50000)).toBe(false);
      expect(getInternalAddress(nodes.get(name))).toBe(ipv4Of(name));
    }
  });

  check("removing loadBalancer.ipv6 deletes its records and rules, and changes no node or server", async () => {
    await run.first.synth(run.file);
    rows.push(["IPv6 goes again", (await expectApply(run.project, run.first)).seconds]);
    await expectNoIpv6();
    expect(await machines()).toEqual(before);
  });

  check("a Service's address is announced to the router by BGP, and a client reaches it", async () => {
    service = await waitUntil("the Service to have an address", 90, async () => {
      const path = "jsonpath={.status.loadBalancer.ingress[0].ip}";
      return (await client.kubectl("get", "service", "site", "-o", path)) || undefined;
    });
    expect(service.replace(/\.(6[4-9]|7\d)$/, ".64/28")).toBe(PEERING.announced);
    const hops = await waitUntil("the router to learn a route", 150, async () => {
      const found = await router?.nextHops(service);
      return found?.length === 0 ? undefined : found;
    });
    expect(hops).toEqual([ipv4Of(WORKER)]);
    await waitUntil("the Service to answer", 30, async () => (await requestPort(443)) === ZEROS || undefined);
  });

  check("the BGP example's firewall rule opens port 443 of the Service's address, but not port 8443", async () => {
    // The lab applies security groups only to the address pairs that are single addresses.
    const pairs = [PEERING.announced, service].map((address) => ({ ip_address: address }));
    await run.project.cloud.send("PUT", "network", `/v2.0/ports/${ports.get(WORKER)?.id ?? ""}`, {
      port: { allowed_address_pairs: pairs },
    });
    await waitUntil("port 8443 to be closed", 30, async () => (await requestPort(8443)) === "" || undefined);
    expect(await requestPort(443)).toBe(ZEROS);
  });

  check("deleting a Service withdraws its BGP route", async () => {
    expect(await router?.nextHops(service)).toHaveLength(1);
    const start = Date.now();
    await client.kubectl("delete", "service", "site");
    await waitUntil("the route to go", 60, async () => (await router?.nextHops(service))?.length === 0 || undefined);
    rows.push(["the router forgets a deleted Service", secondsSince(start)]);
  });

  step("a destroy leaves only the provider's own network and router", async () => {
    await run.first.synth(run.file);
    await run.first.tofu("destroy", "-input=false", "-auto-approve");
    await run.project.cloud.send("DELETE", "network", `/v2.0/routers/${office}`);
    await run.project.admin.send("DELETE", "network", `/v2.0/networks/${network.id}`);
    expect(await takeInventory(run.project.cloud)).toEqual(run.before);
  });

  afterAll(() => {
    if (!scenario.passed()) return;
    report(
      "ipv6",
      run.file,
      "One control plane, one worker and HAProxy in a provider's network with a stateful IPv6 subnet. The gateway runs BIRD, and the file has the manual's example for BGP, with the addresses of that network.",
      { head: ["what", "seconds"], rows },
    );
  });

  const ipv4Of = (port: string) => neutron.getPortAddress(ports.get(port));
  const requestPort = (port: number) => requestFromRouter(office, service, port);
  const dig = async (type: "A" | "AAAA", name: string) =>
    (await run.project.commands.run("dig", ["+short", type, name])).trim();

  async function openPorts(address: string, tried: readonly number[], from: string): Promise<number[]> {
    const isOpen = await Promise.all(tried.map((port) => reaches(address, port, from)));
    return tried.filter((_, index) => isOpen[index]);
  }

  async function expectNoIpv6(): Promise<void> {
    for (const name of [getFqdn(run.project), `shop.apps.${getFqdn(run.project)}`]) {
      await waitUntil(`${name} to have no AAAA record`, 30, async () => (await dig("AAAA", name)) === "" || undefined);
    }
    expect((await neutron.listRules(run.project.cloud)).filter((rule) => rule.includes("ingress IPv6"))).toEqual([]);
    expect(await openPorts(loadBalancerIpv6, PUBLIC_PORTS, IPV6.operator)).toEqual([]);
  }

  /** What changes with a new server, a reboot, or another machine config. */
  async function machines(): Promise<object> {
    const askEach = (...args: string[]) =>
      Promise.all(NODES.map((name) => client.talosctl("-n", ipv4Of(name), ...args)));
    return {
      servers: Array.from(await listServers(run.project.cloud), ([, { id }]) => id).sort(),
      boots: await askEach("read", "/proc/sys/kernel/random/boot_id"),
      // The table has the version of the config, and none of its secrets.
      configs: await askEach("get", "machineconfig", "v1alpha1", "-o", "table"),
    };
  }
});
