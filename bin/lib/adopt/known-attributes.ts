import { isIpv4, isIpv6 } from "../../../constructs/config/ip";
import { IPV4_EXPRESSION, IPV6_EXPRESSION } from "../../../constructs/openstack/port";
import { getValueAt } from "../../../runtime/common/json";
import { getResourceAddress, type Json, type JsonObject, type State } from "../tofu/stack";

const REFERENCE = /\$\{((?:data\.)?[\w-]+\.[\w-]+)((?:\.[\w-]+|\[\d+\])+)\}/g;

/** Attributes of resources by address, from the state and from adopted resources. */
export class KnownAttributes {
  private readonly attributes = new Map<string, JsonObject>();
  private readonly claimed = new Set<string>();
  private readonly ids = new Set<string>();
  private readonly mentioned = new Set<string>();

  public constructor(state: State | undefined) {
    for (const resource of state?.resources ?? []) {
      for (const { attributes } of resource.instances) {
        this.add(getResourceAddress(resource), resource.type, attributes);
        for (const text of collectStrings(attributes)) this.mentioned.add(text);
      }
    }
  }

  public add(address: string, type: string, attributes: JsonObject): void {
    this.attributes.set(address, attributes);
    if (typeof attributes["id"] !== "string" || address.startsWith("data.")) return;
    this.claimed.add(`${type} ${attributes["id"]}`);
    this.ids.add(attributes["id"]);
  }

  public has(address: string): boolean {
    return this.attributes.has(address);
  }

  /** True if a resource of the state, or an adopted one, has this ID. */
  public isClaimed(type: string, id: string): boolean {
    return this.claimed.has(`${type} ${id}`);
  }

  /** True if an attribute in the state has this ID. */
  public isMentioned(id: string): boolean {
    return this.mentioned.has(id);
  }

  /** True if the resource refers to a known one. */
  public refersToKnown(row: JsonObject): boolean {
    return collectStrings(row).some((text) => this.ids.has(text));
  }

  /** Attributes of the resource with this ID. */
  public findById(id: Json | undefined): JsonObject | undefined {
    return [...this.attributes.values()].find((attributes) => attributes["id"] === id);
  }

  /** Replaces the references in a value; undefined if one of them is not known yet. */
  public resolve(value: Json): Json | undefined {
    if (typeof value === "string") return this.resolveText(value);
    if (Array.isArray(value)) {
      const items = (value as readonly Json[]).map((item) => this.resolve(item));
      return items.some((item) => item === undefined) ? undefined : (items as Json[]);
    }
    if (value === null || typeof value !== "object") return value;
    const entries = Object.entries(value).map(([key, item]) => [key, this.resolve(item)] as const);
    return entries.some(([, item]) => item === undefined) ? undefined : (Object.fromEntries(entries) as JsonObject);
  }

  private resolveText(text: string): string | undefined {
    const createPortReplacer =
      (pick: (ips: string[]) => string | undefined) => (expression: string, port: string, list: string) =>
        pick(collectStrings(this.attributes.get(port)?.[list] ?? [])) ?? expression;
    const addressed = text
      .replaceAll(
        IPV4_EXPRESSION,
        createPortReplacer((ips) => ips.find(isIpv4)),
      )
      .replaceAll(
        IPV6_EXPRESSION,
        createPortReplacer((ips) => ips.sort().find(isIpv6)),
      );
    const resolved = addressed.replaceAll(REFERENCE, (expression, address: string, path: string) => {
      const found = getValueAt(this.attributes.get(address), path.match(/[\w-]+/g) ?? []);
      return typeof found === "string" ? found : expression;
    });
    if (/(?<!\$)\$\{|(?<!%)%\{/.test(resolved)) return undefined;
    return resolved.replaceAll(/([$%])\1\{/g, "$1{");
  }
}

function collectStrings(value: Json): string[] {
  if (typeof value === "string") return [value];
  return value !== null && typeof value === "object" ? Object.values(value).flatMap(collectStrings) : [];
}
