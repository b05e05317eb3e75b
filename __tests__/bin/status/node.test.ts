import { buildNodeStatus, type Sources } from "../../../bin/lib/status/node";
import { collectNodeFindings } from "../../../bin/lib/status/node-findings";
import type { ObservedNode } from "../../../bin/lib/status/query";
import { StoredCluster } from "../../../bin/lib/status/stored-cluster";
import type { JsonObject } from "../../../bin/lib/tofu/stack";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { OK } from "../../../runtime/result";
import { buildPool } from "../../support/clusters";
import { buildFile } from "../../support/synth";

const NAME = "demo-general-0";

const SERVER = { id: "id-0", name: NAME, flavor_name: "m1.large", availability_zone: "az1", image_name: "talos" };
const HEALTHY: ObservedNode = { running: "a: 1\n", desired: "a: 1\n", health: OK, talos: "Talos (v1.13.9)" };

const buildResource = (type: string, name: string, attributes: JsonObject) => ({
  mode: "managed",
  type,
  name,
  instances: [{ attributes }],
});

const buildPlan = (...addresses: string[]) => ({ add: 0, change: 0, destroy: 0, addresses });

/** Findings about the first worker, given what Talos and Kubernetes report. */
function listFindings(
  output: ObservedNode,
  changes: Partial<Sources> = {},
  server: JsonObject = SERVER,
  poolChanges: Parameters<typeof buildPool>[0] = {},
  fileChanges: Partial<ClusterFile> = {},
) {
  const file: Partial<ClusterFile> = {
    ...fileChanges,
    workers: { general: buildPool({ zones: ["az1"], ...poolChanges }) },
  };
  const { config } = buildFile(file);
  const stored = new StoredCluster(config, {
    version: 4,
    serial: 1,
    lineage: "line",
    outputs: { nodes: { value: { [NAME]: "10.0.0.20" } } },
    resources: [
      buildResource("openstack_compute_instance_v2", "node", server),
      buildResource("null_resource", "rollout", {}),
    ],
  });
  const [workers] = config.workers;
  const [node] = workers?.nodes ?? [];
  if (workers === undefined || node === undefined) throw new Error("the file has no worker");
  const answers = { changed: [], nodes: new Map([[NAME, output]]) };
  const sources = {
    config,
    stored,
    answers,
    servers: undefined,
    next: buildPlan(),
    directory: "stacks/demo",
    ...changes,
  };
  return collectNodeFindings(buildNodeStatus(workers, node, sources), workers, node, sources).map(
    ({ level, text }) => `${level}: ${text}`,
  );
}

test("status reports nothing about a node that matches the cluster file", () => {
  expect(listFindings(HEALTHY)).toEqual([]);
});

test("status names the config keys that were changed on a node, and how to restore them", () => {
  expect(listFindings({ ...HEALTHY, running: "a: 2\n" })).toEqual([
    `attention: its machine config differs from the file in a; it was changed on the node; to restore the file's: tofu -chdir=stacks/demo apply -replace=null_resource.rollout`,
  ]);
});

test("status does not report a new default that a running node lacks, only a different value", () => {
  const desired = 'machine:\n  kubelet:\n    nodeIP:\n      validSubnets: ["10.0.0.20/32"]\n';
  expect(listFindings({ ...HEALTHY, running: "machine:\n  kubelet: {}\n", desired })).toEqual([]);
  const other = 'machine:\n  kubelet:\n    nodeIP:\n      validSubnets: ["10.0.0.0/8"]\n';
  expect(listFindings({ ...HEALTHY, running: other, desired })[0]).toContain("in machine.kubelet.nodeIP.validSubnets;");
});

test("status says that the next apply updates a differing config if a rollout is planned", () => {
  expect(listFindings({ ...HEALTHY, running: "a: 2\n" }, { next: buildPlan("null_resource.rollout") })).toEqual([
    "attention: its machine config differs from the file in a; the next apply updates it",
  ]);
});

test("status names at most four differing config keys, and counts the rest", () => {
  const running = "a: 2\nb: 2\nc: 2\nd: 2\ne: 2\nf: 2\n";
  expect(listFindings({ ...HEALTHY, running })[0]).toContain("in a, b, c, d and 2 more;");
});

test("status reports an unreachable node together with its server's status", () => {
  expect(
    listFindings({ unreachableReason: "no route to host" }, { servers: { byId: new Map([["id-0", "SHUTOFF"]]) } }),
  ).toEqual(["attention: its server is SHUTOFF", "attention: its Talos API does not answer: no route to host"]);
});

