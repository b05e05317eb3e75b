import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App, TerraformOutput, TerraformResource, TerraformStack } from "cdktf";
import { Construct } from "constructs";
import { ClusterStack, CreatedNetwork, DnsName, ExistingNetwork, NullProvider, TalosCluster } from "../../constructs";
import { requireOpenTofu } from "../../constructs/core/required-version";
import { BOUND_PROVIDER } from "../../tools/bindings/resources";
import { SCHEMAS_DIRECTORY } from "../../tools/bindings/schema";
import { loadFileAt, resolveTestConfig, synth } from "../support/synth";

let outdir: string;
beforeEach(() => {
  outdir = mkdtempSync(join(tmpdir(), "forms-"));
});
afterEach(() => {
  rmSync(outdir, { recursive: true });
});

const read = (stack: string, file: string) => readFileSync(join(outdir, "stacks", stack, file), "utf8");
const list = (stack: string) => readdirSync(join(outdir, "stacks", stack)).sort();

function synthApp(hclOutput: boolean, add: (app: App) => unknown): void {
  const app = new App({ outdir, hclOutput, skipValidation: true });
  add(app);
  app.synth();
}

/** A stack with one part, and a later one without any. */
function addStacks(app: App): void {
  new ExistingNetwork(new TerraformStack(app, "part"), "network", { networkId: "n", subnet: "s" });
  const other = new TerraformStack(app, "other");
  new TerraformOutput(other, "text", { value: "a\nb" });
  other.addOverride("provider.helm", { kubernetes: { config_path: "c" } });
}

test("a synth of HCL removes the JSON, in every stack of an app with a part", () => {
  synthApp(false, addStacks);
  synthApp(true, addStacks);
  expect([list("part"), list("other")]).toEqual([
    ["cdk.tf", "metadata.json"],
    ["cdk.rest.tf.json", "cdk.tf", "metadata.json"],
  ]);
  expect(read("other", "cdk.tf")).toContain('output "text" {\n  value = "a\\nb"\n}\n');
});

test("a synth of JSON removes all files of the HCL", () => {
  synthApp(true, addStacks);
  synthApp(false, addStacks);
  expect([list("part"), list("other")]).toEqual([["cdk.tf.json"], ["cdk.tf.json"]]);
});

test("a cluster file with every key becomes HCL entirely, with a copy of its JSON for commands", () => {
  const add = (app: App) => new ClusterStack(app, "full", loadFileAt("__tests__/fixtures/full.yaml"));
  synthApp(false, add);
  const json = read("full", "cdk.tf.json");
  synthApp(true, add);
  expect(list("full")).toEqual(["cdk.tf", "metadata.json", "talos-openstack.cjs", "talos-openstack_override.tf"]);
  expect(read("full", "metadata.json")).toBe(json);
  expect(read("full", "cdk.tf")).toMatch(/^ {2}fixed_ip \{$/m);
  expect(read("full", "cdk.tf")).toMatch(/^ {2}triggers = \{$/m);
});

test("a resource of another provider stays JSON if its bindings have a block, which may be an argument", () => {
  class Other extends TerraformResource {
    protected override synthesizeAttributes() {
      return { a: { b: 1 } };
    }
    protected override synthesizeHclAttributes() {
      return { a: { value: {}, isBlock: this.node.id === "nested", type: "map" } };
    }
  }
  synthApp(true, (app) => {
    const stack = new TerraformStack(app, "mine");
    new ExistingNetwork(stack, "network", { networkId: "n", subnet: "s" });
    for (const id of ["nested", "map"]) new Other(stack, id, { terraformResourceType: "other" });
  });
  expect(read("mine", "cdk.tf")).toContain('resource "other" "map" {\n  a = {\n    b = 1\n  }\n}\n');
  expect(JSON.parse(read("mine", "cdk.rest.tf.json"))).toMatchObject({ resource: [{ other: { nested: {} } }] });
});

test("no argument of the OpenStack provider holds objects, so each block of its bindings is a block", () => {
  const found: unknown[] = [];
  const schema = readFileSync(join(SCHEMAS_DIRECTORY, `openstack@${BOUND_PROVIDER.version}.json`), "utf8");
  JSON.parse(schema, (_key, value: { optional?: unknown; required?: unknown } | null) => {
    if (value?.optional === true || value?.required === true) found.push(value);
    return value;
  });
  expect(found.length).toBeGreaterThan(300);
  expect(found.filter((attribute) => /"(object|nested_type)"/.test(JSON.stringify(attribute)))).toEqual([]);
});

describe("required_version of a composed stack", () => {
  const getRequired = (build: (stack: TerraformStack) => void) => synth(build).terraform?.["required_version"];
  const addCluster = (stack: TerraformStack) => new TalosCluster(stack, "demo", { config: resolveTestConfig() });

  test("a cluster requires OpenTofu 1.12", () => {
    expect(getRequired(addCluster)).toBe(">= 1.12.0");
  });

  test.each([
    ["< 2.0.0", "< 2.0.0, >= 1.12.0"],
    [">= 1.12.0", ">= 1.12.0"],
  ])("the program's own constraint %s becomes %s", (own, required) => {
    const build = (stack: TerraformStack) => {
      addCluster(stack);
      stack.addOverride("terraform.required_version", own);
    };
    expect(getRequired(build)).toBe(required);
  });

  test("the highest minimum counts, in any order", () => {
    const build = (stack: TerraformStack) => {
      for (const version of ["1.9.0", "1.12.0", "1.10.0"] as const) requireOpenTofu(stack, version);
    };
    expect(getRequired(build)).toBe(">= 1.12.0");
  });

  test("a part alone requires only what it uses", () => {
    const dns = { kind: "rfc2136", server: "192.0.2.53", zone: "example.org" } as const;
    const network = { name: "a", cidr: "10.0.0.0/24", externalNetwork: "public" };
    expect([
      getRequired((stack) => new DnsName(stack, "a", { name: "a.example.org", addresses: ["192.0.2.1"], dns })),
      getRequired((stack) => [new NullProvider(stack, "null"), new CreatedNetwork(stack, "a", network)]),
    ]).toEqual([">= 1.10.0", undefined]);
  });
});

test("a cluster in a stack of the fork says that the libraries do not mix", () => {
  // The marks that a stack of cdktn 0.24 has.
  const stack = Object.assign(new Construct(new App({ outdir }), "mine"), {
    [Symbol.for("cdktf/TerraformStack")]: true,
    constructor: { [Symbol.for("jsii.rtti")]: { fqn: "other.TerraformStack" } },
  });
  expect(() => new TalosCluster(stack, "blue", { config: resolveTestConfig() })).toThrow(
    /^mine\/blue is in a stack of other, but talos-openstack is built on cdkt., and the two do not mix: import App/,
  );
});
