import { TerraformDataSource, TerraformProvider, TerraformResource, type TerraformStack } from "cdktf";
import { isMapping } from "../../../runtime/common/json";
import { type BlockType, mergeTypes, NESTED, type Syntax } from "./language";

/** Class from the generator of bindings. */
interface Binding {
  synthesizeHclAttributes(): unknown;
}

/**
 * What the bindings in a stack know of blocks and arguments, by block type and labels: `resource.null_resource.name`.
 *
 * Their `isBlock` is also true for arguments that hold objects. So it only counts for the provider of OpenStack, whose SDK has no such
 * arguments.
 */
export function readBindings(stack: TerraformStack): ReadonlyMap<string, BlockType> {
  const types = new Map<string, BlockType>();
  for (const element of stack.node.findAll()) {
    const isProvider = TerraformProvider.isTerraformProvider(element);
    const isData = TerraformDataSource.isTerraformDataSource(element);
    if (!isProvider && !isData && !TerraformResource.isTerraformResource(element)) continue;
    const { terraformResourceType: type, friendlyUniqueId: name } = element;
    const address = isProvider ? `provider.${type}` : `${isData ? "data" : "resource"}.${type}.${name}`;
    const isOpenStack = /^openstack(_|$)/.test(type);
    const described = describeKeys((element as unknown as Binding).synthesizeHclAttributes(), isOpenStack);
    const keys = isOpenStack ? { timeouts: NESTED, ...described } : described;
    // Aliases of a provider have one address.
    types.set(address, mergeTypes({ keys }, types.get(address)));
  }
  return types;
}

/** Keys that are set in a block, or in any of a list of blocks. */
function describeKeys(bodies: unknown, trustsBlocks: boolean): Record<string, Syntax | BlockType> {
  const attributes = [bodies].flat().flatMap((body) => (isMapping(body) ? Object.entries(body) : []));
  const keys: Record<string, Syntax | BlockType> = {};
  for (const [key, attribute] of attributes) {
    if (!isMapping(attribute)) continue;
    // The generator also gives the type "any" to blocks that are nested too deeply.
    if (attribute["isBlock"] === false && attribute["type"] !== "any") keys[key] = "template";
    if (attribute["isBlock"] === true && trustsBlocks) {
      const before = keys[key];
      const nested = { keys: describeKeys(attribute["value"], trustsBlocks) };
      keys[key] = mergeTypes(nested, typeof before === "object" ? before : NESTED);
    }
  }
  return keys;
}
