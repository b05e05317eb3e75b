import { toNativeValue } from "../constructs/core/native";
import { isSecret } from "../constructs/review/secrets";
import { CLUSTERS } from "./support/clusters";
import {
  createClusterStack,
  decodeStepInput,
  loadFileAt,
  type StackJson,
  synthCluster,
  synthJson,
} from "./support/synth";

/** Every text of a stack: values and names. */
function collectTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...collectTexts(inner)]);
}

const findSuspicious = (json: StackJson) => collectTexts(json).filter(isSecret);

let json: StackJson;
beforeAll(() => {
  json = synthCluster(loadFileAt("cluster.yaml"));
});

test.each(CLUSTERS.filter(([name]) => /file|nsupdate|S3|cloud|bastion/.test(name)))(
  "the JSON of %s contains nothing that looks like a secret",
  (_name, cluster) => {
    expect(findSuspicious(synthCluster(cluster()))).toEqual([]);
  },
);

// These cases prove that the scan above can find something.
test.each([
  ["a private key", "-----BEGIN ED25519 PRIVATE KEY-----"],
  ["a certificate in base64", "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t"],
  ["a bootstrap token", "token: abcdef.0123456789abcdef"],
  ["a JSON web token", "eyJhbGciOiJSUzI1NiIsImtpZCI6.eyJpc3MiOiJrdWJlcm5ldGVz"],
])("the secret scan finds %s planted in the stack", (_name, text) => {
  const planted = `some text, ${text}`;
  expect(findSuspicious({ ...json, locals: { ...json.locals, planted } })).toEqual([planted]);
});

test("the secret scan reads documents in step inputs and ignores public certificates", () => {
  const encodeInput = (document: object) =>
    `\${base64gzip(jsonencode(${toNativeValue({ objects: JSON.stringify(document) })}))}`;
  expect(isSecret(encodeInput({ machine: { password: "a" } }))).toBe(true);
  expect(isSecret(encodeInput({ data: { "ca.pem": "-----BEGIN CERTIFICATE-----\nMII\n" } }))).toBe(false);
  expect(isSecret(encodeInput({ data: { "ca.pem": "" }, key: "-----BEGIN PRIVATE KEY-----\nMII\n" }))).toBe(true);
});

// The file does not exist, so any attempt to read it would fail.
test("a file in patches.secret appears in the stack only as a path", () => {
  const file = loadFileAt("cluster.yaml");
  const secret = synthJson(
    createClusterStack({
      ...file,
      config: { ...file.config, patches: { ...file.config.patches, secret: ["keys.yaml"] } },
    }),
  );
  const named = collectTexts(secret)
    .flatMap((text) => (decodeStepInput(text) === undefined ? text : collectTexts(decodeStepInput(text))))
    .filter((text) => text.includes("keys.yaml"));
  expect(named.length).toBeGreaterThan(0);
  expect(named.filter((text) => !/^(\.\.\/)*keys\.yaml$/.test(text))).toEqual([]);
});

/** The whole of an expression for the hash of a public certificate: whatever it fails on, its value is empty. */
const OS_CA =
  /^\$\{try\(sha256\(base64decode\(yamldecode\(file\(format\("%s\/secrets\.yaml%s", var\.talosconfig_dir, [^)]*\)[^;]*\)\)\)\.certs\.os\.crt\)\), ""\)\}$/;

describe("secrets.yaml", () => {
  test("no expression reads secrets.yaml, except to hash the OS CA's certificate", () => {
    const expressions = collectTexts(json)
      .filter((text) => !OS_CA.test(text))
      .flatMap((text) => text.match(/\$\{[^}]*\bfile[^}]*\}/g) ?? []);
    expect(expressions.filter((expression) => /file\([^)]*secrets/.test(expression))).toEqual([]);
  });

  test("secrets.yaml is decoded in exactly two expressions, both of which hash the CA inside try()", () => {
    const places = collectTexts(json).filter((text) => text.includes("yamldecode"));
    expect(places.map((text) => OS_CA.test(text))).toEqual([true, true]);
  });

  test("apart from the CA hash, resources read only machine configs, and only during the apply", () => {
    const reads = Object.values(json.resource ?? {})
      .flatMap((bodies) => Object.values(bodies))
      .flatMap(collectTexts)
      .filter((text) => /\bfile(base64|sha|md5|exists)?\w*\(/.test(text) && text.startsWith("${") && !OS_CA.test(text));
    expect(reads).toHaveLength(5);
    for (const read of reads) expect(read).toMatch(/^\$\{try\(base64gzip\(file\(/);
    for (const path of reads.flatMap((read) => read.match(/format\("[^"]*\.yaml%s"[^)]*\)/g) ?? [])) {
      expect(path).toContain("substr(timestamp(");
    }
  });

  test("no trigger reads a file or refers to the secrets, since the state keeps triggers", () => {
    for (const body of Object.values(json.resource?.["null_resource"] ?? {})) {
      expect(JSON.stringify(body["triggers"] ?? {})).not.toMatch(/\bfile|secrets/);
    }
  });
});

test("a trusted CA in a step's input does not hide a secret in the next patch", () => {
  const patches = ['{"kind":"TrustedRootsConfig","certificates":"-----BEGIN CERTIFICATE-----"}', '{"password":"a"}'];
  const toInput = (nodePatches: readonly string[]) => `\${base64gzip(jsonencode(${toNativeValue({ nodePatches })}))}`;
  expect([isSecret(toInput(patches.slice(0, 1))), isSecret(toInput(patches))]).toEqual([false, true]);
});
