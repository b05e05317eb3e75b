import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CloudStub } from "../../support/cloud-stub";
import { runCommand, runProgram } from "../../support/program";
import { ROOT } from "../../support/root";
import { Shell } from "../../support/shell";

const STACK = "cdktf.out/stacks/demo";
const SERVER = "openstack_compute_instance_v2";
const PORT = "openstack_networking_port_v2";

const CDK_TF_JSON = {
  provider: { openstack: [{ cloud: "blue", region: "north" }] },
  resource: {
    [PORT]: { port: { name: "demo-node-0", network_id: "net", tags: ["cluster=demo"] } },
    [SERVER]: { server: { name: "demo-node-0", network: [{ port: `\${${PORT}.port.id}` }] } },
  },
};

const buildState = (...resources: readonly object[]) =>
  JSON.stringify({ version: 4, serial: 7, lineage: "line", outputs: {}, resources });

const WITH_PORT = buildState({
  mode: "managed",
  type: PORT,
  name: "port",
  provider: "p",
  instances: [{ attributes: { id: "port", all_fixed_ips: ["10.0.0.7"] } }],
});

/** A tofu stub that saves the pushed state to a file. */
const TOFU =
  'case "$*" in *"state pull -no-color") cat state ;; *"state push -no-color -") cat >pushed ;; *" plan "*) [ ! -e drift ] || cat drift ;; esac';

/** Creation time of the stub's resources. */
const created_at = "2026-01-01T00:00:00Z";

const buildServer = (id: string, status = "ACTIVE") => ({
  id,
  name: "demo-node-0",
  status,
  addresses: { net: [{ addr: "10.0.0.7" }] },
  created: created_at,
});

let shell: Shell;
let cloud: CloudStub;
beforeEach(async () => {
  shell = new Shell();
  cloud = await new CloudStub().start();
  shell.stub("tofu", TOFU);
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify(CDK_TF_JSON));
  shell.write(`${STACK}/.terraform.lock.hcl`, 'provider "registry.opentofu.org/x/openstack" {\n}\n');
  shell.write("cluster.yaml", readFileSync(join(ROOT, "cluster.yaml"), "utf8"));
  const auth = {
    auth_url: `${cloud.url}/identity/v3`,
    username: "ops",
    password: "a secret",
    project_name: "prod",
    domain_name: "Default",
  };
  // The stub has nothing in this region: the region of the stack's provider must win.
  shell.write("clouds.yaml", JSON.stringify({ clouds: { blue: { auth, region_name: "south" } } }));
  shell.write("state", WITH_PORT);
  stubServers(buildServer("server"));
});
afterEach(() => {
  shell.remove();
  cloud.close();
});

const stubServers = (...servers: readonly object[]) => {
  cloud.answers.set("/compute/servers/detail", { servers });
};
const stubGroups = (...groups: readonly object[]) => {
  cloud.answers.set("/network/v2.0/security-groups", { security_groups: groups });
};

const adopt = (...args: string[]) => runCommand(shell.directory, "bin/adopt.ts", args, { PATH: shell.path("bin") });

test("adopt adds resources that the state has lost, and saves the previous state", async () => {
  expect(await runProgram(shell, "bin/adopt.ts")).toEqual({
    status: 0,
    stderr: "",
    stdout: expect.stringMatching(
      new RegExp(`^Now in the state:
  server demo-node-0: server
The previous state is saved in ${STACK}/before-adopt-[0-9TZ.-]+.tfstate\\.
Next: tofu -chdir=${STACK} plan, and if that destroys nothing, apply\\.
$`),
    ) as string,
  });
  expect(JSON.parse(shell.read("pushed"))).toMatchObject({
    serial: 8,
    lineage: "line",
    resources: [{ type: PORT }, { type: SERVER, instances: [{ attributes: { id: "server" } }] }],
  });
  const [backup = ""] = listBackups();
  expect(JSON.parse(shell.read(backup))).toEqual(JSON.parse(WITH_PORT));
  expect(shell.mode(backup)).toBe("600");
});

