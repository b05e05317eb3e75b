import { parse } from "yaml";
import { loadBalancer as balancer } from "../../support/clusters";
import {
  listAddresses,
  findAll,
  buildFile,
  getStepInput,
  findOnly,
  type StackJson,
  synthCluster,
  getTriggers,
} from "../../support/synth";

type Changes = Parameters<typeof balancer>[0];

const synthStack = (changes: Changes) => synthCluster(buildFile({ loadBalancer: balancer(changes) }));
const SERVER = "openstack_compute_instance_v2";
const PORT = "openstack_networking_port_v2";

/** Servers of the load balancer, by name. */
const getServers = (json: StackJson) =>
  Object.fromEntries(
    Object.values(findAll(json, SERVER))
      .filter(({ name }) => String(name).startsWith("demo-lb"))
      .map((server) => [String(server["name"]), server]),
  );
const getPortName = (server: unknown) => /port_v2\.([\w-]+)\.id/.exec(JSON.stringify(server))?.[1] ?? "";

test("a single HAProxy server uses the endpoint's port and has no server group", () => {
  const json = synthStack({});
  expect(Object.keys(getServers(json))).toEqual(["demo-lb"]);
  expect(findOnly(json, PORT, "_api_port")).not.toHaveProperty("allowed_address_pairs");
  expect(getPortName(getServers(json)["demo-lb"])).toMatch(/^cluster_api_port_/);
  expect(findOnly(json, SERVER, "load-balancer")).not.toHaveProperty("scheduler_hints");
});

describe("several servers", () => {
  const json = synthStack({ count: 3, zones: ["az1", "az2"] });

  test("each of several HAProxy servers has its own port, with the shared address as its only pair", () => {
    const address = "${[for ip in openstack_networking_port_v2.cluster_api_port_BA1F49A3.all_fixed_ips";
    const ports = Object.values(getServers(json)).map(getPortName);
    expect(new Set(ports).size).toBe(3);
    for (const port of ports) {
      expect(port).toMatch(/^cluster_virtual-address_api-[abc]_port_/);
      expect(findAll(json, PORT)[port]?.["allowed_address_pairs"]).toEqual([
        { ip_address: expect.stringContaining(address) as string },
      ]);
    }
  });

  test("several HAProxy servers have anti-affinity and are spread round-robin over the zones", () => {
    const group = Object.entries(findAll(json, "openstack_compute_servergroup_v2")).find(
      ([, { name }]) => name === "demo-lb",
    );
    expect(group?.[1]["policies"]).toEqual(["anti-affinity"]);
    for (const server of Object.values(getServers(json))) {
      expect(server["scheduler_hints"]).toEqual([
        { group: `\${openstack_compute_servergroup_v2.${group?.[0] ?? ""}.id}` },
      ]);
    }
    expect(Object.values(getServers(json)).map((server) => server["availability_zone"])).toEqual(["az1", "az2", "az1"]);
  });

  test("several HAProxy servers install keepalived and run its join script at first boot", () => {
    const data = parse(String(getServers(json)["demo-lb-a"]?.["user_data"])) as Record<string, readonly unknown[]>;
    expect(data["packages"]).toContain("keepalived");
    expect(data["write_files"]).toContainEqual(expect.objectContaining({ path: "/etc/keepalived/join.sh" }));
    expect(data["runcmd"]?.at(-1)).toEqual([
      "systemd-run",
      "--unit=join-virtual-address",
      "bash",
      "/etc/keepalived/join.sh",
      expect.stringMatching(/^\$\{local\.[\w-]+\}$/),
    ]);
  });

  test("several HAProxy servers install nftables, and keepalived loads the failover rules if it can", () => {
    const data = parse(String(getServers(json)["demo-lb-a"]?.["user_data"])) as Record<string, readonly unknown[]>;
    expect(data["packages"]).toContain("nftables");
    expect(data["write_files"]).toContainEqual(expect.objectContaining({ path: "/etc/keepalived/failover.nft" }));
    expect(data["write_files"]).toContainEqual({
      path: "/etc/systemd/system/keepalived.service.d/failover.conf",
      content: expect.stringContaining("ExecStartPre=-/usr/sbin/nft --file /etc/keepalived/failover.nft\n") as string,
    });
  });

  test("several HAProxy servers are configured one at a time, and the bootstrap waits for the last", () => {
    const waitsFor = (name: string) => findAll(json, "null_resource")[name]?.["depends_on"];
    expect(waitsFor("apply_haproxy_config")).toBeUndefined();
    expect(waitsFor("apply_haproxy_config_2")).toEqual(["null_resource.apply_haproxy_config"]);
    expect(waitsFor("apply_haproxy_config_3")).toEqual(["null_resource.apply_haproxy_config_2"]);
    expect(waitsFor("talos_bootstrap")).toContain("null_resource.apply_haproxy_config_3");
  });

  test("going from one HAProxy server to several keeps the endpoint and changes no node", () => {
    const nodes = (stack: StackJson) =>
      listAddresses(stack).filter((address) => /_pools_|_api_port|_api_floating|_configs_/.test(address));
    const single = synthStack({});
    expect(nodes(json)).toEqual(nodes(single));
    const rollout = (stack: StackJson) => getTriggers(stack, findOnly(stack, "null_resource", "rollout"));
    expect(rollout(json)).toEqual(rollout(single));
  });

  test("several HAProxy servers are reached by SSH through the floating IP if there is one", () => {
    const entrance = (changes: Changes) => {
      const second = findOnly(synthStack({ count: 2, ...changes }), "null_resource", "apply_haproxy_config_2");
      return getStepInput(second, "configure-load-balancer").entrance;
    };
    expect(entrance({})).toBe("");
    expect(entrance({ floatingIpPool: "public" })).toMatch(/^\$\{openstack_networking_floatingip_v2\.cluster_api_/);
  });
});

describe("several servers with an address each", () => {
  const json = synthStack({ count: 2, virtualAddress: false, floatingIpPool: "public" });

  test("adding an HAProxy server with its own address changes only the first one's scheduler hints", () => {
    const single = synthStack({ floatingIpPool: "public" });
    expect(getServers(json)["demo-lb"]).toEqual({
      ...getServers(single)["demo-lb"],
      scheduler_hints: expect.anything() as unknown,
    });
    expect(listAddresses(json)).toEqual(expect.arrayContaining(listAddresses(single)));
  });

  test("without a virtual address, each HAProxy server's address is in DNS, the SANs and the node config", () => {
    expect(Object.keys(findAll(json, "openstack_networking_floatingip_v2"))).toHaveLength(2);
    const both = /api_floating-ip_\w+\.address\}.*api-b_floating-ip_\w+\.address\}/;
    expect(getStepInput(findOnly(json, "null_resource", "a_records"), "await-names").addresses.join(" ")).toMatch(both);
    const { sans, endpoint } = getTriggers(json, findOnly(json, "null_resource", "configs_control-plane_0"));
    expect(sans).toMatch(both);
    expect(endpoint).toMatch(/api_port_\w+\.all.* .*api-b_port_\w+\.all/);
  });

  test("HAProxy servers without a virtual address have no address pairs and no VRRP rule", () => {
    expect(Object.values(findAll(json, PORT)).filter((port) => "allowed_address_pairs" in port)).toEqual([]);
    expect(JSON.stringify(json)).not.toContain("vrrp");
  });
});
