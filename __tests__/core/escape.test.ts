import { escapeTemplate, renderJson } from "../../constructs/core/escape";

/** What OpenTofu makes of a literal in JSON: https://opentofu.org/docs/language/expressions/strings/#escape-sequences-1 */
const unescape = (text: string) => text.replace(/\$\$\{/g, "${").replace(/%%\{/g, "%{");

const SPECIAL_TEXTS: readonly (readonly [string, string])[] = [
  ["plain text", "plain"],
  ["double quotes", 'say "hello"'],
  ["single quotes", "it's"],
  ["backslashes", "C:\\temp\\n"],
  ["newlines", "one\ntwo\n"],
  ["an expression", "${HOME}"],
  ["a directive", "%{ if true }"],
  ["two dollars", "$$"],
  ["a price", "$5 or 5%"],
  ["an expression in text", "a ${b} c %{d} e"],
  ["an escaped expression", "$${a}"],
  ["braces without a prefix", "{a} {}"],
  ["a trailing dollar sign", "a$"],
  ["non-ASCII characters", "ü 漢 🙂"],
];

test.each(SPECIAL_TEXTS)("escapeTemplate round-trips %s", (_name, text) => {
  expect(unescape(escapeTemplate(text))).toBe(text);
});

test.each(SPECIAL_TEXTS)("escapeTemplate leaves no template sequence in %s", (_name, text) => {
  // What is left of the signs after the escapes are taken away must open nothing.
  expect(escapeTemplate(text).replace(/\$\$\{|%%\{/g, "")).not.toMatch(/[$%]\{/);
});

test.each(SPECIAL_TEXTS)("renderJson round-trips %s inside a patch", (_name, text) => {
  const patch = { machine: { env: { KEY: text }, list: [text, [text]] } };
  expect(JSON.parse(unescape(renderJson(patch)))).toEqual(patch);
});

test("renderJson writes a patch on one line", () => {
  expect(renderJson({ a: "one\ntwo", b: [1, true, null] })).toBe('{"a":"one\\ntwo","b":[1,true,null]}');
});

test("renderJson escapes text that looks like a cdktf token", () => {
  expect(renderJson({ a: "${TfToken[TOKEN.0]}${file(x)}" })).toBe('{"a":"$${TfToken[TOKEN.0]}$${file(x)}"}');
});

test("renderJson escapes template sequences in keys", () => {
  expect(renderJson({ "${a}": "b" })).not.toMatch(/(^|[^$])\$\{/);
});
