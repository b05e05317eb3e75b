import { readYaml } from "../../../constructs/config/reader/yaml";

const TEXT = `# A comment.
list: &list
  - name: a
  - { name: b }
again: *list
"quoted key": 1
2: two
---
# Nothing in this one.
---
last: true
`;

test("the YAML reader returns documents as plain data, and omits empty ones", () => {
  expect(readYaml(TEXT, "x.yaml").documents).toEqual([
    { list: [{ name: "a" }, { name: "b" }], again: [{ name: "a" }, { name: "b" }], "quoted key": 1, "2": "two" },
    { last: true },
  ]);
});

test.each<[string, (string | number)[], number, [number, number]]>([
  ["a key", ["list"], 0, [2, 1]],
  ["an item", ["list", 1], 0, [4, 5]],
  ["a key in an item", ["list", 1, "name"], 0, [4, 7]],
  ["a key behind an alias", ["again", 0, "name"], 0, [3, 5]],
  ["a quoted key", ["quoted key"], 0, [6, 1]],
  ["a key that is a number", ["2"], 0, [7, 1]],
  ["the parent mapping of a missing key", ["list", 0, "nmae"], 0, [3, 5]],
  ["the document", [], 0, [2, 1]],
  ["a key of another document", ["last"], 1, [11, 1]],
])("the YAML reader finds the line and column of %s", (_name, path, document, [line, column]) => {
  expect(readYaml(TEXT, "x.yaml").locate(path, document)).toEqual({ line, column });
});

test("the YAML reader locates a duplicate key at the occurrence whose value wins", () => {
  const { documents, locate } = readYaml("a: { b: 1 }\na:\n  c: 2\n", "x.yaml");
  expect(documents).toEqual([{ a: { c: 2 } }]);
  expect(locate(["a", "c"])).toEqual({ line: 3, column: 3 });
});

test("the YAML reader reports aliases that expand exponentially as a problem", () => {
  const lines = ["a: &a [x, x, x, x, x, x, x, x, x, x]"];
  for (const [previous, next] of ["ab", "bc", "cd", "de"].map((pair) => pair.split(""))) {
    lines.push(`${next}: &${next} [${Array.from({ length: 10 }, () => `*${previous}`).join(", ")}]`);
  }
  const { problems, readable } = readYaml(lines.join("\n"), "x.yaml");
  expect(problems.map(({ message }) => message)).toEqual([expect.stringMatching(/expands to more than/)]);
  expect(readable).toBe(false);
});

test.each([
  ["the sum of several small documents", `a: &a [${"x,".repeat(300)}]\nb: [${"*a,".repeat(300)}]\n---\n`.repeat(3)],
  ["aliases of a long text", `a: &a ${"x".repeat(100_000)}\nb: [${"*a,".repeat(999)}]`],
  ["aliases of a long key", `a: &a { ? ${"x".repeat(100_000)} : 1 }\nb: [${"*a,".repeat(999)}]`],
  [
    "aliases that follow many other errors",
    `${"k: 1\n".repeat(200)}a: &a [${"x,".repeat(300)}]\nb: [${"*a,".repeat(999)}]`,
  ],
])("the size limit of an expanded YAML file counts %s", (_, text) => {
  const { problems, readable } = readYaml(text, "x.yaml");
  expect(problems.filter(({ message }) => message.startsWith("expands to more than"))).toHaveLength(1);
  expect(readable).toBe(false);
});

test("the alias limit applies to all documents of a YAML file together", () => {
  const { problems } = readYaml(`a: &a x\nb: [${"*a,".repeat(600)}]\n---\n`.repeat(5), "x.yaml");
  expect(problems).toMatchObject([{ line: 4, message: "has more than 1000 aliases; write out their values" }]);
});

test("the YAML reader reports an unknown tag as a problem", () => {
  expect(readYaml("a: !secret b", "x.yaml").problems).toMatchObject([
    {
      line: 1,
      column: 4,
      message: '"!" begins a tag, and this one is not supported; remove it, or put the text in quotes',
    },
  ]);
});
