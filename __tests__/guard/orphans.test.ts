import type { ClusterFile } from "../../constructs/config/cluster";
import { findAll, type Body, buildFile, getBlockName, findOnly, type StackJson, synthCluster } from "../support/synth";

const PORT_IDS = "data.openstack_networking_port_ids_v2";
const SUBNET_IDS = "data.openstack_networking_subnet_ids_v2";
const NOW = '"planned at ${plantimestamp()}"';

const synthStack = (changes: Partial<ClusterFile> = {}) => synthCluster(buildFile(changes));
const getLifecycle = (body: Body) => body["lifecycle"] as Body & { readonly ignore_changes: readonly string[] };
const getImports = (json: StackJson) =>
  (json as { readonly import: readonly { readonly to: string; readonly for_each: string; readonly id: string }[] })
    .import;

test("ports and subnets record the time of their first plan in their description", () => {
  const json = synthStack({ network: { create: { externalNetwork: "public" } } });
  const made = [
    ...Object.values(findAll(json, "openstack_networking_port_v2")),
    findOnly(json, "openstack_networking_subnet_v2"),
  ];
  expect(made.length).toBeGreaterThan(2);
  for (const body of made) {
    expect(`"${String(body["description"])}"`).toBe(NOW);
    expect(getLifecycle(body).ignore_changes).toContain("description");
  }
});

test("the orphan check looks up only newly planned ports and subnets, by name, tag and project", () => {
  const json = synthStack({ network: { create: { externalNetwork: "public" } } });
  const project = { tenant_id: expect.stringMatching(/project_id\}$/) as string };
  const lookupFilter = { name: "${each.key}", tags: ["cluster=demo"], ...project };
  const ports = findOnly(json, PORT_IDS, "orphans");
  expect(ports).toMatchObject(lookupFilter);
  expect(findOnly(json, SUBNET_IDS, "orphans")).toMatchObject(lookupFilter);
  const named = Object.keys(findAll(json, "openstack_networking_port_v2")).map(
    (name) => `openstack_networking_port_v2.${name}`,
  );
  // By a local: a data source that refers to a resource itself is read in the apply.
  const [, local = ""] = /^\$\{toset\(local\.([\w-]+)\)\}$/.exec(String(ports["for_each"])) ?? [];
  const expression = json.locals?.[local] ?? "";
  expect(expression).toContain(`one.name if one.description == ${NOW}`);
  expect([...expression.matchAll(/openstack_networking_port_v2\.[\w-]+/g)].map(([name]) => name).sort()).toEqual(
    named.sort(),
  );
});

// A virtual address comes and goes with other ports of the same names, and the old ones are there until they are deleted.
test("the orphan check skips the ports of load balancers that share an address", () => {
  const json = synthStack({ loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops", count: 2 } });
  const [, local = ""] = /local\.([\w-]+)/.exec(String(findOnly(json, PORT_IDS, "orphans")["for_each"])) ?? [];
  const lookedUp = json.locals?.[local] ?? "";
  const ports = Object.entries(findAll(json, "openstack_networking_port_v2"));
  const isLookedUp = ([id]: [string, Body]) => lookedUp.includes(`openstack_networking_port_v2.${id}`);
  expect(ports.filter((port) => !isLookedUp(port)).map(([, { name }]) => name)).toEqual(["demo-lb-a", "demo-lb-b"]);
});

test("the orphan check does not filter by tag when openstack.tags is false", () => {
  expect(Object.keys(findOnly(synthStack({ openstack: { tags: false } }), PORT_IDS, "orphans"))).toEqual(
    expect.not.arrayContaining(["tags"]) as string[],
  );
});

test("a plan that would duplicate orphaned ports fails and suggests npm run adopt", () => {
  const json = synthStack();
  const checks = getLifecycle(findOnly(json, "terraform_data", "facts"))["postcondition"] as readonly Body[];
  const check = checks.find(({ error_message: text }) => String(text).startsWith("OpenStack has"));
  const name = getBlockName(json, PORT_IDS, "orphans");
  expect(check?.["condition"]).toContain(`in ${PORT_IDS}.${name} : name if length(all.ids) > 0`);
  expect(check?.["error_message"]).toContain("npm run adopt");
});

test("a server that is missing from the state is imported if its port is in the state", () => {
  const json = synthStack();
  const imports = getImports(json);
  expect(imports.map(({ to }) => to).sort()).toEqual(
    Object.keys(findAll(json, "openstack_compute_instance_v2"))
      .map((name) => `openstack_compute_instance_v2.${name}`)
      .sort(),
  );
  for (const { to, for_each: ids, id } of imports) {
    const server = findAll(json, "openstack_compute_instance_v2")[to.replace(/.*\./, "")];
    const [{ port = "" } = {}] = server?.["network"] as readonly { readonly port?: string }[];
    expect(ids).toContain(`for port in [${port.slice(2, -4)}] : port.device_id if port.description != ${NOW}`);
    expect(id).toBe("${each.value}");
  }
});

test("a server attached to an unexpected port fails a postcondition that suggests -replace", () => {
  const json = synthStack();
  const server = getBlockName(json, "openstack_compute_instance_v2", "load-balancer");
  const [check] = getLifecycle(findOnly(json, "openstack_compute_instance_v2", "load-balancer"))[
    "postcondition"
  ] as readonly Body[];
  expect(check?.["condition"]).toMatch(
    /^\$\{contains\(\["", openstack_networking_port_v2\.\S+\.id\], try\(coalesce\(self\.network\[0\]\.port\), ""\)\)\}$/,
  );
  const [message = "", text = ""] =
    /\$\{format\(local\.([\w-]+), self\.name/.exec(String(check?.["error_message"])) ?? [];
  expect(message).not.toBe("");
  expect((json["locals"] as Readonly<Record<string, string>>)[text]).toMatch(/in one apply: add -replace=%s$/);
  expect(check?.["error_message"]).toContain(`"openstack_compute_instance_v2.${server}")}`);
});
