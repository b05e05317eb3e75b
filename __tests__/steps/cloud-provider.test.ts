import type { Json } from "../../runtime/common/json";
import { installCloudProvider } from "../../steps/cloud-provider/cloud-provider";
import { CloudStub } from "../support/cloud-stub";
import { FakeCluster, type FakeObject } from "../support/fake-cluster";

const PATH = "/identity/v3/users/u1/application_credentials";
const environment = { ...process.env };

let cluster: FakeCluster;
let cloud: CloudStub;
/** Credentials of the cloud's user, by ID. */
let credentials: Map<string, string>;

beforeEach(async () => {
  cluster = new FakeCluster();
  cloud = await new CloudStub().start();
  Object.assign(process.env, cloud.environment);
  credentials = new Map();
  cloud.answers.set("/network/v2.0/ports/port", {
    port: {
      fixed_ips: [
        { subnet_id: "s6", ip_address: "2001:db8::5" },
        { subnet_id: "s2", ip_address: "203.0.113.5" },
      ],
    },
  });
  // Keystone answers a list below one key, and a new credential below the other.
  cloud.answers.set(PATH, () => {
    const request = JSON.parse(cloud.bodies.at(-1) || "{}") as { application_credential?: { name: string } };
    const list = [...credentials].map(([id, name]) => ({ id, name, project_id: "p1" }));
    if (request.application_credential === undefined) return { application_credentials: list };
    const id = `c${credentials.size + 1}`;
    credentials.set(id, request.application_credential.name);
    cloud.answers.set(`${PATH}/${id}`, () => {
      credentials.delete(id);
      return {};
    });
    return { application_credential: { id, name: request.application_credential.name, secret: `hunter2-${id}` } };
  });
});
afterEach(() => {
  process.env = { ...environment };
  cloud.close();
  cluster.operator.leave();
});

const template = { metadata: { labels: { app: "it" } }, spec: { containers: [] } };
const buildObjects = (namespace: string): readonly Json[] => [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
  { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "it", namespace }, spec: { template } },
];
const LABELS = { "app.kubernetes.io/managed-by": "talos-openstack" };
const buildStorageClass = (name: string, parameters = {}) => ({
  kind: "StorageClass",
  metadata: { name, labels: LABELS },
  reclaimPolicy: "Delete",
  parameters,
});

/** It has the name of the default StorageClass. */
const SNAPSHOTS = { kind: "VolumeSnapshotClass", metadata: { name: "cinder", labels: LABELS } };

const LOAD_BALANCERS = {
  objects: buildObjects("cloud-controller"),
  credentialsFile: "",
  floatingIpPool: "public",
  floatingSubnet: "",
  provider: "amphora" as const,
  flavor: "",
  zone: "",
};
const buildVolumesInput = (...classes: readonly object[]) => ({
  objects: buildObjects("cinder-csi"),
  credentialsFile: "",
  isPaired: false,
  classes: [...(classes.length === 0 ? [buildStorageClass("cinder")] : classes), SNAPSHOTS] as readonly Json[],
});

const run = (changes: Partial<Parameters<typeof installCloudProvider>[0]>) =>
  cluster.operator.run(() =>
    installCloudProvider({
      ...cluster.input,
      cloud: "",
      region: "",
      endpoints: {},
      project: "p1",
      port: "port",
      trustedCAs: "",
      rights: 1,
      renewal: 0,
      timeoutSeconds: 60,
      ...changes,
    }),
  );

const readCloudConf = (): string => {
  const data = cluster.object("secret", "cloud")?.["data"] as Readonly<Record<string, string>> | undefined;
  return Buffer.from(data?.["cloud.conf"] ?? "", "base64").toString();
};
const getSettingsHash = () => {
  const { spec } = cluster.object("deployment", "it") as FakeObject & {
    spec: { template: { metadata: { annotations: Readonly<Record<string, string>> } } };
  };
  return spec.template.metadata.annotations["talos-openstack/settings"];
};

