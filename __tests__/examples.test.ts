import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PROGRAMS } from "../install-tests/project";
import { BOUND_PROVIDER } from "../tools/bindings/resources";
import { readSchema, SCHEMAS_DIRECTORY } from "../tools/bindings/schema";
import { extractLinks } from "./support/markdown";
import { findSchemaProblems } from "./support/provider-schema";
import { ROOT } from "./support/root";
import { findAll, getStepInput, findOnly, type StackJson } from "./support/synth";

const SCHEMA = readSchema(join(SCHEMAS_DIRECTORY, `openstack@${BOUND_PROVIDER.version}.json`));
const readLinks = (page: string) => extractLinks(readFileSync(join(ROOT, page), "utf8"));

/** What the programs synthesize, by the names of the stacks. */
const stacks = new Map<string, StackJson>();
const getStack = (name: string): StackJson => stacks.get(name) ?? {};

// In this process, which has loaded cdktf; `npm run test:install` starts them as programs.
beforeAll(() => {
  const [home, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), "examples-"))];
  process.chdir(directory);
  try {
    for (const program of PROGRAMS) jest.requireActual(`../examples/${program}`);
    for (const name of readdirSync("cdktf.out/stacks")) {
      stacks.set(name, JSON.parse(readFileSync(`cdktf.out/stacks/${name}/cdk.tf.json`, "utf8")) as StackJson);
    }
  } finally {
    process.chdir(home);
    rmSync(directory, { recursive: true });
  }
});

test("every example program synthesizes stacks that fit the provider schema", () => {
  expect([...stacks.keys()].sort()).toEqual(
    [...PROGRAMS.filter((name) => name !== "fleet"), "helm-charts", "east", "staging", "west"].sort(),
  );
  expect([...stacks.values()].flatMap((stack) => findSchemaProblems(stack, SCHEMA))).toEqual([]);
});

test.each(PROGRAMS)("%s.ts is in the list of examples", (name) => {
  expect(readLinks("examples/README.md")).toContain(`${name}.ts`);
});

test("the remote-network example puts ports in the network from another stack's state", () => {
  const port = findOnly(getStack("remote-network"), "openstack_networking_port_v2", "control-plane_0");
  expect(port).toMatchObject({
    network_id: "${data.terraform_remote_state.platform.outputs.network_id}",
    fixed_ip: [{ subnet_id: expect.stringContaining("data.openstack_networking_subnet_v2.") as string }],
  });
});

test("the parts example builds servers with custom user data, a load balancer and a DNS record", () => {
  const stack = getStack("parts");
  const server = findOnly(stack, "openstack_compute_instance_v2", "control-plane_2");
  expect(server["user_data"]).toMatch(/^\$\{try\(base64gzip\(file\(.*\/edge-2\.yaml.*configs/);
  const config = Object.values(stack.locals ?? {}).find((text) => text.includes("bind :6443")) ?? "";
  expect(config.match(/openstack_networking_port_v2\.control-plane_\d/g)).toHaveLength(6);
  expect(findOnly(stack, "openstack_dns_recordset_v2")).toMatchObject({ name: "edge.example.org." });
});

test("the extra-rule example lets an existing security group reach the nodes", () => {
  expect(findOnly(getStack("extra-rule"), "openstack_networking_secgroup_rule_v2", "from-shop")).toMatchObject({
    security_group_id: expect.stringMatching(
      /^\$\{openstack_networking_secgroup_v2\.demo_security-groups_nodes/,
    ) as string,
    remote_group_id: "${data.openstack_networking_secgroup_v2.shop.id}",
  });
});

test("the override example applies its override to every server of the cluster", () => {
  const servers = Object.values(findAll(getStack("override"), "openstack_compute_instance_v2"));
  expect(servers.map((server) => server["timeouts"])).toEqual(servers.map(() => ({ create: "60m" })));
});

test("the helm example uses the cluster's kubeconfig and reads the address from its state", () => {
  const charts = getStack("helm-charts");
  const { kubeconfig } = getStepInput(findOnly(getStack("helm"), "terraform_data", "access"), "restore-access");
  expect(charts.provider).toMatchObject({ helm: { kubernetes: { config_path: kubeconfig } } });
  expect(charts.locals?.["address"]).toMatch(/^\$\{data\.terraform_remote_state\.[\w-]+\.outputs\./);
  expect(Object.keys(getStack("helm").output ?? {})).toHaveLength(1);
});

test("each cluster of the fleet example has its own state", () => {
  const states = ["staging", "west", "east"].map((name) => JSON.stringify(getStack(name).terraform?.["backend"]));
  expect(new Set(states).size).toBe(3);
});
