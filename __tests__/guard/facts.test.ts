import type { ClusterFile } from "../../constructs/config/cluster";
import { TalosCluster } from "../../constructs/talos-cluster";
import { loadBalancer } from "../support/clusters";
import {
  resolveTestConfig,
  buildFile,
  getBlockName,
  findOnly,
  type StackJson,
  synth,
  synthCluster,
} from "../support/synth";

const DATA = "terraform_data";
const NETWORK = { name: "nodes", cidr: "10.7.0.0/24" };
const synthFacts = (changes: Partial<ClusterFile> = {}) => findOnly(synthCluster(buildFile(changes)), DATA, "facts");
const synthFactsInput = (changes: Partial<ClusterFile> = {}) =>
  synthFacts(changes)["input"] as Readonly<Record<string, string>>;

interface Check {
  readonly condition: string;
  readonly error_message: string;
}
const getChecks = (body: Readonly<Record<string, unknown>>) =>
  (body["lifecycle"] as { readonly postcondition: readonly Check[] }).postcondition;
const findCheck = (fact: string) => {
  const found = getChecks(synthFacts()).find(({ condition }) =>
    new RegExp(`self\\.input\\.${fact}\\b`).test(condition),
  );
  if (found === undefined) throw new Error(`nothing compares ${fact}`);
  return found;
};

test("the facts resource records the cluster's name, project, networks and other fixed values", () => {
  expect(synthFactsInput({ network: { create: { cidr: "10.7.0.0/24", externalNetwork: "public" } } })).toEqual({
    name: "demo",
    domain: "k8s.example.org",
    project: expect.stringMatching(/^\$\{data\.openstack_identity_auth_scope_v3\.\w+\.project_id\}$/) as string,
    project_name: expect.stringMatching(/project_name\}$/) as string,
    region: expect.stringMatching(/^\$\{local\.\w+\}$/) as string,
    network: "made with 10.7.0.0/24, behind public",
    pods: "10.244.0.0/16",
    services: "10.96.0.0/12",
    cni: "cilium",
    dns: "external",
    load_balancer: "haproxy, floating IP of public",
    ca: expect.stringContaining("timestamp()") as string,
  });
});

test("the facts resource ignores later changes of its recorded values", () => {
  expect(synthFacts()["lifecycle"]).toMatchObject({ ignore_changes: ["input"] });
});

test("every fact has a postcondition, which passes if the fact was never recorded", () => {
  const facts = Object.keys(synthFactsInput()).filter((fact) => fact !== "project_name");
  for (const fact of facts) expect(findCheck(fact).condition).toMatch(/^\$\{try\(.*, true\)\}$/);
  // One more is about what is in OpenStack.
  expect(getChecks(synthFacts())).toHaveLength(facts.length + 1);
});

test("the facts record an existing network by its ID, whether the file has its name or its ID", () => {
  const id = "3d6a0000-0000-4000-8000-000000000000";
  expect(synthFactsInput({ network: { id } })["network"]).toBe(id);
  expect(synthFactsInput({ network: { name: "nodes" } })["network"]).toMatch(
    /^\$\{data\.openstack_networking_network_v2\.\w+\.id\}$/,
  );
});

test("the facts record an external network by its name, even if the file has its ID", () => {
  const id = "3d6a0000-0000-4000-8000-000000000000";
  const name = /\$\{data\.openstack_networking_network_v2\.[\w-]+\.name\}$/;
  const facts = synthFactsInput({ network: { create: { externalNetwork: id } } });
  expect(facts["network"]).toMatch(name);
  expect(facts["load_balancer"]).toMatch(name);
});

