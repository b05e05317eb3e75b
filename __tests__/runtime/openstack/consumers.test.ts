import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { createMinimalCredential, isStillValid } from "../../../runtime/openstack/consumers";
import { CloudStub } from "../../support/cloud-stub";
import { Operator } from "../../support/operator";

const PATH = "/identity/v3/users/u1/application_credentials";

let stub: CloudStub;
let operator: Operator;
beforeEach(async () => {
  stub = await new CloudStub().start();
  operator = new Operator();
  stub.answers.set(PATH, { application_credential: { id: "a", name: "n", secret: "s" } });
  stub.answers.set(`${PATH}/a`, {});
});
afterEach(() => {
  operator.leave();
  stub.close();
});

const login = () => OpenStack.login(resolveCredentials({}, stub.environment));

interface CreateRequest {
  readonly application_credential?: {
    readonly roles: readonly { readonly id: string }[];
    readonly access_rules?: readonly object[];
  };
}

/** The roles and access rules of each create request, in order. */
const listRequestedRights = () =>
  stub.bodies.flatMap((body) => {
    const { application_credential: one } = JSON.parse(body || "{}") as CreateRequest;
    return one?.roles === undefined ? [] : [{ roles: one.roles.map(({ id }) => id), rules: one.access_rules }];
  });

test("the Cinder CSI credential has no admin role, and only the access rules that it needs", async () => {
  await createMinimalCredential(await login(), "demo", "cinder-csi");
  const [first, ...rest] = listRequestedRights();
  expect([first?.roles, rest]).toEqual([["r1"], []]);
  expect(first?.rules).toContainEqual({ service: "volumev3", method: "DELETE", path: "/**" });
  expect(first?.rules).toContainEqual({
    service: "compute",
    method: "POST",
    path: "/**/servers/*/os-volume_attachments",
  });
  expect(first?.rules).not.toContainEqual(expect.objectContaining({ service: "compute", path: "/**" }));
});

const createCredential = (consumer: "cinder-csi" | "cloud-controller" = "cinder-csi") =>
  operator.run(async () => {
    await createMinimalCredential(await login(), "demo", consumer);
  });
const buildRoles = (...names: readonly string[]) => names.map((name) => ({ id: name, name }));
const countDeletions = () => stub.requests.filter((request) => request === `DELETE ${PATH}/a`).length;

// keystonemiddleware answers 401 if the service does not know its own type.
test("if a service rejects access rules, the credential is created without them, with a warning", async () => {
  stub.answers.set("/volume/volumes", () =>
    listRequestedRights().at(-1)?.rules === undefined ? { volumes: [] } : 401,
  );
  expect((await createCredential()).output).toMatch(
    /^warning: n has no access rules, .* deleting servers\. With them, it was refused: GET volumev3\/volumes.*: 401 .*\n$/,
  );
  expect([listRequestedRights().at(-1), countDeletions()]).toEqual([{ roles: ["r1"], rules: undefined }, 1]);
});

test("if the usual roles are not enough, a credential gets all non-admin roles, with a warning", async () => {
  stub.roles = buildRoles("admin", "member", "storage");
  stub.answers.set("/volume/volumes", () =>
    listRequestedRights().at(-1)?.roles.includes("storage") ? { volumes: [] } : 403,
  );
  expect((await createCredential()).output).toMatch(
    /^warning: n has the roles member, storage: GET volumev3\/volumes.*: 403 .*\n$/,
  );
  expect(listRequestedRights().at(-1)).toEqual({ roles: ["member", "storage"], rules: expect.any(Array) as unknown });
});

test("a login without the usual roles gives the credential its other non-admin roles, with a warning", async () => {
  stub.roles = buildRoles("admin", "tenant");
  expect((await createCredential()).output).toBe(
    "warning: n has the roles tenant: the login has none of the usual ones\n",
  );
});

