import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { MACHINE_CONFIG_TALOS } from "../../constructs/config/releases";
import { listTalosKinds, findDecodeProblems } from "../../constructs/machine/talos-schema";
import { ROOT } from "../support/root";
import { buildFile } from "../support/synth";

const readOutput = (document: unknown, kind = ""): readonly string[] =>
  Array.from(
    findDecodeProblems(document, kind),
    ({ path, message }) => `${path.join(".")}: ${message.split(";")[0] ?? ""}`,
  );

const readDocuments = (file: string): readonly unknown[] =>
  parseAllDocuments(readFileSync(join(ROOT, "patches", file), "utf8")).map((document) => document.toJS() as unknown);

test.each(readdirSync(join(ROOT, "patches")))("the shipped patches/%s fits the Talos schema", (file) => {
  expect(readDocuments(file).flatMap((document) => readOutput(document))).toEqual([]);
});

test("the Talos schema has the same version as the Go module of its generator", () => {
  const module = readFileSync(join(ROOT, "tools", "talos-schema", "go.mod"), "utf8");
  expect(module).toContain(`machinery ${MACHINE_CONFIG_TALOS}\n`);
  expect(listTalosKinds()).toEqual(
    expect.arrayContaining(["HostnameConfig", "ImageVerificationConfig", "VolumeConfig"]),
  );
});

test("the Talos schema accepts scalars as strings, nulls, YAML 1.1 booleans and free-form keys", () => {
  const sysctls = { a: 1, b: true, c: "d", e: null };
  const network = { interfaces: [{ interface: "eth0", dhcp: "yes" }] };
  expect(readOutput({ machine: { sysctls, network, env: null, kubelet: { extraConfig: { anything: [1] } } } })).toEqual(
    [],
  );
  expect(readOutput({ cluster: { etcd: { extraArgs: { a: ["b"], c: "d" } } } })).toEqual([]);
});

test("the Talos schema skips values marked with $patch: delete", () => {
  expect(
    readOutput({ machine: { sysctls: { $patch: "delete" }, files: [{ paths: "/a", $patch: "delete" }] } }),
  ).toEqual([]);
});

test("the Talos schema reports unknown keys and wrong types at any depth", () => {
  const install = { dsik: "/dev/vda", wipe: "maybe", extraKernelArgs: "quiet" };
  expect(readOutput({ machine: { install, files: [{ permissions: "0o644" }] } })).toEqual([
    'machine.install.dsik: Talos has no key "dsik" here',
    "machine.install.wipe: must be true or false for Talos",
    "machine.install.extraKernelArgs: must be a list for Talos",
    "machine.files.0.permissions: must be a whole number for Talos",
  ]);
  expect(readOutput({ kind: "VolumeConfig", provisoning: {} }, "VolumeConfig")).toEqual([
    'provisoning: Talos has no key "provisoning" here',
  ]);
});

test("unknown patch keys are accepted when talos.version is newer than the schema", () => {
  const patches = { global: [{ machine: { ofTomorrow: true } }] };
  const ofToday = { talos: { version: MACHINE_CONFIG_TALOS }, patches };
  expect(() => buildFile(ofToday)).toThrow(/ofTomorrow/);
  expect(() => buildFile({ ...ofToday, talos: { version: "v1.15.0" } })).not.toThrow();
});

test("kinds and keys of a later Talos are refused, and the error names the version that has them", () => {
  const trim = { kind: "FilesystemTrimConfig", interval: "24h" };
  const volume = { kind: "UserVolumeConfig", name: "data", trim: { enabled: true } };
  const found = (document: { kind: string }, talos: string) =>
    Array.from(
      findDecodeProblems(document, document.kind, talos),
      ({ path, message }) => `${path.join(".")}: ${message}`,
    );
  expect([trim, volume].flatMap((document) => found(document, "v1.13.9"))).toEqual([
    "kind: Talos 1.13 has no documents of this kind, 1.14 has; remove it, or upgrade talos.version first",
    'trim: Talos 1.13 has no key "trim" here, 1.14 has; remove it, or upgrade talos.version first',
  ]);
  expect([trim, volume].flatMap((document) => found(document, "v1.14.0"))).toEqual([]);
});