test("the cloud controller gets a credential of its own, the nodes' subnet and the external network", async () => {
  cloud.answers.set("/network/v2.0/networks", { networks: [{ id: "n1", "router:external": true }] });
  const { failure, output } = await run({ loadBalancers: LOAD_BALANCERS });
  expect(failure).toBeUndefined();
  expect(output).toMatch(/^made the application credential demo\/cloud-controller-north-[0-9a-f]{8}\n$/);
  expect(readCloudConf()).toBe(`[Global]
auth-url = "${cloud.url}/identity/v3"
region = "north"
os-endpoint-type = "public"
application-credential-id = "c1"
application-credential-secret = "hunter2-c1"
[LoadBalancer]
subnet-id = "s2"
lb-provider = "amphora"
floating-network-id = "n1"
create-monitor = "true"
`);
});

test("the credential's secret appears in no command line and no output", async () => {
  const { output } = await run({ volumes: buildVolumesInput() });
  expect(readCloudConf()).toContain("hunter2");
  expect([output, ...cluster.operator.calls].join("\n")).not.toContain("hunter2");
});

test("a second apply keeps a working application credential", async () => {
  await run({ volumes: buildVolumesInput() });
  const before = getSettingsHash();
  expect((await run({ volumes: buildVolumesInput() })).failure).toBeUndefined();
  expect([readCloudConf().includes("hunter2-c1"), [...credentials.keys()]]).toEqual([true, ["c1"]]);
  expect(before).toMatch(/^[0-9a-f]{16}$/);
});

test("a renewal creates a new credential, restarts the pods, and then deletes the old one", async () => {
  await run({ volumes: buildVolumesInput() });
  const before = getSettingsHash();
  const { output } = await run({ volumes: buildVolumesInput(), renewal: 1 });
  expect(output).toMatch(/^made the .*\n(.*\n)*deleted the application credential demo\/cinder-csi-north-/);
  expect(getSettingsHash()).not.toBe(before);
  expect(readCloudConf()).toContain("hunter2-c2");
  expect([...credentials.keys()]).toEqual(["c2"]);
});

test("a credential that a killed apply created but never stored is deleted by the next apply", async () => {
  credentials.set("left", "demo/cinder-csi-north-0123abcd");
  cloud.answers.set(`${PATH}/left`, () => ({ gone: credentials.delete("left") }));
  await run({ volumes: buildVolumesInput() });
  expect([...credentials.values()]).toEqual([expect.stringMatching(/^demo\/cinder-csi-north-/)]);
  expect(credentials.has("left")).toBe(false);
});

test("an old credential that cannot be deleted while Keystone fails is deleted by the next apply", async () => {
  await run({ volumes: buildVolumesInput() });
  const listed = cloud.answers.get(PATH) as () => unknown;
  cloud.answers.set(PATH, () => (credentials.size > 1 && !cloud.bodies.at(-1) ? 500 : listed()));
  expect((await run({ volumes: buildVolumesInput(), renewal: 1 })).failure).toMatch(
    /^application credentials that cinder-csi no longer uses may still be valid, since .*: 500 .*\. Apply again$/,
  );
  cloud.answers.set(PATH, listed);
  expect((await run({ volumes: buildVolumesInput(), renewal: 1 })).failure).toBeUndefined();
  expect([...credentials.keys()]).toEqual(["c2"]);
});

test("if the login cannot create credentials, the error suggests a credentialsFile", async () => {
  cloud.answers.set(PATH, 403);
  expect((await run({ volumes: buildVolumesInput() })).failure).toMatch(
    /^no application credential can be made for cinder-csi: .*: 403 .*set cloudProvider\.volumes\.credentialsFile to a clouds\.yaml/,
  );
});

test("the credential from a credentialsFile is used unchanged, and none is created", async () => {
  const auth = { application_credential_id: "given", application_credential_secret: 'a"b' };
  cloud.grants.set("given", { roles: [{ id: "r1", name: "member" }] });
  cluster.operator.write("own.yaml", JSON.stringify({ clouds: { openstack: { auth } } }));
  expect((await run({ volumes: { ...buildVolumesInput(), credentialsFile: "own.yaml" } })).failure).toBeUndefined();
  expect(readCloudConf()).toContain('application-credential-id = "given"\napplication-credential-secret = "a\\"b"\n');
  expect(credentials.size).toBe(0);
});

