import { rmSync } from "node:fs";
import { App } from "cdktf";
import { stringify } from "yaml";
import { probeApi } from "../../../bin/lib/status/api";
import { formatStatus } from "../../../bin/lib/status/screen";
import { queryClusterStatus } from "../../../bin/lib/status/status";
import { ClusterStack } from "../../../constructs/cluster-stack";
import { loadConfig } from "../../../constructs/load";
import { good } from "../../config/good";
import { CloudStub } from "../../support/cloud-stub";
import { FakeCluster } from "../../support/fake-cluster";
import { runProgram } from "../../support/program";
import { Shell } from "../../support/shell";

jest.mock("../../../bin/lib/status/api", () => ({ probeApi: jest.fn() }));

const NODE = "demo-control-plane-0";
const buildServer = (name: string, id: string) => ({
  mode: "managed",
  type: "openstack_compute_instance_v2",
  name,
  instances: [{ attributes: { id, name, flavor_name: "m1.large", availability_zone: "nova" } }],
});
const STATE = {
  version: 4,
  serial: 7,
  lineage: "line",
  outputs: { nodes: { value: { [NODE]: "10.0.0.10" } }, load_balancer_address: { value: "192.0.2.10" } },
  resources: [buildServer(NODE, "id-0")],
};
const PLAN = [
  { type: "planned_change", change: { action: "create", resource: { addr: "null_resource.x" } } },
  { type: "change_summary", changes: { add: 1, change: 0, remove: 0, operation: "plan" } },
];
const FILE = stringify({
  ...good,
  domain: undefined,
  dns: { kind: "none" },
  controlPlane: { ...good.controlPlane, count: 1 },
});