test.each(["admin", "Admin", "load-balancer_admin"])(
  "if only the role %s would work, no credential is kept and the error names the missing role",
  async (admin) => {
    stub.roles = buildRoles(admin, "member", "reader");
    stub.answers.set("/lb/v2.0/lbaas/loadbalancers", () =>
      listRequestedRights().at(-1)?.roles.includes(admin) ? undefined : 403,
    );
    expect((await createCredential("cloud-controller")).failure).toContain(
      `and the role ${admin} never goes into a cluster: ask the cloud's operator for the role load-balancer_member in project prod`,
    );
    expect(listRequestedRights().flatMap(({ roles }) => roles)).not.toContain(admin);
    expect(countDeletions()).toBe(listRequestedRights().length);
  },
);

test.each([[["admin"]], [["admin", "reader"]]])(
  "a login with only the roles %j creates no credential",
  async (names) => {
    stub.roles = buildRoles(...names);
    expect((await createCredential()).failure).toMatch(
      /^this login has only the roles admin.* for the role member in project prod/,
    );
    expect(listRequestedRights()).toEqual([]);
  },
);

test("a credential whose role implies admin is deleted", async () => {
  stub.answers.set("/identity/v3/auth/tokens", () => void stub.grants.delete("a"));
  expect((await createCredential()).failure).toContain("one of them implies the role admin");
  expect(countDeletions()).toBe(listRequestedRights().length);
});

test("a 503 from a service fails the credential check instead of dropping the access rules", async () => {
  stub.answers.set("/volume/volumes", 503);
  expect((await createCredential()).failure).toContain(": 503 ");
  expect([listRequestedRights().length, countDeletions()]).toEqual([1, 1]);
});

test("stillWorks is false if Keystone rejects the credential, and throws if Keystone fails", async () => {
  const cloud = await login();
  expect(await isStillValid(cloud, { id: "a", secret: "s" })).toBe(true);
  stub.answers.set("/identity/v3/auth/tokens", 401);
  expect(await isStillValid(cloud, { id: "a", secret: "s" })).toBe(false);
  stub.answers.set("/identity/v3/auth/tokens", 500);
  await expect(isStillValid(cloud, { id: "a", secret: "s" })).rejects.toThrow(/: 500 /);
});

test.each(["cinder-csi", "cloud-controller"] as const)(
  "the %s credential gets the reader role explicitly, since member may not imply it",
  async (consumer) => {
    stub.roles = buildRoles("member", "reader", "other");
    expect((await createCredential(consumer)).output).toBe("");
    expect(listRequestedRights().map(({ roles }) => roles)).toEqual([["member", "reader"]]);
  },
);

test("a credential never gets only the reader role, although that would pass every check", async () => {
  stub.roles = buildRoles("reader", "tenant");
  expect((await createCredential()).output).toBe(
    "warning: n has the roles reader, tenant: the login lacks the role member\n",
  );
});

test("the Cinder CSI credential may list security groups, which Nova does on its behalf", async () => {
  await createCredential();
  expect(listRequestedRights()[0]?.rules).toContainEqual({
    service: "network",
    method: "GET",
    path: "/**/security-groups",
  });
});

describe("checking a credential against a node", () => {
  const isCredential = () => JSON.stringify(stub.logins.at(-1)).includes("application_credential");
  const createWithNode = (consumer: "cinder-csi" | "cloud-controller") =>
    operator.run(async () => {
      await createMinimalCredential(await login(), "demo", consumer, { id: "port", device_id: "node" });
    });

  test("a credential that cannot read a node's server fails with advice to get the reader role", async () => {
    stub.answers.set("/compute/servers/node", () => (isCredential() ? 403 : {}));
    expect((await createWithNode("cinder-csi")).failure).toMatch(
      /GET compute\/servers\/node: 403 .* for the role reader in/,
    );
  });

  test("a credential that cannot see a node's existing port fails the check", async () => {
    let requestCount = 0;
    stub.answers.set("/network/v2.0/ports/port", () => (++requestCount % 2 === 1 ? 404 : {}));
    expect((await createWithNode("cloud-controller")).failure).toContain("ports/port: 404, although it exists");
  });

  test("the credential check passes if the node's server no longer exists", async () => {
    expect(await createWithNode("cinder-csi")).toEqual({ output: "", failure: undefined });
  });
});