/** Files of earlier states. */
const listBackups = () =>
  readdirSync(shell.path(STACK))
    .filter((file) => file.startsWith("before-adopt"))
    .map((file) => join(STACK, file));

test("a second adopt does not overwrite the state backup of the first", async () => {
  await adopt();
  await adopt();
  expect(listBackups()).toHaveLength(2);
});

test("resources that match only by name are listed, and adopted if their ID is given", async () => {
  const groups = { openstack_networking_secgroup_v2: { nodes: { name: "demo-nodes", tags: ["cluster=demo"] } } };
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify({ ...CDK_TF_JSON, resource: groups }));
  stubGroups({ id: "g1", name: "demo-nodes", project_id: "p1", tags: [], created_at });
  expect(await adopt()).toEqual({
    status: 1,
    stderr: "",
    stdout: `These have the name of a missing resource, but no tag or relation that shows that they belong to this cluster:
  security group demo-nodes: g1, made 2026-01-01T00:00:00Z
If some belong to it, run this command again with their IDs; if none do, choose another name:
  npm run adopt -- --also g1
The state is unchanged.
`,
  });
  expect(shell.exists("pushed")).toBe(false);
  expect(await adopt("--also", "g1")).toMatchObject({ status: 0 });
  expect(shell.read("pushed")).toContain('"id":"g1"');
});

test("adopt lists resources with another owner's tags, and does not adopt them", async () => {
  const groups = { openstack_networking_secgroup_v2: { nodes: { name: "demo-nodes", tags: ["cluster=demo"] } } };
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify({ ...CDK_TF_JSON, resource: groups }));
  stubGroups({ id: "g1", name: "demo-nodes", project_id: "p1", tags: ["team=payments"] });
  const { status, stdout } = await adopt("--also", "g1");
  expect([status, stdout.split("\n").slice(0, 2)]).toEqual([
    0,
    [
      "These have the name of a missing resource, but tags of another owner. They stay unchanged:",
      "  security group demo-nodes: g1",
    ],
  ]);
  expect(shell.exists("pushed")).toBe(false);
});

test.each([
  ["without metadata", {}],
  ["with the cluster's name in its metadata, and tags", { metadata: { cluster: "demo" }, tags: ["team=payments"] }],
])(
  "a server with a node's name but not its port is named, and neither adopted nor offered for deletion: %s",
  async (_name, more) => {
    shell.write("state", buildState());
    stubServers({ ...buildServer("theirs"), ...more });
    cloud.answers.set("/network/v2.0/ports", { ports: [{ id: "p9", name: "", device_id: "theirs" }] });
    const { stdout } = await adopt("--also", "theirs");
    expect(stdout).toMatch(
      /^These servers have the name of .*, but not its port; .*secrets\.yaml:\n {2}server demo-node-0: theirs\n/,
    );
    expect([stdout.includes("server delete"), shell.exists("pushed")]).toEqual([false, false]);
  },
);

const formatDrift = (message: object) => `OpenTofu v1.12.6\n${JSON.stringify({ "@level": "info", ...message })}\n`;

test("adopt replaces a deleted server in the state with its successor", async () => {
  const old = {
    mode: "managed",
    type: SERVER,
    name: "server",
    provider: "p",
    instances: [{ attributes: { id: "old" } }],
  };
  const before = JSON.parse(WITH_PORT) as { resources: object[] };
  shell.write("state", JSON.stringify({ ...before, resources: [...before.resources, old] }));
  expect((await adopt()).stdout).toContain("The state lacks nothing that is in OpenStack");
  const change = { action: "delete", resource: { addr: `${SERVER}.server` } };
  shell.write("drift", formatDrift({ type: "resource_drift", change }));
  expect((await adopt()).status).toBe(0);
  expect((JSON.parse(shell.read("pushed")) as { resources: object[] }).resources).toEqual([
    expect.objectContaining({ type: PORT }),
    expect.objectContaining({ type: SERVER, instances: [expect.objectContaining({ schema_version: 0 })] }),
  ]);
});

