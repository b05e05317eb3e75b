import { Resource } from "@cdktf/provider-null/lib/resource";
import type { ClusterFile } from "../../../constructs/config/cluster";
import type { Deletion } from "../../../constructs/openstack/server";
import { NodePool, type NodePoolProps } from "../../../constructs/openstack/nodes/node-pool";
import { buildPool as worker } from "../../support/clusters";
import {
  findAll,
  resolveTestConfig,
  getBlockName,
  findOnly,
  resolve,
  type StackJson,
  synth,
} from "../../support/synth";

type Pool = NonNullable<ClusterFile["workers"]>[string];
const SERVER = "openstack_compute_instance_v2";
const PORT = "openstack_networking_port_v2";
const GROUP = "openstack_compute_servergroup_v2";

function synthPool(
  changes: Partial<Pool>,
  rest: Partial<ClusterFile> = {},
  serviceAddresses?: readonly string[],
): { json: StackJson; nodes: unknown } {
  const [pool] = resolveTestConfig({ workers: { general: worker(changes) }, ...rest }).workers;
  if (pool === undefined) throw new Error("no pool");
  let nodes: unknown;
  const json = synth((stack) => {
    const [rendered, subnet, outboundRoute] = ["rendered", "subnet", "way-out"].map(
      (id) => new Resource(stack, id),
    ) as [Resource, Resource, Resource];
    const made = new NodePool(stack, "pool", {
      cluster: "demo",
      ...pool,
      image: { imageId: "image" },
      network: { networkId: "net", subnets: [subnet], ready: [outboundRoute] },
      securityGroupIds: ["group"],
      serviceAddresses,
      configDrive: true,
      userData: (name) => ({ userData: `\${file("${name}")}`, dependsOn: [rendered] }),
    });
    nodes = resolve(stack, made.nodes);
  });
  return { json, nodes };
}

/** Props of a pool with one node, as in a composed stack. */
const singleNodeProps: NodePoolProps = {
  cluster: "demo",
  name: "general",
  machineType: "worker",
  nodes: [{ name: "demo-general-0", index: 0 }],
  flavor: "m1.large",
  image: { imageId: "image" },
  network: { networkId: "net", subnets: [], ready: [] },
  securityGroupIds: [],
  userData: () => ({ userData: "" }),
};

const synthServers = (changes: Partial<Pool>, rest?: Partial<ClusterFile>) =>
  Object.values(findAll(synthPool(changes, rest).json, SERVER));

test("each node gets a server and a port, both named after the node", () => {
  const { json } = synthPool({ count: 2 });
  for (const index of [0, 1]) {
    const port = getBlockName(json, PORT, `pool_${index}_`);
    expect(findOnly(json, PORT, `pool_${index}_`)).toMatchObject({
      name: `demo-general-${index}`,
      network_id: "net",
      security_group_ids: ["group"],
    });
    expect(findOnly(json, SERVER, `pool_${index}_`)).toMatchObject({
      name: `demo-general-${index}`,
      flavor_name: "m1.large",
      network: [{ port: `\${${PORT}.${port}.id}` }],
      config_drive: true,
      metadata: { cluster: "demo", pool: "general" },
    });
  }
});

// Nova may keep a deleted server for a while, and with it the port that the next one needs.
test("a node's server is force-deleted by default, and detaches its ports first with detachPorts", () => {
  const { forceDelete, detachPorts } = resolveTestConfig().openstack;
  const server = (deletion: Deletion) =>
    findOnly(
      synth((stack) => {
        new NodePool(stack, "pool", { ...singleNodeProps, ...deletion });
      }),
      SERVER,
    );
  expect(server({ forceDelete, detachPorts })).toMatchObject({ force_delete: true });
  expect(server({ forceDelete, detachPorts })).not.toHaveProperty("vendor_options");
  expect(server({ forceDelete: false })).not.toHaveProperty("force_delete");
  // An update in place would want the machine config of each node on the machine that applies.
  const kept = (deletion: Deletion) => (server(deletion)["lifecycle"] as { ignore_changes: string[] }).ignore_changes;
  expect(kept({})).toContain("force_delete");
  expect(kept({ forceDelete: true })).not.toContain("force_delete");
  expect(server({ detachPorts: true })["vendor_options"]).toEqual({ detach_ports_before_destroy: true });
});

