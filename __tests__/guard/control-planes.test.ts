import { buildFile, getBlockName, findOnly, synthCluster } from "../support/synth";

const json = synthCluster(buildFile({ controlPlane: { flavor: "m1.large", count: 5 } }));
const counted = findOnly(json, "terraform_data", "counted");

test("the guard counts control planes by the ports with their tag and security group", () => {
  const group = getBlockName(json, "openstack_networking_secgroup_v2", "control-plane");
  expect(findOnly(json, "data.openstack_networking_port_ids_v2", "control-planes")).toEqual({
    tags: ["cluster=demo"],
    security_group_ids: [`\${openstack_networking_secgroup_v2.${group}.id}`],
  });
  const ports = getBlockName(json, "data.openstack_networking_port_ids_v2", "control-planes");
  expect(counted["input"]).toEqual({
    too_many: `\${length(data.openstack_networking_port_ids_v2.${ports}.ids) - 5}`,
  });
});

test("without tags, the guard counts control planes by their security group alone", () => {
  const untagged = synthCluster(buildFile({ openstack: { tags: false } }));
  expect(Object.keys(findOnly(untagged, "data.openstack_networking_port_ids_v2", "control-planes"))).toEqual([
    "security_group_ids",
  ]);
});

test("the guard refuses fewer control planes only in the first plan, before they can leave etcd", () => {
  expect(counted["depends_on"]).toEqual(["terraform_data.members"]);
  expect(counted["lifecycle"]).toMatchObject({ ignore_changes: ["input"] });
  const first = findOnly(json, "terraform_data", "first-count");
  expect(first["input"]).toEqual({
    too_many: `\${terraform_data.${getBlockName(json, "terraform_data", "counted")}.input.too_many}`,
  });
  expect(first["lifecycle"]).toEqual({
    ignore_changes: ["input"],
    postcondition: [
      {
        condition: "${self.input.too_many <= 0}",
        error_message: expect.stringMatching(
          /^cluster demo has \$\{self\.input\.too_many \+ 5\} control planes, but the file has 5, and the others cannot leave etcd before the next apply: set controlPlane\.count back, apply/,
        ) as string,
      },
    ],
  });
});
