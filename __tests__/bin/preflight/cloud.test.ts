import { synthesizeStack } from "../../../bin/lib/tofu/synthesized";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { DEFAULT_VERSIONS } from "../../../constructs/config/releases";
import { buildFile } from "../../support/synth";
import { matchAttention, useTestbed, matchPassed } from "./support";

const testbed = useTestbed();
const { check } = testbed;
const withControlPlane = (changes: object): Partial<ClusterFile> => ({
  controlPlane: { flavor: "m1.large", count: 3, ...changes },
});
const withWorkers = (pool: object): Partial<ClusterFile> => ({
  workers: { db: { count: 1, flavor: "m1.large", ...pool } },
});

test("preflight finds no problem on a suitable cloud, and summarizes each result", async () => {
  const { checks } = await testbed.ask();
  const others = ["tools", "disk"];
  expect(
    checks.filter(({ name }) => !others.includes(name)).map(({ name, status, text }) => [name, status, text]),
  ).toEqual([
    ["credentials", "well", "project prod, user ops, region north"],
    ["time", "well", expect.stringMatching(/^[01] s apart$/)],
    ["compute quota", "well", "there is room: servers 4, cores 13, MiB of memory 25600, server groups 1"],
    [
      "network quota",
      "well",
      expect.stringMatching(/^there is room: networks 1, subnets 1, routers 1, ports 6, security groups 3, /),
    ],
    ["flavors", "well", "m1.large, m1.small"],
    ["networks", "well", "public"],
    ["ports", "well", "security groups and tags"],
    ["floating IP", "well", "of public"],
    ["images", "well", "debian-12"],
    ["image upload", "well", "as raw"],
    ["key pair", "note", expect.stringMatching(/^not checked: whether this machine has the private key of demo/)],
    ["access", "note", "not checked: whether the cloud sees this machine in 10.0.0.0/8"],
    ["DNS", "well", "zone k8s.example.org"],
    ["earlier applies", "well", "all resources of the cluster in OpenStack are in its state"],
    ["resolver", "note", expect.stringMatching(/^not checked: whether this machine resolves k8s.example.org/)],
    ["state", "well", "s3://states: versioned, and locks"],
    ["Image Factory", "well", `${testbed.cloud.url}/factory has Talos ${DEFAULT_VERSIONS.talos}`],
  ]);
});

describe("credentials", () => {
  test("preflight reports a refused login without the password, and cloud checks become unknown", async () => {
    testbed.cloud.answers.set("/identity/v3/auth/tokens", 401);
    const preflight = await testbed.ask();
    expect(preflight.checks[0]).toEqual(matchAttention("401 stubbed error", "check OS_CLOUD"));
    expect(preflight.checks.find(({ name }) => name === "flavors")).toMatchObject({ status: "unknown" });
    expect(preflight.checks.find(({ name }) => name === "state")).toMatchObject({ status: "well" });
    expect(JSON.stringify(preflight)).not.toContain("secret");
  });

  test("preflight reports credentials for a project other than openstack.project", async () => {
    expect(await check("credentials", { openstack: { project: "other" } })).toEqual(
      matchAttention("they belong to project prod (p1), but openstack.project is other", "use credentials of other"),
    );
  });

  test("preflight reports a region that the cloud does not have", async () => {
    expect(await check("credentials", { openstack: { region: "south" } })).toEqual(
      matchAttention("the cloud has no region south", "one of north"),
    );
  });

  test("preflight reports a local clock that differs from the cloud's", async () => {
    testbed.cloud.clock = 300;
    expect(await check("time")).toEqual(matchAttention("seconds behind the cloud's", "NTP"));
  });

  test("preflight reports a token that would expire during an apply", async () => {
    process.env["OS_TOKEN"] = "short-lived";
    expect(await check("time")).toEqual(
      matchAttention("the token of the credentials expires in", "application credential"),
    );
  });
});

