import { escapeTemplate } from "../../constructs/core/escape";
import { toNativeValue } from "../../constructs/core/native";
import { readNative } from "../support/native-value";

test.each([
  'say "hi"',
  "a\\nb\\",
  "${HOME}",
  "%{ if true }",
  "$${a}",
  "$$$${x}",
  "a$",
  '${"}"}',
  '\\${x}"',
  "{a} {}}",
  "\u0000\u0001\b\f\n\r\t\u007f\u0085\u2028",
  "ü 漢 🙂",
  "<<EOF\nx\nEOF",
])("nativeValue round-trips the literal %j, as a value and as a key", (text) => {
  const escaped = escapeTemplate(text);
  const value = { [escaped]: [escaped, { a: escaped }] };
  expect(readNative(toNativeValue(value))).toEqual(value);
});

// Each of them is what OpenTofu has evaluated as it is meant.
test.each([
  ["by itself", "${a.b}", '"${a.b}"'],
  ["in a text that needs escapes", '"${a.b}"\n', '"\\"${a.b}\\"\\n"'],
  ["after an escaped expression", "$${x}${a.b}", '"$${x}${a.b}"'],
  ["twice", "\\${a.b}\\${a.c}", '"\\\\${a.b}\\\\${a.c}"'],
  ["with braces", '${{a = "b"}.a}"', '"${{a = "b"}.a}\\""'],
  ["with braces in its strings", '${join("}", ["{", "\\"}"])}"', '"${join("}", ["{", "\\"}"])}\\""'],
  ["with an expression in its string", '${"a${"}"}b"}"', '"${"a${"}"}b"}\\""'],
  ["with an escaped expression in its string", '${length("$${")}"', '"${length("$${")}\\""'],
])("nativeValue leaves an expression unescaped: %s", (_name, text, native) => {
  expect(toNativeValue(text)).toBe(native);
});

test("nativeValue writes data as HCL and omits undefined values", () => {
  expect(toNativeValue({ a: [true, 1.5, null], b: undefined, "c d": {} })).toBe(
    '{"a" = [true, 1.5, null], "c d" = {}}',
  );
});
