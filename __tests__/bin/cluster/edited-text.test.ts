import { parse } from "yaml";
import { type Change, applyChange } from "../../../bin/lib/cluster/change";
import { applyChangeToText } from "../../../bin/lib/cluster/edited-text";

const buildTagsChange = (value: Change["value"]): Change => ({ path: ["openstack", "tags"], value });

/** A text before and after a change; everything else is preserved, including comments and spaces. */
test.each<readonly [what: string, before: string, change: Change, after: string]>([
  ["a value, before its comment", "a: 1   # one\nb: 2\n", { path: ["a"], value: 3 }, "a: 3   # one\nb: 2\n"],
  ["a value in quotes", 'a: "x"\n', { path: ["a"], value: "no" }, 'a: "no"\n'],
  ["a value on one line with others", "a: { b: 1, c: 2 }\n", { path: ["a", "b"], value: 3 }, "a: { b: 3, c: 2 }\n"],
  ["an item of a list", "a:\n  - b: 1 # x\n", { path: ["a", 0, "b"], value: 2 }, "a:\n  - b: 2 # x\n"],
  [
    "a multi-line list",
    "openstack:\n  tags: # ours\n    - a\n    - b\n  region: north\n",
    buildTagsChange(false),
    "openstack:\n  tags: false # ours\n  region: north\n",
  ],
  [
    "a renamed key",
    "a:\n  name: x # that\n",
    { path: ["a", "name"], value: "1-2", as: "id" },
    "a:\n  id: 1-2 # that\n",
  ],
  [
    "a new key at the end of its mapping",
    "openstack:\n  region: north # or south\n\n# next\na: 1\n",
    buildTagsChange(false),
    "openstack:\n  region: north # or south\n  tags: false\n\n# next\na: 1\n",
  ],
  [
    "a new key after nested lines",
    "openstack:\n    a:\n        - b\n\na: 1\n",
    buildTagsChange(false),
    "openstack:\n    a:\n        - b\n    tags: false\n\na: 1\n",
  ],
  [
    "a new key after a block scalar",
    "openstack:\n  a: |\n    b\n    c\nd: 1\n",
    buildTagsChange(false),
    "openstack:\n  a: |\n    b\n    c\n  tags: false\nd: 1\n",
  ],
  [
    "a new key in a list's item",
    "a:\n  - b: 1\n  - b: 2\n",
    { path: ["a", 0, "c"], value: 3 },
    "a:\n  - b: 1\n    c: 3\n  - b: 2\n",
  ],
  [
    "a new key in a flow mapping",
    "openstack: { region: north }\n",
    buildTagsChange(false),
    "openstack: { region: north, tags: false }\n",
  ],
  [
    "the first key below a key without a value",
    "openstack: # later\na: 1\n",
    buildTagsChange(false),
    "openstack: # later\n  tags: false\na: 1\n",
  ],
  ["the first key of an empty mapping", "openstack: {}\n", buildTagsChange(false), "openstack: { tags: false }\n"],
  [
    "a new mapping in a file without a final newline",
    "a: 1",
    buildTagsChange(false),
    "a: 1\nopenstack:\n  tags: false",
  ],
  ["CRLF line endings", "a: 1\r\nb: 2\r\n", buildTagsChange(false), "a: 1\r\nb: 2\r\nopenstack:\r\n  tags: false\r\n"],
  [
    "a string that needs quotes in a flow mapping",
    "openstack: { region: north }\n",
    { path: ["openstack", "region"], value: "a, b: }" },
    'openstack: { region: "a, b: }" }\n',
  ],
])("a YAML edit preserves the rest of the text: %s", (_, before, change, after) => {
  expect(applyChangeToText(before, change)).toBe(after);
  expect(parse(after)).toEqual(applyChange(parse(before), change));
});

test.each([
  ["behind an alias", "x: &x { region: north }\nopenstack: *x\n", buildTagsChange(false)],
  ["in a list item that does not exist", "a: [1]\n", { path: ["a", 3, "b"], value: 1 }],
  ["below a scalar", "openstack: 1\n", buildTagsChange(false)],
])("a YAML edit is not made if its key is %s", (_, text, change) => {
  expect(applyChangeToText(text, change)).toBeUndefined();
});
