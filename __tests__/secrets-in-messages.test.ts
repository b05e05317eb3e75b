import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { parse, stringify } from "yaml";
import { parseKubeconfigExpiry, parseTalosconfigExpiry } from "../bin/lib/cluster/certificate";
import { loadText } from "../constructs/load";
import { parseJsonResponse } from "../runtime/openstack/api-error";
import { resolveCredentials } from "../runtime/openstack/clouds";
import { readCloudEntries } from "../runtime/openstack/entry";
import { getMessage, getStackFrames } from "../runtime/result";
import { parseSecretYaml } from "../runtime/secret-yaml";
import { good } from "./config/good";

/** The same secrets each time, so that no run fails by chance; SECRETS_SEED takes others, SECRETS_COUNT more. */
const SEED = Number(process.env["SECRETS_SEED"] ?? 1);
const COUNT = Number(process.env["SECRETS_COUNT"] ?? 150);

const SYNTAX = [
  "",
  ...Array.from("*&!@`%|>#?-:,[]{}\"'\\ \t\n\r"),
  "!!",
  "!!int ",
  "!<",
  ": ",
  " #",
  "\n    ",
  "{{",
  "${",
  "<<: ",
  "- ",
];
/** Parts of the secrets; no message has them by chance. */
const PART = /zq|7391/i;

/** Secrets as people paste them, without quotes: every piece of syntax at the beginning, then anywhere. */
function generateSecrets(): readonly string[] {
  let state = SEED;
  const pick = (from: readonly string[]) => from[(state = (state * 48271) % 2147483647) % from.length] ?? "";
  const piece = () => pick(SYNTAX) + pick(["zqa", "Zq-zq", "7391", "07391", ""]);
  return [
    ...SYNTAX.flatMap((syntax) => [`${syntax}zqa`, `zqa${syntax}zqb`]),
    "07391",
    "7391e999",
    "7391".repeat(9),
    ...Array.from({ length: COUNT }, () => piece() + piece() + piece()),
    // After a line end or a comma, text with a colon is a key for every reader, and messages name keys.
  ].filter((secret) => !/[\n,][^]*:([\s,[\]{}]|$)/.test(secret));
}

const directory = mkdtempSync(join(tmpdir(), "secrets-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const renderClouds = (key: string, secret: string) =>
  `clouds:\n  blue:\n    auth:\n      auth_url: https://blue.example/v3\n      ${key}: ${secret}\n      project_id: p1\n`;
const login = (text: string, variables: NodeJS.ProcessEnv = {}) =>
  resolveCredentials({ cloud: "blue" }, { OS_CLIENT_CONFIG_FILE: write("clouds.yaml", text), ...variables }, directory);
const loadRemarks = (more: string) => loadText(`${stringify(good)}${more}\n`, join(directory, "cluster.yaml")).remarks;
const REGISTRY = "apiVersion: v1alpha1\nkind: RegistryAuthConfig\nname: example.org\nusername: ops\npassword: ";

test.each<[string, (secret: string) => unknown]>([
  ["clouds.yaml", (secret) => void login(renderClouds("password", secret))],
  ["clouds.yaml in flow style", (secret) => void login(`clouds: { blue: { auth: { password: ${secret} } } }`)],
  [
    "secure.yaml",
    (secret) => {
      const file = write("secure.yaml", renderClouds("password", secret));
      try {
        login(renderClouds("username", "ops"));
      } finally {
        rmSync(file);
      }
    },
  ],
  [
    "an openrc file",
    (secret) => void resolveCredentials({}, { OS_AUTH_URL: "https://a", OS_PASSWORD: secret, OS_TOKEN: secret }),
  ],
  [
    "a credentialsFile",
    (secret) => void readCloudEntries(write("own.yaml", renderClouds("application_credential_secret", secret))),
  ],
  ["secrets.yaml", (secret) => void parseSecretYaml(`certs:\n  os:\n    key: ${secret}\n    crt: a\n`, "secrets.yaml")],
  ["a talosconfig", (secret) => parseTalosconfigExpiry(`context: a\ncontexts:\n  a:\n    key: ${secret}\n`)],
  ["a kubeconfig", (secret) => parseKubeconfigExpiry(`users:\n  - user:\n      token: ${secret}\n`)],
  ["a patch", (secret) => loadRemarks(`patches: { global: [${write("patch.yaml", REGISTRY + secret)}] }`)],
  [
    "an inline patch",
    (secret) => loadRemarks(`patches: { global: [{ ${REGISTRY.replaceAll("\n", ", ")}${secret} }] }`),
  ],
  ["values for Helm", (secret) => loadRemarks(`cni:\n  cilium:\n    values:\n      key: ${secret}`)],
  ["an unknown key of a cluster file", (secret) => loadRemarks(`openstack:\n  password: ${secret}`)],
  ["a response from the cloud", (secret) => void parseJsonResponse("GET", `{"secret": ${secret}}`)],
])(`no message leaks part of a secret from %s: SECRETS_SEED=${SEED}`, (_, read) => {
  const warnings = jest.spyOn(process, "emitWarning").mockImplementation();
  const output = generateSecrets().map((secret) => {
    try {
      return { secret, refused: false, text: inspect(read(secret)) };
    } catch (error) {
      return { secret, refused: true, text: (error as Error).message };
    }
  });
  expect(output.filter(({ text }) => PART.test(text.replaceAll(directory, "")))).toEqual([]);
  expect(output.some(({ refused }) => refused)).toBe(true);
  expect(warnings).not.toHaveBeenCalled();
  warnings.mockRestore();
});

test.each<[string, (secret: string) => unknown]>([
  ["JSON", (secret): unknown => JSON.parse(`{"secret": ${secret}}`)],
  ["YAML", (secret): unknown => parse(`secret: ${secret}`, { logLevel: "error" })],
])("steps and commands print no part of a secret when the %s parser fails", (_, read) => {
  const output = generateSecrets().flatMap((secret) => {
    try {
      read(secret);
      return [];
    } catch (error) {
      return [getMessage(error), getStackFrames(error).replace(/:\d+:\d+/g, "")];
    }
  });
  expect(output.length).toBeGreaterThan(0);
  expect(output.filter((text) => PART.test(text))).toEqual([]);
});
