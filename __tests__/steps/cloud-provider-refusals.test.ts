import { buildCinderCsi, buildCloudController, buildVolumeClasses } from "../../constructs/machine/cloud-provider";
import { OWNED } from "../../runtime/common/labels";
import { installCloudProvider } from "../../steps/cloud-provider/cloud-provider";
import { CloudStub } from "../support/cloud-stub";
import { FakeCluster, type FakeObject } from "../support/fake-cluster";
import { KubernetesInCloud } from "../support/kubernetes-in-cloud";
import { refusal } from "../support/operator";
import { resolveTestConfig } from "../support/synth";

const PATH = "/identity/v3/users/u1/application_credentials";
const [ADMIN, MEMBER] = [
  { id: "r0", name: "admin" },
  { id: "r1", name: "member" },
];
const RESOLVED = resolveTestConfig({
  network: { create: { externalNetwork: "public" } },
  cloudProvider: { loadBalancers: {}, volumes: {} },
});

let cluster: FakeCluster;
let stub: CloudStub;
let cloud: KubernetesInCloud;
beforeEach(async () => {
  cluster = new FakeCluster();
  stub = await new CloudStub().start();
  cluster.operator.export(stub.environment);
  cloud = new KubernetesInCloud(stub);
  cloud.add("securityGroups", { id: "group", name: "demo-nodes", description: "" });
  cloud.addServer("node", "home", "home-subnet", "10.0.0.20", ["group"]);
  let createdCount = 0;
  stub.answers.set(PATH, (_url: string, method: string) => {
    if (method === "GET") return { application_credentials: cloud.rows.credentials };
    const { application_credential: requested } = JSON.parse(stub.bodies.at(-1) ?? "") as Record<string, object>;
    const row = { ...requested, id: `c${++createdCount}`, project_id: "p1" };
    cloud.add("credentials", row);
    return { application_credential: { ...row, secret: "hunter2" } };
  });
});
afterEach(() => {
  stub.close();
  cluster.operator.leave();
});

const loadBalancers = {
  objects: buildCloudController(RESOLVED),
  credentialsFile: "",
  floatingIpPool: "",
  floatingSubnet: "",
  provider: "amphora" as const,
  flavor: "",
  zone: "",
};
const volumes = {
  objects: buildCinderCsi(RESOLVED),
  credentialsFile: "",
  classes: buildVolumeClasses(RESOLVED),
  isPaired: false,
};
const apply = (changes: Partial<Parameters<typeof installCloudProvider>[0]>) =>
  cluster.operator.run(() =>
    installCloudProvider({
      ...cluster.input,
      cloud: "",
      region: "",
      endpoints: {},
      project: "p1",
      port: "node-port",
      trustedCAs: "",
      rights: 1,
      renewal: 0,
      timeoutSeconds: 60,
      ...changes,
    }),
  );

/** ID of the credential in the Secret. */
function getSecretCredentialId(): string | undefined {
  const data = cluster.object("secret", "cloud")?.["data"] as Readonly<Record<string, string>> | undefined;
  return /credential-id = "(.*)"/.exec(Buffer.from(data?.["cloud.conf"] ?? "", "base64").toString())?.[1];
}
const listKeystoneCredentialIds = () => cloud.rows.credentials.map(({ id }) => id);