test.each<[string, Partial<ClusterFile>]>([
  ["haproxy, without a floating IP", {}],
  [
    "haproxy, in network front, floating IP of public",
    { loadBalancer: loadBalancer({ network: "front", floatingIpPool: "public" }) },
  ],
  ["octavia, floating IP of public", { loadBalancer: { kind: "octavia", floatingIpPool: "public" }, network: NETWORK }],
  [
    "octavia, floating IP 203.0.113.7",
    { loadBalancer: { kind: "octavia", floatingIp: "203.0.113.7" }, network: NETWORK },
  ],
  ["none, without a floating IP", { loadBalancer: { kind: "none" }, controlPlane: { flavor: "m1.large", count: 1 } }],
  [
    "none, with a virtual address, without a floating IP",
    { loadBalancer: { kind: "none", virtualAddress: true }, network: NETWORK },
  ],
  ["external", { loadBalancer: { kind: "external", addresses: ["192.0.2.20"], sources: ["10.9.0.0/24"] } }],
])("the load balancer is recorded in the facts as: %s", (fact, changes) => {
  expect(synthFactsInput(changes)["load_balancer"]).toBe(fact);
});

test("the facts allow switching between haproxy and octavia at the same address", () => {
  const { condition } = findCheck("load_balancer");
  expect(condition).toMatch(
    /^\$\{try\(replace\(self\.input\.load_balancer, "([^"]+)", ""\) == replace\(local\.\w+\.load_balancer, "\1", ""\), true\)\}$/,
  );
  const [, ignored = ""] = /"\/([^"]+)\/"/.exec(condition) ?? [];
  const compared = (fact: string) => fact.replace(new RegExp(ignored), "");
  expect(compared("octavia, floating IP of public")).toBe(compared("haproxy, floating IP of public"));
  expect(compared("none, floating IP of public")).not.toBe(compared("haproxy, floating IP of public"));
  expect(compared("octavia, without a floating IP")).not.toBe(
    compared("haproxy, in network front, without a floating IP"),
  );
});

test("template sequences from the cluster file are escaped in the facts", () => {
  const stack = synth((scope) => {
    const network = {
      kind: "create" as const,
      cidr: "10.7.0.0/24",
      externalNetwork: "${file(1)}",
      dnsServers: [],
      mtu: 1500,
      router: undefined,
      portSecurity: false,
    };
    new TalosCluster(scope, "demo", { config: { ...resolveTestConfig(), network } });
  });
  expect((findOnly(stack, DATA, "facts")["input"] as { network: string }).network).toBe(
    "made with 10.7.0.0/24, behind $${file(1)}",
  );
});

test("the facts skip the comparison of the CA and the region when a value is empty", () => {
  for (const fact of ["ca", "region"])
    expect(findCheck(fact).condition).toContain(`self.input.${fact} == "" || local.`);
});

describe("error messages about changed facts", () => {
  const texts = getChecks(synthFacts())
    .map(({ error_message: text }) => text)
    // The resource carries the check for what a killed apply has left too.
    .filter((text) => !text.includes("npm run adopt"));

  test.each(texts)("the error about a changed fact names the cluster, the value and the fix: %s", (text) => {
    expect(text).toMatch(/^cluster \$\{self\.input\.name\} [^.]*(\.input\.|local\.)/);
    expect(text).toMatch(/: (set|use|restore) /);
  });

  test("the error about a changed fact suggests -replace with the resource's actual address", () => {
    const alone = findOnly(synthCluster(buildFile()), DATA, "facts");
    expect(getChecks(alone)[0]?.error_message).toContain("add -replace=terraform_data.facts, once");
    const composed: StackJson = synth((stack) => {
      new TalosCluster(stack, "blue", { config: resolveTestConfig() });
    });
    const name = getBlockName(composed, DATA, "facts");
    expect(name).toMatch(/^blue_guard_facts_\w+$/);
    expect(getChecks(findOnly(composed, DATA, "facts"))[0]?.error_message).toContain(
      `add -replace=terraform_data.${name}, once`,
    );
  });

  test.each(["name", "pods", "services"])(
    "the error about changed %s offers no -replace, because that would be another cluster",
    (fact) => {
      expect(findCheck(fact).error_message).not.toContain("-replace");
      expect(findCheck(fact).error_message).toContain("another cluster");
    },
  );
});
