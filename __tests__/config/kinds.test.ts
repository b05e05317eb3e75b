import { z } from "zod";
import { createDefaultKindSchema, defineKind, combineKinds } from "../../constructs/config/kinds";
import { explain, formatIssue } from "../../constructs/config/reader/schema-problems";
import type { Context } from "../../constructs/config/section";

const context: Context = {
  name: "demo",
  domain: "org",
  fqdn: "demo.org",
  path: (p) => `/d/${p}`,
  patches: () => [],
  text: () => "",
};

const server = defineKind(
  z.strictObject({ kind: createDefaultKindSchema("server"), flavor: z.string() }),
  ({ flavor, ...rest }, { name }: Context) => ({ ...rest, server: `${name} on ${flavor}` }),
);
const elsewhere = defineKind(
  z.strictObject({ kind: z.literal("elsewhere"), addresses: z.array(z.string()) }),
  (w) => w,
);

const { schema, resolve } = combineKinds({ server, elsewhere });

const listProblems = (raw: unknown): readonly string[] =>
  schema
    .safeParse(raw, { error: formatIssue })
    .error?.issues.flatMap((issue) => explain(issue, raw))
    .map(({ path, message }) => `${path.join(".")}: ${message}`) ?? [];

test("a section without a kind gets the default kind", () => {
  expect(resolve(schema.parse({ flavor: "small" }), context)).toEqual({ kind: "server", server: "demo on small" });
});

test("each kind of a section has its own keys and its own resolver", () => {
  const written = schema.parse({ kind: "elsewhere", addresses: ["192.0.2.10"] });
  expect(resolve(written, context)).toEqual({ kind: "elsewhere", addresses: ["192.0.2.10"] });
});

test("an unknown kind is refused, with the allowed kinds and a suggestion", () => {
  expect(listProblems({ kind: "elsewere" })).toEqual([
    'kind: must be one of server, elsewhere; got "elsewere"; did you mean "elsewhere"?',
  ]);
});

test("a key of another kind is refused, with the keys that this kind allows", () => {
  expect(listProblems({ flavor: "small", addresses: [] })).toEqual([
    'addresses: unknown key "addresses"; allowed: kind, flavor',
  ]);
});

test("a section with a single kind is a plain object in the JSON schema, not a union", () => {
  const single = combineKinds({ server }).schema;
  expect(z.toJSONSchema(single, { io: "input" })).toMatchObject({ type: "object", required: ["flavor"] });
});