describe("quota", () => {
  test("preflight reports a core quota that is too small for the new servers", async () => {
    expect(await check("compute quota", withControlPlane({ count: 5 }))).toEqual(
      matchAttention("cores: 21 more needed, 16 of 20 free", "ask the cloud's operator for 25"),
    );
  });

  test("the quota check does not count servers that are already in the state", async () => {
    const server = { mode: "managed", type: "openstack_compute_instance_v2", instances: [{ attributes: {} }] };
    // The names in the state are those of the stack, which a test of the addresses pins.
    const stack = synthesizeStack(buildFile(testbed.file(withControlPlane({ count: 5 }))));
    const names = Object.keys(stack.resource?.["openstack_compute_instance_v2"] ?? {});
    const resources = names.slice(1).map((name) => ({ ...server, name }));
    testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
    expect(await check("compute quota", withControlPlane({ count: 5 }))).toMatchObject({
      text: expect.stringMatching(/^there is room: servers 1, /) as unknown,
    });
  });

  test("preflight reports a server group that is larger than the cloud allows", async () => {
    testbed.cloud.answers.set("/compute/limits", { limits: { absolute: { maxServerGroupMembers: 2 } } });
    expect(await check("compute quota")).toEqual(
      matchAttention("a server group would have 3 members, but the cloud allows 2", "openstack.serverGroupSize to 2"),
    );
  });

  test("preflight reports a volume quota that is too small for the root volumes", async () => {
    expect(await check("volume quota", withControlPlane({ rootVolume: { sizeGiB: 20 } }))).toEqual(
      matchAttention("GiB of volumes: 60 more needed, 50 of 100 free"),
    );
  });

  test("preflight reports a volume that exceeds Cinder's size limit per volume", async () => {
    const free = { limit: -1, in_use: 0, reserved: 0 };
    const quota_set = { volumes: free, gigabytes: free, per_volume_gigabytes: { ...free, limit: 100 } };
    testbed.cloud.answers.set("/volume/os-quota-sets/p1", { quota_set });
    expect(await check("volume quota", withControlPlane({ rootVolume: { sizeGiB: 100 } }))).toMatchObject({
      status: "well",
    });
    expect(await check("volume quota", withControlPlane({ rootVolume: { sizeGiB: 200 } }))).toEqual(
      matchAttention("a volume would have 200 GiB, but the cloud allows 100", "to 100 at most"),
    );
  });

  test("preflight reports a server with more metadata keys than Nova allows", async () => {
    testbed.cloud.answers.set("/compute/limits", { limits: { absolute: { maxServerMeta: 3 } } });
    expect(await check("compute quota", withWorkers({ metadata: { team: "a", cost: "b" } }))).toEqual(
      matchAttention("a server would have 4 keys of metadata, but the cloud allows 3"),
    );
  });

  test("preflight reports a security group quota that is too small", async () => {
    const quota = { security_group: { limit: 10, used: 9, reserved: 0 } };
    testbed.cloud.answers.set("/network/v2.0/quotas/p1/details", { quota });
    expect(await check("network quota")).toEqual(matchAttention("security groups: 3 more needed, 1 of 10 free"));
  });

  test("the quota check counts resources itself if Neutron does not report usage", async () => {
    testbed.cloud.answers.set("/network/v2.0/quotas/p1/details", 404);
    testbed.cloud.answers.set("/network/v2.0/quotas/p1", { quota: { security_group: 4 } });
    for (const list of ["security-groups", "security-group-rules", "floatingips"]) {
      testbed.cloud.answers.set(`/network/v2.0/${list}`, { security_groups: [{ id: "a" }, { id: "b" }] });
    }
    expect(await check("network quota")).toEqual(matchAttention("security groups: 3 more needed, 2 of 4 free"));
  });

  describe("of Octavia", () => {
    const loadBalancer = { kind: "octavia" as const };

    test("the Octavia quota check counts existing load balancers and individual pool members", async () => {
      expect(await check("load balancer quota", { loadBalancer })).toEqual(
        matchPassed("there is room: load balancers 1, listeners 2, pools 2, members of pools 6, health monitors 2"),
      );
      const quota = { load_balancer: 1, member: 7 };
      testbed.cloud.answers.set("/lb/v2.0/lbaas/quotas/p1", { quota });
      expect(await check("load balancer quota", { loadBalancer })).toMatchObject({
        troubles: [
          { text: "load balancers: 1 more needed, 0 of 1 free" },
          { text: "members of pools: 6 more needed, 5 of 7 free" },
        ],
      });
    });

    test("preflight does not query Octavia's quota for another kind of load balancer", async () => {
      expect(await check("load balancer quota")).toBeUndefined();
      expect(testbed.cloud.requests.filter((request) => request.includes("/lb/"))).toEqual([]);
    });
  });

  test("a failing OpenStack service does not hide the results of other preflight checks", async () => {
    testbed.cloud.answers.set("/compute/limits", 500);
    const { status, checks } = await testbed.ask(withControlPlane({ flavor: "m1.huge" }));
    expect(status).toBe("attention");
    expect(checks.find(({ name }) => name === "compute quota")).toMatchObject({
      status: "unknown",
      text: "GET compute/limits: 500 stubbed error",
    });
    expect(checks.find(({ name }) => name === "flavors")).toMatchObject({ status: "attention" });
  });
});

