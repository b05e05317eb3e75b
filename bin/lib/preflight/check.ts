/** What a check is, and what it reads from its input: the stack and the state. */
import { existsSync } from "node:fs";
import type { ResolvedFile } from "../../../constructs/config/cluster";
import type { OpenStack } from "../../../runtime/openstack/client";
import type { CheckOutcome, Problem } from "../cluster/checks";
import { toObjects } from "../openstack/resources/kind";
import type { StackResource } from "../tofu/resources";
import { getResourceAddress, type Json, type JsonObject, type Stack, type State } from "../tofu/stack";

/** Input of every check. */
export interface CheckContext extends ResolvedFile {
  /** The synthesized stack. */
  readonly stack: Stack;
  /** Every resource of OpenStack in it. */
  readonly desired: readonly StackResource[];
  /** Resources that an apply would create, since the state lacks them. */
  readonly missing: readonly StackResource[];
  /** The state; undefined if there is none yet, or the reason why it cannot be read. */
  readonly state: State | undefined | { readonly reason: string };
  /** Every server of the stack, existing or not. */
  readonly servers: readonly DesiredServer[];
}

/** A warning, or something that was not checked. It stops no apply, and leaves the exit status as it is. */
export interface Note {
  readonly note: string;
}

/** Result of a check: a text for what was checked and works, problems for what cannot work, otherwise a note. */
export type Outcome = CheckOutcome | Note;

/** Note about something that will probably fail. */
export const warn = (text: string): Note => ({ note: `warning: ${text}` });

/** Note about something that cannot be known before the apply. */
export const markUnchecked = (text: string): Note => ({ note: `not checked: ${text}` });

/** A check. If it throws, its result is unknown, with the message as the reason. */
export interface Check {
  readonly name: string;
  /**
   * False if this cluster does not need the check, which is not listed then.
   *
   * @default - every cluster needs it
   */
  readonly isNeeded?: (context: CheckContext) => boolean;
  readonly run: (context: CheckContext) => Promise<Outcome>;
}

/** A check that queries OpenStack. */
export interface CloudCheck extends Omit<Check, "run"> {
  readonly run: (context: CheckContext, cloud: OpenStack) => Promise<Outcome>;
}

/** A root disk, or a data volume. */
export interface DesiredVolume {
  readonly sizeGiB: number;
  /** Volume type; undefined means the cloud's default. */
  readonly type: string | undefined;
}

/** Properties of a server for which a cloud may refuse it. */
export interface DesiredServer {
  readonly name: string;
  readonly flavor: string;
  /** Availability zone; undefined leaves the choice to Nova. */
  readonly zone: string | undefined;
  /** Server group, as the expression that refers to it. */
  readonly group: string | undefined;
  /** Root volume; undefined to boot from the flavor's disk. */
  readonly rootVolume: DesiredVolume | undefined;
  /** ID of the root volume's image, if the cluster file has it. */
  readonly image: string | undefined;
  /** Key in the cluster file, for example `workers.general`. */
  readonly configKey: string;
  readonly body: JsonObject;
}

const SERVER = "openstack_compute_instance_v2";
const VOLUME = "openstack_blockstorage_volume_v3";

/** A string that is known before the apply; undefined for missing values and references. */
export function getLiteral(value: Json | undefined): string | undefined {
  return typeof value === "string" && !value.includes("${") ? value : undefined;
}

/** Bodies of all resources of a type. */
export const filterByType = (resources: readonly StackResource[], type: string): readonly JsonObject[] =>
  resources.filter((resource) => resource.type === type).map(({ body }) => body);

/** The servers among resources. */
export const listDesiredServers = (resources: readonly StackResource[]): readonly DesiredServer[] =>
  filterByType(resources, SERVER).map((body) => {
    const disk = toObjects(body["block_device"])[0];
    const pool = getLiteral((body["metadata"] as JsonObject | undefined)?.["pool"]);
    return {
      name: getLiteral(body["name"]) ?? "",
      flavor: getLiteral(body["flavor_name"] ?? body["flavor_id"]) ?? "",
      zone: getLiteral(body["availability_zone"]),
      group: toObjects(body["scheduler_hints"])[0]?.["group"] as string | undefined,
      rootVolume: disk && { sizeGiB: Number(disk["volume_size"]), type: getLiteral(disk["volume_type"]) },
      image: getLiteral(disk?.["uuid"]),
      configKey: pool === undefined ? "loadBalancer" : pool === "control-plane" ? "controlPlane" : `workers.${pool}`,
      body,
    };
  });

/** True if the state is known to have no server yet. */
export const isFirstApply = ({ state }: CheckContext): boolean =>
  state === undefined ||
  (!("reason" in state) && !state.resources.some(({ type, mode }) => type === SERVER && mode === "managed"));

/** A problem before the first apply; afterwards a warning, since the cluster has been reached before. */
export const failOrWarn = (context: CheckContext, problem: Problem): Outcome =>
  isFirstApply(context) ? [problem] : warn(`${problem.text}; ${problem.remedy}`);

/** The volumes among resources: data volumes, and the servers' root volumes. */
export const listDesiredVolumes = (resources: readonly StackResource[]): readonly DesiredVolume[] => [
  ...filterByType(resources, VOLUME).map((body) => ({
    sizeGiB: Number(body["size"]),
    type: getLiteral(body["volume_type"]),
  })),
  ...listDesiredServers(resources).flatMap(({ rootVolume }) => rootVolume ?? []),
];

/** Distinct texts, sorted. */
export const sortUnique = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();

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

/** The last item of each key, in the order in which the keys first occur. */
export const dedupeBy = <T>(items: readonly T[], getKey: (item: T) => string): readonly T[] => [
  ...new Map(items.map((item) => [getKey(item), item])).values(),
];

/** Problems of an outcome; none for a success. */
export const listProblems = (outcome: CheckOutcome): readonly Problem[] => (typeof outcome === "string" ? [] : outcome);

/** Problems of the files that are not on this machine; each comes with its key in the cluster file. */
export const findMissingFiles = (
  files: readonly (readonly [key: string, file: string | undefined])[],
): readonly Problem[] =>
  files.flatMap(([key, file]) =>
    file === undefined || existsSync(file)
      ? []
      : [{ text: `${file} is not on this machine`, remedy: `put it there, or correct ${key}` }],
  );
