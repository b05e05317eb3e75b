import { diffConfigs } from "../../../runtime/node/differences";

const MAIN = `version: v1alpha1
machine:
  token: secret-a
  sysctls: { net.core.somaxconn: "1024" }
  install: { image: ghcr.io/siderolabs/installer:v1.13.9 }
cluster:
  inlineManifests:
    - { name: pinned-0123456789ab, contents: "kind: Namespace" }
`;
const HOSTNAME = "apiVersion: v1alpha1\nkind: HostnameConfig\nhostname: demo-general-0\n";
const HOST = "apiVersion: v1alpha1\nkind: StaticHostConfig\nname: 10.0.0.5\nhostnames: [demo]\n";
const running = [MAIN, HOSTNAME, HOST].join("---\n");

test("machine configs with the same documents in a different order have no differences", () => {
  expect(diffConfigs(running, [HOST, MAIN, HOSTNAME].join("---\n"))).toEqual([]);
});

test("a machine config difference is reported as a key path, never as a value", () => {
  const desired = running.replace("secret-a", "secret-b").replace('"1024"', '"2048"');
  expect(diffConfigs(running, desired)).toEqual(['machine.sysctls."net.core.somaxconn"', "machine.token"]);
});

test("a difference in an extra document is prefixed with its kind, and a missing document is named", () => {
  const desired = [MAIN, HOSTNAME.replace("general-0", "general-1")].join("---\n");
  expect(diffConfigs(running, desired)).toEqual(["HostnameConfig: hostname", "StaticHostConfig 10.0.0.5"]);
});

test("a document on the ignore list is not reported as a difference", () => {
  expect(diffConfigs(running, [MAIN, HOSTNAME].join("---\n"), ["StaticHostConfig 10.0.0.5"])).toEqual([]);
});

// Each talosctl writes its own version there, and a running node never reads it.
test("a changed installer image is not reported as a difference", () => {
  expect(diffConfigs(running, running.replace("installer:v1.13.9", "installer:v1.14.0"))).toEqual([]);
});

test("a pinned manifest is compared by its name, which holds its checksum", () => {
  expect(diffConfigs(running, running.replace("kind: Namespace", "pinned"))).toEqual([]);
  expect(diffConfigs(running, running.replace("pinned-0123", "pinned-4567"))).toEqual(["cluster.inlineManifests"]);
});
