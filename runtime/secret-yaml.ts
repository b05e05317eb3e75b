/** YAML that may have secrets. The parser's errors and warnings quote the text, so none of them is passed on. */
import {
  type Document,
  type DocumentOptions,
  LineCounter,
  parseAllDocuments,
  type SchemaOptions,
  visit,
  type YAMLError,
} from "yaml";
import { Failure } from "./result";

/** Changes a parsed document before it becomes data; `getLine` gives the line of an offset. */
type Prepare = (document: Document.Parsed, getLine: (offset?: number) => number) => void;

/**
 * Data of the first document of a text; undefined if there is none.
 *
 * @throws {Failure} for invalid YAML, with the name of the text and the line
 */
export function parseSecretYaml(
  text: string,
  name: string,
  options: DocumentOptions & SchemaOptions = {},
  prepare?: Prepare,
): unknown {
  const lineCounter = new LineCounter();
  const getLine = (offset = 0) => Math.max(lineCounter.linePos(offset).line, 1);
  const createError = (offset: number | undefined, advice: string) =>
    new Failure(`${name} cannot be read: line ${getLine(offset)} is not valid YAML${advice}`);
  const [document] = parseAllDocuments(text, { ...options, lineCounter, logLevel: "silent" });
  if (document === undefined) return undefined;
  const [error] = document.errors;
  if (error !== undefined) throw createError(error.pos[0], suggestFix(text, error));
  visit(document, {
    Alias: (_, alias) => {
      if (alias.resolve(document) === undefined) throw createError(alias.range?.[0], QUOTES);
    },
  });
  prepare?.(document, getLine);
  try {
    return document.toJS();
  } catch {
    throw new Failure(`${name} cannot be read: it has too many aliases, or a "<<" whose value is not a mapping`);
  }
}

const QUOTES = "; if a value there has special characters, put it in quotes";

function suggestFix(text: string, { code, message }: YAMLError): string {
  if (/^```/m.test(text)) return "; remove the lines that begin with ```, which mark code in Markdown";
  if (/^ *([\w-]+:)?\u00a0/m.test(text)) return "; replace the no-break spaces with ordinary ones";
  if (code === "TAB_AS_INDENT") return "; indent with spaces, not with tabs";
  if (code === "DUPLICATE_KEY") return "; its key is given twice";
  return message.startsWith("Missing closing") ? "" : QUOTES;
}
