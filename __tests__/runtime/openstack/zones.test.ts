import { Cluster } from "../../../runtime/cluster/cluster";
import { OWNED } from "../../../runtime/common/labels";
import { OpenStack } from "../../../runtime/openstack/client";
import { credentials } from "../../../runtime/openstack/clouds";
import { volumeTopology } from "../../../runtime/openstack/zones";
import { CloudStub } from "../../support/cloud-stub";
import { FakeCluster } from "../../support/fake-cluster";

const zones = (...names: readonly string[]) => ({ availabilityZoneInfo: names.map((zoneName) => ({ zoneName })) });

let cluster: FakeCluster;
let stub: CloudStub;
beforeEach(async () => {
  cluster = new FakeCluster();
  stub = await new CloudStub().start();
  stub.answers.set("/volume/os-availability-zone", zones("az1", "az2", "az3"));
});
afterEach(() => {
  stub.close();
  cluster.operator.leave();
});

const classIn = (availability: string, reclaimPolicy = "Delete") => ({
  ...{ kind: "StorageClass", metadata: { name: "cold", labels: OWNED } },
  ...{ reclaimPolicy, parameters: { availability } },
});

/** Settings with which each volume is bound to its zone in Cinder. */
const BOUND = { topology: true, ignoresVolumeZone: false };

async function judge(one: ReturnType<typeof classIn>, ofNodes: readonly string[], ofPools = ofNodes) {
  const servers = ofNodes.map((zone) => ({ name: "w-0", "OS-EXT-AZ:availability_zone": zone }));
  stub.answers.set("/compute/servers/detail", { servers });
  const cloud = await OpenStack.login(credentials({}, stub.environment));
  let settings: unknown;
  const { failure, said } = await cluster.operator.run(async () => {
    const opened = await Cluster.open(cluster.input);
    await opened.needKubeconfig(120);
    settings = await volumeTopology(cloud, opened, [one], false, ofPools);
  });
  return { failure, said, settings };
}

test.each([[["az1", "az2"]], [["az1"]]])(
  "a StorageClass may use the zone of a pool that has no nodes yet, with nodes in %j",
  async (ofNodes) => {
    expect(await judge(classIn("az3"), ofNodes, [...ofNodes, "az3"])).toEqual({ said: "", settings: BOUND });
  },
);

test("a new StorageClass in a zone without nodes gets a warning if Nova has the zone, else is refused", async () => {
  expect((await judge(classIn("az3"), ["az1", "az2"], [""])).failure).toMatch(/^no pod could use/);
  stub.answers.set("/compute/os-availability-zone", zones("az1", "az2", "az3"));
  const { said, settings } = await judge(classIn("az3"), ["az1", "az2"], [""]);
  expect([said, settings]).toEqual([expect.stringMatching(/^warning: no pod could use/), BOUND]);
});

test.each([
  ["az3", "no pod could use"],
  ["tape", "Cinder has no zone tape"],
])("an unusable StorageClass in zone %s gets a warning if unchanged, and is refused if it changes", async (zone, text) => {
  cluster.objects.push(classIn(zone));
  const { said, settings } = await judge(classIn(zone), ["az1", "az2"]);
  expect([said, settings]).toEqual([expect.stringContaining(`warning: ${text}`), BOUND]);
  expect((await judge(classIn(zone, "Retain"), ["az1", "az2"])).failure).toContain(text);
});
