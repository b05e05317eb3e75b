import { listKubernetesResources } from "../../bin/lib/status/made-by-kubernetes";
import { OpenStack } from "../../runtime/openstack/client";
import { resolveCredentials } from "../../runtime/openstack/clouds";
import { getApplyName } from "../../runtime/supervisor";
import { removeMadeByKubernetes } from "../../steps/made-by-kubernetes/made-by-kubernetes";
import { CloudStub } from "../support/cloud-stub";
import { KubernetesInCloud } from "../support/kubernetes-in-cloud";
import { Operator } from "../support/operator";

/** Times before and after the creation of the cluster, as Octavia and Cinder write them. */
const [BEFORE, CLUSTER_CREATED, AFTER] = ["2025-06-01T11:59:00", "2025-06-01T12:00:00Z", "2025-06-01T12:01:00"];
const EXISTING = { network: "", existingNetwork: "home" };
/** Resources that exist in every test. */
const BASELINE = ["home-subnet", "group"];

let stub: CloudStub;
let operator: Operator;
let cloud: KubernetesInCloud;
beforeEach(async () => {
  stub = await new CloudStub().start();
  operator = new Operator();
  operator.export(stub.environment);
  operator.write(`.destroying-demo.${getApplyName()}`);
  cloud = new KubernetesInCloud(stub);
  cloud.add("subnets", { id: "home-subnet", network_id: "home", created_at: CLUSTER_CREATED });
  cloud.add("securityGroups", { id: "group", name: "demo-nodes", description: "", created_at: CLUSTER_CREATED });
});
afterEach(() => {
  operator.leave();
  stub.close();
});

const destroy = (changes: Partial<Parameters<typeof removeMadeByKubernetes>[0]> = {}) =>
  operator.run(() =>
    removeMadeByKubernetes({
      cluster: "demo",
      clusterMarker: "terraform_data.whole",
      cloud: "",
      region: "",
      endpoints: {},
      project: "p1",
      network: "home",
      group: "group",
      keepVolumes: false,
      timeoutSeconds: 20,
      ...changes,
    }),
  );
const listRemaining = () => cloud.left.filter((id) => !BASELINE.includes(id));

/** The load balancer of the Service default/<id>, with the floating IP `<id>-ip`. */
function addService(id: string, network: string, made = AFTER, cluster = "demo") {
  const name = `kube_service_${cluster}_default_${id}`;
  const place = { vip_port_id: `${id}-port`, vip_network_id: network, vip_subnet_id: `${network}-subnet` };
  cloud.add("loadBalancers", { id, name, tags: [name], provisioning_status: "ACTIVE", created_at: made, ...place });
  const description = `Floating IP for Kubernetes external service default/${id} from cluster ${cluster}`;
  const address = { port_id: `${id}-port`, floating_ip_address: "198.51.100.80", description };
  cloud.add("floatingIps", { id: `${id}-ip`, created_at: `${made}Z`, ...address });
}

function addStorage(list: "volumes" | "snapshots", id: string, changes: object = {}, cluster = "demo") {
  const metadata = { "cinder.csi.openstack.org/cluster": cluster };
  cloud.add(list, { id, name: id, size: 1, status: "available", created_at: AFTER, metadata, ...changes });
}
const buildAttachment = (server: string) => ({ status: "in-use", attachments: [{ server_id: server }] });

/** Lets the volume be attached to a server while a condition on the seconds holds. */
function attach(id: string, server: string, when: (seconds: number) => boolean) {
  stub.answers.set("/volume/volumes/detail", () => {
    cloud.change(
      "volumes",
      id,
      when(operator.seconds) ? buildAttachment(server) : { status: "available", attachments: [] },
    );
    return { volumes: cloud.rows.volumes };
  });
}

