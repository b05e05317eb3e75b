import { findAll, buildFile, getBlockName, findOnly, synthCluster } from "../support/synth";

const synthWithPatch = (value: string) =>
  synthCluster(
    buildFile({
      patches: { worker: [{ machine: { sysctls: { a: value } } }] },
      workers: { general: { count: 1, flavor: "m1.large" } },
    }),
  );
const json = synthWithPatch("1");

test("a cluster without patches has no patch check", () => {
  expect(
    Object.keys(findAll(synthCluster(buildFile()), "null_resource")).filter((name) => name.includes("_patches_")),
  ).toEqual([]);
});

test("all OpenStack resources and machine configs wait for the secrets, which run the first patch check", () => {
  expect(findOnly(json, "null_resource", "talos_secrets")["provisioner"]).toMatchObject([
    { "local-exec": { command: "make-secrets" } },
    { "local-exec": { command: "check-patches" } },
  ]);
  const waiting = Object.entries(json.resource ?? {}).flatMap(([type, bodies]) =>
    Object.entries(bodies).filter(([name]) => type.startsWith("openstack_") || name.includes("_configs_")),
  );
  expect(waiting.length).toBeGreaterThan(20);
  for (const [, body] of waiting) expect(body["depends_on"]).toContain("null_resource.talos_secrets");
});

test("nothing depends on the repeated patch check, which OpenTofu would order after deletions", () => {
  expect(JSON.stringify(json)).not.toContain(`null_resource.${getBlockName(json, "null_resource", "_patches_")}`);
  expect(findOnly(synthWithPatch("2"), "null_resource", "talos_secrets")).toEqual(
    findOnly(json, "null_resource", "talos_secrets"),
  );
});

test("the patch check depends only on the secrets and runs again when a patch changes", () => {
  const check = findOnly(json, "null_resource", "_patches_");
  expect(check["depends_on"]).toEqual(["null_resource.talos_secrets"]);
  expect(json.locals?.[Object.keys(json.locals).find((name) => name.includes("_patches_input")) ?? ""]).not.toMatch(
    /openstack_\w+_v\d/,
  );
  expect(findOnly(synthWithPatch("2"), "null_resource", "_patches_")["triggers"]).not.toEqual(check["triggers"]);
});
