import { getResourceAddress, type JsonObject, type Stack, type State } from "./stack";

/** A resource of the stack. */
export interface StackResource {
  readonly address: string;
  readonly type: string;
  readonly name: string;
  readonly body: JsonObject;
}

/** OpenStack resources of the stack that are not in the state. */
export function findMissingResources(stack: Stack, state: State | undefined): StackResource[] {
  const present = new Set(state?.resources.filter(({ instances }) => instances.length > 0).map(getResourceAddress));
  return Object.entries(stack.resource ?? {})
    .filter(([type]) => type.startsWith("openstack_"))
    .flatMap(([type, bodies]) =>
      Object.entries(bodies).map(([name, body]) => ({ address: `${type}.${name}`, type, name, body })),
    )
    .filter(({ address }) => !present.has(address));
}

/** Addresses of the resources that this one refers to. */
export function listDependencies({ body }: StackResource, stack: Stack): string[] {
  const found = JSON.stringify(body).match(/(?<![\w.-])\w+\.[\w-]+/g) ?? [];
  const exists = (address: string) => {
    const [type = "", name = ""] = address.split(".");
    return stack.resource?.[type]?.[name] !== undefined;
  };
  return [...new Set(found)].filter(exists).sort();
}