describe("a credentialsFile", () => {
  const writeCredentialsFile = () => {
    const auth = { application_credential_id: "given", application_credential_secret: "swordfish" };
    const credentialsFile = cluster.operator.write("own.yaml", JSON.stringify({ clouds: { own: { auth } } }));
    return { ...volumes, credentialsFile };
  };
  const failLoginWith = (status: number) => () =>
    stub.answers.set("/identity/v3/auth/tokens", () => (stub.bodies.at(-1)?.includes("given") ? status : undefined));
  beforeEach(() => {
    stub.grants.set("given", { roles: [MEMBER] });
  });

  test.each<[string, () => unknown]>([
    ["cannot log in", failLoginWith(401)],
    [": 503 ", failLoginWith(503)],
    ["is for project test (p2)", () => stub.grants.set("given", { project: { id: "p2", name: "test" } })],
    ["has the role admin", () => stub.grants.set("given", { roles: [MEMBER, ADMIN] })],
    ["has no role that may create anything", () => stub.grants.set("given", { roles: [{ name: "reader" }] })],
    ["is refused (GET volumev3/volumes", () => stub.answers.set("/volume/volumes", 403)],
  ])("a bad credentialsFile does not replace the working credential; the error contains: %s", async (text, arrange) => {
    await apply({ volumes });
    arrange();
    const { failure, output } = await apply({ volumes: writeCredentialsFile() });
    expect([failure, getSecretCredentialId(), listKeystoneCredentialIds()]).toEqual([
      expect.stringContaining(text),
      "c1",
      ["c1"],
    ]);
    expect(`${output} ${failure}`).not.toContain("swordfish");
  });

  test("a working credentialsFile replaces the generated credential, which is deleted", async () => {
    await apply({ volumes });
    expect([
      (await apply({ volumes: writeCredentialsFile() })).failure,
      getSecretCredentialId(),
      listKeystoneCredentialIds(),
    ]).toEqual([undefined, "given", []]);
  });

  test("a bad credentialsFile for volumes stops the apply before the cloud controller is installed", async () => {
    failLoginWith(401)();
    expect((await apply({ loadBalancers, volumes: writeCredentialsFile() })).failure).toContain("cannot log in");
    expect([cluster.objects, listKeystoneCredentialIds()]).toEqual([[], []]);
  });
});

test.each([
  [{ provider: "ovn" as const }, "no provider ovn: set cloudProvider.loadBalancers.provider to amphora"],
  [{ zone: "west" }, "no load balancer zone west: remove cloudProvider.loadBalancers.zone, or set it to one of east"],
])("no cloud controller is installed with %j, which Octavia does not offer", async (desired, text) => {
  stub.answers.set("/lb/v2.0/lbaas/availabilityzones", { availability_zones: [{ name: "east" }] });
  expect((await apply({ loadBalancers: { ...loadBalancers, ...desired } })).failure).toContain(text);
  expect([cluster.objects, listKeystoneCredentialIds()]).toEqual([[], []]);
});