test("a node's address comes from its port, not from its server", () => {
  const { json, nodes } = synthPool({ count: 1 });
  expect(nodes).toEqual([
    {
      name: "demo-general-0",
      pool: "general",
      index: 0,
      machineType: "worker",
      address: expect.stringContaining(`in ${PORT}.${getBlockName(json, PORT)}.all_fixed_ips`) as string,
      portId: `\${${PORT}.${getBlockName(json, PORT)}.id}`,
      serverId: `\${${SERVER}.${getBlockName(json, SERVER)}.id}`,
      macAddress: `\${${PORT}.${getBlockName(json, PORT)}.mac_address}`,
      furtherMacAddresses: {},
      attachments: [],
      volumeIds: {},
    },
  ]);
});

describe("changes to a port from outside the stack", () => {
  const port = (changes: Partial<Pool>) => findOnly(synthPool({ count: 1, ...changes }).json, PORT);
  const pairs = expect.arrayContaining(["allowed_address_pairs"]) as string[];

  test("a node's port ignores outside changes of its address pairs when addressPairs is not set", () => {
    expect(port({})).not.toHaveProperty("allowed_address_pairs");
    expect(port({})["lifecycle"]).toEqual({ ignore_changes: pairs });
  });

  test("addressPairs replaces the allowed address pairs of a node's port", () => {
    const { lifecycle, ...body } = port({ addressPairs: ["192.0.2.100/32", "10.244.0.0/16"] });
    expect(body["allowed_address_pairs"]).toEqual([{ ip_address: "192.0.2.100" }, { ip_address: "10.244.0.0/16" }]);
    expect(lifecycle).not.toEqual({ ignore_changes: pairs });
  });

  // A server whose port has an address that others may use does not start with OVN, so an address that leaves must leave the pairs.
  test("the addresses of Services become a port's address pairs, even when the list is empty", () => {
    const pairsWith = (addresses: readonly string[], changes: Partial<Pool> = {}) => {
      const { lifecycle, ...body } = findOnly(synthPool({ count: 1, ...changes }, {}, addresses).json, PORT);
      expect(lifecycle).not.toEqual({ ignore_changes: pairs });
      return body["allowed_address_pairs"];
    };
    expect(pairsWith(["10.0.0.5"])).toEqual([{ ip_address: "10.0.0.5" }]);
    expect(pairsWith(["10.0.0.5"], { addressPairs: ["192.0.2.100/32"] })).toEqual([
      { ip_address: "192.0.2.100" },
      { ip_address: "10.0.0.5" },
    ]);
    expect(pairsWith([])).toEqual([]);
  });

  // The port's own list is set as a whole when it changes.
  test("extra security groups, by name or ID, are associated without changing the port's own list", () => {
    const id = "3d6a0000-0000-4000-8000-000000000000";
    const { json } = synthPool({ count: 1, securityGroups: ["monitoring", id] });
    const data = "data.openstack_networking_secgroup_v2";
    expect(findOnly(json, data)).toEqual({ name: "monitoring" });
    expect(findOnly(json, PORT)["security_group_ids"]).toEqual(["group"]);
    expect(findOnly(json, "openstack_networking_port_secgroup_associate_v2")).toEqual({
      port_id: `\${${PORT}.${getBlockName(json, PORT)}.id}`,
      security_group_ids: [`\${${data}.${getBlockName(json, data)}.id}`, id],
    });
  });
});

describe("a fixed address", () => {
  const addresses = { "demo-general-1": "10.0.0.21" };
  const ports = findAll(synthPool({ count: 2, addresses }, { network: { name: "nodes", subnet: "lan" } }).json, PORT);
  const [other, port] = Object.values(ports);

  test("a fixed address is requested only by the port of its own node", () => {
    expect(port).toMatchObject({ name: "demo-general-1", fixed_ip: [{ ip_address: "10.0.0.21" }] });
    expect(other).not.toHaveProperty("fixed_ip");
  });

  // The provider would change the port in place, and cut the node off.
  test("a plan fails when a node's port has an address other than its fixed address", () => {
    expect(port?.["lifecycle"]).toEqual({
      ignore_changes: expect.arrayContaining(["fixed_ip"]) as string[],
      postcondition: [
        {
          condition: '${contains(self.all_fixed_ips, "10.0.0.21")}',
          error_message: expect.stringContaining("the file has 10.0.0.21") as string,
        },
      ],
    });
    expect(other?.["lifecycle"]).not.toHaveProperty("postcondition");
  });
});