describe("a cluster whose Kubernetes API is down", () => {
  let cluster: FakeCluster;
  let cloud: CloudStub;
  let state: object;
  beforeEach(async () => {
    cluster = new FakeCluster();
    cluster.isApiDown = true;
    cloud = await new CloudStub().start();
    cloud.answers.set("/compute/servers/detail", { servers: [{ id: "id-0", status: "ACTIVE" }] });
    jest.replaceProperty(process, "env", { PATH: process.env["PATH"], ...cloud.environment });
    state = STATE;
    cluster.operator.install("tofu", (args) => {
      const plan = PLAN.map((message) => `${JSON.stringify({ "@level": "info", ...message })}\n`).join("");
      return args.includes("plan") ? plan : JSON.stringify(state);
    });
    jest.mocked(probeApi).mockResolvedValue({ reason: "connect ECONNREFUSED" });
    cluster.operator.write("cluster.yaml", FILE);
    cluster.operator.write("talosconfig/demo/secrets.yaml", cluster.operator.read("talos/secrets.yaml"));
  });
  afterEach(() => {
    cluster.operator.leave();
    cloud.close();
  });
  const readStatus = () => queryClusterStatus(loadConfig("cluster.yaml"));

  test("status reports an unreachable Kubernetes API, and still shows the nodes", async () => {
    const status = await readStatus();
    expect(status).toMatchObject({
      format: 1,
      cluster: "demo",
      status: "attention",
      api: { answers: false },
      turn: null,
      nodes: [{ name: NODE, healthy: true, talos: "v1.13.9", server: { status: "ACTIVE" } }],
    });
    expect(formatStatus(status)).toMatch(/^demo +needs attention\n/);
    expect(formatStatus(status)).toMatch(new RegExp(`^${NODE} +ok +v1\\.13\\.9 .* ACTIVE m1\\.large nova$`, "m"));
    expect(formatStatus(status)).toContain(
      "the Kubernetes API at 192.0.2.10:6443 does not answer: connect ECONNREFUSED",
    );
  });

  test("status lists the cloud resources that Kubernetes created even if its API is down", async () => {
    const name = "kube_service_demo_default_web";
    const group = { id: "g1", name: "demo-nodes", created_at: "2025-06-01T08:00:00Z" };
    cloud.answers.set("/network/v2.0/security-groups", { security_groups: [group] });
    cloud.answers.set("/network/v2.0/ports", { ports: [{ network_id: "n2", security_groups: ["g1"] }] });
    const place = { vip_address: "10.0.0.9", vip_network_id: "n2", created_at: "2025-06-02T08:00:00" };
    const balancer = { id: "l1", name, provisioning_status: "ACTIVE", ...place };
    const others = { ...balancer, id: "l2", name: "kube_service_other_default_web" };
    cloud.answers.set("/lb/v2.0/lbaas/loadbalancers", { loadbalancers: [balancer, others] });
    const metadata = { "cinder.csi.openstack.org/cluster": "demo" };
    const volume = { id: "v1", name: "pvc-1", size: 10, status: "in-use", metadata };
    cloud.answers.set("/volume/volumes/detail", { volumes: [volume, { ...volume, id: "v2", metadata: {} }] });
    expect((await readStatus()).madeByKubernetes).toEqual({
      loadBalancers: [{ id: "l1", name, status: "ACTIVE", address: "10.0.0.9" }],
      floatingIps: [],
      volumes: [{ id: "v1", name: "pvc-1", status: "in-use", sizeGiB: 10, claim: null }],
      snapshots: [],
    });
  });

  test("status leaves the resources created by Kubernetes unknown if Cinder refuses to list volumes", async () => {
    cloud.answers.set("/volume/volumes/detail", 403);
    expect((await readStatus()).madeByKubernetes).toBeNull();
  });

  test("status reports a load balancer server that is in the state but no longer exists", async () => {
    state = { ...STATE, resources: [...STATE.resources, buildServer("demo-lb", "id-1")] };
    expect(formatStatus(await readStatus())).toContain(
      "demo-lb: this load balancer is gone; the next apply restores it",
    );
  });

  test("status still shows the nodes' health if the OpenStack login fails", async () => {
    cloud.answers.set("/identity/v3/auth/tokens", 401);
    const shown = formatStatus(await readStatus());
    expect(shown).toMatch(/the status of its servers is unknown: no token from .*: 401 stubbed error/);
    expect(shown).toMatch(new RegExp(`^${NODE} +ok +v1\\.13\\.9 `, "m"));
  });

  test("status without secrets.yaml cannot query the nodes, but shows their servers", async () => {
    rmSync("talosconfig/demo/secrets.yaml");
    const { nodes, findings } = await readStatus();
    expect(nodes).toMatchObject([{ name: NODE, healthy: null, server: { status: "ACTIVE" } }]);
    expect(findings.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^the nodes could not be queried: talosconfig\/demo\/secrets\.yaml is missing/),
    );
  });

  test("status shows the next apply's changes only if the synthesized stack matches the file", async () => {
    const unknown = /the changes of the next apply are unknown: .* run npm run synth/;
    expect(formatStatus(await readStatus())).toMatch(unknown);
    const app = new App();
    new ClusterStack(app, "demo", loadConfig("cluster.yaml"));
    app.synth();
    expect(formatStatus(await readStatus())).toMatch(/next apply +1 to add, 0 to change, 0 to destroy\n/);
    cluster.operator.write("cluster.yaml", FILE.replace("m1.large", "m1.small"));
    expect(formatStatus(await readStatus())).toMatch(unknown);
  });
});

describe("npm run status", () => {
  let shell: Shell;
  beforeEach(() => {
    shell = new Shell();
    shell.write("cluster.yaml", FILE);
  });
  afterEach(() => {
    shell.remove();
  });

  test.each([
    [
      "exits with 1 if the state cannot be read",
      'echo "Error: no backend" >&2; exit 1',
      1,
      /the state cannot be read.*: no backend; run/,
    ],
    ["exits with 2 if the cluster has not been created", "exit 0", 2, /no apply has created it yet/],
  ])("npm run status %s, and prints the reason", async (_name, tofu, expected, output) => {
    shell.stub("tofu", tofu);
    const { status, stdout } = await runProgram(shell, "bin/status.ts");
    expect([status, stdout]).toEqual([expected, expect.stringMatching(output)]);
  });
});
