import { isMapping } from "../../../runtime/common/json";
import { STACK_FILES } from "./files";
import { type BlockType, mergeTypes, type Syntax, TOP_LEVEL } from "./language";
import { formatArguments, IDENTIFIER, quoteLiteral, renderArgument, Untranslatable } from "./values";

/** Key of a comment in a body. */
const COMMENT = "//";

interface Block {
  readonly name: string;
  readonly labels: readonly string[];
  readonly body: unknown;
}

/** A stack in two parts, which OpenTofu reads together. */
export interface RenderedStack {
  readonly hcl: string;
  /** Content of a `.tf.json` with the blocks that are not in the HCL; undefined if there are none. */
  readonly rest: Readonly<Record<string, readonly unknown[]>> | undefined;
}

/**
 * Translates the JSON of a stack to HCL with the same meaning.
 *
 * Only a provider knows whether an object in its resources is a block or an argument. Where `bindings` do not tell, the resource stays
 * JSON, since a wrong guess would be an error or another plan.
 */
export function renderStack(
  json: Readonly<Record<string, unknown>>,
  bindings: ReadonlyMap<string, BlockType> = new Map(),
): RenderedStack {
  const texts = [];
  const rest: Record<string, unknown[]> = {};
  for (const name of new Set([...Object.keys(TOP_LEVEL), ...Object.keys(json)])) {
    if (name === COMMENT || json[name] === undefined) continue;
    const type = lookUp(TOP_LEVEL, name);
    for (const block of listBlocks(name, json[name], type?.labels)) {
      const address = [name, ...block.labels].join(".");
      const text = type && tryToRender(block, mergeTypes(type, bindings.get(address)));
      texts.push(text ?? `# ${JSON.stringify(address)} is in ${STACK_FILES.rest}.\n`);
      if (text === undefined) (rest[name] ??= []).push(nestInLabels(block));
    }
  }
  return { hcl: texts.join("\n"), rest: Object.keys(rest).length === 0 ? undefined : rest };
}

const lookUp = <T>(table: Readonly<Record<string, T>> | undefined, key: string): T | undefined =>
  table !== undefined && Object.hasOwn(table, key) ? table[key] : undefined;

const nestInLabels = ({ labels, body }: Block): unknown =>
  labels.reduceRight((inner, label) => ({ [label]: inner }), body);

/** Blocks of one name. JSON has a level of objects for each label, and may have a list at each level. */
function listBlocks(name: string, value: unknown, depth = 0, labels: readonly string[] = []): Block[] {
  return (value === null ? [] : [value].flat()).flatMap((body: unknown) =>
    labels.length < depth && isMapping(body)
      ? Object.entries(body).flatMap(([label, inner]) => listBlocks(name, inner, depth, [...labels, label]))
      : { name, labels, body },
  );
}

function tryToRender(block: Block, type: BlockType): string | undefined {
  try {
    return renderBlock(block, type, "");
  } catch (error) {
    if (error instanceof Untranslatable) return undefined;
    throw error;
  }
}

function renderBlock({ name, labels, body }: Block, general: BlockType, indent: string): string {
  if (!isMapping(body)) throw new Untranslatable();
  const type = mergeTypes(general, lookUp(general.byLabel, labels[0] ?? ""));
  const inner = `${indent}  `;
  const values: [string, string][] = [];
  const blocks = [];
  for (const [key, value] of Object.entries(body)) {
    if (key === COMMENT) continue;
    const kind = lookUp(type.keys, key) ?? type.others ?? guessSyntax(value);
    if (!IDENTIFIER.test(key)) throw new Untranslatable();
    if (typeof kind === "string") values.push([key, renderArgument(value, kind, inner)]);
    else blocks.push(...listBlocks(key, value, kind.labels).map((block) => renderBlock(block, kind, inner)));
  }
  const content = [formatArguments(values, inner), ...blocks].filter((text) => text !== "").join("\n");
  const head = [name, ...labels.map(quoteLiteral)].join(" ");
  return content === "" ? `${indent}${head} {}\n` : `${indent}${head} {\n${content}${indent}}\n`;
}

/** Syntax of a key that nothing describes. An object may be a block, and null or an empty list may be no block. */
function guessSyntax(value: unknown): Syntax {
  const items: unknown[] = [value].flat();
  if (value === null || items.every(isMapping)) throw new Untranslatable();
  return "template";
}