describe("additional networks", () => {
  const ID = "3d6a0000-0000-4000-8000-000000000000";
  const NETWORK = "data.openstack_networking_network_v2";
  const made = (...networks: Pool["networks"] & object) => synthPool({ count: 1, securityGroups: [ID], networks });

  test("each additional network gives a node another port, after the cluster network's port", () => {
    const { json, nodes } = made({ name: "storage" }, { name: "backup", network: ID, subnet: "lan" });
    const [own, storage, backup] = ["pool_0_port", "networks_storage", "networks_backup"].map((of) =>
      getBlockName(json, PORT, of),
    );
    expect(findOnly(json, NETWORK)).toEqual({ name: "storage" });
    expect(findOnly(json, PORT, "networks_storage")).toMatchObject({
      name: "demo-general-0-storage",
      network_id: `\${${NETWORK}.${getBlockName(json, NETWORK)}.id}`,
      security_group_ids: ["group"],
    });
    expect(findOnly(json, PORT, "networks_backup")).toMatchObject({
      name: "demo-general-0-backup",
      network_id: ID,
      fixed_ip: [{ subnet_id: expect.stringContaining("data.openstack_networking_subnet_v2") as string }],
    });
    expect(findOnly(json, SERVER)["network"]).toEqual(
      [own, storage, backup].map((name) => ({ port: `\${${PORT}.${name}.id}` })),
    );
    expect(nodes).toMatchObject([{ furtherMacAddresses: { storage: `\${${PORT}.${storage}.mac_address}` } }]);
  });

  test("portSecurity decides whether an additional port has security groups and port security", () => {
    const port = (portSecurity: boolean | "of-network") => {
      const { json } = made({ name: "storage", portSecurity });
      const groups = Object.keys(findAll(json, "openstack_networking_port_secgroup_associate_v2")).length;
      const { security_group_ids, no_security_groups, port_security_enabled } = findOnly(
        json,
        PORT,
        "networks_storage",
      );
      return [security_group_ids, no_security_groups, port_security_enabled, groups];
    };
    expect(port(true)).toEqual([["group"], undefined, undefined, 2]);
    expect(port("of-network")).toEqual([undefined, true, undefined, 1]);
    expect(port(false)).toEqual([undefined, true, false, 1]);
  });

  test("vnicType direct gives an additional network an SR-IOV port", () => {
    const { json } = made({ name: "storage", vnicType: "direct" }, { name: "backup" });
    expect(findOnly(json, PORT, "networks_storage")["binding"]).toEqual({ vnic_type: "direct" });
    expect(findOnly(json, PORT, "networks_backup")).not.toHaveProperty("binding");
  });

  test("removing an additional network keeps the resource addresses of the other ports", () => {
    const [storage, backup] = [{ name: "storage" }, { name: "backup" }];
    const ports = (...networks: Pool["networks"] & object) => Object.keys(findAll(made(...networks).json, PORT));
    expect(ports(storage, backup)).toEqual(expect.arrayContaining(ports(backup)));
  });
});

