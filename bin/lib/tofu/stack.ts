/** A synthesized stack and its state, as far as the commands read them. */

/** Any JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | JsonObject;

/** A JSON object. */
export interface JsonObject {
  readonly [key: string]: Json;
}

/** Resources by type and name. */
type Bodies = Readonly<Record<string, Readonly<Record<string, JsonObject>>>>;

interface ProviderSettings {
  readonly cloud?: string;
  readonly region?: string;
  readonly endpoint_overrides?: Readonly<Record<string, string>>;
}

/** Keys of a `cdk.tf.json` that commands read. */
export interface Stack {
  /** Backend, versions, and the like. */
  readonly terraform?: JsonObject;
  readonly resource?: Bodies;
  readonly data?: Bodies;
  readonly provider?: Readonly<Record<string, readonly ProviderSettings[]>>;
}

interface Instance {
  readonly attributes: JsonObject;
  /** "tainted" if the next apply replaces it. */
  readonly status?: string;
}

interface StateResource {
  readonly module?: string;
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly instances: readonly Instance[];
}

/** Keys of a state that commands read; all others are preserved. */
export interface State {
  readonly version: number;
  readonly serial: number;
  readonly lineage: string;
  readonly outputs?: Readonly<Record<string, { readonly value: Json }>>;
  readonly resources: readonly StateResource[];
}

/** True for an encrypted state or plan. */
export const isEncrypted = (stored: object): boolean => "encrypted_data" in stored;

/** Address of a resource of the state, as OpenTofu prints it. */
export const getResourceAddress = ({ mode, type, name }: StateResource): string =>
  `${mode === "data" ? "data." : ""}${type}.${name}`;

/** A copy of the state without these resources. */
export const omitResources = (state: State | undefined, addresses: ReadonlySet<string>): State | undefined =>
  state && { ...state, resources: state.resources.filter((resource) => !addresses.has(getResourceAddress(resource))) };
