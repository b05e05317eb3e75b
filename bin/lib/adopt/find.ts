import type { Cloud, Row } from "../openstack/resources/cloud";
import { getId, getString, type Kind, parseTags, type Progress } from "../openstack/resources/kind";
import { findData, KINDS } from "../openstack/resources/kinds";
import { findMissingResources, type StackResource } from "../tofu/resources";
import type { Json, JsonObject, Stack, State } from "../tofu/stack";
import { KnownAttributes } from "./known-attributes";

/**
 * Owner of a resource that matches by name: this cluster, another one, or unknown, since its type has no tags or an apply was
 * killed before it set them.
 */
type Owner = "ours" | "theirs" | "unknown";

/** A resource in OpenStack that the stack has and the state lacks. */
export interface CloudResource {
  readonly desired: StackResource;
  readonly kind: Kind;
  /** Name in messages; without one, its ID in the stack. */
  readonly name: string;
  /** ID in the state. */
  readonly id: string;
  /** ID in the cloud. */
  readonly cloudId: string;
  /** Status in OpenStack; undefined for kinds without one. */
  readonly status: string | undefined;
  /** Time of its creation, if OpenStack records it. */
  readonly createdAt: string | undefined;
  readonly attributes: JsonObject;
}

/** Resources in OpenStack, by how they are handled. */
export interface AdoptionResult {
  readonly adopted: readonly CloudResource[];
  /** Resources with the same name as adopted ones, but without a relation to the cluster. */
  readonly superfluous: readonly CloudResource[];
  /** Matches by name only, of an unknown owner. */
  readonly unproven: readonly CloudResource[];
  /** Matches by name, with the tags of another owner. */
  readonly theirs: readonly CloudResource[];
  /** Several matches for one resource. */
  readonly ambiguous: readonly (readonly CloudResource[])[];
  /** Resources that OpenStack is still changing. */
  readonly unfinished: readonly CloudResource[];
  /** Resources in error, or interrupted for good. */
  readonly failed: readonly CloudResource[];
  /** Resources without a match, which the next apply creates. */
  readonly absent: readonly StackResource[];
}

/**
 * Finds every resource in OpenStack that the state lacks.
 *
 * A resource that matches by name only is adopted if its ID is in `also`.
 */
export async function find(
  stack: Stack,
  state: State | undefined,
  cloud: () => Promise<Cloud>,
  also: ReadonlySet<string> = new Set(),
): Promise<AdoptionResult> {
  const known = new KnownAttributes(state);
  const found = {
    adopted: [] as CloudResource[],
    superfluous: [] as CloudResource[],
    unproven: [] as CloudResource[],
    theirs: [] as CloudResource[],
    ambiguous: [] as (readonly CloudResource[])[],
    unfinished: [] as CloudResource[],
    failed: [] as CloudResource[],
    absent: [] as StackResource[],
  };
  const desired = findMissingResources(stack, state);
  for (const [type, kind] of Object.entries(KINDS)) {
    for (const one of desired.filter((resource) => resource.type === type)) {
      const client = await cloud();
      await addData(one.body, stack, known, client);
      const named = await findCandidates(one, kind, known, client);
      const filterByOwner = (owner: Owner) => named.filter((match) => findOwner(match, known, also) === owner);
      const filterByProgress = (progress: Progress, matches: readonly Candidate[]) =>
        matches.filter(({ row }) => (kind.progress?.(row) ?? "ready") === progress);
      const [ours, unknown] = [filterByOwner("ours"), filterByOwner("unknown")];
      const matches = [...ours, ...unknown];
      const ready = pickMostRelated(filterByProgress("ready", ours), known);
      found.failed.push(...filterByProgress("failed", matches));
      found.unfinished.push(...filterByProgress("unfinished", matches));
      found.theirs.push(...filterByOwner("theirs"));
      if (ready.length > 1) found.ambiguous.push(ready);
      else if (ready[0] !== undefined) {
        found.superfluous.push(...filterByProgress("ready", matches).filter((match) => match !== ready[0]));
        known.add(one.address, type, ready[0].attributes);
        found.adopted.push(ready[0]);
      } else if (matches.length > 0) found.unproven.push(...filterByProgress("ready", unknown));
      else found.absent.push(one);
    }
  }
  return found;
}

