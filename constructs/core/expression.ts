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
export const addressOf = (type: string, element: TerraformElement): string =>
  `${type}.${Lazy.stringValue({ produce: () => element.friendlyUniqueId })}`;

/** Expression without its braces, where OpenTofu expects a reference instead of a template. */
export const bare = (expression: unknown): string =>
  Lazy.stringValue({ produce: (context) => String(context.resolve(expression)).replace(/^\$\{([^]*)\}$/, "$1") });

/** A value that the JSON contains only once, in a local. The result is a token: pass it on, and do not look inside. */
export const toLocal = <T>(scope: Construct, id: string, value: T): T =>
  new TerraformLocal(scope, id, value).expression as T;

/** Operand of an expression: a token as it is, a literal text in quotes. */
export const operand = (text: string): string => (Token.isUnresolved(text) ? text : JSON.stringify(text));

/** Text with its tokens resolved; call it when every resource has its final name. */
export const resolved = (scope: IConstruct, text: string): string => String(resolvedValue(scope, text));

/** Data with its tokens resolved, see `resolved`. */
export const resolvedValue = (scope: IConstruct, value: unknown): unknown =>
  Tokenization.resolve(value, { scope, resolver: new DefaultTokenResolver(new StringConcat()), preparing: false });
