import type { Cloud, Row } from "../openstack/resources/cloud";
import { idOf, type Kind, type Progress, text } from "../openstack/resources/kind";
import { DATA, KINDS } from "../openstack/resources/kinds";
import { missing, type StackResource } from "../tofu/resources";
import type { JsonObject, Stack, State } from "../tofu/stack";
import { KnownAttributes } from "./known-attributes";
import { type Owner, ownerOf } from "./owner";

/** A resource in OpenStack that the stack has and the state lacks. */
export interface CloudResource {
  readonly wanted: StackResource;
  readonly kind: Kind;
  /** Name in messages. */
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
export interface Found {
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
): Promise<Found> {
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
  const wanted = missing(stack, state);
  for (const [type, kind] of Object.entries(KINDS)) {
    for (const one of wanted.filter((resource) => resource.type === type)) {
      await addData(one, stack, known, cloud);
      const named = await candidates(one, kind, known, await cloud());
      const owned = (owner: Owner) => named.filter((match) => ownedBy(match, known, also) === owner);
      const of = (progress: Progress, matches: readonly Candidate[]) =>
        matches.filter(({ row }) => (kind.progress?.(row) ?? "ready") === progress);
      const [ours, unknown] = [owned("ours"), owned("unknown")];
      const matches = [...ours, ...unknown];
      const ready = mostRelated(of("ready", ours), known);
      found.failed.push(...of("failed", matches));
      found.unfinished.push(...of("unfinished", matches));
      found.theirs.push(...owned("theirs"));
      if (ready.length > 1) found.ambiguous.push(ready);
      else if (ready[0] !== undefined) {
        found.superfluous.push(...of("ready", matches).filter((match) => match !== ready[0]));
        known.add(one.address, type, ready[0].attributes);
        found.adopted.push(ready[0]);
      } else if (matches.length > 0) found.unproven.push(...of("ready", unknown));
      else found.absent.push(one);
    }
  }
  return found;
}

/** Keys of a resource that OpenTofu itself uses. */
const META = new Set(["//", "connection", "count", "depends_on", "for_each", "lifecycle", "provider", "provisioner"]);

/** Attributes of the stack whose values are known. */
function attributesOf({ body }: StackResource, known: KnownAttributes): JsonObject {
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

async function candidates(
  wanted: StackResource,
  kind: Kind,
  known: KnownAttributes,
  cloud: Cloud,
): Promise<Candidate[]> {
  const attributes = attributesOf(wanted, known);
  const rows = await kind.find(attributes, cloud, known);
  return rows
    .map((row) => {
      const id = kind.id?.(row, attributes) ?? idOf(row);
      return {
        wanted,
        kind,
        name: nameOf(wanted),
        id,
        cloudId: idOf(row),
        status: text(row, "status") ?? text(row, "provisioning_status"),
        createdAt: text(row, "created_at") ?? text(row, "created"),
        attributes: { ...attributes, ...kind.attributes?.(row), id },
        row,
      };
    })
    .filter(({ id }) => !known.isClaimed(wanted.type, id));
}

function ownedBy(
  { wanted, kind, row, cloudId, attributes }: Candidate,
  known: KnownAttributes,
  also: ReadonlySet<string>,
): Owner {
  const owner = ownerOf({ tags: wanted.body["tags"], wanted: attributes, kind, row, id: cloudId }, known);
  return owner === "unknown" && also.has(cloudId) ? "ours" : owner;
}

/** Name of a resource; without one, its ID in the stack. */
function nameOf({ body, name }: StackResource): string {
  return text(body, "name") ?? name.replace(/_[0-9A-F]{8}$/, "");
}

/** Of several matches, the one that the state refers to; otherwise the one that belongs to a known resource or is in use. */
function mostRelated(matches: readonly Candidate[], known: KnownAttributes): readonly Candidate[] {
  if (matches.length < 2) return matches;
  const relations: readonly ((match: Candidate) => boolean)[] = [
    ({ cloudId }) => known.isMentioned(cloudId),
    ({ row }) => known.isKnownTo(row),
    ({ kind, row }) => kind.inUse?.(row) ?? false,
  ];
  return relations.map((relation) => matches.filter(relation)).find(({ length }) => length === 1) ?? matches;
}

/** Looks up data sources in OpenStack, since a lost state lacks them too. */
async function addData(
  { body }: Pick<StackResource, "body">,
  stack: Stack,
  known: KnownAttributes,
  cloud: () => Promise<Cloud>,
): Promise<void> {
  for (const [, type = "", name = ""] of JSON.stringify(body).matchAll(/\$\{data\.(\w+)\.([\w-]+)\./g)) {
    const address = `data.${type}.${name}`;
    const source = stack.data?.[type]?.[name];
    if (known.has(address) || source === undefined) continue;
    // A subnet is looked up in its network.
    const { network_id: written = null } = source;
    await addData({ body: { written } }, stack, known, cloud);
    const network = known.resolve(written);
    if (network === undefined) continue;
    const rows = (await DATA[type]?.({ ...source, network_id: network }, await cloud())) ?? [];
    if (rows.length === 1 && rows[0] !== undefined) known.add(address, type, { id: idOf(rows[0]) });
  }
}