describe("flavors, zones and volume types", () => {
  test("preflight reports a missing flavor, and suggests one that fits", async () => {
    expect(await check("flavors", withControlPlane({ flavor: "m1.huge" }))).toEqual(
      matchAttention(
        "controlPlane: the cloud has no flavor m1.huge",
        "set controlPlane.flavor to one that fits: m1.large",
      ),
    );
  });

  test("preflight accepts a flavor given by its UUID", async () => {
    const flavor = "3d6a0000-0000-4000-8000-000000000000";
    expect(await check("flavors", withControlPlane({ flavor }))).toMatchObject({ status: "well" });
  });

  test("a flavor without a disk needs a root volume", async () => {
    expect(await check("flavors", withControlPlane({ flavor: "m1.diskless" }))).toEqual(
      matchAttention("controlPlane: flavor m1.diskless has no disk", "add controlPlane.rootVolume"),
    );
    const rootVolume = { sizeGiB: 10 };
    expect(await check("flavors", withControlPlane({ flavor: "m1.diskless", rootVolume }))).toMatchObject({
      status: "well",
    });
  });

  test("preflight reports a flavor with too little memory for Talos", async () => {
    expect(await check("flavors", withControlPlane({ flavor: "m1.small" }))).toEqual(
      matchAttention("flavor m1.small has 1024 MiB of memory, and Talos needs 2048"),
    );
  });

  test("preflight reports compute zones that are missing or unavailable", async () => {
    const { troubles: problems } =
      (await check("compute zones", withControlPlane({ zones: ["az1", "az2", "az3"] }))) ?? {};
    expect(problems?.map(({ text }) => text)).toEqual([
      "the cloud has no available compute zone az2",
      "the cloud has no available compute zone az3",
    ]);
  });

  test("preflight reports a volume in a zone that Nova has but Cinder lacks", async () => {
    const volumes = [{ name: "data", sizeGiB: 10, zone: "az1" }];
    expect(await check("volume zones", withWorkers({ volumes }))).toEqual(
      matchAttention("the cloud has no available volume zone az1", "one of nova"),
    );
  });

  test("preflight reports a missing volume type", async () => {
    const volumes = [{ name: "data", sizeGiB: 10, type: "slow" }];
    expect(await check("volume types", withWorkers({ volumes }))).toEqual(
      matchAttention("the cloud has no volume type slow", "one of fast"),
    );
  });
});

