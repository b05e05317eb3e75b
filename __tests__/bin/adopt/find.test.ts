import { find } from "../../../bin/lib/adopt/find";
import { addToState } from "../../../bin/lib/adopt/new-state";
import type { Cloud, Row } from "../../../bin/lib/openstack/resources/cloud";
import type { JsonObject, Stack, State } from "../../../bin/lib/tofu/stack";

/** Tags of every resource type that supports them. */
const tags = ["cluster=demo", "team-a"];
/** Fields that the cluster's resources have in every list. */
const ours = { project_id: "ours", tags: ["team-a", "cluster=demo"] };

/** The address of a port, as constructs write it. */
const ADDRESS =
  '${[for ip in openstack_networking_port_v2.port.all_fixed_ips : ip if length(regexall(":", ip)) == 0][0]}';

const STACK: Stack = {
  data: { openstack_dns_zone_v2: { zone: { name: "example.org." } } },
  resource: {
    null_resource: { later: {} },
    openstack_images_image_v2: { image: { name: "demo-talos", local_file_path: "../talos.raw", tags, lifecycle: {} } },
    openstack_networking_network_v2: { net: { name: "demo", tags } },
    openstack_networking_subnet_v2: {
      subnet: { name: "demo", network_id: "${openstack_networking_network_v2.net.id}", tags },
    },
    openstack_networking_router_v2: { router: { name: "demo", tags } },
    openstack_networking_router_interface_v2: {
      interface: {
        router_id: "${openstack_networking_router_v2.router.id}",
        subnet_id: "${openstack_networking_subnet_v2.subnet.id}",
      },
    },
    openstack_networking_secgroup_v2: { nodes: { name: "demo-nodes", delete_default_rules: true, tags } },
    openstack_networking_secgroup_rule_v2: {
      kubelet: {
        security_group_id: "${openstack_networking_secgroup_v2.nodes.id}",
        direction: "ingress",
        ethertype: "IPv4",
        protocol: "tcp",
        port_range_min: 10250,
        port_range_max: 10250,
        remote_group_id: "${openstack_networking_secgroup_v2.nodes.id}",
      },
      egress: {
        security_group_id: "${openstack_networking_secgroup_v2.nodes.id}",
        direction: "egress",
        ethertype: "IPv6",
        remote_ip_prefix: "::/0",
      },
    },
    openstack_networking_port_v2: {
      port: {
        name: "demo-node-0",
        tags,
        network_id: "${openstack_networking_network_v2.net.id}",
        security_group_ids: ["${openstack_networking_secgroup_v2.nodes.id}"],
        depends_on: ["openstack_networking_subnet_v2.subnet"],
      },
    },
    openstack_networking_floatingip_v2: {
      ip: { port_id: "${openstack_networking_port_v2.port.id}", description: "demo-lb", tags },
    },
    openstack_lb_loadbalancer_v2: {
      balancer: { name: "demo-lb", vip_address: ADDRESS, tags },
    },
    openstack_lb_listener_v2: {
      listener: { loadbalancer_id: "${openstack_lb_loadbalancer_v2.balancer.id}", protocol_port: 6443, tags },
    },
    openstack_lb_pool_v2: { pool: { listener_id: "${openstack_lb_listener_v2.listener.id}" } },
    openstack_lb_monitor_v2: { monitor: { name: "demo-lb-api", pool_id: "${openstack_lb_pool_v2.pool.id}" } },
    openstack_lb_members_v2: { members: { pool_id: "${openstack_lb_pool_v2.pool.id}" } },
    openstack_dns_recordset_v2: {
      record: {
        name: "demo.example.org.",
        type: "A",
        zone_id: "${data.openstack_dns_zone_v2.zone.id}",
        records: ["${openstack_networking_floatingip_v2.ip.address}"],
      },
    },
    openstack_compute_servergroup_v2: { group: { name: "demo-group-0" } },
    openstack_compute_instance_v2: {
      server: {
        name: "demo-node-0",
        network: [{ port: "${openstack_networking_port_v2.port.id}" }],
        user_data: '${file("nodes/demo-node-0.yaml")}',
      },
    },
    openstack_blockstorage_volume_v3: { volume: { name: "demo-node-0-data" } },
    openstack_compute_volume_attach_v2: {
      attachment: {
        instance_id: "${openstack_compute_instance_v2.server.id}",
        volume_id: "${openstack_blockstorage_volume_v3.volume.id}",
      },
    },
  },
};