describe("a load balancer with the cluster's name", () => {
  test.each([
    ["a new network", {}],
    ["an existing network", EXISTING],
    ["a state of an older release", { group: "" }],
  ])("a destroy keeps a same-named load balancer in another network, and its floating IP, for %s", async (_, input) => {
    addService("web", "theirs");
    const { output, failure } = await destroy(input);
    expect([failure, listRemaining()]).toEqual([undefined, ["web", "web-ip"]]);
    expect(output).toBe(
      "load balancer kube_service_demo_default_web stays, since it is in another network\n" +
        "floating IP 198.51.100.80 stays, since port web-port has it\n",
    );
  });

  test("in an existing network, a destroy deletes the cluster's load balancer, but not demo2's or demo-2's", async () => {
    addService("web", "home");
    cloud.addMembers("web", "home-subnet", "10.0.0.20");
    cloud.addServer("same-address-elsewhere", "theirs", "theirs-subnet", "10.0.0.20");
    addService("a", "home", AFTER, "demo2");
    addService("b", "home", AFTER, "demo-2");
    await destroy(EXISTING);
    expect(listRemaining()).toEqual(["a", "b", "a-ip", "b-ip", "same-address-elsewhere-port"]);
  });

  test.each([
    ["it is older than the cluster", BEFORE, EXISTING, "it is older than the cluster; if no other cluster needs it: "],
    ["the age of the cluster is unknown", AFTER, { ...EXISTING, group: "" }, "it may be older than the cluster"],
    ["an older state lacks the network", AFTER, { network: "", group: "" }, "the network of the cluster is unknown"],
  ])("in an existing network, a destroy keeps a same-named load balancer if %s", async (_, made, input, reason) => {
    addService("web", "home", made);
    expect((await destroy(input)).output).toContain(`kube_service_demo_default_web stays, since ${reason}`);
    expect(listRemaining()).toEqual(["web", "web-ip"]);
  });

  test("if a same-named load balancer serves a live server, a destroy keeps it and those without members", async () => {
    addService("web", "home");
    addService("new", "home");
    cloud.addMembers("web", "home-subnet", "10.0.0.99");
    cloud.addServer("theirs", "home", "home-subnet", "10.0.0.99");
    expect((await destroy(EXISTING)).output).toContain("web stays, since it sends connections to server theirs\n");
    expect(listRemaining()).toEqual(["web", "new", "web-ip", "new-ip", "theirs-port"]);
  });

  test.each([
    ["is deleted if the cluster created it", AFTER, []],
    ["is kept if it predates the cluster", BEFORE, ["web", "web-ip"]],
  ])("a load balancer with only its members in the destroyed network %s", async (_, made, expected) => {
    addService("web", "front", made);
    cloud.addMembers("web", "home-subnet", "10.0.0.20");
    await destroy();
    expect(listRemaining()).toEqual(expected);
  });

  test("a destroy fails and keeps a load balancer whose members cannot be listed", async () => {
    addService("web", "home");
    cloud.addMembers("web", "home-subnet", "10.0.0.20");
    stub.answers.set("/lb/v2.0/lbaas/pools/web-pool/members", 503);
    expect((await destroy(EXISTING)).failure).toBe(
      "load balancers of cluster demo may be left, since the cloud fails. Run tofu destroy again",
    );
    expect(listRemaining()).toEqual(["web", "web-ip"]);
  });

  test.each([
    ["is older than the cluster", { created_at: `${BEFORE}Z` }],
    ["demo2 created", { description: "Floating IP for Kubernetes external service default/web from cluster demo2" }],
  ])("a destroy deletes a load balancer, but keeps its floating IP that %s", async (_, changes) => {
    addService("web", "home");
    cloud.change("floatingIps", "web-ip", changes);
    await destroy();
    expect(listRemaining()).toEqual(["web-ip"]);
  });
});

test("a destroy keeps security groups that are older, in use, of a kept load balancer or of another cluster", async () => {
  const group = (id: string, made = AFTER, cluster = "demo") => {
    const description = `Security Group for default/${id} Service LoadBalancer in cluster ${cluster}`;
    cloud.add("securityGroups", { id: `${id}-group`, name: id, description, created_at: `${made}Z` });
  };
  for (const id of ["own", "used", "web"]) group(id);
  group("old", BEFORE);
  for (const cluster of ["demo2", "demo-2"]) group(cluster, AFTER, cluster);
  addService("web", "theirs");
  cloud.addServer("theirs", "theirs", "theirs-subnet", "10.9.0.5", ["used-group"]);
  const { output } = await destroy();
  expect(output).toContain("security group used stays, since it is in use\n");
  expect(output).toContain("security group web stays; if no other cluster needs it: openstack security group delete");
  expect(stub.requests.filter((one) => one.startsWith("DELETE"))).toEqual([
    "DELETE /network/v2.0/security-groups/own-group",
  ]);
});

test("a destroy keeps application credentials and volumes if another cluster has the same name", async () => {
  cloud.add("credentials", { id: "key", name: "demo/cinder-csi-north-0123abcd", project_id: "p1" });
  addStorage("volumes", "data");
  cloud.add("securityGroups", { id: "twin", name: "demo-nodes", description: "" });
  cloud.addServer("node", "theirs", "theirs-subnet", "10.9.0.5", ["twin"]);
  expect((await destroy()).output).toContain("0123abcd stays, since another cluster is called demo\n");
  expect(listRemaining()).toEqual(["twin", "node-port", "key", "data"]);
});

