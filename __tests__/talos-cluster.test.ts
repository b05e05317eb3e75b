import { readdirSync } from "node:fs";
import { join } from "node:path";
import { TerraformStack, Testing } from "cdktf";
import { Construct } from "constructs";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { OpenstackProvider } from "@cdktf/provider-openstack/provider";
import { DEFAULT_VERSIONS } from "../constructs/config/releases";
import { parseConfig } from "../constructs/load";
import { HaproxyServer } from "../constructs/openstack/load-balancer/haproxy-server";
import { CreatedNetwork } from "../constructs/openstack/network/created";
import { TalosCluster } from "../constructs/talos-cluster";
import { readSchema, SCHEMAS_DIRECTORY } from "../tools/bindings/schema";
import { good } from "./config/good";
import { buildPool } from "./support/clusters";
import { findSchemaProblems } from "./support/provider-schema";
import {
  buildFile,
  createApp,
  findAll,
  findOnly,
  getBlockName,
  getStepInput,
  listAddresses,
  loadConfigAt,
  readLocal,
  resolve,
  resolveTestConfig,
  type StackJson,
  synth,
  synthCluster,
  synthJson,
} from "./support/synth";

const schemas = readdirSync(SCHEMAS_DIRECTORY).map((file) => readSchema(join(SCHEMAS_DIRECTORY, file)));

test("TalosCluster creates no provider, backend, variable or output", () => {
  const json = synth((stack) => {
    new TalosCluster(stack, "cluster", { config: loadConfigAt("cluster.yaml") });
  });
  expect(Object.keys(json).sort()).toEqual([
    "check",
    "data",
    "import",
    "locals",
    "moved",
    "removed",
    "resource",
    "terraform",
  ]);
  expect(json).toHaveProperty("terraform", { required_version: ">= 1.12.0" });
});

test("the bootstrap step gets the address of the cluster's marker resource", () => {
  const json = synthCluster(buildFile());
  expect(getStepInput(findOnly(json, "null_resource", "talos_bootstrap"), "bootstrap").clusterMarker).toBe(
    `terraform_data.${getBlockName(json, "terraform_data", "whole")}`,
  );
});

test("the bootstrap looks for the control planes in the stored state, and only the wait for the nodes follows the checkpoint", () => {
  const json = synthCluster(buildFile());
  const [bootstrap, ready] = ["talos_bootstrap", "nodes_ready"].map((name) => findOnly(json, "null_resource", name));
  const { servers = [] } = getStepInput(bootstrap ?? {}, "bootstrap");
  expect(servers).toHaveLength(buildFile().config.controlPlane.nodes.length);
  for (const [index, { id, portId }] of servers.entries()) {
    expect(id).toMatch(new RegExp(`openstack_compute_instance_v2\\.\\S*control-plane_${index}_\\w+\\.id`));
    expect(portId).toMatch(new RegExp(`openstack_networking_port_v2\\.\\S*control-plane_${index}_port_\\w+\\.id`));
  }
  const checkpoint = findOnly(json, "null_resource", "checkpoint");
  const address = `null_resource.${getBlockName(json, "null_resource", "checkpoint")}`;
  expect(bootstrap?.["depends_on"]).toEqual(expect.arrayContaining(checkpoint["depends_on"] as string[]));
  expect(bootstrap?.["depends_on"]).not.toContain(address);
  expect(ready?.["depends_on"]).toContain(address);
});

test.each([
  ["haproxy", []],
  ["octavia", ["lb_listener", "lb_loadbalancer", "lb_members", "lb_monitor", "lb_pool"]],
])("with %s, the bootstrap looks for what OpenStack would not create twice in the stored state", (kind, own) => {
  const json = synthCluster(
    buildFile({
      network: { create: { externalNetwork: "public" } },
      dns: { kind: "designate" },
      ...(kind === "octavia" && { loadBalancer: { kind } }),
    }),
  );
  const { resources = [] } = getStepInput(findOnly(json, "null_resource", "talos_bootstrap"), "bootstrap");
  const common = ["dns_recordset", "networking_floatingip", "networking_router_interface", "networking_secgroup_rule"];
  const types = [...common, ...own].map((type) => `openstack_${type}_v2`).sort();
  const expected = listAddresses(json).filter((address) => types.includes(address.split(".")[0] ?? ""));
  expect([...resources].sort()).toEqual(expected.sort());
  expect([...new Set(resources.map((address) => address.split(".")[0]))].sort()).toEqual(types);
  // Only a resource that ends later makes OpenTofu store the state.
  expect(findOnly(json, "null_resource", "checkpoint")["depends_on"]).toEqual(
    expect.arrayContaining(expected.filter((address) => /^openstack_(dns|lb_members)/.test(address))),
  );
});