const buildRule = (id: string, row: JsonObject): Row => ({
  id,
  security_group_id: "nodes",
  remote_group_id: null,
  remote_ip_prefix: null,
  port_range_min: null,
  port_range_max: null,
  protocol: null,
  ...row,
});

const PORT = {
  ...ours,
  id: "port",
  name: "demo-node-0",
  network_id: "net",
  fixed_ips: [{ subnet_id: "subnet", ip_address: "10.0.0.7" }],
  device_owner: "compute:nova",
};
const SERVER = { id: "server", name: "demo-node-0", status: "ACTIVE", addresses: { demo: [{ addr: "10.0.0.7" }] } };
const IMAGE = { id: "image", name: "demo-talos", status: "active", owner: "ours", tags: ours.tags };
const GROUP = { id: "group", name: "demo-group-0", members: ["server"] };

const VOLUME = {
  id: "volume",
  name: "demo-node-0-data",
  status: "in-use",
  attachments: [{ server_id: "server", volume_id: "volume" }],
};

const IMAGES = "image/v2/images?name=demo-talos";
const NETWORKS = "network/v2.0/networks";
const SUBNETS = "network/v2.0/subnets";
const ROUTERS = "network/v2.0/routers";
const INTERFACES = "network/v2.0/ports?device_id=router";
const GROUPS = "network/v2.0/security-groups";
const PORTS = "network/v2.0/ports?project_id=ours";
const FLOATING_IPS = "network/v2.0/floatingips?project_id=ours";
const RECORDS = "dns/v2/zones/zone/recordsets";
const SERVERS = "compute/servers/detail";
const SERVER_GROUPS = "compute/os-server-groups";
const VOLUMES = "volumev3/volumes/detail";
const buildOctaviaPath = (list: string) => `load-balancer/v2.0/lbaas/${list}?project_id=ours`;

/** A cloud with every resource of the stack, plus resources of other owners. */
const LISTS: Readonly<Record<string, readonly Row[]>> = {
  [IMAGES]: [IMAGE, { id: "foreign-image", name: "demo-talos", status: "active", owner: "theirs" }],
  [NETWORKS]: [
    { ...ours, id: "net", name: "demo", subnets: ["subnet"] },
    { id: "foreign-net", name: "demo", project_id: "theirs", subnets: [] },
  ],
  [SUBNETS]: [
    { ...ours, id: "subnet", name: "demo", network_id: "net" },
    { id: "other-subnet", name: "demo", network_id: "other-net", project_id: "ours" },
  ],
  [ROUTERS]: [{ ...ours, id: "router", name: "demo" }],
  [INTERFACES]: [
    {
      id: "interface",
      name: "",
      device_owner: "network:router_interface",
      fixed_ips: [{ subnet_id: "subnet", ip_address: "10.0.0.1" }],
    },
    { id: "gateway", name: "", device_owner: "network:router_gateway", fixed_ips: [] },
  ],
  [GROUPS]: [{ ...ours, id: "nodes", name: "demo-nodes" }],
  "network/v2.0/security-group-rules?security_group_id=nodes": [
    buildRule("kubelet", {
      direction: "ingress",
      ethertype: "IPv4",
      protocol: "tcp",
      port_range_min: 10250,
      port_range_max: 10250,
      remote_group_id: "nodes",
    }),
    buildRule("egress", { direction: "egress", ethertype: "IPv6" }),
    buildRule("other", { direction: "egress", ethertype: "IPv4" }),
  ],
  [PORTS]: [PORT, { ...PORT, id: "port-elsewhere", network_id: "other-net" }],
  [FLOATING_IPS]: [
    { ...ours, id: "ip", floating_ip_address: "198.51.100.7", port_id: "port", description: "" },
    { ...ours, id: "free-ip", floating_ip_address: "198.51.100.8", port_id: null, description: "demo-lb" },
  ],
  [buildOctaviaPath("loadbalancers")]: [
    { ...ours, id: "balancer", name: "demo-lb", vip_address: "10.0.0.7", provisioning_status: "ACTIVE" },
    { id: "foreign-balancer", name: "demo-lb", project_id: "theirs", vip_address: "10.0.0.7" },
  ],
  [buildOctaviaPath("listeners")]: [
    { ...ours, id: "listener", protocol_port: 6443, default_pool_id: "pool", loadbalancers: [{ id: "balancer" }] },
    { id: "other-listener", protocol_port: 50000, default_pool_id: "other-pool", loadbalancers: [{ id: "balancer" }] },
    { id: "elsewhere", protocol_port: 6443, default_pool_id: "third-pool", loadbalancers: [{ id: "other-balancer" }] },
  ],
  [buildOctaviaPath("pools")]: [
    { id: "pool", provisioning_status: "ACTIVE" },
    { id: "other-pool", provisioning_status: "ACTIVE" },
  ],
  [buildOctaviaPath("healthmonitors")]: [
    { id: "monitor", name: "demo-lb-api", pools: [{ id: "pool" }] },
    { id: "other-monitor", name: "demo-lb-api", pools: [{ id: "other-pool" }] },
  ],
  "dns/v2/zones": [{ id: "zone", name: "example.org." }],
  [RECORDS]: [
    { id: "aaaa", name: "demo.example.org.", type: "AAAA" },
    { id: "record", name: "demo.example.org.", type: "A", records: ["198.51.100.7"] },
  ],
  [SERVERS]: [SERVER, { ...SERVER, id: "server-elsewhere", addresses: { other: [{ addr: "10.9.0.7" }] } }],
  [SERVER_GROUPS]: [GROUP],
  [VOLUMES]: [VOLUME],
};