describe("networks", () => {
  const nodes = { id: "n2", name: "nodes", project_id: "p1" };
  const external = { id: "n1", name: "public", "router:external": true };
  const stubResources = (...networks: readonly object[]) => {
    testbed.cloud.answers.set("/network/v2.0/networks", { networks });
  };
  const EXISTING: Partial<ClusterFile> = { network: { name: "nodes" } };

  test("a network that is not external cannot be the router's gateway", async () => {
    const network = { create: { externalNetwork: "nodes" } };
    expect(await check("networks", { network })).toEqual(
      matchAttention("the project cannot see any external network nodes", "use one of public"),
    );
  });

  test("preflight reports two networks with the same name", async () => {
    stubResources(nodes, { ...nodes, id: "n3" });
    expect(await check("networks", EXISTING)).toEqual(
      matchAttention("2 networks have the name nodes: n2, n3", "only one that allows ports: n2"),
    );
  });

  test("preflight reports a network without an IPv4 subnet", async () => {
    testbed.cloud.answers.set("/network/v2.0/subnets", { subnets: [{ id: "s", network_id: "n2", ip_version: 6 }] });
    expect(await check("networks", EXISTING)).toEqual(matchAttention("network nodes has no IPv4 subnet"));
  });

  test("preflight accepts a network whose subnets are visible only to its owner", async () => {
    stubResources({ id: "n9", name: "provider", project_id: "admin", subnets: ["s9"] });
    testbed.cloud.answers.set("/network/v2.0/subnets", { subnets: [] });
    expect(await check("networks", { network: { name: "provider", cidr: "203.0.113.0/24" } })).toEqual(
      matchPassed("provider"),
    );
    stubResources({ id: "n9", name: "provider", project_id: "admin", subnets: [] });
    expect(await check("networks", { network: { name: "provider", cidr: "203.0.113.0/24" } })).toEqual(
      matchAttention("network provider has no IPv4 subnet"),
    );
  });

  test("preflight reports a network with port security disabled", async () => {
    stubResources(external, { ...nodes, port_security_enabled: false });
    expect(await check("ports", EXISTING)).toEqual(
      matchAttention("port security is off in network nodes", "openstack network set --enable-port-security n2"),
    );
  });

  test("an extra network without port security passes only with portSecurity: of-network", async () => {
    stubResources(external, nodes, { id: "n3", name: "sriov", project_id: "p2", port_security_enabled: false });
    const withExtraNetwork = (portSecurity?: false | "of-network") =>
      withWorkers({ networks: [{ name: "sriov", portSecurity }] });
    expect(await check("ports", { ...EXISTING, ...withExtraNetwork("of-network") })).toMatchObject({ status: "well" });
    expect(await check("ports", { ...EXISTING, ...withExtraNetwork() })).toEqual(
      matchAttention("port security is off in network sriov", "openstack network set --enable-port-security n3"),
    );
    expect(await check("ports", { ...EXISTING, ...withExtraNetwork(false) })).toEqual(
      matchAttention(
        "network sriov belongs to another project, and Neutron lets only its owner turn port security off",
      ),
    );
  });

  test("preflight reports a fixed node address that another port uses", async () => {
    const pool = withWorkers({ count: 2, addresses: { "demo-db-0": "10.20.0.21", "demo-db-1": "10.20.0.22" } });
    const file = { network: { name: "nodes", subnet: "lan" }, ...pool };
    testbed.cloud.answers.set("/network/v2.0/ports", { ports: [] });
    expect(await check("addresses", file)).toEqual(matchPassed("10.20.0.21, 10.20.0.22"));
    const ports = [{ id: "p", name: "printer", fixed_ips: [{ ip_address: "10.20.0.22" }] }];
    testbed.cloud.answers.set("/network/v2.0/ports", { ports });
    expect(await check("addresses", file)).toEqual(
      matchAttention("10.20.0.22 in network nodes is used by port printer"),
    );
    expect(await check("addresses", EXISTING)).toBeUndefined();
  });

  test("preflight reports fixed node addresses in another project's network", async () => {
    stubResources(external, { ...nodes, project_id: "p2" });
    const pool = withWorkers({ addresses: { "demo-db-0": "10.20.0.21" } });
    expect(await check("ports", { network: { name: "nodes", subnet: "lan" }, ...pool })).toEqual(
      matchAttention("Neutron lets only its owner choose the addresses of ports", "remove addresses"),
    );
  });

  test("preflight reports a Neutron that does not support tags", async () => {
    testbed.cloud.answers.set("/network/v2.0/extensions", { extensions: [] });
    expect(await check("ports")).toEqual(matchAttention("Neutron does not support tags"));
  });

  test("preflight reports a floating IP pool that no router connects to the nodes' network", async () => {
    const loadBalancer = { flavor: "m1.small", image: "debian-12", keyPair: "demo", floatingIpPool: "public" };
    expect(await check("floating IP", { ...EXISTING, loadBalancer })).toEqual(matchPassed("of public"));
    testbed.cloud.answers.set("/network/v2.0/routers", { routers: [{ id: "r1", external_gateway_info: null }] });
    expect(await check("floating IP", { ...EXISTING, loadBalancer })).toEqual(
      matchAttention("no router leads from network nodes to public", "openstack router add subnet"),
    );
  });
});