test.each(["kube-system", "cinder-csi"])(
  "a Cinder CSI driver that a user installed in %s stops the apply",
  async (namespace) => {
    const containers = [{ name: "it", image: "registry.k8s.io/provider-os/cinder-csi-plugin:v1.35.0" }];
    const other = { metadata: { name: "csi", namespace }, spec: { template: { spec: { containers } } } };
    cluster.answers.push(["get deployments,daemonsets --all-namespaces", JSON.stringify({ items: [other] })]);
    expect((await run({ volumes: buildVolumesInput() })).failure).toMatch(
      `the cluster already has a program for this, csi in namespace ${namespace}: remove it, which keeps its load balancers and volumes, or remove cloudProvider.volumes`,
    );
    expect(cluster.object("namespace", "cinder-csi")).toBeUndefined();
  },
);

describe("Services of a running cluster", () => {
  const buildService = (name: string, ip?: string, changes: object = {}, annotations = {}) => ({
    kind: "Service",
    metadata: { name, namespace: "default", annotations },
    spec: { type: "LoadBalancer", ...changes },
    status: { loadBalancer: ip === undefined ? {} : { ingress: [{ ip }] } },
  });
  beforeEach(() => {
    cloud.answers.set("/network/v2.0/networks", { networks: [{ id: "n1", "router:external": true }] });
  });

  test("a Service with an address from another controller stops the apply until FORCE_SERVICES names it", async () => {
    cluster.objects.push(buildService("web", "10.0.0.5"));
    expect((await run({ loadBalancers: LOAD_BALANCERS })).failure).toBe(
      "another program has given addresses to Services, which the cloud controller would replace: default/web (10.0.0.5). To keep them, remove cloudProvider.loadBalancers from the cluster file; to let them change, remove that program first, which for Cilium is 'addresses: 0', then: FORCE_SERVICES=\"default/web\" tofu apply",
    );
    expect(cluster.object("namespace", "cloud-controller")).toBeUndefined();
    cluster.operator.export({ FORCE_SERVICES: "default/web" });
    expect((await run({ loadBalancers: LOAD_BALANCERS })).failure).toBeUndefined();
  });

  test("the apply lists the pending Services that now get load balancers", async () => {
    cluster.objects.push(buildService("web"), buildService("inner", undefined, { type: "ClusterIP" }));
    const { output, failure } = await run({ loadBalancers: LOAD_BALANCERS });
    expect([failure, output]).toEqual([
      undefined,
      expect.stringMatching(/^these Services get load balancers now: default\/web\n/),
    ]);
  });

  test("Services with another loadBalancerClass or an OpenStack load balancer do not stop the apply", async () => {
    const served = { "loadbalancer.openstack.org/load-balancer-id": "lb1" };
    cluster.objects.push(
      buildService("classed", "10.0.0.5", { loadBalancerClass: "metallb" }),
      buildService("old", "10.0.0.6", {}, served),
    );
    const { output, failure } = await run({ loadBalancers: LOAD_BALANCERS });
    expect([failure, output]).toEqual([undefined, expect.not.stringContaining("these Services")]);
  });

  test("existing Services are no longer checked once the cloud controller runs", async () => {
    const containers = [
      { name: "it", image: "registry.k8s.io/provider-os/openstack-cloud-controller-manager:v1.36.0" },
    ];
    const own = {
      metadata: { name: "it", namespace: "cloud-controller" },
      spec: { template: { spec: { containers } } },
    };
    cluster.answers.push(["get deployments,daemonsets --all-namespaces", JSON.stringify({ items: [own] })]);
    cluster.objects.push(buildService("web", "10.0.0.5"));
    expect((await run({ loadBalancers: LOAD_BALANCERS })).failure).toBeUndefined();
  });
});