const IDS = {
  "openstack_images_image_v2.image": "image",
  "openstack_networking_network_v2.net": "net",
  "openstack_networking_subnet_v2.subnet": "subnet",
  "openstack_networking_router_v2.router": "router",
  "openstack_networking_router_interface_v2.interface": "interface",
  "openstack_networking_secgroup_v2.nodes": "nodes",
  "openstack_networking_secgroup_rule_v2.kubelet": "kubelet",
  "openstack_networking_secgroup_rule_v2.egress": "egress",
  "openstack_networking_port_v2.port": "port",
  "openstack_networking_floatingip_v2.ip": "ip",
  "openstack_lb_loadbalancer_v2.balancer": "balancer",
  "openstack_lb_listener_v2.listener": "listener",
  "openstack_lb_pool_v2.pool": "pool",
  "openstack_lb_monitor_v2.monitor": "monitor",
  "openstack_lb_members_v2.members": "pool",
  "openstack_dns_recordset_v2.record": "zone/record",
  "openstack_compute_instance_v2.server": "server",
  "openstack_compute_servergroup_v2.group": "group",
  "openstack_blockstorage_volume_v3.volume": "volume",
  "openstack_compute_volume_attach_v2.attachment": "server/volume",
};

/** A cloud that serves the lists above, and fails on any other. */
const stubCloud =
  (changes: Readonly<Record<string, readonly Row[]>> = {}) =>
  (): Promise<Cloud> =>
    Promise.resolve({
      project: "ours",
      list: (service: string, path: string) => {
        const rows = { ...LISTS, ...changes }[`${service}${path}`];
        return rows === undefined ? Promise.reject(new Error(`nobody asks for ${path}`)) : Promise.resolve(rows);
      },
    });

test("adopt finds a hidden image, although Glance lists it only on request", async () => {
  const stack = { resource: { openstack_images_image_v2: { image: { name: "demo-talos", hidden: true, tags } } } };
  const { adopted } = await find(stack, undefined, stubCloud({ [IMAGES]: [], [`${IMAGES}&os_hidden=true`]: [IMAGE] }));
  expect(adopted.map(({ id }) => id)).toEqual(["image"]);
});

test("adopt looks up an existing subnet by name within its network, as the provider does", async () => {
  const network_id = "${data.openstack_networking_network_v2.given.id}";
  const subnet_id = "${data.openstack_networking_subnet_v2.given.id}";
  const stack = {
    data: {
      openstack_networking_network_v2: { given: { name: "Nodes" } },
      openstack_networking_subnet_v2: { given: { name: "v4", network_id } },
    },
    resource: {
      openstack_networking_port_v2: { port: { name: PORT.name, tags, fixed_ip: [{ subnet_id }], network_id } },
    },
  };
  const lists = {
    "network/v2.0/networks?name=Nodes": [{ id: "net", name: "nodes" }],
    "network/v2.0/subnets?name=v4&network_id=net": [{ id: "v4", name: "v4", network_id: "net" }],
  };
  const { adopted } = await find(stack, undefined, stubCloud(lists));
  expect(adopted.map(({ attributes }) => attributes)).toMatchObject([{ id: "port", fixed_ip: [{ subnet_id: "v4" }] }]);
});