describe("two clusters in one stack", () => {
  let stack: TerraformStack;
  let json: StackJson;
  beforeAll(() => {
    stack = new TerraformStack(createApp(), "both");
    new OpenstackProvider(stack, "openstack");
    new NullProvider(stack, "null");
    new TalosCluster(stack, "blue", { config: resolveTestConfig({ name: "blue", workers: { general: buildPool() } }) });
    new TalosCluster(new Construct(stack, "region"), "green", {
      config: resolveTestConfig({ name: "green", workers: { general: buildPool() } }),
    });
    json = synthJson(stack, true);
  });

  test("two clusters in one stack have separate resource addresses, derived from their construct paths", () => {
    const own = listAddresses(json);
    const [blue, green] = ["blue_", "region_green_"].map((path) =>
      own.filter((address) => address.includes(`.${path}`)),
    );
    expect(blue).toHaveLength(own.length / 2);
    expect(green).toHaveLength(own.length / 2);
  });

  test("two clusters in one stack have twice the resources of one cluster", () => {
    const alone = synth((other) => {
      new TalosCluster(other, "blue", {
        config: resolveTestConfig({ name: "blue", workers: { general: buildPool() } }),
      });
    });
    const counts = (of: StackJson, times: number) =>
      Object.entries(of.resource ?? {}).map(([type, bodies]) => [type, times * Object.keys(bodies).length]);
    expect(counts(json, 1)).toEqual(counts(alone, 2));
  });

  test("two clusters in one stack share no OpenStack name and no output file", () => {
    expect(new Set(listNames(json)).size).toBe(listNames(json).length);
    const access = Object.entries(findAll(json, "terraform_data")).filter(([name]) => name.includes("_access_"));
    expect(access).toHaveLength(2);
    const configs = Object.entries(findAll(json, "null_resource")).filter(([name]) => name.includes("_configs_"));
    const outputs = [
      ...configs.map(([, body]) => getStepInput(body, "render-machine-config").output),
      ...access.map(([, body]) => getStepInput(body, "restore-access").kubeconfig),
    ];
    expect(outputs).toHaveLength(12);
    expect(new Set(outputs).size).toBe(outputs.length);
  });

  test("two clusters in one stack cause a warning if they share the directory of secrets.yaml", () => {
    const warnings = (...directories: readonly string[]) => {
      const other = new TerraformStack(createApp(), "keys");
      return directories.map((talosconfigDir, i) => {
        const { node } = new TalosCluster(other, `c${i}`, {
          config: resolveTestConfig({ name: `c${i}` }),
          talosconfigDir,
        });
        return node.metadata.filter(({ data }) => String(data).includes("same directory of secrets.yaml")).length;
      });
    };
    expect(warnings("keys/a", "keys/b")).toEqual([0, 0]);
    expect(warnings("keys/a", "keys/a")).toEqual([0, 1]);
  });

  test("a stack with two clusters fits the schema of every provider version", () => {
    expect(schemas.flatMap((schema) => findSchemaProblems(json, schema))).toEqual([]);
  });

  test("a stack with two clusters synthesizes to identical JSON twice", () => {
    expect(Testing.synth(stack, true)).toBe(Testing.synth(stack, true));
  });
});

describe("a cluster in a network passed as a construct", () => {
  const withoutNetwork = (cidr?: string) =>
    parseConfig({ ...good, network: cidr === undefined ? undefined : { cidr } });
  const shared = (stack: TerraformStack): CreatedNetwork =>
    new CreatedNetwork(stack, "shared", { name: "shared", cidr: "10.9.0.0/24", externalNetwork: "public" });

  test("a cluster that is passed a network creates none, and its servers wait for that network's router", () => {
    const json = synth((stack) => {
      new TalosCluster(stack, "cluster", { config: withoutNetwork(), network: shared(stack) });
    });
    expect(Object.keys(findAll(json, "openstack_networking_network_v2"))).toHaveLength(1);
    const server = findOnly(json, "openstack_compute_instance_v2", "control-plane_0");
    expect(server["depends_on"]).toContainEqual(
      expect.stringMatching(/^openstack_networking_router_interface_v2\.shared_/),
    );
  });

  test("a cluster that is passed a network still checks network.cidr for overlap with the pod CIDR", () => {
    expect(() => withoutNetwork("10.244.1.0/24")).toThrow(/network\.cidr: must not overlap kubernetes\.podCidr/);
  });

  test("TalosCluster fails with no network and with two networks", () => {
    const stack = new TerraformStack(createApp(), "test");
    expect(() => new TalosCluster(stack, "none", { config: withoutNetwork() })).toThrow(/demo has no network/);
    expect(() => new TalosCluster(stack, "two", { config: resolveTestConfig(), network: shared(stack) })).toThrow(
      /demo has two networks/,
    );
  });
});

