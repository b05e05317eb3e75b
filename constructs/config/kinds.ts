/** Sections with several kinds; a new kind is one more entry in the section's file. */
import { z } from "zod";
import type { Context } from "./section";

/** One kind of a section: its keys, and the resolution of their values. */
export interface Kind<S extends z.ZodType, R, C> {
  readonly schema: S;
  resolve(written: z.output<S>, context: C): R;
}

/** Kind from a schema with a literal `kind`, and a function that applies its defaults. */
export const defineKind = <S extends z.ZodObject<{ kind: z.ZodType<string> }>, R, C = Context>(
  schema: S,
  resolve: (written: z.output<S>, context: C) => R,
): Kind<S, R, C> => ({ schema, resolve });

/** Schema of `kind` in the default kind. */
export const createDefaultKindSchema = <N extends string>(name: N) => z.literal(name).optional().default(name);

/** Kinds by their names. */
type Kinds = Readonly<Record<string, Kind<z.ZodObject, unknown, never>>>;
/** Kinds whose names are the values of `kind` in their schemas. */
type Named<K> = { readonly [N in keyof K]: { readonly schema: { readonly shape: { readonly kind: z.ZodType<N> } } } };
type Schema<K extends Kinds> = K[keyof K]["schema"];
type Resolve<K extends Kinds> = K[keyof K]["resolve"];
/** Context with the values that all kinds need. */
type ContextOf<K extends Kinds> = [Resolve<K>] extends [(written: never, context: infer C) => unknown] ? C : never;

/** Section of these kinds: a union of their schemas, resolved by the kind in the file. */
export function combineKinds<K extends Kinds>(kinds: K & Named<K>) {
  const schemas = Object.values(kinds).map(({ schema }) => schema);
  const [only, ...others] = schemas;
  // A single kind needs no union; its keys are then documented like those of any other section.
  const schema = only === undefined || others.length > 0 ? z.discriminatedUnion("kind", schemas as never) : only;
  return {
    // Zod cannot infer the types from a list of unknown length.
    schema: schema as unknown as z.ZodType<z.output<Schema<K>>, z.input<Schema<K>>>,
    resolve: (written: z.output<Schema<K>>, context: ContextOf<K>): ReturnType<Resolve<K>> => {
      const chosen = kinds[(written as { kind: string }).kind] as Kind<z.ZodType, ReturnType<Resolve<K>>, ContextOf<K>>;
      return chosen.resolve(written, context);
    },
  };
}
