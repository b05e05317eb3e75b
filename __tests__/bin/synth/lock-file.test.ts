import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lockProviders } from "../../../bin/lib/synth/report";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "lock-"));
  mkdirSync(join(directory, "stack"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const LOCK = ".terraform.lock.hcl";
const formatLockFile = (openstack: string, hashes: string) => `# This file is maintained automatically by "tofu init".

provider "registry.opentofu.org/hashicorp/null" {
  version     = "3.2.4"
  constraints = "~> 3.2"
  hashes = ["${hashes}"]
}

provider "registry.opentofu.org/terraform-provider-openstack/openstack" {
  version     = "${openstack}"
  hashes = ["${hashes}"]
}
`;
const write = (path: string, text: string) => {
  writeFileSync(join(directory, path), text);
};
const readStackFile = (name = LOCK) => readFileSync(join(directory, "stack", name), "utf8");
const synth = () => lockProviders(join(directory, "cluster.yaml"), join(directory, "stack"));

test("synth copies the lock file beside the cluster file into the stack, without a message", () => {
  write(LOCK, formatLockFile("3.4.0", "zh:1"));
  expect(synth()).toBeUndefined();
  expect(readStackFile()).toBe(formatLockFile("3.4.0", "zh:1"));
});

test("synth replaces the stack's lock file without a message if only hashes differ", () => {
  write(LOCK, formatLockFile("3.4.0", "zh:1"));
  write(`stack/${LOCK}`, formatLockFile("3.4.0", "h1:mine"));
  expect(synth()).toBeUndefined();
  expect(readStackFile()).toBe(formatLockFile("3.4.0", "zh:1"));
  expect(existsSync(join(directory, "stack", `${LOCK}.replaced`))).toBe(false);
});

test("synth backs up a stack's lock file with other provider versions, and says how to keep them", () => {
  write(LOCK, formatLockFile("3.4.0", "zh:1"));
  write(`stack/${LOCK}`, formatLockFile("3.5.0", "zh:2"));
  const output = synth();
  expect(output).toContain("which had other providers (null 3.2.4, openstack 3.5.0).");
  expect(output).toContain(`cp ${join(directory, "stack", LOCK)}.replaced ${join(directory, LOCK)},`);
  expect([readStackFile(), readStackFile(`${LOCK}.replaced`)]).toEqual([
    formatLockFile("3.4.0", "zh:1"),
    formatLockFile("3.5.0", "zh:2"),
  ]);
  expect(synth()).toBeUndefined();
});

test("synth says how to create a lock file for all platforms if only the stack has one", () => {
  expect(synth()).toBeUndefined();
  write(`stack/${LOCK}`, formatLockFile("3.4.0", "h1:mine"));
  const output = synth();
  for (const platform of ["linux_amd64", "linux_arm64", "darwin_amd64", "darwin_arm64"]) {
    expect(output).toContain(` -platform=${platform}`);
  }
  expect(output).toContain(`cp ${join(directory, "stack", LOCK)} ${join(directory, LOCK)}`);
  expect(readStackFile()).toBe(formatLockFile("3.4.0", "h1:mine"));
});
