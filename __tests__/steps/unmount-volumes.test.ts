import { stringify } from "yaml";
import { noteDestroying } from "../../steps/destroying";
import { type UnmountInput, unmountVolumes } from "../../steps/unmount-volumes";
import { CONFIG, FakeCluster } from "../support/fake-cluster";
import { refusal } from "../support/operator";

const [DATA, LOGS] = ["6f0f4b3e-5d0c-4a51-9d0e-2b8b6b9a7c11", "0a1b2c3d-5d0c-4a51-9d0e-2b8b6b9a7c22"];
const ATTACH = "openstack_compute_volume_attach_v2";

const volume = (name: string, id: string) => {
  const provisioning = { diskSelector: { match: `disk.serial.contains('${id.slice(0, 20)}')` } };
  return `---\n${stringify({ apiVersion: "v1alpha1", kind: "UserVolumeConfig", name, provisioning })}`;
};
const resource = (type: string, name: string, ...instances: readonly object[]) => ({
  ...{ mode: "managed", type, name, instances },
});

let cluster: FakeCluster;
let resources: ReturnType<typeof resource>[];
beforeEach(() => {
  cluster = new FakeCluster();
  cluster.node("w-0").config = CONFIG + volume("data", DATA) + volume("logs", LOGS);
  const { endpoint, secrets } = cluster.input;
  const members = cluster.nodes.map(({ name, address, machineType }) => ({
    index_key: name,
    attributes: { input: { value: { address, machine_type: machineType, endpoint, secrets } } },
  }));
  // OpenTofu forgets a volume that it keeps before it runs any step.
  resources = [
    resource("openstack_blockstorage_volume_v3", "logs", { attributes: { id: LOGS } }),
    resource("terraform_data", "members", ...members),
    resource("terraform_data", "whole", { attributes: { input: null } }),
    resource("terraform_data", "counted", { attributes: {}, dependencies: [`${ATTACH}.data`, `${ATTACH}.logs`] }),
    resource("null_resource", "config", { attributes: { triggers: { replace_node: "1" } } }),
    resource("openstack_compute_instance_v2", "server", { attributes: { id: "server-0", name: "w-0" } }),
    resource(ATTACH, "data", { attributes: { instance_id: "server-0", volume_id: DATA } }),
    resource(ATTACH, "logs", { attributes: { instance_id: "server-0", volume_id: LOGS } }),
  ];
  cluster.operator.install("tofu", ([, verb]) =>
    verb === "pull" ? JSON.stringify({ resources }) : resources.map(({ type, name }) => `${type}.${name}\n`).join(""),
  );
});
afterEach(() => {
  cluster.operator.leave();
});

const number = (value: string) => [
  { node: "w-0", machineConfig: "null_resource.config", trigger: "replace_node", value },
];
/** An apply that removes the volume `data`. */
const apply = (changes: Partial<UnmountInput> = {}) =>
  cluster.operator.run(() =>
    unmountVolumes({
      ...{ cluster: "demo", podNetwork: true, sharedAddress: false, allowReboots: true, seconds: 60, drainSeconds: 60 },
      pools: Object.fromEntries(cluster.nodes.map(({ name }) => [name, "w"])),
      ...{ attachments: [`${ATTACH}.logs`], numbers: number("1") },
      ...{ whole: "terraform_data.whole", carrier: "terraform_data.counted" },
      ...changes,
    }),
  );
const talosCalls = () => cluster.operator.calls.filter((call) => call.startsWith("talosctl"));

test("a node is drained and boots without the volume that is detached, and keeps the rest of its config", async () => {
  expect((await apply()).failure).toBeUndefined();
  const order = cluster.changes.flatMap((call) => /^(drain|apply-config|reboot)/.exec(call)?.[1] ?? []);
  expect(order).toEqual(["drain", "apply-config", "reboot"]);
  expect(cluster.node("w-0")).toMatchObject({ config: CONFIG + volume("logs", LOGS), unschedulable: false });
});

test("a second run does not reboot the node again", async () => {
  await apply();
  expect([(await apply()).failure, cluster.node("w-0").boots]).toEqual([undefined, 1]);
});

test("without talos.allowReboots it fails before any change, so nothing is detached", async () => {
  expect((await apply({ allowReboots: false })).failure).toMatch(/^w-0 has data mounted.*talos\.allowReboots: true/);
  expect(cluster.changes).toEqual([]);
});

test("pods that cannot move keep the volume", async () => {
  cluster.answers.push([" drain ", refusal("Cannot evict pod as it would violate the pod's disruption budget")]);
  expect((await apply()).failure).toMatch(/pods have not moved/);
  expect(cluster.node("w-0").config).toContain("name: data");
});

test("a volume that the state has lost is detached too, although the file has its name", async () => {
  const { failure } = await apply({ attachments: [`${ATTACH}.data`, `${ATTACH}.logs`], allowReboots: false });
  expect(failure).toMatch(/^w-0 has data mounted.*npm run adopt/);
});

test.each([
  ["has no filesystem", () => (cluster.node("w-0").config = CONFIG)],
  ["could not be mounted", () => (cluster.node("w-0").unmounted["data"] = "no disks matched")],
])("a volume that %s needs no reboot", async (_, prepare) => {
  prepare();
  expect([(await apply({ allowReboots: false })).failure, cluster.changes]).toEqual([undefined, []]);
});

test("a node that does not answer keeps its volume, unless FORCE_NODES names it", async () => {
  cluster.node("w-0").isDown = true;
  expect((await apply()).failure).toMatch(/FORCE_NODES=w-0 tofu apply$/);
  cluster.operator.export({ FORCE_NODES: "w-0" });
  expect((await apply()).failure).toBeUndefined();
});

test("nothing is detached while the state cannot be read", async () => {
  cluster.operator.install("tofu", () => refusal("Error: Failed to load state"));
  expect((await apply()).failure).toMatch(/^the volumes that this apply detaches are unknown/);
});

describe("the cluster is not asked", () => {
  test.each([
    ["for a node that leaves", { pools: {} }],
    ["for a node that gets a new server", { numbers: number("2") }],
    ["for attachments that are not the cluster's", { carrier: "terraform_data.whole" }],
    ["by a resumed destroy", { whole: "terraform_data.gone" }],
  ])("%s", async (_, changes) => {
    expect([(await apply(changes)).failure, talosCalls()]).toEqual([undefined, []]);
  });

  test("by a destroy that is noted a moment later", async () => {
    cluster.operator.before = () => {
      if (cluster.operator.seconds >= 4) noteDestroying({ cluster: "demo" });
    };
    expect([(await apply()).failure, talosCalls()]).toEqual([undefined, []]);
  });
});