test("the apply waits for Cinder CSI pods, except those on nodes that are down", async () => {
  const spec = { template: { spec: { containers: [] } } };
  const status = { desiredNumberScheduled: 6, updatedNumberScheduled: 5, numberAvailable: 5 };
  const result = JSON.stringify({ items: [{ metadata: { name: "node" }, spec, status }] });
  cluster.answers.push(["get deployments,daemonsets --namespace", result]);
  expect((await run({ volumes: buildVolumesInput() })).failure).toMatch(
    /^cinder-csi does not run after 60s: node is not ready/,
  );
  cluster.node("w-0").ready = ["Unknown"];
  expect((await run({ volumes: buildVolumesInput() })).failure).toBeUndefined();
});

test("pods that do not start fail the apply, with the end of their log", async () => {
  const spec = { replicas: 2, template: { spec: { containers: [] } } };
  const late = { metadata: { name: "it", generation: 2 }, spec, status: { observedGeneration: 2, replicas: 2 } };
  cluster.answers.push(["get deployments,daemonsets --namespace", JSON.stringify({ items: [late] })]);
  const lastState = { terminated: { message: "I1222 start\nF1222 x509: certificate signed by unknown authority\n" } };
  const containerStatuses = [{ state: { waiting: { reason: "CrashLoopBackOff" } }, lastState }];
  cluster.objects.push({
    kind: "Pod",
    metadata: { name: "it-1" },
    spec: { containers: [] },
    status: { containerStatuses },
  });
  expect((await run({ volumes: buildVolumesInput() })).failure).toMatch(
    /^cinder-csi does not run after 60s: it is not ready: it-1: F1222 x509: certificate signed by unknown authority\./,
  );
});

describe("zones", () => {
  const getTopology = () =>
    (cluster.object("configmap", "settings")?.["data"] as Readonly<Record<string, string>>)["TOPOLOGY"];
  const servers = (zone: string) => ({ servers: [{ name: "w-0", "OS-EXT-AZ:availability_zone": zone }] });

  test.each([
    ["nova", "true"],
    ["az1", "false"],
  ])("with nodes in zone %s and Cinder in zone nova, volume topology is %s", async (zone, follows) => {
    cloud.answers.set("/compute/servers/detail", servers(zone));
    await run({ volumes: buildVolumesInput() });
    expect(getTopology()).toBe(follows);
  });

  test("with existing zonal volumes, a node in a zone that Cinder lacks requires nodeZones", async () => {
    cloud.answers.set("/compute/servers/detail", servers("gpu"));
    expect((await run({ volumes: buildVolumesInput() })).failure).toBeUndefined();
    const key = "topology.cinder.csi.openstack.org/zone";
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, values: ["nova"] }] }] } };
    cluster.objects.push({ kind: "PersistentVolume", metadata: { name: "pvc-1" }, spec: { nodeAffinity } });
    expect((await run({ volumes: buildVolumesInput() })).failure).toBe(
      "Cinder lacks a zone of the nodes, gpu, and existing volumes belong to zones: give each class of cloudProvider.volumes its zone and nodeZones, then apply again",
    );
    expect((await run({ volumes: { ...buildVolumesInput(), isPaired: true } })).failure).toBeUndefined();
    expect(getTopology()).toBe("true");
  });

  describe("the zone of a StorageClass", () => {
    const archive = buildVolumesInput(
      buildStorageClass("cinder"),
      buildStorageClass("cold", { availability: "archive" }),
    );
    const placeNodes = (...zones: readonly string[]) => {
      const availabilityZoneInfo = ["az1", "az2", "archive"].map((zoneName) => ({ zoneName }));
      cloud.answers.set("/volume/os-availability-zone", { availabilityZoneInfo });
      cloud.answers.set("/compute/servers/detail", { servers: zones.flatMap((zone) => servers(zone).servers) });
    };

    test.each([
      [["az1"], "true", true],
      [["az1", "archive"], "true", false],
      [["az1", "gpu"], "false", false],
    ])(
      "with a zonal StorageClass and nodes in %j, topology is %s and ignore-volume-az is %s",
      async (zones, on, ignored) => {
        placeNodes(...zones);
        expect((await run({ volumes: archive })).failure).toBeUndefined();
        expect([getTopology(), readCloudConf().includes("ignore-volume-az")]).toEqual([on, ignored]);
      },
    );

    test("a StorageClass in a zone without nodes requires nodeZones if the nodes span several zones", async () => {
      placeNodes("az1", "az2");
      expect((await run({ volumes: archive })).failure).toMatch(
        /^no pod could use .* cold, .*nodeZones, such as \[az1, az2\]/,
      );
      expect(cluster.object("namespace", "cinder-csi")).toBeUndefined();
      expect((await run({ volumes: { ...archive, isPaired: true } })).failure).toBeUndefined();
    });

    test("a StorageClass in a zone that Cinder lacks is refused", async () => {
      expect((await run({ volumes: archive })).failure).toBe(
        "Cinder has no zone archive: set cloudProvider.volumes.classes.cold.zone to one of nova, then apply again",
      );
    });
  });

  test("zones paired in the cluster file turn on topology even if Nova and Cinder name them differently", async () => {
    cloud.answers.set("/compute/servers/detail", servers("az1"));
    await run({ volumes: { ...buildVolumesInput(), isPaired: true } });
    expect([getTopology(), readCloudConf().includes('ignore-volume-az = "true"')]).toEqual(["true", true]);
  });
});

