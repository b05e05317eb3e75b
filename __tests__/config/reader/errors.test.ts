import { ConfigError, createProblem } from "../../../constructs/config/reader/errors";
import { formatPath } from "../../../runtime/common/json";

const buildProblem = (source: string, line: number, column = 1) =>
  createProblem(source, { line, column }, ["a", 0, "b.c"], "is wrong");

test("a ConfigError sorts problems by position, with those of other files last", () => {
  const error = new ConfigError("b.yaml", [
    buildProblem("a.yaml", 1),
    buildProblem("b.yaml", 10),
    buildProblem("b.yaml", 9, 3),
    buildProblem("b.yaml", 9, 2),
  ]);
  expect(error.problems.map(({ source, line, column }) => [source, line, column])).toEqual([
    ["b.yaml", 9, 2],
    ["b.yaml", 9, 3],
    ["b.yaml", 10, 1],
    ["a.yaml", 1, 1],
  ]);
});

test("a problem that was found twice is reported once", () => {
  expect(new ConfigError("a.yaml", [buildProblem("a.yaml", 1), buildProblem("a.yaml", 1)]).message).toBe(
    'a.yaml: 1 problem\na.yaml:1:1  a[0]["b.c"]: is wrong',
  );
});

test("a ConfigError is an Error with a name", () => {
  const error = new ConfigError("a.yaml", []);
  expect(error).toBeInstanceOf(Error);
  expect(error.name).toBe("ConfigError");
});

test("key paths are formatted like JavaScript property access", () => {
  expect(formatPath(["workers", "general", "labels", "example.org/disk"])).toBe(
    'workers.general.labels["example.org/disk"]',
  );
  expect(formatPath([])).toBe("");
});
