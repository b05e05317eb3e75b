import type { ClusterFile } from "../../constructs/config/cluster";
import { fingerprintBootSettings } from "../../constructs/machine/boot-settings";
import { resolveTestConfig } from "../support/synth";

function hashBootSettings(changes: Partial<ClusterFile> = {}): string {
  const cluster = resolveTestConfig(changes);
  const [node] = cluster.controlPlane.nodes;
  if (node === undefined) throw new Error("no node");
  return fingerprintBootSettings(cluster, cluster.controlPlane, node);
}

const buildRegistries = (credentialsFile: string) => ({ "registry.example.org": { credentialsFile } });

const buildProxyKeys = (http: string) => ({
  talos: { proxy: { http } },
  network: { name: "nodes", cidr: "10.20.0.0/24" },
});

test("a cluster without boot-time settings has an empty boot settings hash", () => {
  expect(hashBootSettings()).toBe("");
  expect(hashBootSettings({ patches: { global: [{ machine: { sysctls: { "vm.max_map_count": "262144" } } }] } })).toBe(
    "",
  );
});

test.each<[string, Partial<ClusterFile>, Partial<ClusterFile>]>([
  ["the proxy", buildProxyKeys("http://a"), buildProxyKeys("http://b")],
  ["the name of a credentials file", { registries: buildRegistries("a") }, { registries: buildRegistries("b") }],
  [
    "settings of etcd",
    { patches: { controlPlane: [{ cluster: { etcd: { extraArgs: { "quota-backend-bytes": "1" } } } }] } },
    { patches: { controlPlane: [{ cluster: { etcd: { extraArgs: { "quota-backend-bytes": "2" } } } }] } },
  ],
])("the boot settings hash changes with %s", (_, before, after) => {
  expect(hashBootSettings(before)).toMatch(/^[0-9a-f]{8}$/);
  expect(hashBootSettings(after)).not.toBe(hashBootSettings(before));
});

test("registry credentials are not a boot setting since Talos 1.14", () => {
  expect(hashBootSettings({ registries: buildRegistries("a"), talos: { version: "v1.14.1" } })).toBe("");
});
