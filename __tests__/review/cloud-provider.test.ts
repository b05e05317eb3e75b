import type { PlannedChange } from "../../constructs/review/changes";
import { describeCloudProviderChanges } from "../../constructs/review/cloud-provider";

const createChange = (address: string, action: PlannedChange["action"], left = false): PlannedChange => ({
  address,
  action,
  left,
  type: "null_resource",
  before: {},
  after: {},
  unknown: {},
  isKept: false,
  why: "",
});

test.each([
  ["create", false, ["what creates them is installed in the cluster"]],
  ["replace", false, ["what creates them is updated in the cluster; existing ones stay"]],
  ["destroy", true, [expect.stringContaining("is yours from now on")]],
  ["destroy", false, []],
  ["none", false, []],
] as const)(
  "the review describes the cloud provider's action %s (removed from the file: %s)",
  (action, left, words) => {
    expect(describeCloudProviderChanges([createChange("null_resource.cloud_provider", action, left)])).toEqual(words);
    expect(
      describeCloudProviderChanges([createChange("null_resource.edge_cloud-provider_0A1B2C3D", action, left)]),
    ).toEqual(words);
  },
);

test("the review advises addresses: 0 before the section with addresses for Services is removed", () => {
  const words = (left: boolean) =>
    describeCloudProviderChanges([createChange("null_resource.address_pools", "destroy", left)]);
  expect(words(true)).toEqual([expect.stringMatching(/first apply cloudProvider.loadBalancers.addresses: 0$/)]);
  expect(words(false)).toEqual([]);
});

test("the review's cloud provider notes ignore other steps", () => {
  expect(describeCloudProviderChanges([createChange("null_resource.etcd_backup", "replace")])).toEqual([]);
});
