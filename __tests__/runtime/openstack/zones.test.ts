import { Cluster } from "../../../runtime/cluster/cluster";
import { OWNED } from "../../../runtime/common/labels";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { resolveVolumeTopology } from "../../../runtime/openstack/zones";
import { CloudStub } from "../../support/cloud-stub";
import { FakeCluster } from "../../support/fake-cluster";

const buildZoneList = (...names: readonly string[]) => ({
  availabilityZoneInfo: names.map((zoneName) => ({ zoneName })),
});

let cluster: FakeCluster;
let stub: CloudStub;
beforeEach(async () => {
  cluster = new FakeCluster();
  stub = await new CloudStub().start();
  stub.answers.set("/volume/os-availability-zone", buildZoneList("az1", "az2", "az3"));
});
afterEach(() => {
  stub.close();
  cluster.operator.leave();
});

const buildStorageClass = (availability: string, reclaimPolicy = "Delete") => ({
  kind: "StorageClass",
  metadata: { name: "cold", labels: OWNED },
  reclaimPolicy,
  parameters: { availability },
});

/** Settings with which each volume is bound to its zone in Cinder. */
const BOUND = { topology: true, ignoresVolumeZone: false };

async function checkTopology(
  one: ReturnType<typeof buildStorageClass>,
  nodeZones: readonly string[],
  poolZones = nodeZones,
) {
  const servers = nodeZones.map((zone) => ({ name: "w-0", "OS-EXT-AZ:availability_zone": zone }));
  stub.answers.set("/compute/servers/detail", { servers });
  const cloud = await OpenStack.login(resolveCredentials({}, stub.environment));
  let settings: unknown;
  const { failure, output } = await cluster.operator.run(async () => {
    const opened = await Cluster.open(cluster.input);
    await opened.requireKubeconfig(120);
    settings = await resolveVolumeTopology(cloud, opened, [one], false, poolZones);
  });
  return { failure, output, settings };
}

test.each([[["az1", "az2"]], [["az1"]]])(
  "a StorageClass may use the zone of a pool that has no nodes yet, with nodes in %j",
  async (nodeZones) => {
    expect(await checkTopology(buildStorageClass("az3"), nodeZones, [...nodeZones, "az3"])).toEqual({
      output: "",
      settings: BOUND,
    });
  },
);

test("a new StorageClass in a zone without nodes gets a warning if Nova has the zone, else is refused", async () => {
  expect((await checkTopology(buildStorageClass("az3"), ["az1", "az2"], [""])).failure).toMatch(/^no pod could use/);
  stub.answers.set("/compute/os-availability-zone", buildZoneList("az1", "az2", "az3"));
  const { output, settings } = await checkTopology(buildStorageClass("az3"), ["az1", "az2"], [""]);
  expect([output, settings]).toEqual([expect.stringMatching(/^warning: no pod could use/), BOUND]);
});

test.each([
  ["az3", "no pod could use"],
  ["tape", "Cinder has no zone tape"],
])(
  "an unusable StorageClass in zone %s gets a warning if unchanged, and is refused if it changes",
  async (zone, text) => {
    cluster.objects.push(buildStorageClass(zone));
    const { output, settings } = await checkTopology(buildStorageClass(zone), ["az1", "az2"]);
    expect([output, settings]).toEqual([expect.stringContaining(`warning: ${text}`), BOUND]);
    expect((await checkTopology(buildStorageClass(zone, "Retain"), ["az1", "az2"])).failure).toContain(text);
  },
);
