import { Aspects, TerraformStack, Testing } from "cdktf";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { DataOpenstackNetworkingNetworkV2 } from "@cdktf/provider-openstack/data-openstack-networking-network-v2";
import { NetworkingNetworkV2 } from "@cdktf/provider-openstack/networking-network-v2";
import { Tags } from "../../constructs/core/tags";
import { createApp, findOnly, synthJson } from "../support/synth";

function createTaggedStack(tags: readonly string[], own?: string[]): TerraformStack {
  const stack = new TerraformStack(createApp(), "test");
  new NetworkingNetworkV2(stack, "network", { name: "a", ...(own === undefined ? {} : { tags: own }) });
  new DataOpenstackNetworkingNetworkV2(stack, "external", { name: "b" });
  new Resource(stack, "null");
  Aspects.of(stack).add(new Tags(tags));
  return stack;
}

test("the Tags aspect tags resources that support tags", () => {
  expect(
    findOnly(synthJson(createTaggedStack(["cluster=demo", "team-a"])), "openstack_networking_network_v2")["tags"],
  ).toEqual(["cluster=demo", "team-a"]);
});

test("the Tags aspect keeps a resource's existing tags and adds no duplicates", () => {
  const json = synthJson(createTaggedStack(["cluster=demo", "own"], ["own"]));
  expect(findOnly(json, "openstack_networking_network_v2")["tags"]).toEqual(["own", "cluster=demo"]);
});

test("the Tags aspect skips data sources and resource types without tags", () => {
  const json = synthJson(createTaggedStack(["cluster=demo"]));
  expect(findOnly(json, "data.openstack_networking_network_v2")).toEqual({ name: "b" });
  expect(findOnly(json, "null_resource")).toEqual({});
});

test("the Tags aspect adds nothing on a second synth", () => {
  const stack = createTaggedStack(["cluster=demo", "team-a"]);
  expect(Testing.synth(stack)).toBe(Testing.synth(stack));
});