describe("an existing floating IP", () => {
  const loadBalancer = { flavor: "m1.small", image: "debian-12", keyPair: "demo", floatingIp: "198.51.100.20" };
  const stubResources = (port: string | null, network = "n1") => {
    const given = { floating_ip_address: "198.51.100.20", floating_network_id: network, port_id: port };
    testbed.cloud.answers.set("/network/v2.0/floatingips", { floatingips: [given] });
  };

  test("preflight accepts a free floating IP from the router's external network", async () => {
    stubResources(null);
    expect(await check("floating IP", { loadBalancer })).toEqual(matchPassed("198.51.100.20"));
  });

  test("preflight reports a loadBalancer.floatingIp that does not exist", async () => {
    testbed.cloud.answers.set("/network/v2.0/floatingips", { floatingips: [] });
    expect(await check("floating IP", { loadBalancer })).toEqual(matchAttention("no floating IP 198.51.100.20"));
  });

  test("preflight reports a floating IP that is attached to another port", async () => {
    stubResources("p9");
    expect(await check("floating IP", { loadBalancer })).toEqual(
      matchAttention("198.51.100.20 belongs to port p9", "openstack floating ip unset --port 198.51.100.20"),
    );
  });

  test("preflight reports a floating IP from a network that the cluster's router does not reach", async () => {
    stubResources(null, "n8");
    const networks = ["public", "other"].map((name, i) => ({
      id: i === 0 ? "n1" : "n8",
      name,
      "router:external": true,
    }));
    testbed.cloud.answers.set("/network/v2.0/networks", { networks });
    expect(await check("floating IP", { loadBalancer })).toEqual(
      matchAttention("it comes from other, but the router of the nodes leads to public", "to an address of public"),
    );
  });
});

