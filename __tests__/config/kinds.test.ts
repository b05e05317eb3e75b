import { z } from "zod";
import { defaultKind, kind, kindsOf } from "../../constructs/config/kinds";
import { explain, words } from "../../constructs/config/reader/schema-problems";
import type { Context } from "../../constructs/config/section";

const context: Context = {
  name: "demo",
  domain: "org",
  fqdn: "demo.org",
  path: (p) => `/d/${p}`,
  patches: () => [],
  text: () => "",
};

const server = kind(
  z.strictObject({ kind: defaultKind("server"), flavor: z.string() }),
  ({ flavor, ...rest }, { name }: Context) => ({ ...rest, server: `${name} on ${flavor}` }),
);
const elsewhere = kind(z.strictObject({ kind: z.literal("elsewhere"), addresses: z.array(z.string()) }), (w) => w);

const { schema, resolve } = kindsOf({ server, elsewhere });

const problems = (raw: unknown): readonly string[] =>
  schema
    .safeParse(raw, { error: words })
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
  expect(problems({ kind: "elsewere" })).toEqual([
    'kind: must be one of server, elsewhere; got "elsewere"; did you mean "elsewhere"?',
  ]);
});

test("a key of another kind is refused, with the keys that this kind allows", () => {
  expect(problems({ flavor: "small", addresses: [] })).toEqual([
    'addresses: unknown key "addresses"; allowed: kind, flavor',
  ]);
});

test("a section with a single kind is a plain object in the JSON schema, not a union", () => {
  const single = kindsOf({ server }).schema;
  expect(z.toJSONSchema(single, { io: "input" })).toMatchObject({ type: "object", required: ["flavor"] });
});