describe("with keepPersistentVolumes: false", () => {
  beforeEach(() => {
    cloud.addServer("next", "theirs", "theirs-subnet", "10.9.0.5");
    addStorage("volumes", "own");
  });
  const listKeptStorage = () => [...cloud.rows.volumes, ...cloud.rows.snapshots].map(({ id }) => id);

  test("destroying demo keeps the volumes and snapshots of demo2, demo-2 and dem", async () => {
    const neighbours = ["demo2", "demo-2", "dem"];
    for (const list of ["volumes", "snapshots"] as const) for (const one of neighbours) addStorage(list, one, {}, one);
    expect((await destroy()).output).not.toMatch(/stays/);
    expect(listKeptStorage()).toEqual([...neighbours, ...neighbours]);
  });

  test.each<[string, (seconds: number) => boolean]>([
    ["all the time", () => true],
    ["except when the destroy begins", (seconds) => seconds > 20],
    ["only at the first and the last check", (seconds) => seconds < 1 || seconds > 59],
  ])("a destroy keeps a volume and its snapshot if it is attached to a live server %s", async (_, when) => {
    addStorage("volumes", "moved");
    addStorage("snapshots", "night", { volume_id: "moved" });
    attach("moved", "next", when);
    const { output } = await destroy();
    expect(listKeptStorage()).toEqual(["moved", "night"]);
    expect(output).toContain(
      "snapshot night (1 GiB) stays, since its volume is attached to next\n" +
        "volume moved (1 GiB) stays, since it is attached to next\n",
    );
  });

  test("a destroy keeps a volume that is being attached, and the snapshot of an untagged volume in use", async () => {
    addStorage("volumes", "reserved", { status: "reserved" });
    addStorage("volumes", "static", { ...buildAttachment("next"), metadata: {} });
    addStorage("snapshots", "night", { volume_id: "static" });
    await destroy();
    expect(listKeptStorage()).toEqual(["reserved", "static", "night"]);
  });

  test("a destroy deletes a volume once Cinder has detached it from a deleted node", async () => {
    attach("own", "deleted", (seconds) => seconds < 30);
    await destroy();
    expect(listKeptStorage()).toEqual([]);
  });

  test("a destroy keeps a volume that is older than the cluster, and its snapshots", async () => {
    addStorage("volumes", "earlier", { created_at: `${BEFORE}.000000` });
    addStorage("snapshots", "night", { volume_id: "earlier" });
    expect((await destroy()).output).toContain(
      "volume earlier (1 GiB) stays, and is older than the cluster; if no other cluster needs it: openstack volume delete earlier\n",
    );
    expect(listKeptStorage()).toEqual(["earlier", "night"]);
  });

  test.each<[string, () => void]>([
    [
      "load balancer kube_service_demo_default_web",
      () => {
        addService("web", "theirs");
      },
    ],
    [
      "volume old (1 GiB)",
      () => {
        addStorage("volumes", "old", { ...buildAttachment("next"), created_at: BEFORE });
      },
    ],
    [
      "volume young (1 GiB)",
      () => {
        stub.answers.set("/compute/servers/next", { server: { created: CLUSTER_CREATED } });
        addStorage("volumes", "young", buildAttachment("next"));
      },
    ],
    [
      "floating IP 198.51.100.80",
      () => {
        addService("web", "theirs", BEFORE);
        stub.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
      },
    ],
  ])("a destroy deletes no volume if %s suggests another cluster with the same name", async (evidence, arrange) => {
    arrange();
    expect((await destroy()).output).toContain(
      `warning: no volume is deleted, since ${evidence} may belong to another cluster called demo\n`,
    );
    expect(listKeptStorage()).toContain("own");
  });

  test.each(["/lb/v2.0/lbaas/loadbalancers", "/compute/servers/next", "/volume/snapshots/detail"])(
    "a destroy fails and deletes no volume while %s fails",
    async (path) => {
      addStorage("volumes", "moved", buildAttachment("next"));
      stub.answers.set(path, 503);
      expect((await destroy()).failure).toMatch(/^volumes of cluster demo may be left, .* Run tofu destroy again$/);
      expect(listKeptStorage()).toEqual(["own", "moved"]);
    },
  );
});

test("the status lists only the cluster's own cloud resources, even if other clusters have similar names", async () => {
  cloud.addServer("node", "home", "home-subnet", "10.0.0.20", ["group"]);
  cloud.addServer("theirs", "home", "home-subnet", "10.0.0.99");
  for (const [id, member, cluster] of [
    ["own", "10.0.0.20", "demo"],
    ["beside", "10.0.0.99", "demo"],
    ["a", "10.0.0.20", "demo2"],
    ["b", "10.0.0.20", "demo-2"],
  ] as const) {
    addService(id, "home", AFTER, cluster);
    cloud.addMembers(id, "home-subnet", member);
    addStorage("volumes", `${id}-volume`, buildAttachment(id === "beside" ? "theirs" : "node"), cluster);
    addStorage("snapshots", `${id}-snapshot`, { volume_id: `${id}-volume` }, cluster);
  }
  addService("far", "theirs");
  addStorage("volumes", "earlier", { created_at: BEFORE });
  addStorage("volumes", "restored", { ...buildAttachment("node"), created_at: BEFORE });
  const made = await listKubernetesResources(OpenStack.login(resolveCredentials({}, stub.environment)), "demo");
  expect([made?.loadBalancers, made?.floatingIps, made?.volumes, made?.snapshots].flat().map((one) => one?.id)).toEqual(
    ["own", "own-ip", "own-volume", "restored", "own-snapshot"],
  );
});