describe("Octavia", () => {
  const withOctavia = (keys: object = {}) => ({ loadBalancer: { kind: "octavia" as const, ...keys } });
  const ID = "5f1c2d3e-0000-4000-8000-0123456789ab";

  test("preflight reports an Octavia provider that the cloud does not have", async () => {
    expect(await check("Octavia", withOctavia())).toEqual(matchPassed("provider amphora"));
    expect(await check("Octavia", withOctavia({ provider: "ovn" }))).toEqual(
      matchAttention("the cloud has no provider ovn", "set loadBalancer.provider to amphora"),
    );
  });

  test("preflight reports a disabled Octavia flavor and a missing Octavia zone", async () => {
    const off = { id: ID, name: "large", enabled: false };
    testbed.cloud.answers.set("/lb/v2.0/lbaas/flavors", { flavors: [off, { id: "f1", name: "small" }] });
    testbed.cloud.answers.set("/lb/v2.0/lbaas/availabilityzones", { availability_zones: [{ name: "az1" }] });
    expect(await check("Octavia", withOctavia({ flavor: ID, zone: "az9" }))).toMatchObject({
      troubles: [
        {
          text: `the cloud has no load balancer flavor ${ID}`,
          remedy: expect.stringContaining("f1 (small)") as unknown,
        },
        {
          text: "the cloud has no load balancer zone az9",
          remedy: expect.stringContaining("one of az1") as unknown,
        },
      ],
    });
  });
});

describe("images and the key pair", () => {
  test("preflight reports a missing image, and two images with the same name", async () => {
    testbed.cloud.answers.set("/image/v2/images", { images: [] });
    expect(await check("images")).toEqual(matchAttention("image debian-12 does not exist"));
    const images = ["a", "b"].map((id) => ({ id, name: "debian-12", status: "active" }));
    testbed.cloud.answers.set("/image/v2/images", { images });
    expect(await check("images")).toEqual(matchAttention("2 images have the name debian-12: a, b", "use the ID"));
  });

  test("preflight reports an image that needs more disk or memory than the flavor has", async () => {
    const images = [{ id: "a", name: "debian-12", status: "active", min_disk: 20, min_ram: 2048 }];
    testbed.cloud.answers.set("/image/v2/images", { images });
    const { troubles: problems } = (await check("images")) ?? {};
    expect(problems?.map(({ text }) => text)).toEqual([
      "loadBalancer: image debian-12 needs a disk of 20 GiB, but it has 10",
      "loadBalancer: image debian-12 needs 2048 MiB of memory, but flavor m1.small has 1024",
    ]);
  });

  test("preflight reports an exhausted image quota", async () => {
    const usage = { image_count_total: { limit: 10, usage: 10 }, image_size_total: { limit: 1000, usage: 10 } };
    testbed.cloud.answers.set("/image/v2/info/usage", { usage });
    expect(await check("image upload")).toEqual(matchAttention("images: 1 more needed, 0 of 10 free"));
  });

  test("preflight reports an image format that Glance does not accept", async () => {
    testbed.cloud.answers.set("/image/v2/schemas/image", { properties: { disk_format: { enum: [null, "qcow2"] } } });
    expect(await check("image upload")).toEqual(
      matchAttention("Glance does not accept images of format raw, only qcow2"),
    );
  });

  test("preflight reports a missing key pair", async () => {
    testbed.cloud.answers.set("/compute/os-keypairs/demo", 404);
    expect(await check("key pair")).toEqual(matchAttention("no key pair demo", "openstack keypair create"));
  });
});

