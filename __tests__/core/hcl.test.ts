import { renderStack } from "../../constructs/core/hcl/render";

// e2e/hcl.test.ts compares what OpenTofu makes of both forms.

const renderLocal = (value: unknown) => renderStack({ locals: { a: value } }).hcl.slice("locals {\n  a = ".length, -3);

test.each([
  ["one expression without quotes", "${a.b}", "a.b"],
  ["two expressions in quotes", "${a}${b}", '"${a}${b}"'],
  ["an expression of several lines in quotes", "${1 +\n2}", '"${1 +\n2}"'],
  ["an escaped expression as text", '$${file("x")}', '"$${file(\\"x\\")}"'],
  ["quotes in a directive unescaped", '%{ if a == "b" }"%{ endif }', '"%{ if a == "b" }\\"%{ endif }"'],
  ["quotes in a heredoc of an expression unescaped", '${f(<<A\n}"\nA\n)}"', '"${f(<<A\n}"\nA\n)}\\""'],
  ["whole lines as a heredoc", 'a "b"\n${c}\\\n', '<<EOT\na "b"\n${c}\\\nEOT'],
  ["lines that would end the heredoc in quotes", "EOT\nb\n", '"EOT\\nb\\n"'],
  ["half a character as the replacement character", "a\ud800", '"a\ufffd"'],
  ["the key for in quotes", { for: 1, "a b": [] }, '{\n    "for" = 1\n    "a b" = []\n  }'],
])("HCL has %s", (_name, value, hcl) => {
  expect(renderLocal(value)).toBe(hcl);
});

test("HCL escapes the default and the description of a variable, which JSON does not evaluate", () => {
  const variable = { a: { type: "map(string)", description: "%{b}", default: { "${c}": "${d}" } } };
  expect(renderStack({ variable }).hcl).toBe(`variable "a" {
  type        = map(string)
  description = "%%{b}"
  default = {
    "$\${c}" = "$\${d}"
  }
}
`);
});

test("HCL has references and keywords without quotes, provisioners in order, and no comments of cdktf", () => {
  const body = {
    "//": { metadata: {} },
    depends_on: ["a.b"],
    provider: "c.d",
    lifecycle: { ignore_changes: "all" },
    provisioner: [{ "remote-exec": { when: "destroy" } }, { file: { connection: { host: "h" } } }],
  };
  expect(renderStack({ "//": {}, resource: { e: { f: body } } }).hcl).toBe(`resource "e" "f" {
  depends_on = [a.b]
  provider   = c.d

  lifecycle {
    ignore_changes = all
  }

  provisioner "remote-exec" {
    when = destroy
  }

  provisioner "file" {
    connection {
      host = "h"
    }
  }
}
`);
});

test.each([
  ["an object", { b: 1 }],
  ["a list of objects", [{ b: 1 }]],
  ["an empty list", []],
  ["null", null],
  ["a text of several lines that trims white space", "a\n\n${~ b}"],
])("a resource without bindings stays JSON if it has %s", (_name, value) => {
  expect(renderStack({ resource: { type: { odd: { a: value }, plain: { a: [1] } } } })).toEqual({
    hcl: '# "resource.type.odd" is in cdk.rest.tf.json.\n\nresource "type" "plain" {\n  a = [1]\n}\n',
    rest: { resource: [{ type: { odd: { a: value } } }] },
  });
});

test("a block of an unknown type stays JSON", () => {
  expect(renderStack({ language: { edition: "a" } }).rest).toEqual({ language: [{ edition: "a" }] });
});