describe("the credential of an earlier apply", () => {
  beforeEach(() => apply({ volumes }));

  test("an existing credential with the usual rights is kept without any message", async () => {
    expect([await apply({ volumes }), getSecretCredentialId()]).toEqual([{ output: "", failure: undefined }, "c1"]);
  });

  test("an existing credential with the admin role is replaced and deleted", async () => {
    stub.grants.set("c1", { roles: [ADMIN, MEMBER] });
    expect((await apply({ volumes })).output).toContain("c1 of cinder-csi has the role admin, and must be replaced");
    expect([getSecretCredentialId(), listKeystoneCredentialIds()]).toEqual(["c2", ["c2"]]);
  });

  test("an existing credential without the reader role is replaced and deleted", async () => {
    stub.roles = [MEMBER, { id: "r2", name: "reader" }];
    await apply({ volumes });
    expect([getSecretCredentialId(), listKeystoneCredentialIds()]).toEqual(["c2", ["c2"]]);
    expect([await apply({ volumes }), getSecretCredentialId()]).toEqual([{ output: "", failure: undefined }, "c2"]);
  });

  test("the apply fails and keeps the existing credential if no credential can read a node's server", async () => {
    stub.answers.set("/network/v2.0/ports/node-port", { port: { id: "node-port", device_id: "node" } });
    stub.answers.set("/compute/servers/node", 403);
    expect((await apply({ volumes })).failure).toContain("ask the cloud's operator for the role reader");
    expect([getSecretCredentialId(), listKeystoneCredentialIds()]).toEqual(["c1", ["c1"]]);
  });

  test("an existing credential that has reader and passes the checks survives a new version of the rights", async () => {
    stub.roles = [MEMBER, { id: "r2", name: "reader" }];
    stub.grants.set("c1", { roles: stub.roles });
    expect([
      (await apply({ volumes, rights: 2 })).failure,
      getSecretCredentialId(),
      listKeystoneCredentialIds(),
    ]).toEqual([undefined, "c1", ["c1"]]);
  });

  test("a working credential without the reader role is kept if the login cannot create another", async () => {
    stub.roles = [MEMBER, { id: "r2", name: "reader" }];
    stub.isRestricted = true;
    expect([(await apply({ volumes, rights: 2 })).failure, getSecretCredentialId()]).toEqual([undefined, "c1"]);
  });

  test("the apply fails if the existing credential has the admin role and no other role works", async () => {
    stub.grants.set("c1", { roles: [ADMIN] });
    stub.roles = [ADMIN];
    expect((await apply({ volumes })).failure).toContain("ask the cloud's operator for the role member");
  });

  test("an existing credential without access rules is kept, with a warning", async () => {
    cloud.change("credentials", "c1", { access_rules: undefined });
    expect((await apply({ volumes })).output).toMatch(/^warning: demo\/cinder-csi-north-\w+ has no access rules/);
  });

  test("a renewal deletes only the cluster's own credential if another cluster has the same name", async () => {
    cloud.add("securityGroups", { id: "twin", name: "demo-nodes", description: "" });
    cloud.addServer("other", "theirs", "theirs-subnet", "10.9.0.5", ["twin"]);
    cloud.add("credentials", { id: "theirs", name: "demo/cinder-csi-north-0123abcd", project_id: "p1" });
    await apply({ volumes, renewal: 1 });
    expect(listKeystoneCredentialIds()).toEqual(["theirs", "c2"]);
  });
});

describe("the first installation of the cloud controller", () => {
  const addLoadBalancer = (name: string, network: string, member?: string) => {
    cloud.add("loadBalancers", { id: name, name: `kube_service_${name}_shop_web`, vip_network_id: network });
    if (member !== undefined) cloud.addMembers(name, `${network}-subnet`, member);
  };

  test.each(["theirs", "home"])(
    "the cloud controller is refused if a live cluster of the same name has a load balancer in network %s",
    async (network) => {
      cloud.addServer("other", network, `${network}-subnet`, "10.0.0.99");
      addLoadBalancer("demo", network, "10.0.0.99");
      expect((await apply({ loadBalancers })).failure).toContain("would take them over: kube_service_demo_shop_web.");
      expect([cluster.objects, listKeystoneCredentialIds()]).toEqual([[], []]);
    },
  );

  test.each([
    ["the cluster's own nodes", "demo", "home", "10.0.0.20"],
    ["a deleted cluster of the same name", "demo", "theirs", "10.0.0.99"],
    ["demo2", "demo2", "theirs", undefined],
    ["demo-2", "demo-2", "theirs", undefined],
  ])("the cloud controller is installed despite an existing load balancer of %s", async (_, name, network, member) => {
    addLoadBalancer(name, network, member);
    expect((await apply({ loadBalancers })).failure).toBeUndefined();
  });

  test.each([
    [403, "Ask the cloud's operator for the role load-balancer_member, then apply again"],
    [503, ". Apply again"],
  ])("the cloud controller is not installed if Octavia returns %i", async (status, advice) => {
    stub.answers.set("/lb/v2.0/lbaas/loadbalancers", status);
    expect([(await apply({ loadBalancers })).failure, cluster.objects]).toEqual([expect.stringContaining(advice), []]);
  });

  test("the cloud controller is not installed while Cilium has the address pools of an earlier apply", async () => {
    const metadata = { name: "demo-service-a", labels: OWNED };
    cluster.objects.push({ kind: "CiliumLoadBalancerIPPool", metadata });
    expect((await apply({ loadBalancers })).failure).toMatch(/^Cilium still gives Services the addresses/);
  });
});