/** A state with every resource except these. */
async function buildStateWithout(...addresses: readonly (keyof typeof IDS)[]): Promise<State> {
  const { adopted: all } = await find(STACK, undefined, stubCloud());
  const kept = all.filter(({ desired }) => !addresses.some((address) => address === desired.address));
  return addToState(undefined, kept, STACK, "registry.opentofu.org/x/openstack");
}

const getAdoptedIds = (found: Awaited<ReturnType<typeof find>>) =>
  Object.fromEntries(found.adopted.map(({ desired, id }) => [desired.address, id]));

test("adopt finds every resource of a lost state by its name and its parent", async () => {
  const found = await find(STACK, undefined, stubCloud());
  expect(getAdoptedIds(found)).toEqual(IDS);
  expect(found).toMatchObject({ ambiguous: [], unfinished: [], failed: [], absent: [] });
});

test("the search for lost resources does not query the cloud if the state is complete", async () => {
  const failIfCalled = () => Promise.reject(new Error("asked"));
  expect((await find(STACK, await buildStateWithout(), failIfCalled)).adopted).toEqual([]);
});

test.each(Object.entries(IDS))(
  "adopt finds %s if it is the only resource missing from the state",
  async (address, id) => {
    const found = await find(STACK, await buildStateWithout(address as keyof typeof IDS), stubCloud());
    expect(getAdoptedIds(found)).toEqual({ [address]: id });
  },
);

test("a resource that is already in the state is not adopted under a second address", async () => {
  const other = { openstack_networking_network_v2: { second: { name: "demo" } } };
  const stack = { ...STACK, resource: { ...STACK.resource, ...other } };
  const { adopted, absent } = await find(stack, await buildStateWithout(), stubCloud());
  expect(adopted).toEqual([]);
  expect(absent.map(({ address }) => address)).toEqual(["openstack_networking_network_v2.second"]);
});

test("adopt leaves every resource to the next apply if the cloud is empty", async () => {
  const empty = Object.fromEntries(Object.keys(LISTS).map((list) => [list, []]));
  const found = await find(STACK, undefined, stubCloud(empty));
  expect(found.absent).toHaveLength(Object.keys(IDS).length);
  expect(found.adopted).toEqual([]);
});

test("adopt identifies a floating IP without a port by its description", async () => {
  const ips = (LISTS[FLOATING_IPS] ?? []).filter(({ port_id: port }) => port === null);
  const found = await find(
    STACK,
    await buildStateWithout("openstack_networking_floatingip_v2.ip"),
    stubCloud({ [FLOATING_IPS]: ips }),
  );
  expect(getAdoptedIds(found)).toEqual({ "openstack_networking_floatingip_v2.ip": "free-ip" });
});

test("adopt identifies the association of an existing floating IP by its address and port", async () => {
  const own = { floating_ip: "198.51.100.7", port_id: "${openstack_networking_port_v2.port.id}" };
  const stack = { ...STACK, resource: { ...STACK.resource, openstack_networking_floatingip_associate_v2: { own } } };
  expect(getAdoptedIds(await find(stack, await buildStateWithout(), stubCloud()))).toEqual({
    "openstack_networking_floatingip_associate_v2.own": "ip",
  });
});

