import { randomUUID } from "node:crypto";
import { listDependencies } from "../tofu/resources";
import { getResourceAddress, omitResources, type Stack, type State } from "../tofu/stack";
import type { CloudResource } from "./find";

/** Schema version of the written resources; a test compares it with every committed schema of the provider. */
export const SCHEMA_VERSION = 0;

/**
 * Adds the found resources to the state, with the attributes of the stack and the ID. The next plan reads all others from the cloud.
 *
 * `import` blocks cannot do this: OpenStack does not return a server's port, a group's `delete_default_rules` and an image's
 * source, so the next apply would replace all three.
 * https://github.com/terraform-provider-openstack/terraform-provider-openstack/blob/v1.54.1/openstack/compute_instance_v2.go
 */
export function addToState(
  state: State | undefined,
  adopted: readonly CloudResource[],
  stack: Stack,
  provider: string,
): State {
  const resources = adopted.map(({ desired, attributes }) => ({
    mode: "managed",
    type: desired.type,
    name: desired.name,
    provider: `provider["${provider}"]`,
    instances: [{ schema_version: SCHEMA_VERSION, attributes, dependencies: listDependencies(desired, stack) }],
  }));
  const before = state ?? { version: 4, serial: 0, lineage: randomUUID(), outputs: {}, resources: [] };
  // Existing entries of these addresses belong to deleted resources.
  const remaining = omitResources(before, new Set(adopted.map(({ desired }) => desired.address)));
  return { ...before, serial: before.serial + 1, resources: [...(remaining?.resources ?? []), ...resources] };
}

/** Types that a plan also looks up by name: a tainted one would be taken for a resource of another owner. */
const LOOKED_UP_TYPES: readonly string[] = ["openstack_networking_port_v2", "openstack_networking_subnet_v2"];

/** Ports and subnets that the state marks as tainted, since the apply that made them failed. In OpenStack they are complete. */
export const findTainted = (state: State | undefined): ReadonlySet<string> =>
  new Set(
    state?.resources
      .filter(
        ({ type, instances }) => LOOKED_UP_TYPES.includes(type) && instances.some(({ status }) => status === "tainted"),
      )
      .map(getResourceAddress),
  );

/** Removes the mark "tainted" from these resources. */
export const untaint = (state: State, addresses: ReadonlySet<string>): State => ({
  ...state,
  resources: state.resources.map((resource) =>
    addresses.has(getResourceAddress(resource))
      ? { ...resource, instances: resource.instances.map((instance) => ({ ...instance, status: undefined })) }
      : resource,
  ),
});