// OpenTofu fails on a list whose names only a plan of new resources knows, which is when users are advised to run adopt.
test("adopt's refresh excludes data sources whose for_each depends on new resources", async () => {
  const data = { ports: { orphans: { for_each: "${toset(local.new)}" }, others: { name: "a" } } };
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify({ ...CDK_TF_JSON, data }));
  expect((await adopt()).status).toBe(0);
  expect(shell.calls.find((call) => call.includes(" -refresh-only "))).toMatch(/ -exclude=data\.ports\.orphans$/);
});

test("adopt recreates a lost state from the resources in OpenStack", async () => {
  shell.write("state", "");
  const fixed_ips = [{ ip_address: "10.0.0.7", subnet_id: "s" }];
  const port = { id: "port", name: "demo-node-0", network_id: "net", fixed_ips, tags: ["cluster=demo"] };
  cloud.answers.set("/network/v2.0/ports", { ports: [port] });
  const stdout = expect.stringMatching(/^The state was empty\. If this project has another cluster demo,/m) as string;
  expect(await adopt()).toMatchObject({ status: 0, stderr: "", stdout });
  expect(JSON.parse(shell.read("pushed"))).toMatchObject({
    version: 4,
    serial: 1,
    resources: [{ type: PORT }, { type: SERVER }],
  });
});

test("adopt asks to restore a missing secrets.yaml if it finds a node that the state lacks", async () => {
  const node = "demo-control-plane-0";
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify(CDK_TF_JSON).replaceAll("demo-node-0", node));
  stubServers({ ...buildServer("server"), name: node });
  const restore = "talosconfig/demo/secrets.yaml from your backup first";
  expect((await adopt()).stdout).toContain(restore);
  shell.write("talosconfig/demo/secrets.yaml", "secret");
  expect((await adopt()).stdout).not.toContain(restore);
});

test("adopt uses the cloud and region of the stack's provider, and lists each resource type once", async () => {
  await adopt();
  expect(cloud.requests).toEqual([
    "POST /identity/v3/auth/tokens",
    "GET /compute/servers/detail",
    "GET /network/v2.0/ports?project_id=p1",
  ]);
});

test("adopt lists duplicate resources with the commands that delete them", async () => {
  const duplicate = { id: "p0", name: "demo-node-0", project_id: "p1", tags: ["cluster=demo"], created_at };
  cloud.answers.set("/network/v2.0/ports", { ports: [{ id: "port", name: "demo-node-0" }, duplicate] });
  const { status, stdout } = await adopt();
  expect([status, stdout.split("\n").slice(3, 7)]).toEqual([
    0,
    [
      "OpenStack has resources of this cluster that are not in its state: a killed apply made them, and a later one made them again.",
      "Delete those that are not needed, in this order. Check the content of volumes first, and the owner of those with 'only the name matches':",
      "  port demo-node-0: p0, made 2026-01-01T00:00:00Z",
      "    openstack port delete p0",
    ],
  ]);
});

test("adopt exits with 1 and names a resource that a plan would refuse to create beside a duplicate", async () => {
  shell.write("state", buildState());
  const duplicate = { id: "p0", name: "demo-node-0", project_id: "p1", network_id: "another", tags: ["cluster=demo"] };
  cloud.answers.set("/network/v2.0/ports", { ports: [duplicate] });
  stubServers();
  expect(await adopt()).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/\nUntil then, a plan refuses to make demo-node-0 again\.\n$/) as string,
  });
});

test("adopt untaints a port that was complete when its apply failed", async () => {
  const { resources, ...rest } = JSON.parse(WITH_PORT) as { resources: { instances: object[] }[] };
  const broken = resources.map((one) => ({
    ...one,
    instances: one.instances.map((instance) => ({ ...instance, status: "tainted" })),
  }));
  shell.write("state", JSON.stringify({ ...rest, resources: broken }));
  stubServers();
  const { stdout } = await adopt();
  expect(stdout).toContain(`No longer marked for replacement, since it is complete: ${PORT}.port\n`);
  expect(JSON.parse(shell.read("pushed"))).toEqual({ ...(JSON.parse(WITH_PORT) as object), serial: 8 });
});

