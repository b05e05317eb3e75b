import {
  listApplicationCredentials,
  createApplicationCredential,
  deleteApplicationCredential,
} from "../../../runtime/openstack/application-credentials";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { CloudStub } from "../../support/cloud-stub";

const PATH = "/identity/v3/users/u1/application_credentials";

let stub: CloudStub;
beforeEach(async () => {
  stub = await new CloudStub().start();
});
afterEach(() => {
  stub.close();
});

const login = () => OpenStack.login(resolveCredentials({}, stub.environment));

test("only credentials that an apply created for this cluster, project and region are listed", async () => {
  const mine = { project_id: "p1", secret: "never" };
  stub.answers.set(PATH, {
    application_credentials: [
      { ...mine, id: "a", name: "demo/cinder-csi-north-0123abcd" },
      { ...mine, id: "b", name: "demo/cloud-controller-north-0123abcd" },
      { ...mine, id: "c", name: "demo/cinder-csi-north-east-0123abcd" },
      { ...mine, id: "d", name: "demo/cinder-csi-north-by hand" },
      { ...mine, id: "e", name: "demo-2/cinder-csi-north-0123abcd" },
      { ...mine, id: "f", name: "demo/cinder-csi-north-4567abcd", project_id: "p2" },
    ],
  });
  const cloud = await login();
  expect(await listApplicationCredentials(cloud, "demo")).toEqual([
    { id: "a", name: "demo/cinder-csi-north-0123abcd" },
    { id: "b", name: "demo/cloud-controller-north-0123abcd" },
  ]);
  expect(await listApplicationCredentials(cloud, "demo", ["cloud-controller"])).toHaveLength(1);
});

test("a new application credential is restricted, and has only the requested roles and access rules", async () => {
  stub.answers.set(PATH, { application_credential: { id: "a", name: "n", secret: "s", user_id: "u1" } });
  const rules = [{ service: "compute", method: "GET", path: "/**" }];
  const created = await createApplicationCredential(await login(), "demo", "cinder-csi", { roles: ["r1"], rules });
  expect(created).toEqual({ id: "a", name: "n", secret: "s" });
  expect(JSON.parse(stub.bodies.at(-1) ?? "")).toEqual({
    application_credential: {
      name: expect.stringMatching(/^demo\/cinder-csi-north-[0-9a-f]{8}$/) as string,
      description: expect.any(String) as string,
      unrestricted: false,
      roles: [{ id: "r1" }],
      access_rules: rules,
    },
  });
});

test("Keystone's endpoint is found even if the catalogue lists it in another region", async () => {
  const endpoints = [{ interface: "public", region_id: "global", url: `${stub.url}/identity/v3` }];
  stub.catalogue = [{ type: "identity", endpoints }];
  stub.answers.set(PATH, { application_credentials: [] });
  expect(await listApplicationCredentials(await login(), "demo")).toEqual([]);
});

test("deleting a missing application credential succeeds, but a 403 is an error", async () => {
  const cloud = await login();
  await expect(deleteApplicationCredential(cloud, "gone")).resolves.toBeUndefined();
  stub.answers.set(`${PATH}/kept`, 403);
  await expect(deleteApplicationCredential(cloud, "kept")).rejects.toThrow(/^DELETE identity\/v3\/users\/u1\/.*: 403 /);
});
