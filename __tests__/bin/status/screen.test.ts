import type { NodeStatus } from "../../../bin/lib/status/node";
import { formatStatus } from "../../../bin/lib/status/screen";
import type { ClusterStatus } from "../../../bin/lib/status/status";

const formatDateInDays = (days: number) => new Date(Date.now() + (days + 0.5) * 86_400_000).toISOString();

const buildNode = (name: string, changes: Partial<NodeStatus> = {}): NodeStatus => ({
  name,
  pool: "general",
  machineType: "worker",
  address: "10.0.0.20",
  healthy: true,
  talos: "v1.13.9",
  schematic: "376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba",
  kubernetes: "v1.36.3",
  etcd: null,
  configDiffers: [],
  certificateEnds: formatDateInDays(300),
  server: { id: "id", flavor: "m1.large", flavorId: "3", zone: "az1", image: "talos", status: "ACTIVE" },
  ...changes,
});

const STATUS: ClusterStatus = {
  format: 1,
  cluster: "demo",
  status: "attention",
  api: { host: "demo.example.org", answers: true, certificateEnds: formatDateInDays(200) },
  turn: null,
  nextApply: { add: 0, change: 0, destroy: 0 },
  etcd: { sizeBytes: 62e6, inUseBytes: 20e6, quotaBytes: 2 * 1024 ** 3, alarms: [] },
  certificates: [
    { name: "talosconfig", ends: formatDateInDays(80) },
    { name: "CA of Talos API", ends: formatDateInDays(3000) },
  ],
  nodes: [
    buildNode("demo-control-plane-0", { machineType: "controlplane", etcd: "voter" }),
    buildNode("demo-general-0", { configDiffers: ["machine.sysctls"] }),
    buildNode("demo-general-1", {
      healthy: false,
      talos: null,
      schematic: null,
      kubernetes: null,
      configDiffers: null,
      certificateEnds: null,
      server: null,
    }),
  ],
  madeByKubernetes: null,
  findings: [
    { level: "attention", about: "demo-general-1", text: "its Talos API does not answer" },
    { level: "note", about: "demo-general-0", text: "flavor a; the file says b for new nodes" },
    { level: "note", about: "demo-general-1", text: "flavor a; the file says b for new nodes" },
  ],
};

test("status prints the cluster, one line per node, and each finding once for all its nodes", () => {
  expect(formatStatus(STATUS)).toMatchInlineSnapshot(`
    "demo          needs attention
    API           https://demo.example.org:6443 answers, certificate 200 days
    changing      no node
    next apply    no changes
    etcd          62 MB, 20 MB in use, quota 2.1 GB, no alarm
    certificates  talosconfig 80 days, CA of Talos API 3000 days

    NODE                  HEALTH     TALOS    SCHEMATIC  KUBERNETES  ETCD   CONFIG       CERTIFICATE  SERVER
    demo-control-plane-0  ok         v1.13.9  37656798   v1.36.3     voter  as the file  300 days     ACTIVE m1.large az1
    demo-general-0        ok         v1.13.9  37656798   v1.36.3     -      differs      300 days     ACTIVE m1.large az1
    demo-general-1        unhealthy  ?        ?          ?           -      ?            ?            ?

    attention  demo-general-1: its Talos API does not answer
    note       demo-general-0, demo-general-1: flavor a; the file says b for new nodes"
  `);
});

describe("cloud resources created by Kubernetes", () => {
  const volume = { id: "v1", name: "pvc-1", status: "in-use", sizeGiB: 10, claim: "default/data" };
  const created = {
    loadBalancers: [{ id: "l1", name: "kube_service_demo_default_web", status: "ACTIVE", address: "10.0.0.9" }],
    floatingIps: [{ id: "f1", address: "198.51.100.7" }],
    volumes: [volume],
    snapshots: [{ ...volume, id: "s1", name: "snapshot-1", status: "available", claim: null }],
  };

  test("status prints one line for each cloud resource that Kubernetes created", () => {
    expect(formatStatus({ ...STATUS, nodes: [], findings: [], madeByKubernetes: created }).split("\n\n")[1])
      .toMatchInlineSnapshot(`
      "MADE BY KUBERNETES                                               STATUS
      load balancer       kube_service_demo_default_web  10.0.0.9      ACTIVE
      floating IP                                        198.51.100.7
      volume              default/data                   10 GiB        in-use
      snapshot            snapshot-1                     10 GiB        available"
    `);
  });

  test("status truncates a long list of cloud resources that Kubernetes created", () => {
    const volumes = Array.from({ length: 100 }, () => volume);
    const text = formatStatus({ ...STATUS, nodes: [], findings: [], madeByKubernetes: { ...created, volumes } });
    expect(text.split("\n\n")[1]?.split("\n")).toHaveLength(22);
    expect(text).toMatch(/^and 83 more, see --json$/m);
  });
});
