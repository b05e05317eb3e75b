import { isMapping } from "../../runtime/common/json";

/** A field that server-side apply refuses to change, since another field manager has set it. */
export interface Conflict {
  /** Path as Kubernetes prints it: `.spec.template.spec.containers[name="a"].args`. */
  readonly path: string;
  readonly manager: string;
}

/**
 * Conflicts in an error of `kubectl apply --server-side`, which has one line for a single conflict, and a list for several:
 *
 * ```
 * error: Apply failed with 1 conflict: conflict with "kubectl-edit" using v1: .data.Corefile
 * error: Apply failed with 2 conflicts: conflicts with "kubectl" with subresource "scale" using apps/v1:
 * - .spec.replicas
 * ```
 */
export function parseConflicts(text: string): readonly Conflict[] {
  const found: Conflict[] = [];
  let manager = "";
  for (const line of text.split("\n")) {
    const [, name, rest = ""] = /conflicts? with "([^"]*)"(.*)$/.exec(line) ?? [];
    manager = name ?? manager;
    const path = /^- (\..*)$/.exec(line)?.[1] ?? /: (\..*)$/.exec(rest)?.[1];
    if (path !== undefined) found.push({ path, manager });
  }
  return found;
}

/** Where a field is: its mapping or list, and its key there. */
type FieldLocation = readonly [owner: Record<string, unknown> | unknown[], key: string | number];

/** Finds a field. Undefined if the object does not have it. */
function locateField(value: unknown, path: string): FieldLocation | undefined {
  const descend = (owner: FieldLocation[0], key: string | number, rest: string): FieldLocation | undefined =>
    rest === "" ? [owner, key] : locateField((owner as Record<string | number, unknown>)[key], rest);
  if (Array.isArray(value)) {
    const [segment = "", selector = ""] = /^\[((?:"(?:[^"\\]|\\.)*"|[^"\]])*)\]/.exec(path) ?? [];
    const index = value.findIndex((item, i) => isSelected(item, i, selector));
    return segment === "" || index < 0 ? undefined : descend(value, index, path.slice(segment.length));
  }
  if (!isMapping(value)) return undefined;
  // Names may contain dots, such as those of annotations, so the longest one that fits is meant.
  const [key] = Object.keys(value)
    .filter((name) => path.startsWith(`.${name}`) && /^([.[]|$)/.test(path.slice(name.length + 1)))
    .sort((a, b) => b.length - a.length);
  return key === undefined ? undefined : descend(value, key, path.slice(key.length + 1));
}

/** Selectors: `0`, `="value"`, or `containerPort=80,protocol="TCP"`. */
function isSelected(item: unknown, index: number, selector: string): boolean {
  if (/^\d+$/.test(selector)) return index === Number(selector);
  const found = [...selector.matchAll(/([^=,]*)=("(?:[^"\\]|\\.)*"|[^,]*)/g)].map(([, key = "", text = ""]) => {
    const value = key === "" ? item : isMapping(item) ? item[key] : undefined;
    // Kubernetes also selects by defaults, which a manifest need not have.
    return value === undefined ? undefined : JSON.stringify(value) === text;
  });
  return found.includes(true) && !found.includes(false);
}

/** Value of a field; undefined if the object does not have it. */
export function getField(object: unknown, path: string): unknown {
  const location = locateField(object, path);
  return location && (location[0] as Record<string | number, unknown>)[location[1]];
}

/** Copy of an object without some fields. */
export function omitFields<T>(object: T, paths: readonly string[]): T {
  const copy = structuredClone(object);
  for (const path of paths) {
    const [owner, key] = locateField(copy, path) ?? [];
    if (Array.isArray(owner)) owner.splice(Number(key), 1);
    else if (owner !== undefined) Reflect.deleteProperty(owner, String(key));
  }
  return copy;
}
