/**
 * What JSON does not say of a configuration: which keys are blocks, and how OpenTofu reads a text.
 * https://opentofu.org/docs/language/syntax/json/
 */

/**
 * How OpenTofu reads the texts of an argument in JSON: with `${…}`, as they are, or as a bare reference or keyword. The requirement of
 * a provider is literal, except for its `configuration_aliases`.
 */
export type Syntax = "template" | "literal" | "reference" | "requirement";

/** Type of a block. */
export interface BlockType {
  /** @default 0 */
  readonly labels?: number;
  /** Keys with a known meaning. */
  readonly keys?: Readonly<Record<string, Syntax | BlockType>>;
  /** Syntax of all other keys, if none of them can be a block. */
  readonly others?: Syntax;
  /** More keys, for the block with these labels. */
  readonly byLabel?: Readonly<Record<string, BlockType>>;
}

const ARGUMENTS: BlockType = { others: "template" };

const lifecycle: BlockType = {
  ...ARGUMENTS,
  keys: {
    ignore_changes: "reference",
    replace_triggered_by: "reference",
    precondition: ARGUMENTS,
    postcondition: ARGUMENTS,
  },
};

const provisioner: BlockType = {
  ...ARGUMENTS,
  labels: 1,
  keys: { when: "reference", on_failure: "reference", connection: ARGUMENTS },
};

const dynamic: BlockType = {
  ...ARGUMENTS,
  labels: 1,
  keys: {
    iterator: "reference",
    get content() {
      return NESTED;
    },
  },
};

/** Block that a provider defines. */
export const NESTED: BlockType = { keys: { dynamic } };

const META = { count: "template", for_each: "template", depends_on: "reference", provider: "reference" } as const;

const data: BlockType = {
  labels: 2,
  keys: { ...META, dynamic, lifecycle },
  byLabel: { terraform_remote_state: ARGUMENTS },
};

const target: BlockType = {
  ...ARGUMENTS,
  keys: {
    method: "reference",
    get fallback() {
      return target;
    },
  },
};

const encryption: BlockType = {
  keys: {
    key_provider: { labels: 2, keys: { chain: "reference" }, byLabel: { xor: { others: "reference" } } },
    method: { labels: 2, keys: { keys: "reference" } },
    state: target,
    plan: target,
    remote_state_data_sources: { keys: { default: target, remote_state_data_source: { ...target, labels: 1 } } },
  },
};

const terraform: BlockType = {
  keys: {
    required_version: "literal",
    experiments: "reference",
    required_providers: { others: "requirement" },
    provider_meta: { labels: 1, others: "literal" },
    backend: { labels: 1, keys: { workspaces: ARGUMENTS }, byLabel: { s3: ARGUMENTS, http: ARGUMENTS } },
    cloud: { keys: { workspaces: ARGUMENTS } },
    encryption,
  },
};

/** Blocks of a file, in the order in which they are written. */
export const TOP_LEVEL: Readonly<Record<string, BlockType>> = {
  terraform,
  provider: { labels: 1, keys: { alias: "literal", version: "literal", for_each: "template", dynamic } },
  variable: { labels: 1, others: "literal", keys: { type: "reference", validation: ARGUMENTS } },
  locals: ARGUMENTS,
  data,
  ephemeral: data,
  resource: {
    labels: 2,
    keys: { ...META, dynamic, lifecycle, provisioner, connection: ARGUMENTS },
    byLabel: { terraform_data: ARGUMENTS },
  },
  module: { ...ARGUMENTS, labels: 1, keys: { depends_on: "reference", providers: "reference", lifecycle } },
  import: { ...ARGUMENTS, keys: { to: "reference", provider: "reference" } },
  moved: { others: "reference" },
  removed: { keys: { from: "reference", lifecycle, provisioner, connection: ARGUMENTS } },
  check: { labels: 1, keys: { data, assert: ARGUMENTS } },
  output: {
    ...ARGUMENTS,
    labels: 1,
    keys: { description: "literal", deprecated: "literal", depends_on: "reference", precondition: ARGUMENTS },
  },
};

/** Two descriptions of one block; the first one takes precedence. */
export const mergeTypes = (first: BlockType, second: BlockType = {}): BlockType => ({
  ...second,
  ...first,
  keys: { ...second.keys, ...first.keys },
});
