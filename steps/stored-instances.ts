import { type Answer, known, unknown } from "./answer";
import { opentofu } from "./guard";
import { programs } from "./program";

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
  // Replaces the operator's options for every command, since some, such as -input=false, are errors in this one.
  const call = { args: ["state", "pull"], environment: { TF_CLI_ARGS: "-no-color" }, seconds: 60 };
  let reason = "there is no OpenTofu";
  for (const program of ["tofu", opentofu()]) {
    const { status, stdout, stderr } = await programs.run({ program, ...call });
    if (status === 0) return instancesIn(stdout);
    if (status !== "missing") reason = `'tofu state pull' fails: ${stderr.trim().replace(/\s+/g, " ")}`;
  }
  return unknown(reason);
}

function instancesIn(output: string): Answer<readonly Instance[]> {
  // Warnings may come first. A local state is empty while OpenTofu writes it.
  const json = /^\{[^]*\}$/m.exec(output)?.[0];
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
