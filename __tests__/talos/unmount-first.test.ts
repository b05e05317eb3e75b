import { buildPool } from "../support/clusters";
import { findAll, buildFile, getStepInput, getLocalExec, getBlockName, findOnly, synthCluster } from "../support/synth";

function synthGuard(...names: readonly string[]) {
  const volumes = names.map((name) => ({ name, sizeGiB: 1, filesystem: "xfs" as const }));
  const json = synthCluster(buildFile({ workers: { db: buildPool({ count: 1, volumes, replace: { all: 2 } }) } }));
  const carrier = findOnly(json, "terraform_data", "counted");
  const { replace_triggered_by: references } = carrier["lifecycle"] as { replace_triggered_by: readonly string[] };
  const stored = Object.keys(findOnly(json, "terraform_data", "unmount_names")["input"] as object);
  return { json, carrier, references, stored };
}

const [mounted, none] = [synthGuard("data"), synthGuard()];

test("the unmount-volumes step runs at destroy time, and its input contains no expression", () => {
  expect(getLocalExec(none.carrier)).toMatchObject({ command: "unmount-volumes", when: "destroy" });
  expect(JSON.stringify(getStepInput(mounted.carrier, "unmount-volumes"))).not.toContain("${");
});

test("the unmount-volumes step gets the remaining attachments, the replace numbers and its own address", () => {
  const { json, carrier } = mounted;
  const type = "openstack_compute_volume_attach_v2";
  const machineConfig = `null_resource.${getBlockName(json, "null_resource", "configs_db_0")}`;
  expect(findOnly(json, "null_resource", "configs_db_0")["triggers"]).toMatchObject({ replace_pool: "2" });
  expect(getStepInput(carrier, "unmount-volumes")).toMatchObject({
    attachments: Object.keys(findAll(json, type)).map((name) => `${type}.${name}`),
    numbers: [{ node: "demo-db-0", machineConfig, trigger: "replace_pool", value: "2" }],
    carrier: `terraform_data.${getBlockName(json, "terraform_data", "counted")}`,
  });
});

test("changed volume names trigger the unmount step, but names recorded for the first time do not", () => {
  const triggers = (before: readonly string[]) => none.references.some((to) => before.includes(to.split(".")[3] ?? ""));
  expect([triggers(mounted.stored), triggers(none.stored)]).toEqual([true, false]);
});

test("volumes in an older release's state trigger the unmount step, even if the file has none left", () => {
  const machineConfig = getBlockName(none.json, "null_resource", "configs_db_0");
  expect(none.references).toContain(`null_resource.${machineConfig}.triggers["volumes"]`);
});
