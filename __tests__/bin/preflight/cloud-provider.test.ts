import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { good } from "../../config/good";
import { attention, useGround, well } from "./support";

const ground = useGround();
const { check } = ground;

const BOTH = { cloudProvider: { loadBalancers: {}, volumes: {} } };

const directory = mkdtempSync(join(tmpdir(), "preflight-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Path of a clouds.yaml with a credential that has the role member, unless the grant says otherwise. */
function credentialsFile(grant: object = {}): string {
  ground.cloud.grants.set("given", { roles: [{ id: "r1", name: "member" }], ...grant });
  const auth = { application_credential_id: "given", application_credential_secret: "hunter2" };
  writeFileSync(join(directory, "cinder.yaml"), JSON.stringify({ clouds: { openstack: { auth } } }));
  return join(directory, "cinder.yaml");
}

test("a cloud with both services, and a login with a password", async () => {
  expect(await check("Kubernetes", BOTH)).toEqual(well("can create load balancers and volumes"));
});

test("a cluster file without the section needs no check", async () => {
  expect(await check("Kubernetes")).toBeUndefined();
});

test("a login that must not create credentials, unless the file has one", async () => {
  ground.cloud.isRestricted = true;
  expect(await check("Kubernetes", { cloudProvider: { volumes: {} } })).toEqual(
    attention(
      "this login is an application credential, which must not create others",
      "log in with a password, or set cloudProvider.volumes.credentialsFile",
    ),
  );
  const volumes = { credentialsFile: credentialsFile() };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(well("can create volumes"));
});

test("a cloud without Octavia", async () => {
  const endpoints = (path: string) => [{ interface: "public", region_id: "north", url: `${ground.cloud.url}/${path}` }];
  ground.cloud.catalogue = ["compute", "network", "image", "identity", "dns"].map((type) => ({
    type,
    endpoints: endpoints(type),
  }));
  expect(await check("Kubernetes", { cloudProvider: { loadBalancers: {} } })).toEqual(
    attention(
      "the cloud has no Octavia",
      "remove cloudProvider.loadBalancers from the cluster file, or use kind: cilium, after docs/cloud-provider.md",
    ),
  );
  const withCilium: Partial<ClusterFile> = {
    access: { ...good.access, ingress: ["192.0.2.0/24"] },
    cloudProvider: { loadBalancers: { kind: "cilium" } },
  };
  expect(await check("Kubernetes", withCilium)).toBeUndefined();
});

test.each([
  ["is for project test (p2)", { project: { id: "p2", name: "test" } }],
  ["has the role admin", { roles: [{ id: "r0", name: "admin" }] }],
])("a credentialsFile whose credential %s needs attention", async (text, grant) => {
  const volumes = { credentialsFile: credentialsFile(grant) };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(attention(text, "--role member"));
});

test("a credentialsFile that does not exist needs attention", async () => {
  const volumes = { credentialsFile: join(directory, "missing.yaml") };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(attention("missing.yaml cannot be read"));
  expect(await check("files", { cloudProvider: { volumes } })).toEqual(
    attention("missing.yaml is not on this machine", "cloudProvider.volumes.credentialsFile"),
  );
});

test("a login whose only role is admin needs attention", async () => {
  ground.cloud.roles = [{ id: "r0", name: "admin" }];
  expect(await check("Kubernetes", { cloudProvider: { volumes: {} } })).toEqual(
    attention("this login has only the roles admin", "the role member"),
  );
});

test("a credential of an earlier apply with the role admin needs attention", async () => {
  const made = { id: "a", name: "demo/cinder-csi-north-0123abcd", project_id: "p1", roles: [{ name: "admin" }] };
  ground.cloud.answers.set("/identity/v3/users/u1/application_credentials", { application_credentials: [made] });
  expect(await check("Kubernetes", BOTH)).toEqual(attention("0123abcd has the role admin", "cloudProvider.renewal"));
});

test("a login that Octavia refuses needs attention", async () => {
  ground.cloud.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  expect(await check("Kubernetes", BOTH)).toEqual(attention(": 403 ", "the role load-balancer_member"));
});

test("load balancers of another cluster need attention if it is called demo, and not demo2 or demo-2", async () => {
  const of = (...clusters: readonly string[]) => {
    const loadbalancers = clusters.map((id) => ({ id, name: `kube_service_${id}_shop_web`, vip_network_id: "n9" }));
    ground.cloud.answers.set("/lb/v2.0/lbaas/loadbalancers", { loadbalancers });
    return check("Kubernetes", BOTH);
  };
  expect(await of("demo2", "demo-2")).toEqual(well("can create load balancers and volumes"));
  expect(await of("demo2", "demo")).toEqual(attention("take them over: kube_service_demo_shop_web", "another name"));
});