describe("two resources with the same name", () => {
  test("adopt picks the server group with known members if two have the same name", async () => {
    const lists = { [SERVER_GROUPS]: [{ ...GROUP, id: "empty", members: [] }, GROUP] };
    const found = await find(
      STACK,
      await buildStateWithout("openstack_compute_servergroup_v2.group"),
      stubCloud(lists),
    );
    expect(getAdoptedIds(found)).toEqual({ "openstack_compute_servergroup_v2.group": "group" });
  });

  test("adopt picks the security group that the state refers to if two have the same name", async () => {
    const lists = { [GROUPS]: ["copy", "nodes"].map((id) => ({ ...ours, id, name: "demo-nodes" })) };
    const found = await find(
      STACK,
      await buildStateWithout("openstack_networking_secgroup_v2.nodes"),
      stubCloud(lists),
    );
    expect(getAdoptedIds(found)).toEqual({ "openstack_networking_secgroup_v2.nodes": "nodes" });
  });

  test("adopt picks the port in use if two have the same name, and reports the other", async () => {
    const unused = { ...PORT, id: "unused", device_owner: "", fixed_ips: [] };
    const found = await find(STACK, undefined, stubCloud({ [PORTS]: [unused, PORT] }));
    expect(getAdoptedIds(found)).toEqual(IDS);
    expect(found.superfluous.map(({ id }) => id)).toEqual(["unused"]);
  });

  test("adopt picks neither of two images with the same name if nothing distinguishes them", async () => {
    const lists = { [IMAGES]: ["a", "b"].map((id) => ({ ...IMAGE, id })) };
    const { adopted, ambiguous } = await find(
      STACK,
      await buildStateWithout("openstack_images_image_v2.image"),
      stubCloud(lists),
    );
    expect(adopted).toEqual([]);
    expect(ambiguous.map((things) => things.map(({ id }) => id))).toEqual([["a", "b"]]);
  });
});

describe("a resource that matches only by name", () => {
  const network = { id: "net", name: "demo", project_id: "ours", subnets: [] };

  test("a network with another owner's tags is not adopted, nor is its subnet", async () => {
    const found = await find(STACK, undefined, stubCloud({ [NETWORKS]: [{ ...network, tags: ["team=payments"] }] }));
    expect(found.theirs.map(({ id }) => id)).toEqual(["net"]);
    expect(getAdoptedIds(found)).not.toHaveProperty(["openstack_networking_network_v2.net"]);
    expect(found.absent.map(({ type }) => type)).toEqual(
      expect.arrayContaining(["openstack_networking_network_v2", "openstack_networking_subnet_v2"]),
    );
  });

  test("a network with another cluster's tag counts as another owner's", async () => {
    const found = await find(STACK, undefined, stubCloud({ [NETWORKS]: [{ ...network, tags: ["cluster=demo2"] }] }));
    expect(found.theirs.map(({ id }) => id)).toEqual(["net"]);
  });

  test.each([
    ["a network without tags", NETWORKS, { ...network, tags: [] }, "net"],
    ["a router in a cloud without tags", ROUTERS, { id: "router", name: "demo", project_id: "ours" }, "router"],
    ["a group without members", SERVER_GROUPS, { ...GROUP, members: [] }, "group"],
    [
      "a record with another address",
      RECORDS,
      { id: "record", name: "demo.example.org.", type: "A", records: ["203.0.113.9"] },
      "record",
    ],
    [
      "a volume that is attached to nothing of the cluster",
      VOLUMES,
      { id: "volume", name: "demo-node-0-data", status: "available", attachments: [] },
      "volume",
    ],
  ] as const)(
    "a resource that matches only by name is adopted only if its ID is given: %s",
    async (_, list, row, id) => {
      const cloud = stubCloud({ [list]: [row], [INTERFACES]: [] });
      const found = await find(STACK, undefined, cloud);
      expect(found.unproven.map(({ cloudId }) => cloudId)).toContain(id);
      expect(found.adopted.map(({ cloudId }) => cloudId)).not.toContain(id);
      const after = await find(STACK, undefined, cloud, new Set([id]));
      expect(after.unproven).toEqual([]);
      expect(after.adopted.map(({ cloudId }) => cloudId)).toContain(id);
    },
  );

  test("an untagged subnet is adopted if its network is in the state", async () => {
    const untagged = { [SUBNETS]: [{ id: "subnet", name: "demo", network_id: "net", project_id: "ours", tags: [] }] };
    const found = await find(
      STACK,
      await buildStateWithout("openstack_networking_subnet_v2.subnet"),
      stubCloud(untagged),
    );
    expect(getAdoptedIds(found)).toEqual({ "openstack_networking_subnet_v2.subnet": "subnet" });
  });

  test("an unattached volume with the name of the cluster's attached one is reported as superfluous", async () => {
    const both = { [VOLUMES]: [{ id: "copy", name: "demo-node-0-data", status: "available" }, VOLUME] };
    const found = await find(STACK, undefined, stubCloud(both));
    expect([getAdoptedIds(found), found.unproven]).toEqual([IDS, []]);
    expect(found.superfluous.map(({ id }) => id)).toEqual(["copy"]);
  });
});

