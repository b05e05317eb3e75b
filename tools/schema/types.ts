import { buildInlinedSchema, type JsonSchema } from "./json-schema";

const INTRODUCTION = `/** Written by "npm run schema" from the sections in constructs/config; do not edit. */

import type { Json } from "../../runtime/common/json";

`;

/**
 * The content of `constructs/config/cluster-file.ts`: what people may write, as types that editors explain.
 *
 * TypeScript could infer the same from the schema, but without doc comments, and with very long error messages.
 */
export function renderClusterTypes(): string {
  const { properties = {}, required = [] } = buildInlinedSchema();
  const sections = Object.entries(properties).filter(([, schema]) => isSection(schema));
  const keys = Object.fromEntries(
    Object.entries(properties).map(([key, schema]) => [
      key,
      isSection(schema) ? { ...schema, name: toTypeName(key) } : schema,
    ]),
  );
  const file = `/** A cluster file. */\nexport interface ClusterFile ${renderMembers(keys, required)}\n`;
  return (
    INTRODUCTION + [file, ...sections.map(([key, schema]) => renderDeclaration(toTypeName(key), schema))].join("\n")
  );
}

/** A schema that has got a type of its own. */
type Named = JsonSchema & { readonly name?: string };

const isSection = ({ properties, oneOf }: JsonSchema): boolean => properties !== undefined || oneOf !== undefined;

const toTypeName = (key: string): string => `${key.charAt(0).toUpperCase()}${key.slice(1)}Section`;

const renderDeclaration = (name: string, schema: JsonSchema): string =>
  schema.oneOf === undefined
    ? `${renderComment(schema)}export interface ${name} ${renderType(schema)}\n`
    : `${renderComment(schema)}export type ${name} = ${renderType(schema)};\n`;

const renderMembers = (properties: Readonly<Record<string, Named>>, required: readonly string[]): string =>
  `{\n${Object.entries(properties)
    .map(([key, schema]) => {
      const optional = required.includes(key) ? "" : "?";
      return indent(`${renderComment(schema)}readonly ${key}${optional}: ${schema.name ?? renderType(schema)};`);
    })
    .join("\n")}\n}`;

const indent = (text: string): string => text.replace(/^(?=.)/gm, "  ");

function renderType(schema: JsonSchema): string {
  const { type, properties, required = [], additionalProperties, items } = schema;
  const variants = schema.oneOf ?? schema.anyOf;
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.enum !== undefined) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
  if (variants !== undefined) return variants.map(renderType).join(" | ");
  if (properties !== undefined) return renderMembers(properties, required);
  if (type === "array") return `readonly ${parenthesize(renderType(items ?? {}))}[]`;
  if (type === "object") {
    const values = typeof additionalProperties === "object" ? additionalProperties : {};
    // A key without a value is one that has the default.
    const orNone = values.default === undefined ? "" : " | undefined";
    return `Readonly<Record<string, ${renderType(values)}${orNone}>>`;
  }
  if (type === "integer" || type === "number") return "number";
  return type === "string" || type === "boolean" ? type : "Json";
}

const parenthesize = (type: string): string => (type.includes(" | ") ? `(${type})` : type);

/** Defaults that follow from other values are the last sentence of a description. */
const DEFAULT = /\s*Default: (.+?)\.?$/;

function renderComment({ description = "", default: value }: JsonSchema): string {
  const text = description.replace(DEFAULT, "");
  const statedDefault = DEFAULT.exec(description)?.[1];
  // Of a section it would only say that it may be left out.
  const written = value === undefined || isSectionDefault(value) ? undefined : JSON.stringify(value);
  const lines = [
    ...(text === "" ? [] : [text]),
    ...(statedDefault === undefined ? [] : [`@default - ${statedDefault}`]),
    ...(statedDefault === undefined && written !== undefined ? [`@default ${written}`] : []),
  ];
  if (lines.length === 0) return "";
  if (lines.length === 1) return `/** ${lines[0] ?? ""} */\n`;
  return `/**\n${lines
    .flatMap((line, i) => (i === 0 ? [line] : ["", line]))
    .map((line) => ` * ${line}`.trimEnd())
    .join("\n")}\n */\n`;
}

const isSectionDefault = (value: unknown): boolean => JSON.stringify(value) === "{}";
