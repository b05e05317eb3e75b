/**
 * Lists as text, with a line for each row and spaces between columns. Two things still have this form: triggers, since another text
 * would roll out every node, and the arguments of deprecated constructs.
 */
import { Lazy } from "cdktf";
import type { MachineConfigInput } from "../../runtime/node/spec";
import type { StepInput } from "../../steps";
import { resolveText } from "../core/expression";
import { toNativeValue } from "../core/native";

/** The columns of each table. */
const COLUMNS = {
  nodes: ["name", "machineType", "pool", "address"],
  zones: ["name", "zone"],
  volumes: ["name", "filesystem", "id"],
  images: ["component", "image"],
  ownAddresses: ["component", "address"],
  interfaces: ["kind", "macAddress", "address"],
  pinnedManifests: ["sha256", "url"],
  registryCredentials: ["host", "file"],
} as const;

type Lists = MachineConfigInput & Pick<StepInput<"nodes-ready">, "nodes" | "zones">;
type Table = keyof typeof COLUMNS;
type Row<Name extends Table> = Readonly<Partial<Record<(typeof COLUMNS)[Name][number], string>>>;

/** The lists of a node's input as tables. */
export const formatTables = (input: MachineConfigInput) => ({
  volumes: formatTable("volumes", input.volumes),
  images: formatTable("images", input.images),
  interfaces: formatTable("interfaces", input.interfaces),
  pinnedManifests: formatTable("pinnedManifests", input.pinnedManifests),
  registryCredentials: formatTable("registryCredentials", input.registryCredentials),
});

/** Text of a table; a row leaves out the columns that it lacks. */
export function formatTable<Name extends Table>(table: Name, rows: readonly Row<Name>[]): string {
  const columns: readonly (keyof Row<Name>)[] = COLUMNS[table];
  return rows.map((row) => columns.flatMap((column) => row[column] ?? []).join(" ")).join("\n");
}

/** Rows of a table. The last column may contain spaces. */
export function parseTable<Name extends Table>(table: Name, text = ""): Lists[Name] {
  const columns = COLUMNS[table].map((column, i, all) => `(?<${column}>${i === all.length - 1 ? ".*\\S" : "\\S+"})`);
  const interfaces = "(?<kind>\\S+)(?: +(?<macAddress>\\S*[^\\d.\\s]\\S*))?(?: +(?<address>[\\d.]+))?";
  return matchAll(text, `^ *${table === "interfaces" ? interfaces : columns.join(" ")} *$`) as Lists[Name];
}

/** Items of a text between separators, without empty ones. */
export const parseList = (separator: " " | "," | "\n", text = ""): readonly string[] =>
  matchAll(text, `[^${separator === "\n" ? "\\n" : separator}]+`) as readonly string[];

/** Matches in a text, as objects if the pattern has named groups. Only OpenTofu can search a text that has expressions. */
function matchAll(text: string, pattern: string): unknown {
  if (!/(?<!\$)\$\{/.test(text)) {
    return Array.from(text.matchAll(new RegExp(pattern, "gm")), (match) =>
      match.groups ? { ...match.groups } : match[0],
    );
  }
  const inGo = toNativeValue(`(?m)${pattern.replaceAll("(?<", "(?P<")}`);
  return Lazy.anyValue({
    produce: ({ scope }) => `\${regexall(${inGo}, ${toNativeValue(resolveText(scope, text))})}`,
  });
}
