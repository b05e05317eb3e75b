import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { cloudProviderCheck } from "../../../bin/lib/preflight/cloud-provider";
import type { ClusterFile } from "../../../constructs/config/cluster";
import { OpenStack } from "../../../runtime/openstack/client";
import { resolveCredentials } from "../../../runtime/openstack/clouds";
import { LoginError } from "../../../runtime/openstack/login";
import { good } from "../../config/good";
import { CloudStub } from "../../support/cloud-stub";
import { ROOT } from "../../support/root";
import { buildFile } from "../../support/synth";
import { matchAttention, useTestbed, matchPassed } from "./support";

const testbed = useTestbed();
const { check } = testbed;

const BOTH = { cloudProvider: { loadBalancers: {}, volumes: {} } };

const directory = mkdtempSync(join(tmpdir(), "preflight-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** Path of a clouds.yaml with a credential that has the role member, unless the grant says otherwise. */
function writeCredentialsFile(grant: object = {}): string {
  testbed.cloud.grants.set("given", { roles: [{ id: "r1", name: "member" }], ...grant });
  const auth = { application_credential_id: "given", application_credential_secret: "hunter2" };
  writeFileSync(join(directory, "cinder.yaml"), JSON.stringify({ clouds: { openstack: { auth } } }));
  return join(directory, "cinder.yaml");
}

test("the cloud provider preflight passes with Octavia, Cinder and a password login", async () => {
  expect(await check("Kubernetes", BOTH)).toEqual(matchPassed("can create load balancers and volumes"));
});

test("preflight skips the cloud provider check if the file has no cloudProvider section", async () => {
  expect(await check("Kubernetes")).toBeUndefined();
});

test("a login with a restricted application credential needs attention unless credentialsFile is set", async () => {
  testbed.cloud.isRestricted = true;
  expect(await check("Kubernetes", { cloudProvider: { volumes: {} } })).toEqual(
    matchAttention(
      "this login is an application credential, which must not create others",
      "log in with a password, or set cloudProvider.volumes.credentialsFile",
    ),
  );
  const volumes = { credentialsFile: writeCredentialsFile() };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(matchPassed("can create volumes"));
});

test("a cloud without Octavia needs attention unless cloudProvider.loadBalancers uses Cilium", async () => {
  const buildEndpoints = (path: string) => [
    { interface: "public", region_id: "north", url: `${testbed.cloud.url}/${path}` },
  ];
  testbed.cloud.catalogue = ["compute", "network", "image", "identity", "dns"].map((type) => ({
    type,
    endpoints: buildEndpoints(type),
  }));
  expect(await check("Kubernetes", { cloudProvider: { loadBalancers: {} } })).toEqual(
    matchAttention(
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
  const volumes = { credentialsFile: writeCredentialsFile(grant) };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(matchAttention(text, "--role member"));
});

test("a credentialsFile that does not exist needs attention", async () => {
  const volumes = { credentialsFile: join(directory, "missing.yaml") };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(
    matchAttention("missing.yaml cannot be read"),
  );
  expect(await check("files", { cloudProvider: { volumes } })).toEqual(
    matchAttention("missing.yaml is not on this machine", "cloudProvider.volumes.credentialsFile"),
  );
});

test("a login whose only role is admin needs attention", async () => {
  testbed.cloud.roles = [{ id: "r0", name: "admin" }];
  expect(await check("Kubernetes", { cloudProvider: { volumes: {} } })).toEqual(
    matchAttention("this login has only the roles admin", "the role member"),
  );
});

test("a credential of an earlier apply with the role admin needs attention", async () => {
  const made = { id: "a", name: "demo/cinder-csi-north-0123abcd", project_id: "p1", roles: [{ name: "admin" }] };
  testbed.cloud.answers.set("/identity/v3/users/u1/application_credentials", { application_credentials: [made] });
  expect(await check("Kubernetes", BOTH)).toEqual(
    matchAttention("0123abcd has the role admin", "cloudProvider.renewal"),
  );
});

test("a login that Octavia refuses needs attention", async () => {
  testbed.cloud.answers.set("/lb/v2.0/lbaas/loadbalancers", 403);
  expect(await check("Kubernetes", BOTH)).toEqual(matchAttention(": 403 ", "the role load-balancer_member"));
});

test("another cluster's load balancers need attention only if that cluster has exactly the same name", async () => {
  const of = (...clusters: readonly string[]) => {
    const loadbalancers = clusters.map((id) => ({ id, name: `kube_service_${id}_shop_web`, vip_network_id: "n9" }));
    testbed.cloud.answers.set("/lb/v2.0/lbaas/loadbalancers", { loadbalancers });
    return check("Kubernetes", BOTH);
  };
  expect(await of("demo2", "demo-2")).toEqual(matchPassed("can create load balancers and volumes"));
  expect(await of("demo2", "demo")).toEqual(
    matchAttention("take them over: kube_service_demo_shop_web", "another name"),
  );
});

test("a login that Cinder refuses needs attention", async () => {
  testbed.cloud.answers.set("/volume/volumes", 403);
  expect(await check("Kubernetes", BOTH)).toEqual(matchAttention("GET volumev3/volumes", "ask the cloud's operator"));
});

test("a credentialsFile that may not read the project's servers needs attention", async () => {
  const port = { id: "port", project_id: "p1", device_id: "web", device_owner: "compute:nova" };
  testbed.cloud.answers.set("/network/v2.0/ports", { ports: [port] });
  testbed.cloud.answers.set("/compute/servers/web", 403);
  const volumes = { credentialsFile: writeCredentialsFile() };
  expect(await check("Kubernetes", { cloudProvider: { volumes } })).toEqual(
    matchAttention("web: 403", "--role member --role reader"),
  );
});

describe("names in cloudProvider", () => {
  const FLAVOR = "3d6a0000-0000-4000-8000-000000000000";
  beforeEach(() => {
    const { answers } = testbed.cloud;
    const external = (name: string) => ({ id: name, name, "router:external": true });
    const nodes = { id: "n2", name: "nodes", project_id: "p1" };
    answers.set("/network/v2.0/networks", { networks: [external("public"), external("campus"), nodes] });
    answers.set("/network/v2.0/subnets", { subnets: [{ id: "s1", name: "wide", network_id: "public" }] });
    answers.set("/lb/v2.0/lbaas/flavors", { flavors: [] });
    answers.set("/lb/v2.0/lbaas/availabilityzones", { availability_zones: [{ name: "east" }] });
    const availabilityZoneInfo = ["az1", "az2", "archive"].map((zoneName) => ({
      zoneName,
      zoneState: { available: true },
    }));
    answers.set("/volume/os-availability-zone", { availabilityZoneInfo });
  });

  test("preflight accepts zones, subnets and volume types in cloudProvider that the cloud has", async () => {
    const cloudProvider = {
      loadBalancers: { zone: "east", floatingSubnet: "wide" },
      volumes: { classes: { a: { type: "fast", zone: "archive", nodeZones: ["az1"] } } },
    };
    expect(await check("Kubernetes", { cloudProvider })).toEqual(matchPassed("can create load balancers and volumes"));
  });

  test("preflight lets Neutron decide whether network names in cloudProvider are case-sensitive", async () => {
    const cloudProvider = { loadBalancers: { floatingIpPool: "Public", floatingSubnet: "Wide" } };
    const file = { network: { create: { externalNetwork: "Public" } }, cloudProvider };
    expect(await check("Kubernetes", file)).toEqual(matchPassed("can create load balancers"));
    testbed.cloud.answers.set("/network/v2.0/subnets", (url: string) => ({
      subnets: url.includes("Wide") ? [] : [{ id: "s1", name: "wide", network_id: "public" }],
    }));
    expect(await check("Kubernetes", file)).toEqual(matchAttention("subnet Wide in Public", "one of wide"));
  });

  test("floatingSubnet must be an ID if two subnets have the same name", async () => {
    const subnets = ["s1", "s2"].map((id) => ({ id, name: "wide", network_id: "public" }));
    testbed.cloud.answers.set("/network/v2.0/subnets", { subnets });
    const of = (floatingSubnet: string) =>
      check("Kubernetes", { cloudProvider: { loadBalancers: { floatingSubnet } } });
    expect(await of("wide")).toEqual(matchAttention("several subnets of public are called wide", "s1, s2"));
    expect(await of("s2")).toEqual(matchPassed("can create load balancers"));
  });

  describe("with a StorageClass in a zone without nodes", () => {
    const file = {
      controlPlane: { ...good.controlPlane, count: 3, zones: ["az1", "az2"] },
      cloudProvider: { volumes: { classes: { a: { zone: "archive" } } } },
    };

    test.each([[["archive"]], [[]]])(
      "a StorageClass in a zone without nodes passes if an empty pool has the zones %j",
      async (zones) => {
        const workers = { spare: { count: 0, flavor: "m1.large", zones } };
        expect(await check("Kubernetes", { ...file, workers })).toEqual(matchPassed("can create volumes"));
      },
    );

    test("a StorageClass in a zone without nodes is only a warning if it may already be installed", async () => {
      const resources = [{ mode: "managed", type: "null_resource", name: "cloud_provider", instances: [] }];
      testbed.cloud.objects.set("/s3/states/demo/terraform.tfstate", JSON.stringify({ version: 4, resources }));
      const found = await check("Kubernetes", file);
      expect([found?.status, found?.text]).toEqual(["note", expect.stringContaining("warning: no pod could use")]);
    });
  });

  test("preflight reports if Octavia lacks amphora, the default provider for Services", async () => {
    testbed.cloud.answers.set("/lb/v2.0/lbaas/providers", { providers: [{ name: "ovn" }] });
    expect(await check("Kubernetes", BOTH)).toEqual(
      matchAttention("no provider amphora", "cloudProvider.loadBalancers.provider to ovn"),
    );
  });

  test.each([
    [{ zone: "west" }, "no load balancer zone west", "one of east"],
    [{ flavor: FLAVOR }, "no load balancer flavor", "remove cloudProvider.loadBalancers.flavor"],
    [{ floatingIpPool: "nodes" }, "no external network nodes", "floatingIpPool to one of public"],
    [{ floatingIpPool: "campus" }, "no router leads", "floatingIpPool to public"],
    [{ floatingSubnet: "narrow" }, "subnet narrow in public", "one of wide"],
  ])(
    "preflight reports a name that is missing or unusable in cloudProvider.loadBalancers: %j",
    async (loadBalancers, text, remedy) => {
      expect(await check("Kubernetes", { cloudProvider: { loadBalancers } })).toEqual(matchAttention(text, remedy));
    },
  );

  test("a floatingIpPool for Services needs attention if the existing network has no route to it", async () => {
    const cloudProvider = { loadBalancers: { floatingIpPool: "campus" } };
    const network = { name: "nodes", cidr: "10.0.7.0/24" };
    expect(await check("Kubernetes", { network, cloudProvider })).toEqual(matchAttention("no router leads"));
  });

  test.each([
    [{ type: "slow" }, "no volume type slow", "classes.a.type to one of fast"],
    [{ zone: "tape" }, "no available volume zone tape", "classes.a.zone"],
    [{ zone: "archive", nodeZones: ["az9"] }, "no available compute zone az9", "classes.a.nodeZones"],
    [{ zone: "archive" }, "no node is in archive", "nodeZones, such as [az1, az2]"],
  ])("preflight reports a missing type or an unusable zone in the StorageClass %j", async (a, text, remedy) => {
    const controlPlane = { ...good.controlPlane, count: 3, zones: ["az1", "az2"] };
    const cloudProvider = { volumes: { classes: { a } } };
    expect(await check("Kubernetes", { controlPlane, cloudProvider })).toEqual(matchAttention(text, remedy));
  });
});

describe("a cloud with its own CA", () => {
  const getPemPath = (name: string) => join(ROOT, "__tests__", "fixtures", "cloud", `${name}.pem`);
  const readPem = (name: string) => readFileSync(getPemPath(name), "utf8");
  const VOLUMES = {
    ...buildFile({ cloudProvider: { volumes: {} } }),
    stack: {},
    desired: [],
    missing: [],
    state: undefined,
    servers: [],
  };
  const serve = async (options: object = {}) => {
    testbed.cloud.close();
    Object.assign(testbed, {
      cloud: await new CloudStub({ cert: readPem("certificate"), key: readPem("key"), ...options }).start(),
    });
    Object.assign(process.env, testbed.cloud.environment);
  };

  test("a cloud CA that only this machine trusts needs attention until OS_CACERT or trustedCAs has it", async () => {
    await serve();
    process.env["SSL_CERT_FILE"] = getPemPath("authority");
    expect(await check("Kubernetes", BOTH)).toEqual(
      matchAttention("pods do not have the CAs of this machine", "OS_CACERT"),
    );
    const talos = { ...good.talos, trustedCAs: [getPemPath("authority")] };
    expect(await check("Kubernetes", { ...BOTH, talos })).toMatchObject({ status: "well" });
    process.env["OS_CACERT"] = getPemPath("authority");
    expect(await check("Kubernetes", BOTH)).toMatchObject({ status: "well" });
  });

  test("the cloud provider check is inconclusive if its trial login for pods fails transiently", async () => {
    await serve();
    process.env["OS_CACERT"] = getPemPath("authority");
    const cloud = await OpenStack.login(resolveCredentials({}, process.env));
    const ask = () => cloudProviderCheck.run(VOLUMES, cloud);
    const login = jest.spyOn(OpenStack, "login");
    for (const error of [
      new LoginError("no answer in 60 seconds", "", undefined, true),
      new LoginError("read ECONNRESET", "", undefined, true),
      new LoginError("429 too many requests", "", 429),
    ]) {
      login.mockRejectedValueOnce(error);
      await expect(ask()).rejects.toThrow(`of pods has failed: ${error.text}`);
      Object.assign(cloud.credentials, { cert: readPem("certificate"), key: readPem("key") });
      login.mockResolvedValueOnce(cloud).mockRejectedValueOnce(error);
      await expect(ask()).rejects.toThrow(`of pods has failed: ${error.text}`);
    }
  });

  test("preflight skips the trial login for pods if it would go through a proxy", async () => {
    const cloud = await OpenStack.login(resolveCredentials({}, process.env));
    Object.assign(cloud.credentials, { url: "https://keystone.invalid/v3" });
    const login = jest.spyOn(OpenStack, "login").mockResolvedValue(cloud);
    process.env["HTTPS_PROXY"] = testbed.cloud.url;
    expect([await cloudProviderCheck.run(VOLUMES, cloud), login.mock.calls]).toEqual([
      { note: "can create volumes; not checked behind a proxy: whether pods trust the cloud's certificate" },
      [],
    ]);
    process.env["NO_PROXY"] = "keystone.invalid";
    await cloudProviderCheck.run(VOLUMES, cloud);
    expect(login).toHaveBeenCalledTimes(1);
  });

  test.each([
    ["attention", true],
    ["well", false],
  ])(
    "the cloud provider check is %s with a client certificate (required by the cloud: %s)",
    async (status, requestCert) => {
      await serve({ requestCert, ca: readPem("authority") });
      Object.assign(process.env, {
        OS_CACERT: getPemPath("authority"),
        OS_CERT: getPemPath("certificate"),
        OS_KEY: getPemPath("key"),
      });
      expect(await check("Kubernetes", BOTH)).toMatchObject({ status });
    },
  );
});
