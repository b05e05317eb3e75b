import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { synthesizeStack } from "../../../bin/lib/tofu/synthesized";
import { buildFile } from "../../support/synth";
import { matchAttention, useTestbed, matchPassed } from "./support";

const testbed = useTestbed();
const checkCredentials = (openstack: object = {}) => testbed.check("credentials", { openstack });

/** Logs in by an entry of clouds.yaml, with these variables beside it. */
const useCloudsEntry = (
  entry: { readonly auth: object; readonly region_name?: string; readonly interface?: string },
  variables: Readonly<Record<string, string>> = {},
) => {
  const { OS_AUTH_URL, OS_PASSWORD, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY } = testbed.cloud.environment;
  const auth = { auth_url: OS_AUTH_URL, username: "ops", password: OS_PASSWORD, domain_name: "Default", ...entry.auth };
  const file = join(directory, "clouds.yaml");
  writeFileSync(file, JSON.stringify({ clouds: { mine: { region_name: "north", ...entry, auth } } }));
  process.env = {
    PATH: process.env["PATH"],
    AWS_ACCESS_KEY_ID,
    AWS_SECRET_ACCESS_KEY,
    OS_CLIENT_CONFIG_FILE: file,
    OS_CLOUD: "mine",
    ...variables,
  };
};
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "credentials-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** A catalogue with these endpoints: service, region and path. */
const stubEndpoints = (
  ...endpoints: readonly (readonly [type: string, region: string, path: string, by?: string])[]
) => {
  testbed.cloud.catalogue = endpoints.map(([type, region_id, path, by = "public"]) => ({
    type,
    endpoints: [{ interface: by, region_id, url: path.startsWith("http") ? path : `${testbed.cloud.url}/${path}` }],
  }));
};
const NORTH = ["identity", "compute", "network", "image", "dns"].map((type) => [type, "north", type] as const);
const listEndpointsExcept = (...types: readonly string[]) => NORTH.filter(([type]) => !types.includes(type));

/** A state that has something of the cluster. */
const stubState = () => {
  const [type = "", named = {}] =
    Object.entries(synthesizeStack(buildFile(testbed.file())).resource ?? {}).find(([one]) =>
      one.startsWith("openstack_"),
    ) ?? [];
  const resources = [{ mode: "managed", type, name: Object.keys(named)[0], instances: [{ attributes: {} }] }];
  testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
};

describe("a variable that overrides clouds.yaml", () => {
  test("preflight reports an OS_PROJECT_ID that overrides clouds.yaml before the first apply", async () => {
    useCloudsEntry({ auth: { project_name: "mine" } }, { OS_PROJECT_ID: "p1" });
    expect(await checkCredentials()).toEqual(
      matchAttention(
        "an apply would use project prod (p1), by OS_PROJECT_ID, but the entry mine of clouds.yaml has mine",
        "unset OS_PROJECT_ID; if this is intended, set openstack.project to prod",
      ),
    );
    expect(await checkCredentials({ project: "prod" })).toEqual(matchPassed("project prod, user ops, region north"));
    stubState();
    expect(await checkCredentials()).toMatchObject({ status: "well" });
  });

  test("preflight accepts an OS_PROJECT_ID that names the same project as clouds.yaml", async () => {
    useCloudsEntry({ auth: { project_name: "prod" } }, { OS_PROJECT_ID: "p1" });
    expect(await checkCredentials()).toMatchObject({ status: "well" });
  });

  test("preflight reports an OS_REGION_NAME that overrides clouds.yaml before the first apply", async () => {
    useCloudsEntry({ auth: { project_name: "prod" }, region_name: "south" }, { OS_REGION_NAME: "north" });
    expect(await checkCredentials()).toEqual(
      matchAttention(
        "an apply would use region north, by OS_REGION_NAME",
        "unset OS_REGION_NAME; if this is intended, set",
      ),
    );
    expect(await checkCredentials({ region: "north" })).toMatchObject({ status: "well" });
  });

  test("preflight names the variable that overrides clouds.yaml if the login fails", async () => {
    useCloudsEntry({ auth: { project_name: "prod" } }, { OS_TOKEN: "of an earlier login" });
    testbed.cloud.answers.set("/identity/v3/auth/tokens", 401);
    expect(await checkCredentials()).toEqual(matchAttention("401 stubbed error", "unset OS_TOKEN, which overrides"));
  });
});

test("preflight reports OS_FLAVOR_ID, which would override the cluster file's flavors", async () => {
  process.env["OS_FLAVOR_ID"] = "f1";
  expect(await checkCredentials()).toEqual(matchAttention("OS_FLAVOR_ID is set, and would give", "unset OS_FLAVOR_ID"));
});

test("preflight proposes the region that has all services if none of several is selected", async () => {
  process.env["OS_REGION_NAME"] = "";
  stubEndpoints(...NORTH, ["compute", "south", "south"]);
  expect(await checkCredentials()).toMatchObject({
    troubles: [
      {
        text: "the cloud has the regions north, south, and none is selected: an apply would use several",
        remedy: "set openstack.region to north",
        changes: [{ path: ["openstack", "region"], value: "north" }],
      },
    ],
  });
  stubState();
  expect(await checkCredentials()).toMatchObject({ status: "well" });
});

test("preflight reports a catalogue URL with a version that OpenTofu would append again", async () => {
  stubEndpoints(...listEndpointsExcept("network"), ["network", "north", "network/v2.0"]);
  expect(await checkCredentials()).toEqual(
    matchAttention(
      "has a version in the URL of network",
      `openstack.provider.endpoints.network to ${testbed.cloud.url}`,
    ),
  );
});

test("preflight suggests keystoneRegion if Keystone is in a different region than other services", async () => {
  stubEndpoints(...listEndpointsExcept("identity"), ["identity", "central", "identity"]);
  expect(await checkCredentials()).toEqual(
    matchAttention(
      "the catalogue has Keystone in region central, but every plan",
      "set openstack.keystoneRegion to central",
    ),
  );
});

test("preflight suggests OS_ENDPOINT_TYPE for clouds.yaml's interface if a public endpoint is unreachable", async () => {
  useCloudsEntry({ auth: { project_name: "prod" }, interface: "internal" });
  expect(await checkCredentials()).toMatchObject({ status: "well" });
  stubEndpoints(...listEndpointsExcept("network"), ["network", "north", "http://127.0.0.1:1"]);
  expect(await checkCredentials()).toEqual(
    matchAttention("ECONNREFUSED 127.0.0.1:1", "export OS_ENDPOINT_TYPE=internal"),
  );
});