describe("StorageClasses", () => {
  test("a changed StorageClass is recreated, and one removed from the cluster file is deleted", async () => {
    cluster.objects.push(buildStorageClass("same"), buildStorageClass("other"), buildStorageClass("left"));
    await run({ volumes: buildVolumesInput(buildStorageClass("same"), buildStorageClass("other", { type: "fast" })) });
    const deleted = cluster.changes.filter((call) => call.startsWith("delete storageclass"));
    expect(deleted.map((call) => call.split(" ")[2])).toEqual(["other", "left"]);
    expect(cluster.object("storageclass", "other")).toMatchObject({ parameters: { type: "fast" } });
  });

  test("a removed StorageClass stays while claims use it, but is no longer the default", async () => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    const { metadata, ...rest } = buildStorageClass("cinder");
    cluster.objects.push(
      { ...rest, metadata: { ...metadata, annotations } },
      { kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec: { storageClassName: "cinder" } },
    );
    const { output, failure } = await run({ volumes: buildVolumesInput(buildStorageClass("fast")) });
    expect(failure).toBeUndefined();
    expect(output).toContain(
      "the StorageClass cinder has left the cluster file, and stays for the claims that name it\n",
    );
    expect(cluster.object("storageclass", "cinder")?.metadata.annotations).toEqual({
      "storageclass.kubernetes.io/is-default-class": "false",
    });
  });

  test("a new default StorageClass is refused if another driver's class is already the default", async () => {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    cluster.objects.push({ kind: "StorageClass", metadata: { name: "longhorn", annotations } });
    const own = buildStorageClass("cinder");
    const asDefault = { ...own, metadata: { ...own.metadata, annotations } };
    expect((await run({ volumes: buildVolumesInput(asDefault) })).failure).toMatch(
      /^new claims without a class use the StorageClass longhorn, and cinder of cloudProvider\.volumes would take its place: set default: false for cinder, or run /,
    );
    expect(cluster.object("namespace", "cinder-csi")).toBeUndefined();
    expect((await run({ volumes: buildVolumesInput(own) })).failure).toBeUndefined();
    cluster.objects.push(buildStorageClass("old"));
    Object.assign(cluster.object("storageclass", "cinder")?.metadata ?? {}, { annotations });
    expect((await run({ volumes: buildVolumesInput(asDefault) })).failure).toBeUndefined();
  });

  test("a user-created StorageClass with the same name stops the apply", async () => {
    cluster.objects.push({ kind: "StorageClass", metadata: { name: "cinder" } });
    expect((await run({ volumes: buildVolumesInput() })).failure).toMatch(
      /^the cluster already has a StorageClass cinder that this program did not create: /,
    );
  });
});
