import { findNearest } from "../../../runtime/common/nearest";

test.each([
  ["coutn", "count"],
  ["Flavour", "flavor"],
  ["cuont", "count"],
  ["zoens", "zones"],
  ["flvr", undefined],
  ["x", undefined],
])("the spelling suggestion for %s is %s", (word, expected) => {
  expect(findNearest(word, ["count", "flavor", "zones"])).toBe(expected);
});
