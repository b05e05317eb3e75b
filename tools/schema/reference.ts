import { buildInlinedSchema, type JsonSchema } from "./json-schema";

const INTRODUCTION = `<!-- Written by "npm run schema" from constructs/config/sections; do not edit. -->

# The cluster file

One file describes one cluster, for example [\`cluster.yaml\`](../cluster.yaml). Paths are relative to its directory, and unknown keys
are refused. With this first line, editors complete and check it:

\`\`\`yaml
# yaml-language-server: $schema=./cluster.schema.json
\`\`\`

In the tables, \`proxy.http\` is the key \`http\` below \`proxy\`, \`volumes[]\` an item of a list, and \`<name>\` a name that you choose.
`;

const PATCHES_EXAMPLE = `
A patch is a part of Talos' machine config, or the path of a file with one. [Nodes](nodes.md#patches) says how they are merged and checked.

\`\`\`yaml
patches:
  global:
    - machine: { sysctls: { vm.max_map_count: "262144" } }
  worker:
    - machine: { kubelet: { extraConfig: { maxPods: 200 } } }
    - patches/worker.yaml # a file, which may have several documents
\`\`\`
`;

/** The content of `docs/cluster-file.md`: every key with its type, default and meaning. */
export function renderClusterReference(): string {
  const { properties = {}, required = [] } = buildInlinedSchema();
  const { workers = {}, controlPlane = {} } = properties;
  const keys = Object.entries(properties);
  const links = keys.filter(([, schema]) => isSection(schema)).map(([key]) => `[${key}](#${key.toLowerCase()})`);
  const values = keys.filter(([, schema]) => !isSection(schema));
  const sections = keys
    .filter(([, schema]) => isSection(schema))
    .map(([key, schema]) => {
      const title = `## ${key}\n\n${formatDescription(schema)}${required.includes(key) ? " Required." : ""}\n`;
      if (schema === controlPlane) return `${title}Its keys are those of a pool, [below](#workers).\n`;
      if (key === "patches") return `${title}${PATCHES_EXAMPLE}\n${renderSectionTable(schema)}`;
      if (schema !== workers) return `${title}\n${renderSectionTable(schema)}`;
      const pool = typeof workers.additionalProperties === "object" ? workers.additionalProperties : {};
      return `${title}\n${renderSharedTable("Only in", { controlPlane: listRows(controlPlane), workers: listRows(pool) })}`;
    });
  return [
    INTRODUCTION,
    renderTable(
      HEAD,
      values.map(([key, schema]) => buildRow(key, schema, required.includes(key))),
    ),
    `Sections: ${links.join(", ")}.\n`,
    ...sections,
  ].join("\n");
}

const isSection = ({ type, oneOf }: JsonSchema): boolean => type === "object" || oneOf !== undefined;

/** A key of the file: the cells of its line in a table. */
type Row = readonly [key: string, type: string, standard: string, meaning: string];

const HEAD = ["Key", "Type", "Default", "Meaning"];

function renderSectionTable(schema: JsonSchema): string {
  if (schema.oneOf === undefined) return renderTable(HEAD, listRows(schema));
  const kinds = schema.oneOf.map((kind) => [String(kind.properties?.["kind"]?.const), listRows(kind)] as const);
  return renderSharedTable("Kind", Object.fromEntries(kinds));
}

/** One table of several mappings, in which a key that they share is once; the second column says which of them have it. */
function renderSharedTable(column: string, mappings: Readonly<Record<string, readonly Row[]>>): string {
  const all = Object.entries(mappings).flatMap(([name, lines]) =>
    lines.map((line) => ({ name, line, id: line.join() })),
  );
  const keys = [...new Set(all.map(({ line: [key] }) => key))];
  const once = keys.flatMap((key) =>
    all.filter(({ line, id }, i) => line[0] === key && all.findIndex((one) => one.id === id) === i),
  );
  const lines = once.map(({ id, line: [key, ...cells] }) => {
    const having = all.filter((one) => one.id === id).map(({ name }) => name);
    return [key, having.length === Object.keys(mappings).length ? "" : having.join(", "), ...cells];
  });
  return renderTable(["Key", column, ...HEAD.slice(1)], lines);
}

/** Mappings whose keys are listed in one row: those of a pool's image are keys of `image`, the others are names. */
const LISTED = ["image", "images", "provider.endpoints"];

