import { Token } from "cdktf";
import { toPrintable } from "../../../constructs/config/reader/characters";
import { findInvalidText } from "../../../constructs/config/reader/invalid-text";
import { readYaml } from "../../../constructs/config/reader/yaml";

const listProblems = (data: unknown) =>
  Array.from(findInvalidText(data), ({ path, message }) => `${path.join(".")}: ${message}`);

describe("text that cdktf would treat as a token", () => {
  const [listItem = ""] = Token.asList("a");
  const [numberItem = 0] = Token.asNumberList("a");
  test.each<[string, unknown]>([
    ["text", Token.asString({ resolve: () => "a", creationStack: [] })],
    ["a list", listItem],
    ["a key of a mapping", Object.keys(Token.asMap("a", "b"))[0]],
    ["a value of a mapping", Object.values(Token.asStringMap("a"))[0]],
    ["a number", Token.asNumber("a")],
    ["a list of numbers", numberItem],
    ["a number in text", `between ${Token.asNumber("a")} and`],
    ["an unknown token", "${TfToken[TOKEN.99999]}"],
    ["an unterminated token", "${TfToken["],
  ])("a cdktf token in the cluster file is refused: %s", (_name, token) => {
    expect(listProblems({ a: [token] })).toEqual([expect.stringMatching(/^a\.0: must not contain /)]);
    if (typeof token === "string") expect(listProblems({ a: { [token]: 1 } })).toHaveLength(1);
  });

  test("values that only resemble cdktf tokens are accepted", () => {
    expect(listProblems({ a: ["${a}", "1e5", "-1.5e-7 2e+300", "#{a}", -1e300, 1e290, NaN, "TfToken["] })).toEqual([]);
  });
});

test("a bad character in a self-referencing value is reported once", () => {
  const data: Record<string, unknown> = { text: "\u0000" };
  data["itself"] = data;
  expect(listProblems(data)).toHaveLength(1);
});

test("the YAML reader accepts newlines and tabs in values, and CRLF line endings", () => {
  expect(readYaml('a: "b\\tc\\nd"\r\ne: |\r\n  f\r\n', "x.yaml").problems).toEqual([]);
});

test.each(["\u0000", "\u0007", "\u001b", "\u007f", "\u0085", "\u009b", "\u202e", "\u2066", "\ufffd", "\uffff"])(
  "the character %j is refused in a YAML comment, value, key and escape",
  (character) => {
    const escape = `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
    for (const text of [`a: 1 # ${character}`, `a: "${character}"`, `"${character}": 1`, `a: "${escape}"`]) {
      expect(readYaml(text, "x.yaml").problems).toMatchObject([{ line: 1 }]);
    }
  },
);

test("control characters in messages are escaped, so they cannot affect the terminal", () => {
  expect(toPrintable("a\u001b[2J\u009b\u202eb\ud800 ü 🙂\n")).toBe("a\\u001B[2J\\u009B\\u202Eb\\uD800 ü 🙂\\u000A");
});
