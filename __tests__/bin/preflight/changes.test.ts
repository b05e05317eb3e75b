import { stringify } from "yaml";
import { editClusterText } from "../../../bin/lib/cluster/edited-file";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { useTestbed } from "./support";

const testbed = useTestbed();

/** The lines that preflight's proposed edits would change. Also asserts that the file stays valid. */
async function getProposedDiff(keys: Partial<ClusterFile>): Promise<readonly string[]> {
  const { checks } = await testbed.ask(keys);
  const found = checks.flatMap(({ troubles: problems }) => problems.flatMap((problem) => problem.changes ?? []));
  const { difference, refused } = editClusterText(stringify(testbed.file(keys)), "cluster.yaml", found);
  expect(refused).toEqual([]);
  return difference.filter((line) => !line.startsWith("cluster.yaml:"));
}

const ID = "5f1c2d3e-0000-4000-8000-0123456789ab";

test("preflight proposes no edits if every check passes", async () => {
  expect(await getProposedDiff({})).toEqual([]);
});

test("preflight proposes portSecurity: true for a new network if no network of the project has it", async () => {
  const network = { id: "n2", name: "old", project_id: "p1", port_security_enabled: false };
  const external = { id: "n1", name: "public", "router:external": true };
  testbed.cloud.answers.set("/network/v2.0/networks", { networks: [external, network] });
  expect(await getProposedDiff({})).toEqual(["+     portSecurity: true"]);
  expect(await getProposedDiff({ network: { create: { externalNetwork: "public", portSecurity: true } } })).toEqual([]);
  testbed.cloud.answers.set("/network/v2.0/networks", {
    networks: [external, network, { ...network, id: "n3", port_security_enabled: true }],
  });
  expect(await getProposedDiff({})).toEqual([]);
});

test("preflight proposes the ID of the only usable network if two have the same name", async () => {
  const networks = [ID, "n3"].map((id) => ({ id, name: "nodes", project_id: "p1" }));
  testbed.cloud.answers.set("/network/v2.0/networks", { networks });
  testbed.cloud.answers.set("/network/v2.0/subnets", { subnets: [{ id: "s", network_id: ID, ip_version: 4 }] });
  const network = { name: "nodes" };
  expect(await getProposedDiff({ network })).toEqual(["-   name: nodes", `+   id: ${ID}`]);
  testbed.cloud.answers.set("/network/v2.0/subnets", {
    subnets: [ID, "n3"].map((id) => ({ id: `of-${id}`, network_id: id, ip_version: 4 })),
  });
  expect(await getProposedDiff({ network })).toEqual([]);
});

test("preflight proposes Cinder's only zone for volumes that would be in another zone", async () => {
  const volumes = [{ name: "data", sizeGiB: 1, zone: "az1" }];
  const workers = { db: { count: 1, flavor: "m1.large", volumes } };
  expect(await getProposedDiff({ workers })).toEqual(["-         zone: az1", "+         zone: nova"]);
  const inherited = { db: { ...workers.db, zones: ["az1"], volumes: [{ name: "data", sizeGiB: 1 }] } };
  expect(await getProposedDiff({ workers: inherited })).toEqual(["+         zone: nova"]);
  const zones = ["nova", "other"].map((zoneName) => ({ zoneName, zoneState: { available: true } }));
  testbed.cloud.answers.set("/volume/os-availability-zone", { availabilityZoneInfo: zones });
  expect(await getProposedDiff({ workers })).toEqual([]);
});

test("preflight proposes the provider that Octavia offers in place of a missing one", async () => {
  expect(await getProposedDiff({ loadBalancer: { kind: "octavia", provider: "ovn" } })).toEqual([
    "-   provider: ovn",
    "+   provider: amphora",
  ]);
});

test("preflight proposes a serverGroupSize within Nova's limit", async () => {
  testbed.cloud.answers.set("/compute/limits", { limits: { absolute: { maxServerGroupMembers: 2 } } });
  expect(await getProposedDiff({})).toEqual(["+ openstack:", "+   serverGroupSize: 2"]);
});

test("preflight proposes an image format that Glance accepts, unless the file pins a SHA-256", async () => {
  testbed.cloud.answers.set("/image/v2/schemas/image", { properties: { disk_format: { enum: ["qcow2"] } } });
  expect(await getProposedDiff({})).toEqual(["+   format: qcow2"]);
  const image = { ...testbed.file().image, sha256: "0".repeat(64) };
  expect(await getProposedDiff({ image })).toEqual([]);
});

test("preflight proposes the cloud's only region in place of an unknown one", async () => {
  expect(await getProposedDiff({ openstack: { region: "south" } })).toEqual(["-   region: south", "+   region: north"]);
});

test("preflight proposes the Designate zone that contains the cluster's DNS name", async () => {
  expect(await getProposedDiff({ dns: { kind: "designate", zone: "example.org" } })).toEqual([
    "-   zone: example.org",
    "+   zone: k8s.example.org",
  ]);
  const zones = [{ id: "z", name: "example.com.", status: "ACTIVE" }];
  testbed.cloud.answers.set("/dns/v2/zones", { zones });
  expect(await getProposedDiff({})).toEqual([]);
});

test("preflight proposes the router's external network as floatingIpPool, matching by name or ID", async () => {
  const external = { "router:external": true };
  const networks = [
    { ...external, id: ID, name: "public" },
    { ...external, id: "n3", name: "other" },
  ];
  testbed.cloud.answers.set("/network/v2.0/networks", { networks });
  const loadBalancer = { flavor: "m1.small", image: "debian-12", keyPair: "demo", floatingIpPool: "public" };
  const network = { create: { externalNetwork: ID } };
  expect(await getProposedDiff({ loadBalancer, network })).toEqual([]);
  expect(await getProposedDiff({ loadBalancer: { ...loadBalancer, floatingIpPool: "other" }, network })).toEqual([
    "-   floatingIpPool: other",
    `+   floatingIpPool: ${ID}`,
  ]);
});
