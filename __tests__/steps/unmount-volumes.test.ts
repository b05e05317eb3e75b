import { stringify } from "yaml";
import { markDestroying } from "../../steps/destroy-marker";
import { type UnmountInput, unmountVolumes } from "../../steps/unmount-volumes";
import { CONFIG, FakeCluster } from "../support/fake-cluster";
import { refusal } from "../support/operator";

const [DATA, LOGS] = ["6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11", "0a1b2c3d-5d0c-4a51-9d0e-2b8b6b9a7c22"];
const ATTACH = "openstack_compute_volume_attach_v2";

const buildVolumeConfig = (name: string, id: string) => {
  const provisioning = { diskSelector: { match: `disk.serial.contains('${id.slice(0, 20)}')` } };
  return `---\n${stringify({ apiVersion: "v1alpha1", kind: "UserVolumeConfig", name, provisioning })}`;
};
const buildResource = (type: string, name: string, ...instances: readonly object[]) => ({
  mode: "managed",
  type,
  name,
  instances,
});

let cluster: FakeCluster;
let resources: ReturnType<typeof buildResource>[];
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.node("w-0").config = CONFIG + buildVolumeConfig("data", DATA) + buildVolumeConfig("logs", LOGS);
  const { endpoint, secrets } = cluster.input;
  const members = cluster.nodes.map(({ name, address, machineType }) => ({
    index_key: name,
    attributes: { input: { value: { address, machine_type: machineType, endpoint, secrets } } },
  }));
  // OpenTofu forgets a volume that it keeps before it runs any step.
  resources = [
    buildResource("openstack_blockstorage_volume_v3", "logs", { attributes: { id: LOGS } }),
    buildResource("terraform_data", "members", ...members),
    buildResource("terraform_data", "whole", { attributes: { input: null } }),
    buildResource("terraform_data", "counted", { attributes: {}, dependencies: [`${ATTACH}.data`, `${ATTACH}.logs`] }),
    buildResource("null_resource", "config", { attributes: { triggers: { replace_node: "1" } } }),
    buildResource("openstack_compute_instance_v2", "server", { attributes: { id: "server-0", name: "w-0" } }),
    buildResource(ATTACH, "data", { attributes: { instance_id: "server-0", volume_id: DATA } }),
    buildResource(ATTACH, "logs", { attributes: { instance_id: "server-0", volume_id: LOGS } }),
  ];
  cluster.operator.install("tofu", ([, verb]) =>
    verb === "pull" ? JSON.stringify({ resources }) : resources.map(({ type, name }) => `${type}.${name}\n`).join(""),
  );
});
afterEach(() => {
  cluster.operator.leave();
});

const buildReplaceNumbers = (value: string) => [
  { node: "w-0", machineConfig: "null_resource.config", trigger: "replace_node", value },
];
/** An apply that removes the volume `data`. */
const apply = (changes: Partial<UnmountInput> = {}) =>
  cluster.operator.run(() =>
    unmountVolumes({
      cluster: "demo",
      podNetwork: true,
      sharedAddress: false,
      allowReboots: true,
      timeoutSeconds: 60,
      drainSeconds: 60,
      pools: Object.fromEntries(cluster.nodes.map(({ name }) => [name, "w"])),
      attachments: [`${ATTACH}.logs`],
      numbers: buildReplaceNumbers("1"),
      clusterMarker: "terraform_data.whole",
      carrier: "terraform_data.counted",
      ...changes,
    }),
  );
const listTalosCalls = () => cluster.operator.calls.filter((call) => call.startsWith("talosctl"));

test("before a volume is detached, its node is drained and rebooted with only that volume removed", async () => {
  expect((await apply()).failure).toBeUndefined();
  const order = cluster.changes.flatMap((call) => /^(drain|apply-config|reboot)/.exec(call)?.[1] ?? []);
  expect(order).toEqual(["drain", "apply-config", "reboot"]);
  expect(cluster.node("w-0")).toMatchObject({ config: CONFIG + buildVolumeConfig("logs", LOGS), unschedulable: false });
});

test("running the unmount step twice reboots the node only once", async () => {
  await apply();
  expect([(await apply()).failure, cluster.node("w-0").boots]).toEqual([undefined, 1]);
});

test("detaching a mounted volume is refused without talos.allowReboots, before any change", async () => {
  expect((await apply({ allowReboots: false })).failure).toMatch(/^w-0 has data mounted.*talos\.allowReboots: true/);
  expect(cluster.changes).toEqual([]);
});

test("a volume stays in the node's config if the drain before detaching it fails", async () => {
  cluster.answers.push([" drain ", refusal("Cannot evict pod as it would violate the pod's disruption budget")]);
  expect((await apply()).failure).toMatch(/pods have not moved/);
  expect(cluster.node("w-0").config).toContain("name: data");
});

test("a mounted volume missing from the state counts as detached, and the error suggests npm run adopt", async () => {
  const { failure } = await apply({ attachments: [`${ATTACH}.data`, `${ATTACH}.logs`], allowReboots: false });
  expect(failure).toMatch(/^w-0 has data mounted.*npm run adopt/);
});

test.each([
  ["has no filesystem", () => (cluster.node("w-0").config = CONFIG)],
  ["could not be mounted", () => (cluster.node("w-0").unmounted["data"] = "no disks matched")],
])("detaching a volume that %s needs no reboot", async (_, prepare) => {
  prepare();
  expect([(await apply({ allowReboots: false })).failure, cluster.changes]).toEqual([undefined, []]);
});

test("detaching a volume from an unreachable node requires FORCE_NODES", async () => {
  cluster.node("w-0").isDown = true;
  expect((await apply()).failure).toMatch(/FORCE_NODES=w-0 tofu apply$/);
  cluster.operator.export({ FORCE_NODES: "w-0" });
  expect((await apply()).failure).toBeUndefined();
});

test("nothing is detached while the state cannot be read", async () => {
  cluster.operator.install("tofu", () => refusal("Error: Failed to load state"));
  expect((await apply()).failure).toMatch(/^the volumes that this apply detaches are unknown/);
});

describe("when there is nothing to unmount", () => {
  test.each([
    ["for a node that leaves", { pools: {} }],
    ["for a node that gets a new server", { numbers: buildReplaceNumbers("2") }],
    ["for attachments that are not the cluster's", { carrier: "terraform_data.whole" }],
    ["in a resumed destroy", { clusterMarker: "terraform_data.gone" }],
  ])("the unmount step does not call talosctl %s", async (_, changes) => {
    expect([(await apply(changes)).failure, listTalosCalls()]).toEqual([undefined, []]);
  });

  test("the unmount step does not call talosctl if the destroy marker appears a moment later", async () => {
    cluster.operator.before = () => {
      if (cluster.operator.seconds >= 4) markDestroying({ cluster: "demo" });
    };
    expect([(await apply()).failure, listTalosCalls()]).toEqual([undefined, []]);
  });
});