/** A row for each key below a schema, with the path that leads to it. */
function listRows(schema: JsonSchema, path = ""): readonly Row[] {
  const { properties, required = [], additionalProperties, items } = schema;
  if (properties !== undefined) {
    return Object.entries(properties).flatMap(([key, child]) => {
      const own = buildRow(`${path}${key}`, child, required.includes(key));
      if (!LISTED.includes(own[0]) || child.properties === undefined) return [own, ...listRows(child, `${own[0]}.`)];
      const [name, , defaultValue, text] = own;
      return [[name, Object.keys(child.properties).map(renderCode).join(", "), defaultValue, text] as const];
    });
  }
  if (items !== undefined) return listRows(items, path.replace(/\.$/, "[]."));
  return typeof additionalProperties === "object" ? listRows(additionalProperties, `${path}<name>.`) : [];
}

/** Escapes Markdown characters in a table cell. */
const escape = (text: string): string => text.replace(/[|<*_]/g, "\\$&");

const renderCode = (text: string): string => `\`${text}\``;

const renderTable = (head: readonly string[], lines: readonly (readonly string[])[]): string =>
  [head, head.map(() => "---"), ...lines.map(([key = "", ...cells]) => [renderCode(key), ...cells])]
    .map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");

const buildRow = (key: string, schema: JsonSchema, isRequired: boolean): Row => [
  key,
  formatType(schema),
  formatDefault(schema, isRequired),
  formatDescription(schema),
];

/** Defaults that follow from other values are the last sentence of a description. */
const DEFAULT = /\s*Default: (.+?)\.?$/;
/** A default that is a value: a boolean, a path, a URL or a file's format. */
const VALUE = /^(true|false|\S*[./]\S*)$/;

const formatDescription = ({ description = "" }: JsonSchema): string =>
  escape(description.replace(DEFAULT, "")).replace(/docs\/([\w-]+\.md)/g, "[$&]($1)");

function formatDefault(schema: JsonSchema, isRequired: boolean): string {
  const statedDefault = DEFAULT.exec(schema.description ?? "")?.[1];
  if (statedDefault !== undefined) return VALUE.test(statedDefault) ? renderCode(statedDefault) : escape(statedDefault);
  if (isRequired) return "required";
  const value = schema.default === undefined ? "{}" : JSON.stringify(schema.default);
  return value === "{}" || value === "[]" ? "" : renderCode(value);
}

function formatType(schema: JsonSchema): string {
  const { type, format, minimum, maximum, items, additionalProperties } = schema;
  if (schema.title !== undefined) return `${schema.title}${formatRange(minimum, maximum)}`;
  if (schema.const !== undefined) return renderCode(String(schema.const));
  if (schema.enum !== undefined) return schema.enum.map((value) => renderCode(String(value))).join(", ");
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(formatType))].join(" or ");
  if (type === "integer") return `number${formatRange(minimum, maximum)}`;
  if (type === "boolean") return "boolean";
  if (type === "array") return `list of ${pluralize(items ?? {})}`;
  if (type === "string") return FORMATS[format ?? ""] ?? "string";
  const values = typeof additionalProperties === "object" ? additionalProperties : undefined;
  return values?.type === undefined || values.type === "object" ? "mapping" : `mapping of ${pluralize(values)}`;
}

const FORMATS: Readonly<Record<string, string>> = { uri: "URL", ipv4: "IPv4 address", cidrv4: "IPv4 network" };

/** Types of several values, without their limits. */
const pluralize = (schema: JsonSchema): string =>
  schema.type === "array"
    ? "lists"
    : formatType(schema)
        .replace(/ \(.*\)/, "")
        .split(" or ")
        .map((name) => name.replace(/(s|ch)?$/, (end: string) => (end === "" ? "s" : `${end}es`)))
        .join(" or ");

function formatRange(minimum = Number.MIN_SAFE_INTEGER, maximum = Number.MAX_SAFE_INTEGER): string {
  const [bounded, limited] = [minimum > Number.MIN_SAFE_INTEGER, maximum < Number.MAX_SAFE_INTEGER];
  if (bounded && limited) return ` (${minimum} to ${maximum})`;
  if (bounded) return ` (at least ${minimum})`;
  return limited ? ` (at most ${maximum})` : "";
}