test("adopt does not query OpenStack if the state lacks nothing", async () => {
  shell.write(`${STACK}/cdk.tf.json`, JSON.stringify({ ...CDK_TF_JSON, resource: {} }));
  expect(await adopt()).toEqual({
    status: 0,
    stderr: "",
    stdout: "The state lacks nothing that is in OpenStack.\n",
  });
  expect(cloud.requests).toEqual([]);
});

describe("decisions for the operator: exit status 1, and the state is unchanged", () => {
  afterEach(() => {
    expect(shell.exists("pushed")).toBe(false);
  });

  test("adopt exits with 1 and lists both servers if two have the same name", async () => {
    stubServers(buildServer("one"), buildServer("two"));
    expect(await adopt()).toEqual({
      status: 1,
      stderr: "",
      stdout: `The cluster needs one of these, but cannot tell which. Delete the others, and run this command again:
  server demo-node-0: one, made 2026-01-01T00:00:00Z
  server demo-node-0: two, made 2026-01-01T00:00:00Z
The state is unchanged.
`,
    });
  });

  test("adopt exits with 1 and lists servers that are in ERROR or being rebuilt", async () => {
    stubServers(buildServer("one", "ERROR"), buildServer("two", "REBUILD"));
    expect(await adopt()).toEqual({
      status: 1,
      stderr: "",
      stdout: `These resources have failed or are incomplete. Delete or repair them, and run this command again:
  server demo-node-0: one, ERROR, made 2026-01-01T00:00:00Z
    openstack server delete one
OpenStack is still changing these resources. Run this command again when they are active or stopped:
  server demo-node-0: two, REBUILD
The state is unchanged.
`,
    });
  });
});

describe("one-line errors", () => {
  const expectFailure = async () => {
    const { status, stderr } = await adopt();
    expect(status).toBe(1);
    return stderr;
  };

  test("adopt fails without a synthesized stack, and says to run synth", async () => {
    shell.write(`${STACK}/cdk.tf.json`, "{}");
    shell.runText(`rm ${STACK}/cdk.tf.json`, {});
    expect(await expectFailure()).toBe(
      `error: ${STACK}/cdk.tf.json does not exist: run npm run synth and tofu -chdir=${STACK} init first, with access to the state\n`,
    );
  });

  test("adopt fails if tofu is not installed", async () => {
    shell.runText("rm bin/tofu", {});
    expect(await expectFailure()).toMatch(/^error: tofu is not installed on this machine/);
  });

  test("adopt fails if Keystone refuses the login", async () => {
    cloud.answers.set("/identity/v3/auth/tokens", 401);
    expect(await expectFailure()).toMatch(/^error: no token from http.*: 401 stubbed error: check OS_CLOUD.*\n$/);
  });

  test("adopt fails if the stack has a DNS record and the cloud has no DNS service", async () => {
    const record = { name: "demo.example.org.", type: "A", zone_id: "zone" };
    const provider = { openstack: [{ cloud: "blue" }] };
    const resource = { openstack_dns_recordset_v2: { record } };
    shell.write(`${STACK}/cdk.tf.json`, JSON.stringify({ provider, resource }));
    expect(await expectFailure()).toBe("error: the cloud has no dns service in its catalogue of region south\n");
  });

  test("adopt fails with OpenTofu's diagnostic if the refresh fails", async () => {
    const diagnostic = { severity: "error", summary: "Invalid power_state for instance a: BUILD" };
    shell.write("drift", formatDrift({ type: "diagnostic", diagnostic }));
    shell.stub("tofu", `${TOFU}; case "$*" in *" plan "*) exit 1 ;; esac`);
    expect(await expectFailure()).toMatch(/^error: tofu .* failed: Invalid power_state for instance a: BUILD\n$/);
  });

  test("adopt fails with OpenTofu's error if the state is locked", async () => {
    shell.stub(
      "tofu",
      'case "$*" in *pull*) cat state ;; *plan*) ;; *) echo "Error acquiring the state lock" >&2; exit 1 ;; esac',
    );
    expect(await expectFailure()).toBe(
      `error: tofu -chdir=${STACK} state push -no-color - failed: Error acquiring the state lock\n`,
    );
  });
});