describe("objects that the apply did not create", () => {
  const buildObject = (kind: string, name: string, rest: object = {}, more: object = {}): FakeObject => ({
    kind,
    metadata: { name, ...more },
    ...rest,
  });
  const [driver, inNamespace] = ["cinder.csi.openstack.org", { namespace: "cinder-csi" }];
  const asDefault = { annotations: { "snapshot.storage.kubernetes.io/is-default-class": "true" } };

  test.each([
    buildObject("VolumeSnapshotClass", "cinder", { driver, deletionPolicy: "Retain" }),
    buildObject("VolumeSnapshotClass", "nightly", { driver }, asDefault),
    buildObject("StorageClass", "cinder"),
    buildObject("CSIDriver", driver, { spec: { podInfoOnMount: true } }),
    buildObject("ClusterRole", "snapshot-controller", { rules: [{ verbs: ["get"] }] }),
    buildObject("ClusterRoleBinding", "cinder-csi-controller", { subjects: [{ namespace: "kube-system" }] }),
    buildObject("Namespace", "cinder-csi", {}, { labels: { "pod-security.kubernetes.io/enforce": "restricted" } }),
    buildObject("Secret", "cloud", { data: {} }, inNamespace),
  ])("a conflicting user-created object stops the apply before any change: $kind $metadata.name", async (object) => {
    cluster.objects.push(object);
    expect((await apply({ volumes })).failure).toContain(`${object.kind} ${object.metadata.name}`);
    expect([cluster.objects, listKeystoneCredentialIds()]).toEqual([[object], []]);
  });

  test("identical existing objects and another driver's default snapshot class do not stop the apply", async () => {
    const same = (volumes.objects as unknown as FakeObject[]).filter(({ metadata }) => !("namespace" in metadata));
    cluster.objects.push(
      ...same,
      buildObject("VolumeSnapshotClass", "longhorn", { driver: "driver.longhorn.io" }, asDefault),
    );
    expect((await apply({ volumes })).failure).toBeUndefined();
  });

  test("a VolumeSnapshotClass that a user creates while the CSI pods start is not overwritten", async () => {
    const theirs = buildObject("VolumeSnapshotClass", "cinder", { driver, deletionPolicy: "Retain" });
    cluster.answers.push(["get deployments,daemonsets --namespace", () => void cluster.objects.push(theirs)]);
    expect((await apply({ volumes })).failure).toContain("VolumeSnapshotClass cinder that this program did not create");
    expect(cluster.object("VolumeSnapshotClass", "cinder")).toBe(theirs);
  });

  test("an existing snapshot controller stops the apply from installing a second one", async () => {
    const containers = [{ name: "it", image: "registry.k8s.io/sig-storage/snapshot-controller:v8.2.0" }];
    const other = buildObject(
      "Deployment",
      "snapshots",
      { spec: { template: { spec: { containers } } } },
      { namespace: "x" },
    );
    cluster.answers.push(["get deployments,daemonsets --all-namespaces", JSON.stringify({ items: [other] })]);
    expect((await apply({ volumes })).failure).toContain("x/snapshots: set cloudProvider.volumes.snapshotController");
  });

  test("a failure to list VolumeSnapshotClasses stops the apply, unless their CRD is just missing", async () => {
    let result = refusal("EOF");
    cluster.answers.push(["get volumesnapshotclass", () => result]);
    expect((await apply({ volumes })).failure).toBe("the VolumeSnapshotClasses cannot be listed: EOF. Apply again");
    result = refusal(`error: the server doesn't have a resource type "volumesnapshotclass"`);
    expect((await apply({ volumes })).failure).toBeUndefined();
  });
});