/** Keys of a resource that OpenTofu itself uses. */
const META = new Set(["//", "connection", "count", "depends_on", "for_each", "lifecycle", "provider", "provisioner"]);

/** Attributes of the stack whose values are known. */
function resolveAttributes({ body }: StackResource, known: KnownAttributes): JsonObject {
  const entries = Object.entries(body)
    .filter(([key]) => !META.has(key))
    .flatMap(([key, value]) => {
      const resolved = known.resolve(value);
      return resolved === undefined ? [] : [[key, resolved] as const];
    });
  return Object.fromEntries(entries);
}

interface Candidate extends CloudResource {
  readonly row: Row;
}

async function findCandidates(
  desired: StackResource,
  kind: Kind,
  known: KnownAttributes,
  cloud: Cloud,
): Promise<Candidate[]> {
  const attributes = resolveAttributes(desired, known);
  const rows = await kind.find(attributes, cloud, known);
  return rows
    .map((row) => {
      const id = kind.id?.(row, attributes) ?? getId(row);
      return {
        desired,
        kind,
        name: getString(desired.body, "name") ?? desired.name.replace(/_[0-9A-F]{8}$/, ""),
        id,
        cloudId: getId(row),
        status: getString(row, "status") ?? getString(row, "provisioning_status"),
        createdAt: getString(row, "created_at") ?? getString(row, "created"),
        attributes: { ...attributes, ...kind.attributes?.(row), id },
        row,
      };
    })
    .filter(({ id }) => !known.isClaimed(desired.type, id));
}

/** Finds the owner by the cluster's tag, or by relations to known resources. */
function findOwner(
  { desired, kind, row, cloudId, attributes }: Candidate,
  known: KnownAttributes,
  also: ReadonlySet<string>,
): Owner {
  const tags = parseTags(row["tags"]);
  const tag = parseTags(desired.body["tags"]).find((one) => one.startsWith("cluster="));
  if (tag !== undefined && tags.length > 0) return tags.includes(tag) ? "ours" : "theirs";
  const belongs = known.isMentioned(cloudId) || known.refersToKnown(row) || (kind.belongs?.(row, attributes) ?? false);
  return belongs || also.has(cloudId) ? "ours" : "unknown";
}

/** Of several matches, the one that the state refers to; otherwise the one that belongs to a known resource or is in use. */
function pickMostRelated(matches: readonly Candidate[], known: KnownAttributes): readonly Candidate[] {
  if (matches.length < 2) return matches;
  const relations: readonly ((match: Candidate) => boolean)[] = [
    ({ cloudId }) => known.isMentioned(cloudId),
    ({ row }) => known.refersToKnown(row),
    ({ kind, row }) => kind.inUse?.(row) ?? false,
  ];
  return relations.map((relation) => matches.filter(relation)).find(({ length }) => length === 1) ?? matches;
}

/** Looks up data sources in OpenStack, since a lost state lacks them too. */
async function addData(body: Json, stack: Stack, known: KnownAttributes, cloud: Cloud): Promise<void> {
  for (const [, type = "", name = ""] of JSON.stringify(body).matchAll(/\$\{data\.(\w+)\.([\w-]+)\./g)) {
    const address = `data.${type}.${name}`;
    const source = stack.data?.[type]?.[name];
    if (known.has(address) || source === undefined) continue;
    // A subnet is looked up in its network.
    const { network_id: written = null } = source;
    await addData(written, stack, known, cloud);
    const network = known.resolve(written);
    if (network === undefined) continue;
    const rows = await findData(type, { ...source, network_id: network }, cloud);
    if (rows.length === 1 && rows[0] !== undefined) known.add(address, type, { id: getId(rows[0]) });
  }
}
