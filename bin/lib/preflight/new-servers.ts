import type { StackResource } from "../tofu/resources";
import { addressOf, type JsonObject } from "../tofu/stack";
import type { CheckContext } from "./check";
import { literal, serversOf, type WantedServer } from "./wanted";

/**
 * Servers that an apply creates: those that are missing, tainted, or have a new number in `replace`. Only for these does the provider look
 * up the names of flavors and images.
 */
export function newServers({ stack, state, wanted }: CheckContext): readonly WantedServer[] {
  const resources = state === undefined || "reason" in state ? [] : state.resources;
  const stored = new Map(resources.map((one) => [addressOf(one), one.instances[0]]));
  const hasChanged = (reference: string) => {
    const [, name = "", key = ""] = /^null_resource\.(.+)\.triggers\["(.+)"\]$/.exec(reference) ?? [];
    const triggerOf = (body: JsonObject | undefined) => literal((body?.["triggers"] as JsonObject | undefined)?.[key]);
    const before = stored.get(`null_resource.${name}`)?.attributes;
    return triggerOf(stack.resource?.["null_resource"]?.[name]) !== triggerOf(before);
  };
  const isNew = ({ address, body }: StackResource) => {
    const instance = stored.get(address);
    const lifecycle = body["lifecycle"] as { readonly replace_triggered_by?: readonly string[] } | undefined;
    const references = lifecycle?.replace_triggered_by ?? [];
    return instance === undefined || instance.status === "tainted" || references.some(hasChanged);
  };
  return serversOf(wanted.filter(isNew));
}
