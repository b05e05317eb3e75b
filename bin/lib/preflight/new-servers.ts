import type { StackResource } from "../tofu/resources";
import { getResourceAddress, type JsonObject } from "../tofu/stack";
import type { CheckContext } from "./check";
import { type DesiredServer, getLiteral, listDesiredServers } from "./desired";

/**
 * Servers that an apply creates: those that are missing, tainted, or have a new number in `replace`. Only for these does the provider look
 * up the names of flavors and images.
 */
export function listNewServers({ stack, state, desired }: CheckContext): readonly DesiredServer[] {
  const resources = state === undefined || "reason" in state ? [] : state.resources;
  const stored = new Map(resources.map((one) => [getResourceAddress(one), one.instances[0]]));
  const hasChanged = (reference: string) => {
    const [, name = "", key = ""] = /^null_resource\.(.+)\.triggers\["(.+)"\]$/.exec(reference) ?? [];
    const getTrigger = (body: JsonObject | undefined) =>
      getLiteral((body?.["triggers"] as JsonObject | undefined)?.[key]);
    const before = stored.get(`null_resource.${name}`)?.attributes;
    return getTrigger(stack.resource?.["null_resource"]?.[name]) !== getTrigger(before);
  };
  const isNew = ({ address, body }: StackResource) => {
    const instance = stored.get(address);
    const lifecycle = body["lifecycle"] as { readonly replace_triggered_by?: readonly string[] } | undefined;
    const references = lifecycle?.replace_triggered_by ?? [];
    return instance === undefined || instance.status === "tainted" || references.some(hasChanged);
  };
  return listDesiredServers(desired.filter(isNew));
}