describe("Designate", () => {
  test("preflight reports a missing Designate zone", async () => {
    expect(await check("DNS", { dns: { kind: "designate", zone: "example.org" } })).toEqual(
      matchAttention("the project has no zone example.org", "set dns.zone to one of k8s.example.org"),
    );
  });

  test("preflight reports a TTL below Designate's minimum, and proposes that minimum", async () => {
    // Designate's answer, but for the numbers.
    const limits = { max_zones: 10, max_zone_recordsets: 500, max_zone_records: 500, max_recordset_records: 20 };
    testbed.cloud.answers.set("/dns/v2/limits", { ...limits, min_ttl: null, max_recordset_name_length: 255 });
    expect(await check("DNS")).toMatchObject({ status: "well" });
    testbed.cloud.answers.set("/dns/v2/limits", { ...limits, min_ttl: 300, max_recordset_name_length: 255 });
    const found = await check("DNS");
    expect(found).toEqual(
      matchAttention("have a TTL of 60 seconds, but Designate requires at least 300", "set dns.ttl to 300"),
    );
    expect(found?.troubles[0]?.changes).toEqual([{ path: ["dns", "ttl"], value: 300 }]);
  });

  test("preflight reports an existing DNS record with the cluster's name", async () => {
    const recordsets = [{ name: "demo.k8s.example.org.", type: "CNAME", records: ["www.example.org."] }];
    testbed.cloud.answers.set("/dns/v2/zones/z1/recordsets", { recordsets });
    expect(await check("DNS")).toEqual(
      matchAttention("demo.k8s.example.org is taken: CNAME www.example.org.", "choose another name"),
    );
  });

  test("preflight reports a DNS name that belongs in a more specific zone than dns.zone", async () => {
    const zones = ["example.org.", "k8s.example.org."].map((name) => ({ id: name, name, status: "ACTIVE" }));
    testbed.cloud.answers.set("/dns/v2/zones", { zones });
    expect(await check("DNS", { dns: { kind: "designate", zone: "example.org" } })).toEqual(
      matchAttention("demo.k8s.example.org belongs to zone k8s.example.org", "set dns.zone to k8s.example.org"),
    );
  });
});

describe("resources of earlier applies", () => {
  const port = { id: "p7", name: "demo-lb", project_id: "p1", tags: ["cluster=demo"] };

  test("the check for resources of earlier applies passes if OpenStack has none", async () => {
    expect(await check("earlier applies")).toEqual(
      matchPassed("all resources of the cluster in OpenStack are in its state"),
    );
  });

  test("preflight reports a port of the cluster that is not in the state, and suggests adopt", async () => {
    testbed.cloud.answers.set("/network/v2.0/ports", { ports: [port] });
    expect(await check("earlier applies")).toEqual(
      matchAttention(
        "OpenStack has resources of cluster demo that are not in its state: port demo-lb (p7)",
        "npm run adopt",
      ),
    );
  });

  test.each([
    ["that Nova created", "", "but not its port: demo-control-plane-0 (s1)", "second cluster"],
    ["of that node", "demo-control-plane-0", "not in its state: server demo-control-plane-0 (s1)", "npm run adopt"],
  ])("preflight reports an untracked server with a node's name, on a port %s", async (_name, name, text, remedy) => {
    const server = { id: "s1", name: "demo-control-plane-0", metadata: { cluster: "demo" } };
    const addresses = { nodes: [{ addr: "10.0.0.7" }] };
    testbed.cloud.answers.set("/compute/servers/detail", { servers: [{ ...server, addresses }] });
    testbed.cloud.answers.set("/network/v2.0/ports", { ports: [{ id: "p8", name, device_id: "s1" }] });
    expect(await check("earlier applies")).toEqual(matchAttention(text, remedy));
  });

  test.each([
    ["queued", "attention"],
    ["active", "well"],
  ])("preflight rates a second copy of the cluster's image, with the status %s, as %s", async (status, rating) => {
    const image = { id: "i7", name: "demo-talos", status, owner: "p1", checksum: "sum", tags: ["cluster=demo"] };
    testbed.cloud.answers.set("/image/v2/images", { images: [image] });
    const instances = [{ attributes: { id: "i8", checksum: "sum" } }];
    const resources = [{ mode: "managed", type: "openstack_images_image_v2", name: "n", instances }];
    testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
    expect(await check("earlier applies")).toMatchObject({ status: rating });
    expect(JSON.stringify(await check("earlier applies"))).toContain("demo-talos (i7)");
  });

  test("preflight does not report a port that is in the state as a leftover", async () => {
    testbed.cloud.answers.set("/network/v2.0/ports", { ports: [port] });
    const resources = [{ mode: "managed", type: "t", name: "n", instances: [{ attributes: { id: "p7" } }] }];
    testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
    expect(await check("earlier applies")).toMatchObject({ status: "well" });
  });
});
