import type { Construct } from "constructs";
import type { ResolvedNetwork } from "../../config/sections/network";
import type { INodeNetwork } from "../../contracts";
import { CreatedNetwork } from "./created";
import { ExistingNetwork } from "./existing";

/** Networks that the config describes; otherwise the construct gets a network. */
type Settings = Exclude<ResolvedNetwork, { kind: "given" }>;
type OfKind<K extends Settings["kind"]> = Extract<Settings, { kind: K }>;

/** Creates or looks up a network. */
type Kind<S> = (scope: Construct, id: string, settings: S, inputs: NetworkInputs) => INodeNetwork;

/** Settings that a created network gets from the cluster. */
interface NetworkInputs {
  readonly name: string;
  /**
   * Fixed addresses of nodes.
   *
   * @default - none
   */
  readonly fixedAddresses?: readonly string[];
}

/** Kinds of networks; the compiler reports a kind of the cluster file that is missing here. */
const KINDS = {
  name: (scope, id, { name, subnet }) => new ExistingNetwork(scope, id, { name, subnet }),
  id: (scope, id, settings) => new ExistingNetwork(scope, id, { networkId: settings.id, subnet: settings.subnet }),
  create: (scope, id, settings, inputs) => new CreatedNetwork(scope, id, { ...settings, ...inputs }),
} satisfies { readonly [K in Settings["kind"]]: Kind<OfKind<K>> };

/** Network of the nodes: the one that the cluster file describes, or the one that the construct gets. */
export function resolveNodeNetwork(
  scope: Construct,
  id: string,
  settings: ResolvedNetwork,
  { existingNetwork, ...inputs }: NetworkInputs & { readonly existingNetwork?: INodeNetwork | undefined },
): INodeNetwork {
  if (settings.kind === "given") {
    if (existingNetwork === undefined)
      throw new Error(`cluster ${inputs.name} has no network: set one in the config, or pass one to the construct`);
    return existingNetwork;
  }
  if (existingNetwork !== undefined)
    throw new Error(
      `cluster ${inputs.name} has two networks: remove the one in the config, or the one that is passed to the construct`,
    );
  // The table has the settings type of each kind, but TypeScript loses it in a look-up.
  const createNetwork = KINDS[settings.kind] as Kind<Settings>;
  return createNetwork(scope, id, settings, inputs);
}
