import type { ClusterFile } from "../../constructs/config/cluster";
import { all, type Body, fileWith, nameOf, only, type StackJson, synthCluster } from "../support/synth";

const PORT_IDS = "data.openstack_networking_port_ids_v2";
const SUBNET_IDS = "data.openstack_networking_subnet_ids_v2";
const NOW = '"planned at ${plantimestamp()}"';

const of = (changes: Partial<ClusterFile> = {}) => synthCluster(fileWith(changes));
const lifecycle = (body: Body) => body["lifecycle"] as Body & { readonly ignore_changes: readonly string[] };
const importsOf = (json: StackJson) =>
  (json as { readonly import: readonly { readonly to: string; readonly for_each: string; readonly id: string }[] })
    .import;

test("ports and subnets record the time of their first plan in their description", () => {
  const json = of({ network: { create: { externalNetwork: "public" } } });
  const made = [
    ...Object.values(all(json, "openstack_networking_port_v2")),
    only(json, "openstack_networking_subnet_v2"),
  ];
  expect(made.length).toBeGreaterThan(2);
  for (const body of made) {
    expect(`"${String(body["description"])}"`).toBe(NOW);
    expect(lifecycle(body).ignore_changes).toContain("description");
  }
});

test("the orphan check looks up only newly planned ports and subnets, by name, tag and project", () => {
  const json = of({ network: { create: { externalNetwork: "public" } } });
  const project = { tenant_id: expect.stringMatching(/project_id\}$/) as string };
  const asked = { name: "${each.key}", tags: ["cluster=demo"], ...project };
  const ports = only(json, PORT_IDS, "orphans");
  expect(ports).toMatchObject(asked);
  expect(only(json, SUBNET_IDS, "orphans")).toMatchObject(asked);
  const named = Object.keys(all(json, "openstack_networking_port_v2")).map(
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
  const json = of({ loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops", count: 2 } });
  const [, local = ""] = /local\.([\w-]+)/.exec(String(only(json, PORT_IDS, "orphans")["for_each"])) ?? [];
  const looked = json.locals?.[local] ?? "";
  const ports = Object.entries(all(json, "openstack_networking_port_v2"));
  const isLooked = ([id]: [string, Body]) => looked.includes(`openstack_networking_port_v2.${id}`);
  expect(ports.filter((port) => !isLooked(port)).map(([, { name }]) => name)).toEqual(["demo-lb-a", "demo-lb-b"]);
});

test("the orphan check does not filter by tag when openstack.tags is false", () => {
  expect(Object.keys(only(of({ openstack: { tags: false } }), PORT_IDS, "orphans"))).toEqual(
    expect.not.arrayContaining(["tags"]) as string[],
  );
});

test("a plan that would duplicate orphaned ports fails and suggests npm run adopt", () => {
  const json = of();
  const checks = lifecycle(only(json, "terraform_data", "facts"))["postcondition"] as readonly Body[];
  const check = checks.find(({ error_message: text }) => String(text).startsWith("OpenStack has"));
  const name = nameOf(json, PORT_IDS, "orphans");
  expect(check?.["condition"]).toContain(`in ${PORT_IDS}.${name} : name if length(all.ids) > 0`);
  expect(check?.["error_message"]).toContain("npm run adopt");
});

test("a server that is missing from the state is imported if its port is in the state", () => {
  const json = of();
  const imports = importsOf(json);
  expect(imports.map(({ to }) => to).sort()).toEqual(
    Object.keys(all(json, "openstack_compute_instance_v2"))
      .map((name) => `openstack_compute_instance_v2.${name}`)
      .sort(),
  );
  for (const { to, for_each: ids, id } of imports) {
    const server = all(json, "openstack_compute_instance_v2")[to.replace(/.*\./, "")];
    const [{ port = "" } = {}] = server?.["network"] as readonly { readonly port?: string }[];
    expect(ids).toContain(`for port in [${port.slice(2, -4)}] : port.device_id if port.description != ${NOW}`);
    expect(id).toBe("${each.value}");
  }
});

test("a server attached to an unexpected port fails a postcondition that suggests -replace", () => {
  const json = of();
  const server = nameOf(json, "openstack_compute_instance_v2", "load-balancer");
  const [check] = lifecycle(only(json, "openstack_compute_instance_v2", "load-balancer"))[
    "postcondition"
  ] as readonly Body[];
  expect(check?.["condition"]).toMatch(
    /^\$\{contains\(\["", openstack_networking_port_v2\.\S+\.id\], try\(coalesce\(self\.network\[0\]\.port\), ""\)\)\}$/,
  );
  const [message = "", text = ""] =
    /\$\{format\(local\.([\w-]+), self\.name/.exec(String(check?.["error_message"])) ?? [];
  expect(message).not.toBe("");
  expect((json["locals"] as Readonly<Record<string, string>>)[text]).toMatch(/tofu apply -replace=%s$/);
  expect(check?.["error_message"]).toContain(`"openstack_compute_instance_v2.${server}")}`);
});