describe("the public interface of TalosCluster", () => {
  let stack: TerraformStack;
  let cluster: TalosCluster;
  let json: StackJson;
  beforeAll(() => {
    stack = new TerraformStack(createApp(), "test");
    cluster = new TalosCluster(stack, "cluster", {
      config: resolveTestConfig({ workers: { general: buildPool() } }),
      extraSecurityGroupIds: { controlplane: ["backup"], worker: ["storage"] },
    });
    json = synthJson(stack);
  });

  test("extraSecurityGroupIds adds groups to the ports of the matching role only", () => {
    const groups = (port: string) =>
      findOnly(json, "openstack_networking_port_v2", port)["security_group_ids"] as string[];
    expect(groups("control-plane_0")).toContain("backup");
    expect(groups("general_0")).toContain("storage");
    expect(groups("general_0")).not.toContain("backup");
  });

  // The provider sets the port's list as a whole when it changes, without the groups that were added.
  test("extraSecurityGroupIds are also in the port's association, so a change restores them", () => {
    const added = findOnly(json, "openstack_networking_port_secgroup_associate_v2", "general_0");
    expect(added["security_group_ids"]).toEqual(["storage"]);
  });

  test("a rule for workers only creates a workers group that is associated with their ports", () => {
    const rules = [{ to: "workers", protocol: 4 }] as const;
    const ruled = synthCluster(
      buildFile({ access: { ...good.access, rules }, workers: { general: buildPool({ count: 1 }) } }),
    );
    const group = getBlockName(ruled, "openstack_networking_secgroup_v2", "workers");
    const port = getBlockName(ruled, "openstack_networking_port_v2", "general_0");
    expect(findOnly(ruled, "openstack_networking_port_secgroup_associate_v2")).toMatchObject({
      port_id: `\${openstack_networking_port_v2.${port}.id}`,
      security_group_ids: [`\${openstack_networking_secgroup_v2.${group}.id}`],
    });
  });

  test("TalosCluster exposes its pools, their nodes and the nodes' port IDs", () => {
    expect(cluster.pools.map(({ name, nodes }) => [name, nodes.length])).toEqual([
      ["control-plane", 3],
      ["general", 2],
    ]);
    const port = getBlockName(json, "openstack_networking_port_v2", "general_1");
    expect(resolve(stack, cluster.pools[1]?.nodes[1]?.portId)).toBe(`\${openstack_networking_port_v2.${port}.id}`);
  });

  test("kubeconfigPath is the path that the apply writes the kubeconfig to", () => {
    const { kubeconfig } = getStepInput(findOnly(json, "terraform_data", "access"), "restore-access");
    expect(kubeconfig).toBe(resolve(stack, cluster.kubeconfigPath));
  });

  test("the certificate SANs include every name in dns.names, even those outside the zone", () => {
    const named = synth((other) => {
      new TalosCluster(other, "cluster", {
        config: resolveTestConfig({ dns: { kind: "designate", names: ["api.k8s.example.org", "api.example.net"] } }),
      });
    });
    const { sans } = getStepInput(findOnly(named, "null_resource", "configs_control-plane_0"), "render-machine-config");
    expect(getStepInput(findOnly(named, "null_resource", "rollout"), "roll-out", named).roles.controlplane?.sans).toBe(
      sans,
    );
    expect(readLocal(named, sans).slice(-3)).toEqual([
      "demo.k8s.example.org",
      "api.k8s.example.org",
      "api.example.net",
    ]);
  });

  test("TalosCluster tags a node's port with the cluster's name", () => {
    expect(findOnly(json, "openstack_networking_port_v2", "general_0")["tags"]).toEqual(["cluster=demo"]);
  });
});

/** Names in OpenStack, by type. */
const listNames = (json: StackJson): string[] =>
  Object.entries(json.resource ?? {}).flatMap(([type, bodies]) =>
    Object.values(bodies).flatMap(({ name }) => (typeof name === "string" ? [`${type} ${name}`] : [])),
  );

describe("HaproxyServer used alone in another stack", () => {
  const json = () =>
    synth((stack) => {
      new HaproxyServer(stack, "front", {
        name: "front",
        flavor: "m1.small",
        image: "debian-12",
        keyPair: "ops",
        sshUser: "debian",
        endpoint: { addresses: ["192.0.2.10"], nodeAddress: "10.0.0.10", portId: "8f0c", ready: [] },
        backends: { controlPlanes: [{ name: "one", address: "10.0.0.11" }] },
        knownHostsDir: "ssh",
        timeoutSeconds: 60,
      });
    });

  test("a standalone HaproxyServer creates a server on the given port and configures it", () => {
    expect(findOnly(json(), "openstack_compute_instance_v2")).toMatchObject({ network: [{ port: "8f0c" }] });
    expect(getStepInput(findOnly(json(), "null_resource"), "configure-load-balancer").host).toBe("192.0.2.10");
  });

  test("a standalone HaproxyServer fits the schema of every provider version", () => {
    expect(schemas.flatMap((schema) => findSchemaProblems(json(), schema))).toEqual([]);
  });
});

