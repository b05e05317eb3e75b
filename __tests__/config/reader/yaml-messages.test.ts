import { readYaml } from "../../../constructs/config/reader/yaml";

const readOutput = (text: string): readonly string[] =>
  readYaml(text, "x.yaml").problems.map(({ line, column, message }) => `${line}:${column} ${message}`);

describe("YAML error messages", () => {
  test.each<[string, string, string]>([
    [
      "a missing colon",
      "a: 1\ndomain k8s\nb:\n  c: 1\n",
      '2:1 this line has no colon; write "key: value", or "key:" above the lines that belong to it',
    ],
    [
      "a missing colon in a line that may be a secret",
      "a: 1\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQ\nb: 1\n",
      '2:1 this line has no colon; write "key: value", or "key:" above the lines that belong to it',
    ],
    ["no space after a colon", "a:1\nb: 2\n", '1:1 the key needs a space after its colon; write "key: value"'],
    [
      "a colon in a value",
      "a: b: c\n",
      "1:4 the value contains a colon, like a key; put it in quotes, or on its own line if it is a key",
    ],
    [
      "indented lines below a value",
      "a: 1\n  b: 2\n",
      "1:4 the key has a value and also indented lines below it; indent those less, or remove the value",
    ],
    [
      "tabs, without follow-up errors",
      "a:\n\tb: 1\nc:\n\tb: 1\n",
      "2:1 YAML cannot be indented with tabs, here and in 1 more line; use spaces",
    ],
    [
      "a placeholder",
      "image: {{ image }}\n",
      '1:9 looks like a template placeholder, "{{ … }}"; render the template first, or put the text in quotes',
    ],
    ["an unclosed quote", 'a: 1\nb: "x\nc: 1\n', '2:4 a text that begins with " has no closing quote; add it'],
    [
      "text after a quoted value",
      'a: "x" y\n',
      "1:8 there is more text after the end of the value; put all of it in quotes, or remove the rest",
    ],
    [
      "inconsistent indentation",
      "a:\n  b: 1\n c: 2\n",
      "3:1 is indented differently from the lines beside it; start them in the same column",
    ],
    ["an unclosed list", "a: [1, 2\nb: 3\n", '2:1 a list that begins with "[" has no closing "]"; add it'],
    ["an unclosed mapping", "a: {b: 1\nc: 3\n", '2:1 a mapping that begins with "{" has no closing "}"; add it'],
    ["a reserved character", "a: @b\n", "1:4 text that begins with this character must be in quotes; add them"],
    [
      "an invalid escape",
      'a: "\\d"\n',
      "1:5 this is not a valid escape in double quotes; use single quotes, or \\\\ for a backslash",
    ],
    ["a key that is not a string", "? [a]\n: 1\n", "1:3 keys must be text, not mappings or lists"],
    ["a tag", "a: !b c\n", '1:4 "!" begins a tag, and this one is not supported; remove it, or put the text in quotes'],
    [
      "an asterisk",
      "a: *.example.org\n",
      '1:4 "*" begins an alias, and this one has no anchor above; define it, or put the text in quotes',
    ],
    [
      "a recursive alias",
      "a: &v { b: *v }\n",
      "1:12 this alias refers to a value that contains the alias itself; remove it",
    ],
    [
      "a merge of a scalar",
      "x: &x 3\na:\n  <<: *x\n",
      '3:3 "<<" merges mappings into this one; its value must be a mapping, an alias of one, or a list of these',
    ],
    [
      "a merge of a recursive list",
      "x: &x [*x]\n<<: *x\n",
      [
        "1:8 this alias refers to a value that contains the alias itself; remove it",
        '2:1 "<<" merges mappings into this one; its value must be a mapping, an alias of one, or a list of these',
      ].join("\n"),
    ],
    ["a duplicate key", "a: 1\na: 2\n", '2:1 key "a" is given twice; keep one of them'],
    [
      "YAML 1.1",
      "%YAML 1.1\n---\na: yes\n",
      '1:1 "%YAML 1.1" changes the meaning of dates, "yes" and "no"; remove that line',
    ],
    [
      "an old octal number",
      "a: 0644\n",
      "1:4 a number that begins with 0 may be decimal or octal; remove the 0, write 0o for octal, or put it in quotes",
    ],
    [
      "a number with a leading zero",
      "a: 08",
      "1:4 a number that begins with 0 may be decimal or octal; remove the 0, write 0o for octal, or put it in quotes",
    ],
    [
      "a Markdown code fence",
      "```yaml\na: b\n```\n",
      "1:1 ``` marks code in Markdown and is not YAML; remove the lines that begin with it",
    ],
    [
      "a no-break space after a colon",
      "a: b\nc:\u00a0d\ne: f\n",
      "2:3 there is a no-break space where YAML needs an ordinary one; type it again",
    ],
    [
      "no-break spaces that indent",
      "a:\n\u00a0\u00a0b: c\n",
      "2:1 is indented with no-break spaces; use ordinary spaces",
    ],
    ["NaN", "a: .nan\n", "1:4 is not a number that a configuration can contain; put it in quotes if it is text"],
    [
      "a number that is too long",
      "a: 12345678901234567890\n",
      "1:4 has too many digits for a number; put it in quotes if it is text",
    ],
    [
      "nesting that is too deep",
      `a: ${"[".repeat(200)}${"]".repeat(200)}\n`,
      "1:104 is nested more than 100 levels deep; is it the right file?",
    ],
  ])("a YAML error gives its position and a plain explanation: %s", (_, text, expected) => {
    expect(readOutput(text).join("\n")).toBe(expected);
  });
});

test("a YAML anchor may be referenced 900 times", () => {
  const { problems, documents } = readYaml(`a: &a [x]\nb: [${"*a, ".repeat(900)}]\n`, "x.yaml");
  expect(problems).toEqual([]);
  expect((documents[0] as { b: unknown[] }).b).toHaveLength(900);
});

test("a YAML merge key accepts a list of mappings and aliases", () => {
  expect(readYaml("x: &x {a: 1}\n<<: [*x, {b: 2}]\n", "x.yaml").documents).toEqual([{ x: { a: 1 }, a: 1, b: 2 }]);
});

/** A quarter of the maximum file size; a quadratic algorithm would take minutes. */
const LONG = 64 * 1024;

describe("pathological input", () => {
  test.each([
    ["lists", "["],
    ["mappings", "{a: "],
    ["aliases", "*a,"],
    ["anchors", "&a "],
    ["tags", "!a "],
    ["tabs", "\t- a\n"],
    ["keys", "? "],
    ["duplicate keys", "a: 1\n"],
  ])("the YAML reader refuses 64 KiB of repeated %s within ten seconds", (_, text) => {
    const start = Date.now();
    const { problems } = readYaml(text.repeat(LONG / text.length), "x.yaml");
    expect(problems.length).toBeGreaterThan(0);
    expect(Date.now() - start).toBeLessThan(10_000);
  });
});
