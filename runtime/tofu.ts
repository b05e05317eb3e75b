import { type Call, type Ended, explainFailure, programs } from "./exec";
import { type Answer, known, unknown } from "./result";
import { runningTofu } from "./supervisor";

/** Runs OpenTofu: the one in PATH or, if that fails in a step, the one that runs the step. `reason` says why it has failed. */
export async function runTofu(call: Omit<Call, "program">): Promise<Ended & { readonly reason?: string }> {
  let ended = await programs.run({ ...call, program: "tofu" });
  if (ended.status !== 0 && runningTofu.program !== "") {
    const other = await programs.run({ ...call, program: runningTofu.program });
    if (other.status !== "missing") ended = other;
  }
  return ended.status === 0 ? ended : { ...ended, reason: explainFailure({ ...call, program: "tofu" }, ended) };
}

/** Reason of `isInState` while there is no state, or a local one is being written. */
export const NO_STATE = /No state file was found/;

/** True if OpenTofu's state has a resource, by its address. While an apply runs, this is the state that was stored last. */
export async function isInState(address: string): Promise<Answer<boolean>> {
  const listed = await queryState("list");
  if (!listed.known) return listed;
  // A state that a step runs from has resources, so an empty list says nothing about one of them.
  if (listed.value.trim() === "") return unknown("No state file was found with any resource");
  return known(listed.value.split("\n").includes(address));
}

/** Output of `tofu state`, in the directory of the running apply. */
async function queryState(command: "list" | "pull"): Promise<Answer<string>> {
  // Replaces the operator's options for every command, since some, such as -input=false, are errors in this one.
  const call = { args: ["state", command], environment: { TF_CLI_ARGS: "-no-color" }, seconds: 60 };
  const { status, stdout, stderr } = await runTofu(call);
  if (status === 0) return known(stdout);
  if (status === "missing") return unknown("there is no OpenTofu");
  return unknown(`'tofu state ${command}' fails: ${stderr.trim().replace(/\s+/g, " ")}`);
}

/** Attributes that steps read, of several types of resources. */
interface Attributes {
  readonly id?: string;
  readonly name?: string;
  readonly instance_id?: string;
  readonly volume_id?: string;
  readonly triggers?: Readonly<Record<string, string>> | null;
  /** Of a `terraform_data`; see `memberInput`. */
  readonly input?: {
    readonly value?: Readonly<Partial<Record<"address" | "machine_type" | "endpoint" | "secrets", string>>> | null;
  } | null;
}

/** Instance of a resource in OpenTofu's state. */
export interface Instance {
  /** Address of its block. */
  readonly address: string;
  readonly key: string | undefined;
  readonly attributes: Attributes;
  readonly dependencies: readonly string[];
}

interface State {
  readonly resources: readonly {
    readonly mode: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly {
      readonly index_key?: string;
      readonly attributes: Attributes;
      readonly dependencies?: readonly string[];
    }[];
  }[];
}

/** Managed resources in the state that OpenTofu has stored last. */
export async function instancesInState(): Promise<Answer<readonly Instance[]>> {
  const pulled = await queryState("pull");
  if (!pulled.known) return pulled;
  // Warnings may come first. A local state is empty while OpenTofu writes it.
  const json = /^\{[^]*\}$/m.exec(pulled.value)?.[0];
  if (json === undefined) return unknown("'tofu state pull' prints no state");
  const managed = (JSON.parse(json) as State).resources.filter(({ mode }) => mode === "managed");
  return known(
    managed.flatMap(({ type, name, instances }) =>
      instances.map(({ index_key: key, attributes, dependencies = [] }) => ({
        ...{ address: `${type}.${name}`, key, attributes, dependencies },
      })),
    ),
  );
}