// Those that version 3.4.0 of the provider reads.
test.each(["ACTIVE", "BUILD", "MIGRATING", "PAUSED", "SHELVED", "SHELVED_OFFLOADED", "SHUTOFF"])(
  "a server in %s is adopted",
  async (status) => {
    const state = await buildStateWithout("openstack_compute_instance_v2.server");
    const found = await find(STACK, state, stubCloud({ [SERVERS]: [{ ...SERVER, status }] }));
    expect(found.adopted.map(({ id }) => id)).toEqual(["server"]);
  },
);

describe("incomplete resources are not adopted", () => {
  test.each([
    ["a server in ERROR", "failed", "openstack_compute_instance_v2.server", { status: "ERROR", addresses: {} }],
    ["a server in BUILD", "unfinished", "openstack_compute_instance_v2.server", { status: "BUILD", addresses: {} }],
  ] as const)("%s is not adopted, and is reported as %s", async (_, progress, address, changes) => {
    const lists = { [SERVERS]: [{ ...SERVER, ...changes }] };
    const found = await find(STACK, await buildStateWithout(address), stubCloud(lists));
    expect(found.adopted).toEqual([]);
    expect(found[progress].map(({ id }) => id)).toEqual(["server"]);
  });

  test.each([
    ["queued", "failed"],
    ["saving", "failed"],
  ] as const)("adopt reports an image whose upload is %s as %s", async (status, progress) => {
    const row = { id: "image", name: "demo-talos", status, owner: "ours" };
    const found = await find(
      STACK,
      await buildStateWithout("openstack_images_image_v2.image"),
      stubCloud({ [IMAGES]: [row] }),
    );
    expect(found[progress].map(({ id }) => id)).toEqual(["image"]);
  });

  test.each([
    ["creating", "unfinished"],
    ["error", "failed"],
  ] as const)("adopt reports a volume with the status %s as %s", async (status, progress) => {
    const row = { id: "volume", name: "demo-node-0-data", status };
    const state = await buildStateWithout("openstack_blockstorage_volume_v3.volume");
    const found = await find(STACK, state, stubCloud({ [VOLUMES]: [row] }));
    expect(found[progress].map(({ id }) => id)).toEqual(["volume"]);
  });
});

describe("the new state", () => {
  let before: State;
  let after: State;
  beforeAll(async () => {
    before = await buildStateWithout("openstack_compute_instance_v2.server");
    const { adopted } = await find(STACK, before, stubCloud());
    after = addToState(before, adopted, STACK, "registry.opentofu.org/x/openstack");
  });
  const server = () => after.resources.find(({ type }) => type === "openstack_compute_instance_v2");

  test("the state after adopt has the next serial, the same lineage and all earlier resources", () => {
    expect(after).toMatchObject({ version: 4, serial: before.serial + 1, lineage: before.lineage });
    expect(after.resources).toEqual([...before.resources, server()]);
  });

  test("an adopted resource gets its ID, its dependencies and the known attributes from the stack", () => {
    expect(server()).toEqual({
      mode: "managed",
      type: "openstack_compute_instance_v2",
      name: "server",
      provider: 'provider["registry.opentofu.org/x/openstack"]',
      instances: [
        {
          schema_version: 0,
          attributes: { id: "server", name: "demo-node-0", network: [{ port: "port" }] },
          dependencies: ["openstack_networking_port_v2.port"],
        },
      ],
    });
  });

  test("adopted resources keep attributes that an import would lose, and omit meta-arguments", () => {
    const attributes = (type: string) =>
      before.resources.find((resource) => resource.type === type)?.instances[0]?.attributes;
    expect(attributes("openstack_images_image_v2")).toEqual({
      id: "image",
      name: "demo-talos",
      local_file_path: "../talos.raw",
      tags,
    });
    expect(attributes("openstack_networking_secgroup_v2")).toMatchObject({ delete_default_rules: true });
    expect(attributes("openstack_networking_port_v2")).toMatchObject({ security_group_ids: ["nodes"] });
  });
});
