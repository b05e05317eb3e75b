import {
  DefaultTokenResolver,
  Lazy,
  StringConcat,
  type TerraformElement,
  TerraformLocal,
  Token,
  Tokenization,
} from "cdktf";
import type { Construct, IConstruct } from "constructs";

/** Address of an element in the state; resolved late, since the element may still be renamed. */
export const getStateAddress = (type: string, element: TerraformElement): string =>
  `${type}.${Lazy.stringValue({ produce: () => element.friendlyUniqueId })}`;

/** Expression without its braces, where OpenTofu expects a reference instead of a template. */
export const stripBraces = (expression: unknown): string =>
  Lazy.stringValue({ produce: (context) => String(context.resolve(expression)).replace(/^\$\{([^]*)\}$/, "$1") });

/** A value that the JSON contains only once, in a local. The result is a token: pass it on, and do not look inside. */
export const toLocal = <T>(scope: Construct, id: string, value: T): T =>
  new TerraformLocal(scope, id, value).expression as T;

/** Operand of an expression: a token as it is, a literal text in quotes. */
export const toOperand = (text: string): string => (Token.isUnresolved(text) ? text : JSON.stringify(text));

/** Text with its tokens resolved; call it when every resource has its final name. */
export const resolveText = (scope: IConstruct, text: string): string => String(resolveTokens(scope, text));

/** Data with its tokens resolved, see `resolveText`. */
export const resolveTokens = (scope: IConstruct, value: unknown): unknown =>
  Tokenization.resolve(value, { scope, resolver: new DefaultTokenResolver(new StringConcat()), preparing: false });

/**
 * Expression for the compressed content of a file that only the apply reads: `timestamp()` is unknown while planning,
 * and so is every expression with it.
 *
 * The error for a missing file includes a remedy, which OpenTofu's own message lacks. The directory may be a token.
 */
export function readFileAtApply(directory: string, file: string, remedy: string): string {
  const path = `format("%s/${file}%s", ${toOperand(directory)}, substr(timestamp(), 0, 0))`;
  const missing = `format("%s is missing on this machine: ${remedy}", abspath(path))`;
  return `\${base64gzip(file([for path in [${path}] : fileexists(path) ? path : ${missing}][0]))}`;
}
