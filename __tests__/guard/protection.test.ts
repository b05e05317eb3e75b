import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App, TerraformStack } from "cdktf";
import { NullProvider } from "@cdktf/provider-null/lib/provider";
import { OpenstackProvider } from "@cdktf/provider-openstack/provider";
import { ClusterStack } from "../../constructs/cluster-stack";
import type { ClusterFile } from "../../constructs/config/cluster";
import { TalosCluster } from "../../constructs/talos-cluster";
import { buildPool } from "../support/clusters";
import { resolveTestConfig, buildFile, findOnly, synthCluster } from "../support/synth";

const NAME = "protected_unless_var_protect_is_false";
const synthProtection = (changes: Partial<ClusterFile>) =>
  findOnly(synthCluster(buildFile(changes)), "terraform_data", NAME);
const one = { flavor: "m1.large", count: 1 };

/** What a synth writes beside the JSON. */
function synthOverrides(build: (app: App) => string): string {
  const outdir = mkdtempSync(join(tmpdir(), "protection-"));
  try {
    const app = new App({ outdir });
    const stack = build(app);
    app.synth();
    return readFileSync(join(outdir, "stacks", stack, "talos-openstack_override.tf"), "utf8");
  } finally {
    rmSync(outdir, { recursive: true });
  }
}

test("protection covers control planes, non-empty pools and data volumes, but not individual workers", () => {
  const volumes = [{ name: "data", sizeGiB: 1 }];
  expect(
    synthProtection({
      workers: {
        db: buildPool({ volumes }),
        web: buildPool({ serverGroupPolicy: "none" }),
        off: buildPool({ count: 0, volumes }),
      },
    })["for_each"],
  ).toBe(
    '${toset(["demo-control-plane-0","demo-control-plane-1","demo-control-plane-2","pool db","pool web","server groups of control-plane","server groups of db","demo-db-0-data","demo-db-1-data"])}',
  );
});

test("protection covers the data volumes of control planes", () => {
  const controlPlane = { flavor: "m1.large", count: 1, volumes: [{ name: "registry", sizeGiB: 1 }] };
  expect(synthProtection({ controlPlane })["for_each"]).toContain('"demo-control-plane-0-registry"');
});

test("protection covers the additional networks of a pool", () => {
  const workers = { db: buildPool({ networks: [{ name: "storage" }] }) };
  expect(synthProtection({ workers })["for_each"]).toContain('"network storage of db"');
});

test.each<[string, boolean, Partial<ClusterFile>]>([
  ["on by default for several control planes", true, {}],
  ["on for one control plane with protect: true", true, { controlPlane: one, protect: true }],
  ["off for one control plane with protect: false", false, { controlPlane: one, protect: false }],
  ["off for several control planes with protect: false", false, { protect: false }],
])("protection is %s", (_name, expected, changes) => {
  expect(synthProtection(changes)["lifecycle"]).toEqual({ prevent_destroy: expected });
  expect(synthCluster(buildFile(changes)).variable?.["protect"]).toMatchObject({ type: "bool", default: expected });
});

test("the protection resource depends on every node's server, so excluding it excludes them too", () => {
  const json = synthCluster(buildFile({ workers: { web: buildPool() } }));
  const servers = Object.keys(json.resource?.["openstack_compute_instance_v2"] ?? {}).filter((name) =>
    name.includes("pools"),
  );
  expect(findOnly(json, "terraform_data", NAME)["depends_on"]).toEqual(
    expect.arrayContaining(servers.map((name) => `openstack_compute_instance_v2.${name}`)),
  );
});

test("prevent_destroy follows var.protect, and is always on with another project's credentials", () => {
  const file = buildFile();
  const text = synthOverrides((app) => new ClusterStack(app, "demo", file).node.id);
  expect(text).toMatch(
    /^resource "terraform_data" "protected_unless_var_protect_is_false" \{\n {2}lifecycle \{\n {4}prevent_destroy = var\.protect \|\| terraform_data\.facts\.input\.project != data\.openstack_identity_auth_scope_v3\.\w+\.project_id\n {2}\}\n\}$/m,
  );
});

test("with one control plane in the file, protection defaults to on while several still exist", () => {
  const file = buildFile({ controlPlane: one });
  const several = String.raw`length\(data\.openstack_networking_port_ids_v2\.[\w-]+\.ids\) > 1`;
  expect(synthCluster(file).variable?.["protect"]).toMatchObject({ type: "bool", default: null, nullable: true });
  expect(synthOverrides((app) => new ClusterStack(app, "demo", file).node.id)).toMatch(
    new RegExp(`prevent_destroy = coalesce\\(var\\.protect, ${several}\\) \\|\\| terraform_data`),
  );
  const own = synthOverrides((app) => {
    const stack = new TerraformStack(app, "own");
    new OpenstackProvider(stack, "openstack");
    new NullProvider(stack, "null");
    new TalosCluster(stack, "blue", { config: resolveTestConfig({ controlPlane: one }) });
    return "own";
  });
  expect(own).toMatch(new RegExp(`prevent_destroy = coalesce\\(null, ${several}\\)`));
});

test("each cluster in a stack gets its own protection override", () => {
  const text = synthOverrides((app) => {
    const stack = new TerraformStack(app, "both");
    new OpenstackProvider(stack, "openstack");
    new NullProvider(stack, "null");
    new TalosCluster(stack, "blue", { config: resolveTestConfig({ name: "blue" }), protect: false });
    new TalosCluster(stack, "green", { config: resolveTestConfig({ name: "green" }) });
    return "both";
  });
  const blocks = text.split("\nresource ").slice(1);
  expect(blocks).toEqual([
    expect.stringMatching(/"blue_guard_protected_\w+"[^]* = false \|\| terraform_data\.blue_guard_facts_\w+\.input/),
    expect.stringMatching(/"green_guard_protected_\w+"[^]* = true \|\| terraform_data\.green_guard_facts_\w+\.input/),
  ]);
});