describe("a pool with an image of its own", () => {
  let made: StackJson;
  beforeAll(() => {
    made = synth((stack) => {
      const gpu = buildPool({ image: { schematic: { extensions: ["siderolabs/nvidia-container-toolkit-lts"] } } });
      const arm = buildPool({ image: { architecture: "arm64" } });
      new TalosCluster(stack, "cluster", {
        config: resolveTestConfig({ workers: { arm, general: buildPool(), gpu } }),
      });
    });
  });
  const getServer = (of: StackJson, name: string) => findOnly(of, "openstack_compute_instance_v2", `pools_${name}_0`);

  test("a pool with its own image boots from it, while other pools use the cluster's image", () => {
    const getImageName = (name: string) => /\.([\w-]+)\.id/.exec(String(getServer(made, name)["image_id"]))?.[1] ?? "";
    const images = findAll(made, "openstack_images_image_v2");
    expect(Object.keys(images)).toHaveLength(3);
    expect(images[getImageName("gpu")]).toMatchObject({ name: `demo-gpu-talos-${DEFAULT_VERSIONS.talos}-amd64` });
    expect(images[getImageName("arm")]).toMatchObject({
      name: `demo-arm-talos-${DEFAULT_VERSIONS.talos}-arm64`,
      image_source_url: expect.stringContaining("/openstack-arm64.raw.xz") as string,
    });
    expect(getImageName("general")).toBe(getImageName("control-plane"));
  });

  test("the rollout gives a pool's schematic to that pool's nodes only", () => {
    const { changes } = getStepInput(findOnly(made, "null_resource", "rollout"), "roll-out", made);
    const getSchematic = (pool: string) => changes.find(({ node }) => node === `demo-${pool}-0`)?.schematic;
    expect(getSchematic("gpu")).toMatch(/^[0-9a-f]{64}$/);
    expect([getSchematic("general"), getSchematic("arm")]).toEqual(["", ""]);
  });
});

test("the checkpoint beside the rollout looks for the rollout's address in the stored state", () => {
  const json = synth((stack) => new TalosCluster(stack, "demo", { config: resolveTestConfig() }));
  const { removed = "" } = getStepInput(findOnly(json, "null_resource", "changed-nodes"), "checkpoint", json);
  expect(json.resource?.["null_resource"]?.[removed.replace("null_resource.", "")]).toBe(
    findOnly(json, "null_resource", "rollout"),
  );
});

test("a machine config refers to the ID of each data volume that Talos mounts", () => {
  const json = synth((stack) => {
    const volumes = [
      { name: "data", sizeGiB: 10, filesystem: "xfs" as const },
      { name: "raw", sizeGiB: 10 },
    ];
    new TalosCluster(stack, "cluster", { config: resolveTestConfig({ workers: { db: buildPool({ volumes }) } }) });
  });
  const volume = getBlockName(json, "openstack_blockstorage_volume_v3", "pools_db_1_volumes_data");
  const body = findOnly(json, "null_resource", "configs_db_1");
  const id = `\${openstack_blockstorage_volume_v3.${volume}.id}`;
  expect(getStepInput(body, "render-machine-config").volumes).toEqual([{ name: "data", filesystem: "xfs", id }]);
  expect(body["triggers"]).toMatchObject({ volumes: `data xfs ${id}` });
});

test("the config of a node in several networks gets its cluster address and the other ports' MACs", () => {
  const json = synth((stack) => {
    const workers = { db: buildPool({ networks: [{ name: "storage" }] }) };
    new TalosCluster(stack, "cluster", { config: resolveTestConfig({ workers }) });
  });
  const port = (of: string) => `openstack_networking_port_v2.${getBlockName(json, "openstack_networking_port_v2", of)}`;
  const rendered = (node: string) =>
    getStepInput(findOnly(json, "null_resource", `configs_${node}`), "render-machine-config").interfaces;
  const [address, further] = rendered("db_1");
  expect(address).toEqual({ kind: "address", address: expect.stringMatching(/^\$\{\[for ip in /) as string });
  expect(JSON.stringify(address)).toContain(`${port("pools_db_1_port")}.all_fixed_ips`);
  expect(further).toEqual({ kind: "further", macAddress: `\${${port("pools_db_1_networks_storage")}.mac_address}` });
  expect(rendered("control-plane_0")).toEqual([]);
});
