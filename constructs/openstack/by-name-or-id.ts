import { Token } from "cdktf";
import { isUuid } from "../config/texts";

/**
 * Argument that selects a resource in the cloud: `id` if the text is an ID, in upper or lower case, otherwise `name`.
 */
export const selectByNameOrId = <I extends string, N extends string>(
  text: string,
  id: I,
  name: N,
): Record<I, string> | Record<N, string> =>
  isUuid(text) ? ({ [id]: text } as Record<I, string>) : ({ [name]: text } as Record<N, string>);

/** Argument that selects a resource for a data source; a token is an ID. */
export const lookupBy = <I extends string>(text: string, id: I): Record<I, string> | { name: string } =>
  Token.isUnresolved(text) ? ({ [id]: text } as Record<I, string>) : selectByNameOrId(text, id, "name");
