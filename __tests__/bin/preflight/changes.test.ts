import { stringify } from "yaml";
import { edited } from "../../../bin/lib/cluster/edited-file";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { useGround } from "./support";

const ground = useGround();

/** The lines that preflight's proposed edits would change. Also asserts that the file stays valid. */
async function changes(keys: Partial<ClusterFile>): Promise<readonly string[]> {
  const { checks } = await ground.ask(keys);
  const found = checks.flatMap(({ troubles }) => troubles.flatMap((trouble) => trouble.changes ?? []));
  const { difference, refused } = edited(stringify(ground.file(keys)), "cluster.yaml", found);
  expect(refused).toEqual([]);
  return difference.filter((line) => !line.startsWith("cluster.yaml:"));
}

const ID = "5f1c2d3e-0000-4000-8000-0123456789ab";

test("preflight proposes no edits if every check passes", async () => {
  expect(await changes({})).toEqual([]);
});

test("preflight proposes portSecurity: true for a new network if no network of the project has it", async () => {
  const network = { id: "n2", name: "old", project_id: "p1", port_security_enabled: false };
  const external = { id: "n1", name: "public", "router:external": true };
  ground.cloud.answers.set("/network/v2.0/networks", { networks: [external, network] });
  expect(await changes({})).toEqual(["+     portSecurity: true"]);
  expect(await changes({ network: { create: { externalNetwork: "public", portSecurity: true } } })).toEqual([]);
  ground.cloud.answers.set("/network/v2.0/networks", {
    networks: [external, network, { ...network, id: "n3", port_security_enabled: true }],
  });
  expect(await changes({})).toEqual([]);
});

test("preflight proposes the ID of the only usable network if two have the same name", async () => {
  const networks = [ID, "n3"].map((id) => ({ id, name: "nodes", project_id: "p1" }));
  ground.cloud.answers.set("/network/v2.0/networks", { networks });
  ground.cloud.answers.set("/network/v2.0/subnets", { subnets: [{ id: "s", network_id: ID, ip_version: 4 }] });
  const network = { name: "nodes" };
  expect(await changes({ network })).toEqual(["-   name: nodes", `+   id: ${ID}`]);
  ground.cloud.answers.set("/network/v2.0/subnets", {
    subnets: [ID, "n3"].map((id) => ({ id: `of-${id}`, network_id: id, ip_version: 4 })),
  });
  expect(await changes({ network })).toEqual([]);
});

test("preflight proposes Cinder's only zone for volumes that would be in another zone", async () => {
  const volumes = [{ name: "data", sizeGiB: 1, zone: "az1" }];
  const workers = { db: { count: 1, flavor: "m1.large", volumes } };
  expect(await changes({ workers })).toEqual(["-         zone: az1", "+         zone: nova"]);
  const inherited = { db: { ...workers.db, zones: ["az1"], volumes: [{ name: "data", sizeGiB: 1 }] } };
  expect(await changes({ workers: inherited })).toEqual(["+         zone: nova"]);
  const zones = ["nova", "other"].map((zoneName) => ({ zoneName, zoneState: { available: true } }));
  ground.cloud.answers.set("/volume/os-availability-zone", { availabilityZoneInfo: zones });
  expect(await changes({ workers })).toEqual([]);
});

test("preflight proposes the provider that Octavia offers in place of a missing one", async () => {
  expect(await changes({ loadBalancer: { kind: "octavia", provider: "ovn" } })).toEqual([
    "-   provider: ovn",
    "+   provider: amphora",
  ]);
});

test("preflight proposes a serverGroupSize within Nova's limit", async () => {
  ground.cloud.answers.set("/compute/limits", { limits: { absolute: { maxServerGroupMembers: 2 } } });
  expect(await changes({})).toEqual(["+ openstack:", "+   serverGroupSize: 2"]);
});

test("preflight proposes an image format that Glance accepts, unless the file pins a SHA-256", async () => {
  ground.cloud.answers.set("/image/v2/schemas/image", { properties: { disk_format: { enum: ["qcow2"] } } });
  expect(await changes({})).toEqual(["+   format: qcow2"]);
  const image = { ...ground.file().image, sha256: "0".repeat(64) };
  expect(await changes({ image })).toEqual([]);
});

test("preflight proposes the cloud's only region in place of an unknown one", async () => {
  expect(await changes({ openstack: { region: "south" } })).toEqual(["-   region: south", "+   region: north"]);
});

test("preflight proposes the Designate zone that contains the cluster's DNS name", async () => {
  expect(await changes({ dns: { kind: "designate", zone: "example.org" } })).toEqual([
    "-   zone: example.org",
    "+   zone: k8s.example.org",
  ]);
  const zones = [{ id: "z", name: "example.com.", status: "ACTIVE" }];
  ground.cloud.answers.set("/dns/v2/zones", { zones });
  expect(await changes({})).toEqual([]);
});

test("preflight proposes the router's external network as floatingIpPool, matching by name or ID", async () => {
  const external = { "router:external": true };
  const networks = [
    { ...external, id: ID, name: "public" },
    { ...external, id: "n3", name: "other" },
  ];
  ground.cloud.answers.set("/network/v2.0/networks", { networks });
  const loadBalancer = { flavor: "m1.small", image: "debian-12", keyPair: "demo", floatingIpPool: "public" };
  const network = { create: { externalNetwork: ID } };
  expect(await changes({ loadBalancer, network })).toEqual([]);
  expect(await changes({ loadBalancer: { ...loadBalancer, floatingIpPool: "other" }, network })).toEqual([
    "-   floatingIpPool: other",
    `+   floatingIpPool: ${ID}`,
  ]);
});
