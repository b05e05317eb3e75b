import { Cloud } from "../../constructs/openstack/cloud";
import { findAll, getBlockName, findOnly, synth } from "../support/synth";

const SCOPE = "data.openstack_identity_auth_scope_v3";
const synthCloud = (project?: string, keystoneRegion?: string) =>
  synth((stack) => {
    new Cloud(stack, "cloud", { project, keystoneRegion });
  });

test("any project is accepted when openstack.project is not set", () => {
  expect(findOnly(synthCloud(), SCOPE)).toEqual({ name: "credentials" });
});

test("a plan fails unless the credentials' project matches openstack.project by name or ID", () => {
  expect(findOnly(synthCloud("prod"), SCOPE)["lifecycle"]).toEqual({
    postcondition: [
      {
        condition: '${contains([self.project_id, self.project_name], "prod")}',
        error_message: expect.stringMatching(
          /^openstack\.project is prod, but the credentials are for project \$\{self\.project_name\} /,
        ) as string,
      },
    ],
  });
});

test("template sequences in openstack.project are escaped", () => {
  expect(JSON.stringify(findOnly(synthCloud('a"${b}'), SCOPE))).not.toMatch(/(?<!\$)\$\{b\}/);
});

test("the cluster's region is the configured one, or else the compute region in the catalogue", () => {
  const json = synthCloud();
  const name = Object.keys(findAll(json, SCOPE))[0] ?? "";
  expect(Object.values(json.locals ?? {})).toEqual([
    `\${${SCOPE}.${name}.region != "" ? ${SCOPE}.${name}.region : join(" ", sort(distinct(flatten([for service in ${SCOPE}.${name}.service_catalog : service.endpoints[*].region_id if service.type == "compute"]))))}`,
  ]);
});

test("a separate Keystone region is used for the auth scope, but not as the cluster's region", () => {
  const json = synthCloud(undefined, "global");
  expect(findOnly(json, SCOPE)).toEqual({ name: "credentials", region: "global" });
  const subnetLookup = "data.openstack_networking_subnet_ids_v2";
  expect(Object.values(json.locals ?? {})).toEqual([
    expect.stringContaining(`\${${subnetLookup}.${getBlockName(json, subnetLookup)}.region != "" ?`) as string,
  ]);
});
