import { type Command, type ExecResult, explainFailure, programs } from "./exec";
import { err, getMessage, ok, type Result } from "./result";
import { runningTofu } from "./supervisor";

/** Runs OpenTofu: the one in PATH or, if that fails in a step, the one that runs the step. `reason` says why it has failed. */
export async function runTofu(call: Omit<Command, "program">): Promise<ExecResult & { readonly reason?: string }> {
  // For example, a file that is not executable.
  const toFailed = (error: unknown): ExecResult => ({ status: 1, stdout: "", stderr: getMessage(error) });
  let result = await programs.run({ ...call, program: "tofu" }).catch(toFailed);
  if (result.status !== 0 && runningTofu.program !== "") {
    const other = await programs.run({ ...call, program: runningTofu.program });
    if (other.status !== "missing") result = other;
  }
  return result.status === 0 ? result : { ...result, reason: explainFailure({ ...call, program: "tofu" }, result) };
}

/** Name of a file beside the stack that exists from the start of a cluster's first apply until an apply completes the cluster. */
export const getFirstApplyMarker = (cluster: string): string => `.first-apply-${cluster}`;

/** Reason of `isInState` while there is no state, or a local one is being written. */
export const NO_STATE = /No state file was found/;

/** True if OpenTofu's state has a resource, by its address. While an apply runs, this is the state that was stored last. */
export async function isInState(address: string): Promise<Result<boolean>> {
  const listed = await queryState("list");
  if (!listed.ok) return listed;
  // A state that a step runs from has resources, so an empty list says nothing about one of them.
  if (listed.value.trim() === "") return err("No state file was found with any resource");
  return ok(listed.value.split("\n").includes(address));
}

/** Output of `tofu state`, in the directory of the running apply. */
async function queryState(command: "list" | "pull"): Promise<Result<string>> {
  // Replaces the operator's options for every command, since some, such as -input=false, are errors in this one.
  const call = { args: ["state", command], environment: { TF_CLI_ARGS: "-no-color" }, timeoutSeconds: 60 };
  const { status, stdout, stderr } = await runTofu(call);
  if (status === 0) return ok(stdout);
  if (status === "missing") return err("there is no OpenTofu");
  return err(`'tofu state ${command}' fails: ${stderr.trim().replace(/\s+/g, " ")}`);
}

/** Attributes that steps read, of several types of resources. */
interface Attributes {
  readonly id?: string;
  readonly name?: string;
  readonly instance_id?: string;
  readonly volume_id?: string;
  readonly triggers?: Readonly<Record<string, string>> | null;
  /** Of a `terraform_data`; see `buildMemberInput`. */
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
export async function listStateInstances(): Promise<Result<readonly Instance[]>> {
  const pulled = await queryState("pull");
  if (!pulled.ok) return pulled;
  // Warnings may come first. A local state is empty while OpenTofu writes it.
  const json = /^\{[^]*\}$/m.exec(pulled.value)?.[0];
  if (json === undefined) return err("'tofu state pull' prints no state");
  const managed = (JSON.parse(json) as State).resources.filter(({ mode }) => mode === "managed");
  return ok(
    managed.flatMap(({ type, name, instances }) =>
      instances.map(({ index_key: key, attributes, dependencies = [] }) => ({
        address: `${type}.${name}`,
        key,
        attributes,
        dependencies,
      })),
    ),
  );
}
