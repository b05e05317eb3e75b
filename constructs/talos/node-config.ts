import { Token } from "cdktf";
import type { Construct } from "constructs";
import { Resource } from "@cdktf/provider-null/lib/resource";
import { fingerprint } from "../../runtime/common/text";
import type { MachineConfigInput } from "../../runtime/node/spec";
import type { ResolvedNode } from "../config/sections/pool";
import { getStateAddress, readFileAtApply, stripBraces } from "../core/expression";
import { step } from "../core/step";
import type { ITalosSecrets } from "./talos-secrets";

/** The parts of a node's input that its triggers have as text; see tables.ts. */
export type TriggerTexts = Readonly<
  Record<"endpointAddress" | "sans" | "rolePatchesHash" | "volumes" | "interfaces", string> &
    Record<"metadataService" | "pinnedManifests" | "registryCredentials" | "images", string> &
    Record<"nodePatches" | "secretPatches", readonly string[]>
>;

interface NodeConfigInputs {
  readonly input: MachineConfigInput;
  readonly texts: TriggerTexts;
  readonly directory: string;
  /** @default - the config does not depend on a port */
  readonly portId?: string;
  readonly generation: ResolvedNode["generation"];
  readonly secrets: ITalosSecrets;
}

/** A node's machine config, in a local file that only the apply writes and reads; see `IMachineConfig`. */
export interface NodeConfig {
  readonly scope: Construct;
  readonly input: MachineConfigInput;
  readonly inputs: Readonly<Record<string, string>>;
  readonly done: Resource;
  readonly userData: string;
  readonly replacedBy: readonly string[];
}

const RESTORE = "restore secrets.yaml, and apply with -replace for this node's machine config too";

/** Adds the resource that renders a node's machine config with talosctl. */
export function addNodeConfig(scope: Construct, props: NodeConfigInputs): NodeConfig {
  const { input, directory, portId } = props;
  const file = `nodes/${input.node}.yaml`;
  const inputs = buildTriggers(input, props.texts);
  // A new number also renders the config again, since the new server needs the file. OpenTofu deletes the server
  // before it stores the number, so an interrupted replacement is planned again.
  const generation = Object.entries(props.generation).map(([of, number]) => [`replace_${of}`, String(number)] as const);
  const done = new Resource(scope, "Resource", {
    // The triggers are the inputs of the file, so that a plan shows whose configuration changes. The file itself is
    // not one: a machine without it must see no difference.
    triggers: { ...inputs, kubernetes: input.kubernetesVersion, ...Object.fromEntries(generation) },
    // The address is no trigger, since nodes of existing clusters do not have it in theirs. A port keeps its address.
    ...(portId === undefined ? {} : { lifecycle: { replaceTriggeredBy: [stripBraces(portId)] } }),
    provisioners: [step(scope, "render-machine-config", { ...input, output: `${directory}/${file}` })],
    dependsOn: [props.secrets.done],
  });
  const replacedBy = generation.map(([key]) => `${getStateAddress("null_resource", done)}.triggers["${key}"]`);
  return { scope, input, inputs, done, replacedBy, userData: readFileAtApply(directory, file, RESTORE) };
}

function buildTriggers(input: MachineConfigInput, texts: TriggerTexts): Readonly<Record<string, string>> {
  // A token has no text yet, so it is a separate trigger.
  const [host, endpoint] = Token.isUnresolved(input.endpoint)
    ? ["", input.endpoint]
    : [input.endpoint, texts.endpointAddress];
  // Only the names of the files: a password could be found by its hash, and not every machine has the files.
  const { metadataService, secretPatches, pinnedManifests, registryCredentials, images, volumes, interfaces } = texts;
  const optional = [metadataService, ...secretPatches, pinnedManifests, registryCredentials, images].filter(Boolean);
  const required = [input.cluster, host, input.contract, texts.rolePatchesHash, texts.nodePatches.join("\n")];
  return {
    inputs: fingerprint([...required, ...optional].join("\n")),
    sans: texts.sans,
    ...(endpoint === "" ? {} : { endpoint }),
    ...(volumes === "" ? {} : { volumes }),
    ...(interfaces === "" ? {} : { interfaces }),
  };
}
