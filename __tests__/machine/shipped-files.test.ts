import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { readShippedDocuments, readShippedPatches } from "../../constructs/machine/shipped";
import type { Json } from "../../runtime/common/json";
import { listKeyPaths, getValuesAt } from "../support/machine";
import { ROOT } from "../support/root";

const listFiles = (directory: string) => readdirSync(join(ROOT, directory)).map((file) => `${directory}/${file}`);
const patches = listFiles("patches");
const manifests = listFiles("manifests");
const read = (file: string) => readFileSync(join(ROOT, file), "utf8");
const readWithoutComments = (file: string) => read(file).replace(/(^|\s)#.*$/gm, "");

describe.each([...patches, ...manifests])("%s", (file) => {
  test("a shipped file is valid YAML without warnings, and each document is a mapping", () => {
    const documents = parseAllDocuments(read(file));
    expect(documents.flatMap(({ errors, warnings }) => [...errors, ...warnings])).toEqual([]);
    for (const document of documents) expect(document.toJS()).toEqual(expect.any(Object));
  });

  test("a shipped file contains no template syntax", () => {
    expect(read(file)).not.toMatch(/[$%]\{|\{\{/);
  });

  test("a shipped file begins with a comment", () => {
    expect(read(file)).toMatch(/^# /);
  });
});

describe.each(patches)("%s", (file) => {
  const documents = readShippedDocuments(file);

  // Feature gates go or are locked with new minors, Talos 1.12 always has RBAC, and NodeRestriction refuses labels of workers.
  test("a shipped patch sets no feature gate, no rbac key and no node label", () => {
    const keys = documents.flatMap((document) => listKeyPaths(document));
    expect(keys.filter((key) => /featureGates|feature-gates|features\.rbac|nodeLabels/.test(key))).toEqual([]);
    expect(readWithoutComments(file)).not.toMatch(/feature-gates/);
  });

  test("a shipped patch is a strategic merge patch, not a list of operations", () => {
    for (const document of documents) expect(Array.isArray(document)).toBe(false);
  });
});

describe.each(manifests)("%s", (file) => {
  test("a shipped manifest pins its images and refers to no moving tag or branch", () => {
    const images = readWithoutComments(file).match(/\bimage: \S+/g) ?? [];
    const urls = readWithoutComments(file).match(/\bhttps?:\/\/\S+/g) ?? [];
    expect(images.filter((image) => !/:v?\d+\.\d+\.\d+(@sha256:[0-9a-f]{64})?$/.test(image))).toEqual([]);
    expect([...images, ...urls].filter((what) => /latest|\/(main|master|HEAD)\b/.test(what))).toEqual([]);
  });

  test("a shipped manifest defines each object once", () => {
    const objects = readShippedDocuments(file).map((document) => {
      const { kind, metadata } = document as { kind: string; metadata: { name: string; namespace?: string } };
      return [kind, metadata.namespace ?? "", metadata.name].join(" ");
    });
    expect(new Set(objects).size).toBe(objects.length);
  });
});

const getValue = (path: string): Json | undefined => getValuesAt(readShippedPatches("controlplane"), path)[0];

test("patches/cluster.yaml has only machine keys, so it is valid for workers too", () => {
  expect(readShippedPatches("cluster").map((patch) => Object.keys(patch as object))).toEqual([["machine"]]);
});

test("patches/worker.yaml sets only the machine type", () => {
  expect(readShippedPatches("worker")).toEqual([{ machine: { type: "worker" } }]);
});

describe("patches/controlplane.yaml", () => {
  test("patches/controlplane.yaml sets the machine type, so a worker's config refuses it", () => {
    expect(getValue("machine.type")).toBe("controlplane");
  });

  // A rule of level None without a condition would silence every rule after it.
  test("the shipped audit policy logs every request except health checks", () => {
    const { rules } = getValue("cluster.apiServer.auditPolicy") as unknown as {
      rules: { level: string; nonResourceURLs?: string[] }[];
    };
    expect(rules.at(-1)).toEqual({ level: "Metadata" });
    for (const rule of rules.filter(({ level }) => level === "None")) {
      expect(Object.keys(rule)).toEqual(["level", "nonResourceURLs"]);
      expect(rule.nonResourceURLs).not.toContain("*");
    }
  });
});
