import { OpenStack } from "../../../runtime/openstack/client";
import { type CloudChoice, resolveCredentials } from "../../../runtime/openstack/clouds";
import { CloudStub } from "../../support/cloud-stub";

let stub: CloudStub;
beforeEach(async () => {
  stub = await new CloudStub().start();
});
afterEach(() => {
  stub.close();
});

const login = (choice: CloudChoice = {}, seconds?: number) =>
  OpenStack.login(resolveCredentials(choice, stub.environment), seconds);

test("an OpenStack login reports its project, its user and the clock skew", async () => {
  stub.clock = -120;
  const { project, user, clockAhead } = await login();
  expect([project.name, user.name]).toEqual(["prod", "ops"]);
  expect(Math.abs(clockAhead - 120)).toBeLessThan(5);
});

describe("a list", () => {
  test.each([
    ["things_links", [{ rel: "next", href: "http://elsewhere/v2.1/things?marker=a" }]],
    // Cinder uses the singular in the name of its link.
    ["thing_links", [{ rel: "next", href: "http://elsewhere/v2.1/things?marker=a" }]],
    ["links", { next: "http://elsewhere/v2/things?marker=a" }],
    ["next", "/v2/things?marker=a"],
  ])("pagination follows the link in %s and keeps the original query", async (key, links) => {
    stub.answers.set("/compute/things", (url: string) =>
      url.includes("marker=a") ? { things: ["b"] } : { things: ["a"], [key]: links },
    );
    const cloud = await login();
    expect(await cloud.list("compute", "/things?limit=1&project_id=p1", "things")).toEqual(["a", "b"]);
    expect(stub.requests.at(-1)).toBe("GET /compute/things?marker=a&limit=1&project_id=p1");
  });
});

describe("error responses", () => {
  test("404 for a single object means that it does not exist; for a list, the result is unknown", async () => {
    const cloud = await login();
    expect(await cloud.find("compute", "/nothing")).toBeUndefined();
    await expect(cloud.list("compute", "/nothing", "things")).rejects.toThrow(
      /^GET compute\/nothing: 404 nothing is here$/,
    );
  });

  test("a 403 is a one-line error, and is not treated as a missing object", async () => {
    stub.answers.set("/compute/limits", 403);
    const cloud = await login();
    await expect(cloud.find("compute", "/limits")).rejects.toThrow(
      /^GET compute\/limits: 403 stubbed error \(the cloud does not allow this with these credentials\)$/,
    );
  });

  test("a request that gets 429 is retried after Retry-After, but only within the timeout", async () => {
    const answers = [429, 429, { limits: {} }];
    stub.headers = { "retry-after": "0" };
    stub.answers.set("/compute/limits", () => answers.shift());
    expect(await (await login()).get("compute", "/limits")).toEqual({ limits: {} });
    stub.headers = { "retry-after": "30" };
    stub.answers.set("/compute/limits", 429);
    await expect((await login({}, 5)).get("compute", "/limits")).rejects.toThrow(/429 .*the cloud limits requests/);
  });
});

test("a request fails if the region's catalogue lacks the service", async () => {
  const elsewhere = await login({ region: "south" });
  expect(elsewhere.has("compute")).toBe(false);
  await expect(elsewhere.get("compute", "/limits")).rejects.toThrow(
    "the cloud has no compute service in its catalogue of region south",
  );
});

test("an endpoint from the cluster file, including its API version, overrides the catalogue", async () => {
  stub.answers.set("/proxy/v2.0/networks", { networks: ["a"] });
  stub.answers.set("/nova/v2.1/flavors", { flavors: ["b"] });
  const endpoints = { network: `${stub.url}/proxy/v2.0/`, compute: `${stub.url}/nova/v2.1/` };
  const cloud = await login({ endpoints });
  expect(await cloud.list("network", "/v2.0/networks", "networks")).toEqual(["a"]);
  expect(await cloud.list("compute", "/flavors", "flavors")).toEqual(["b"]);
});

test("a connection error at login names the URL, but nothing that was sent", async () => {
  const variables = { ...stub.environment, OS_AUTH_URL: "http://127.0.0.1:1/v3" };
  await expect(OpenStack.login(resolveCredentials({}, variables))).rejects.toThrow(
    /^POST http:\/\/127\.0\.0\.1:1\/v3\/auth\/tokens: connect ECONNREFUSED 127\.0\.0\.1:1: check OS_CLOUD/,
  );
});

describe("unexpected responses", () => {
  test.each([
    [300, /300 Multiple Choices, a list of the service's versions; .*openstack\.provider\.endpoints/],
    [301, /301 a redirect to \/elsewhere; .*openstack\.provider\.endpoints/],
  ])("HTTP %i is reported as an error, not treated as an empty list or a deletion", async (status, output) => {
    stub.headers = { location: "/elsewhere?token=a" };
    stub.answers.set("/compute/things", status);
    const cloud = await login();
    await expect(cloud.list("compute", "/things", "things")).rejects.toThrow(output);
    await expect(cloud.find("compute", "/things")).rejects.toThrow(output);
    await expect(cloud.request("DELETE", "compute", "/things")).rejects.toThrow(output);
  });

  test("a 308 redirect is followed on the same host, but not in a loop or to another host", async () => {
    stub.answers.set("/compute/things", 308).set("/moved", { things: ["a"] });
    const cloud = await login();
    stub.headers = { location: "/moved" };
    expect(await cloud.list("compute", "/things", "things")).toEqual(["a"]);
    for (const location of ["/compute/things", `${stub.url.replace("127.0.0.1", "localhost")}/moved`]) {
      stub.headers = { location };
      await expect(cloud.list("compute", "/things", "things")).rejects.toThrow(`308 a redirect to ${location}`);
    }
  });

  test("a redirected login fails with advice to set auth_url", async () => {
    stub.headers = { location: "/keystone/v3/auth/tokens" };
    stub.answers.set("/identity/v3/auth/tokens", 301);
    await expect(login()).rejects.toThrow("301 a redirect to /keystone/v3/auth/tokens: set auth_url");
  });

  test("a list of versions with status 200 is not an empty list", async () => {
    stub.answers.set("/compute/things", { versions: [] });
    await expect((await login()).list("compute", "/things", "things")).rejects.toThrow("has no list things");
  });

  test("an HTML response is reported as a web page, without quoting it", async () => {
    const cloud = await login();
    jest.spyOn(stub, "respond").mockReturnValue({ status: 200, headers: {}, text: "<html>Sign in</html>" });
    await expect(cloud.get("compute", "/limits")).rejects.toThrow(/^GET compute\/limits: the answer is a web page/);
    await expect(login()).rejects.toThrow("the answer is a web page");
  });

  test("a Keystone error message that contains the password is not printed", async () => {
    const text = JSON.stringify({ error: { message: "Invalid input: {'password': 'a secret'}" } });
    jest.spyOn(stub, "respond").mockReturnValue({ status: 400, headers: {}, text });
    await expect(login()).rejects.toThrow(/tokens: 400 \(the reason quotes the secret\): check/);
  });
});