test("status matches a flavor given by ID against the ID of the server's flavor", () => {
  const flavor = "3d6a0000-0000-4000-8000-000000000000";
  expect(listFindings(HEALTHY, {}, { ...SERVER, flavor_id: flavor }, { flavor })).toEqual([]);
});

test("status only adds notes for changes in the file that apply to new nodes", () => {
  const server = { ...SERVER, flavor_name: "m1.small", availability_zone: "az2", block_device: [{ volume_size: 20 }] };
  expect(listFindings({ ...HEALTHY, talos: "Talos (v1.13.8)", kubelet: "v1.35.9" }, {}, server)).toEqual([
    "note: Talos v1.13.8; the file says v1.13.9 for new nodes",
    expect.stringMatching(/^note: Kubernetes v1\.35\.9; the file says v/),
    "note: flavor m1.small; the file says m1.large for new nodes",
    "note: zone az2; the file says az1 for new nodes",
    "note: root disk of 20 GiB; the file says of the flavor for new nodes",
  ]);
});

test("status only adds a note for disk encryption that applies to new nodes", () => {
  expect(listFindings({ ...HEALTHY, retained: ["talos.diskEncryption"] })).toEqual([
    "note: keeps the disks of its first boot; the file says talos.diskEncryption for new nodes",
  ]);
});

test("status notes a node whose pods can still read its machine config, until the node blocks that", () => {
  const desired = "a: 1\n---\nkind: BlackholeRouteConfig\nname: 169.254.169.254/32\n";
  expect(listFindings({ ...HEALTHY, desired })).toEqual([
    "note: its pods can still read its machine config from the metadata service; set talos.metadataService: blocked and apply",
  ]);
  expect(listFindings({ ...HEALTHY, running: desired, desired })).toEqual([]);
});

describe("a node that differs from the cluster file", () => {
  const file = { talos: { version: "v1.14.1" }, kubernetes: { version: "v1.37.3" } };
  const ROLL_OUT = "to restore the file's: tofu -chdir=stacks/demo apply -replace=null_resource.rollout";
  const NEW = { ...HEALTHY, talos: "Talos (v1.14.1)", kubelet: "v1.37.3" };
  const listFindingsWithPeer = (output: ObservedNode, other: ObservedNode = NEW) => {
    const nodes = new Map(Object.entries({ [NAME]: output, "demo-control-plane-0": other }));
    return listFindings(output, { answers: { changed: [], nodes } }, SERVER, {}, file);
  };

  test.each([
    [{ talos: "Talos (v1.13.9)" }, `runs Talos v1.13.9, but the file says v1.14.1; ${ROLL_OUT}`],
    [{ talos: "Talos (v1.14.2)" }, `runs Talos v1.14.2, but the file says v1.14.1; ${ROLL_OUT}`],
    [{ kubelet: "v1.36.3" }, `runs Kubernetes v1.36.3, but the file says v1.37.3; ${ROLL_OUT}`],
    [{ talos: "Talos (v1.12.11)" }, `too old for an upgrade: give ${NAME} a new server with replace`],
    [{ kubelet: "v1.35.9" }, `too old for an upgrade: give ${NAME} a new server with replace`],
    [{ talos: "Talos (v1.15.0)" }, "it cannot be downgraded: write v1.15.0 or newer"],
  ])("status reports a node whose version differs from the file's: %j", (runs, text) => {
    expect(listFindingsWithPeer({ ...NEW, ...runs })).toEqual([expect.stringMatching(/^attention: /)]);
    expect(listFindingsWithPeer({ ...NEW, ...runs })[0]).toContain(text);
  });

  test("status reports nothing about a node that runs the file's versions", () => {
    expect(listFindingsWithPeer(NEW)).toEqual([]);
  });

  test("status suggests an intermediate Talos version if all nodes are two minors behind", () => {
    const old = { ...NEW, talos: "Talos (v1.12.11)" };
    expect(listFindingsWithPeer(old, old)[0]).toContain("write the newest v1.13 first");
  });

  test("status reports a node whose schematic differs from the file's", () => {
    const image = { schematic: { extensions: ["siderolabs/iscsi-tools"] } };
    expect(listFindings({ ...HEALTHY, schematic: "376567988ad3" }, {}, SERVER, {}, { image })).toEqual([
      expect.stringMatching(/^attention: runs schematic 37656798, but the file says \w{8}; to restore/),
    ]);
  });
});