test("a server uses the given user data expression and depends on the resource that renders it", () => {
  const [server] = synthServers({ count: 1 });
  expect(server?.["user_data"]).toMatch(/^\$\{try\(file\("demo-general-0"\), /);
  expect(server?.["depends_on"]).toContain("null_resource.rendered");
});

test("a node's port depends only on the subnet, and its server on the outbound route", () => {
  const { json } = synthPool({ count: 1 });
  expect(findOnly(json, PORT)["depends_on"]).toEqual(["null_resource.subnet"]);
  expect(findOnly(json, SERVER)["depends_on"]).toContain("null_resource.way-out");
});

describe("attributes that a running node ignores", () => {
  test.each([
    ["image", "image_id"],
    ["machine config", "user_data"],
    ["flavor", "flavor_name"],
    ["root volume", "block_device"],
    ["server group", "scheduler_hints"],
    ["zone", "availability_zone"],
    ["config drive", "config_drive"],
    ["network", "network"],
  ])("a node's server ignores changes of its %s", (_name, attribute) => {
    const [server] = synthServers({ count: 1 });
    expect(server?.["lifecycle"]).toMatchObject({ ignore_changes: expect.arrayContaining([attribute]) as string[] });
  });
});

test("an existing server can be updated without its user data; a new one fails a postcondition", () => {
  const { json } = synthPool({ count: 1 });
  const server = findOnly(json, SERVER);
  const port = `${PORT}.${getBlockName(json, PORT)}`;
  expect(server["user_data"]).toBe(
    `\${try(file("demo-general-0"), [for server in [${port}.device_id] : "no user data on this machine" if server != ""][0])}`,
  );
  expect(server["lifecycle"]).toMatchObject({
    postcondition: [{ error_message: expect.stringContaining("and with -replace=null_resource.rendered") as string }],
  });
});

test("a node's flavor can be an ID, and switching from its name to its ID causes no resize", () => {
  const flavor = "3d6a0000-0000-4000-8000-000000000000";
  const [server] = synthServers({ count: 1, flavor });
  expect(server).toMatchObject({ flavor_id: flavor });
  expect(server).not.toHaveProperty("flavor_name");
  expect(server?.["lifecycle"]).toMatchObject({
    ignore_changes: expect.arrayContaining(["flavor_name", "flavor_id"]) as string[],
  });
});

test("a port ignores changes of its network, and a server group those of its policy and name", () => {
  const { json } = synthPool({ count: 1 });
  expect(findOnly(json, PORT)["lifecycle"]).toMatchObject({
    ignore_changes: expect.arrayContaining(["network_id", "fixed_ip"]) as string[],
  });
  expect(findOnly(json, GROUP)["lifecycle"]).toEqual({ ignore_changes: ["policies", "name"] });
});

test.each([
  [true, { destroy: false }],
  [false, {}],
])("a removed data volume stays in Cinder only with keep: true (keep is %s)", (keep, lifecycle) => {
  const { json } = synthPool({ count: 1, volumes: [{ name: "data", sizeGiB: 1, keep }] });
  expect(findOnly(json, "openstack_blockstorage_volume_v3")["lifecycle"]).toEqual({
    ignore_changes: ["availability_zone", "volume_type"],
    ...lifecycle,
  });
});

describe("the root disk", () => {
  test("by default, a node boots from the image on the flavor's local disk", () => {
    const [server] = synthServers({ count: 1 });
    expect(server).toMatchObject({ image_id: "image" });
    expect(server).not.toHaveProperty("block_device");
  });

  test("with rootVolume, a node boots from a volume made from the image and has no image_id", () => {
    const [server] = synthServers({ count: 1, rootVolume: { sizeGiB: 50, type: "fast" } });
    expect(server).not.toHaveProperty("image_id");
    expect(server?.["block_device"]).toEqual([
      {
        source_type: "image",
        uuid: "image",
        destination_type: "volume",
        boot_index: 0,
        volume_size: 50,
        volume_type: "fast",
        delete_on_termination: true,
      },
    ]);
  });
});

describe("the volume of etcd", () => {
  const empty = { source_type: "blank", destination_type: "volume", boot_index: -1, delete_on_termination: true };
  const disks = (rootVolume?: { sizeGiB: number }) =>
    findOnly(
      synth((stack) => {
        const { controlPlane } = resolveTestConfig({ controlPlane: { flavor: "m1.large", count: 1 } });
        new NodePool(stack, "pool", {
          cluster: "demo",
          ...controlPlane,
          rootVolume,
          etcdVolume: { sizeGiB: 20, type: "fast" },
          image: { imageId: "image" },
          network: { networkId: "net", subnets: [], ready: [] },
          securityGroupIds: ["group"],
          configDrive: true,
          userData: () => ({ userData: "", dependsOn: [] }),
        });
      }),
      SERVER,
    );

  test("with an etcd volume, the flavor's local disk is listed as the boot device", () => {
    expect(disks()).toMatchObject({
      image_id: "image",
      block_device: [
        { source_type: "image", uuid: "image", destination_type: "local", boot_index: 0, delete_on_termination: true },
        { ...empty, volume_size: 20, volume_type: "fast" },
      ],
    });
  });

  test("an etcd volume is attached after the root volume", () => {
    const server = disks({ sizeGiB: 50 });
    expect(server).not.toHaveProperty("image_id");
    expect(server["block_device"]).toMatchObject([{ destination_type: "volume", volume_size: 50 }, empty]);
  });
});

test("a server's metadata has the pool's metadata plus the cluster and pool names", () => {
  const [server] = synthServers({ count: 1, metadata: { team: "storage" } });
  expect(server?.["metadata"]).toEqual({ team: "storage", cluster: "demo", pool: "general" });
});

describe("server groups", () => {
  const synthGroups = (count: number, size: number) =>
    synthPool({ count }, { openstack: { serverGroupSize: size } }).json;

  test.each([
    [1, 5, 1],
    [5, 5, 1],
    [6, 5, 2],
    [11, 5, 3],
    [3, 1, 3],
    [0, 5, 0],
  ])("%s nodes with at most %s per server group need %s groups", (count, size, groups) => {
    expect(Object.keys(findAll(synthGroups(count, size), GROUP))).toHaveLength(groups);
  });

  test("no server group has more members than serverGroupSize", () => {
    const json = synthGroups(11, 5);
    const members = Object.values(findAll(json, SERVER)).map((server) => JSON.stringify(server["scheduler_hints"]));
    const sizes = [...new Set(members)].map((group) => members.filter((member) => member === group).length);
    expect(sizes.sort()).toEqual([1, 5, 5]);
  });

  test("server groups are named after the pool and have its policy", () => {
    const { json } = synthPool({ count: 1, serverGroupPolicy: "soft-anti-affinity" });
    expect(findOnly(json, GROUP)).toMatchObject({ name: "demo-general-group-0", policies: ["soft-anti-affinity"] });
  });

  // Four workers on three hosts would end with "No valid host"; the loss of a control plane's host may not take two.
  test("the default policy is anti-affinity for control planes and soft-anti-affinity for workers", () => {
    const { controlPlane, workers } = resolveTestConfig({ workers: { general: worker() } });
    expect([controlPlane.serverGroupPolicy, ...workers.map((pool) => pool.serverGroupPolicy)]).toEqual([
      "anti-affinity",
      "soft-anti-affinity",
    ]);
  });

  test("an existing server group is not replaced when its policy or name changes", () => {
    expect(findOnly(synthPool({ count: 1 }).json, GROUP)["lifecycle"]).toEqual({
      ignore_changes: ["policies", "name"],
    });
  });

  test("no server group is created when serverGroupPolicy is none", () => {
    const { json } = synthPool({ count: 1, serverGroupPolicy: "none" });
    expect(findAll(json, GROUP)).toEqual({});
    expect(findOnly(json, SERVER)).not.toHaveProperty("scheduler_hints");
  });
});

test("nodes are spread round-robin over the pool's zones", () => {
  const zones = synthServers({ count: 3, zones: ["az1", "az2"] }).map((server) => server["availability_zone"]);
  expect(zones).toEqual(["az1", "az2", "az1"]);
});

test("a node's server has no availability zone when its pool has no zones", () => {
  expect(synthServers({ count: 1 })[0]).not.toHaveProperty("availability_zone");
});

describe("data volumes", () => {
  const volumes = [
    { name: "data", sizeGiB: 100, type: "large" },
    { name: "logs", sizeGiB: 10 },
  ];

  test("data volumes are created and attached for each node, in the node's zone", () => {
    const { json } = synthPool({ count: 2, volumes, zones: ["az2"] });
    const made = Object.values(findAll(json, "openstack_blockstorage_volume_v3"));
    expect(made.map(({ name }) => name)).toEqual([
      "demo-general-0-data",
      "demo-general-0-logs",
      "demo-general-1-data",
      "demo-general-1-logs",
    ]);
    expect(made[0]).toMatchObject({ size: 100, volume_type: "large", availability_zone: "az2" });
    expect(made[1]).not.toHaveProperty("volume_type");
    expect(Object.keys(findAll(json, "openstack_compute_volume_attach_v2"))).toHaveLength(4);
  });

  test("a data volume can be in a Cinder zone that differs from its node's zone", () => {
    const { json } = synthPool({ count: 1, zones: ["az2"], volumes: [{ name: "data", sizeGiB: 1, zone: "nova" }] });
    expect(findOnly(json, "openstack_blockstorage_volume_v3")).toMatchObject({ availability_zone: "nova" });
    expect(findOnly(json, SERVER)).toMatchObject({ availability_zone: "az2" });
  });

  test("each data volume is attached to its own node's server", () => {
    const { json } = synthPool({ count: 2, volumes });
    const server = getBlockName(json, SERVER, "pool_1_");
    const volume = getBlockName(json, "openstack_blockstorage_volume_v3", "pool_1_volumes_data");
    expect(findOnly(json, "openstack_compute_volume_attach_v2", "pool_1_volumes_data")).toEqual({
      instance_id: `\${${SERVER}.${server}.id}`,
      volume_id: `\${openstack_blockstorage_volume_v3.${volume}.id}`,
    });
  });

  test("removing a data volume keeps the resource addresses of the others", () => {
    const names = (list: typeof volumes) =>
      Object.keys(findAll(synthPool({ count: 1, volumes: list }).json, "openstack_blockstorage_volume_v3"));
    expect(names(volumes)).toEqual(expect.arrayContaining(names(volumes.slice(1))));
  });
});
