import type { ClusterFile } from "../../constructs/config/cluster";
import { buildRolePatches } from "../../constructs/machine/role-patches";
import { buildSystemPatches } from "../../constructs/machine/system-patches";
import { findDecodeProblems } from "../../constructs/machine/talos-schema";
import { isMapping } from "../../runtime/common/json";
import { resolveTestConfig, loadConfigAt } from "../support/synth";

const buildPatches = (changes: Partial<ClusterFile>) => buildSystemPatches(resolveTestConfig(changes));

// A new version of this program must not change the machine configs of existing clusters.
test("a cluster file with default keys produces no system patches", () => {
  expect(buildPatches({})).toEqual([]);
});

test("talos.timeServers puts NTP servers and PTP devices into one list", () => {
  expect(buildPatches({ talos: { timeServers: ["192.0.2.123", "/dev/ptp0"] } })).toEqual([
    { machine: { time: { servers: ["192.0.2.123", "/dev/ptp0"] } } },
  ]);
});

test("talos.discovery: false disables cluster discovery", () => {
  expect(buildPatches({ talos: { discovery: false } })).toEqual([{ cluster: { discovery: { enabled: false } } }]);
});

test("no_proxy covers localhost and the cluster's own names and networks", () => {
  const network = { name: "nodes", cidr: "10.0.0.0/24" };
  const proxy = { http: "http://proxy.example.org:3128", without: ["example.org"] };
  expect(buildPatches({ network, talos: { proxy } })).toEqual([
    {
      machine: {
        env: {
          http_proxy: proxy.http,
          https_proxy: proxy.http,
          no_proxy:
            "localhost,127.0.0.0/8,169.254.169.254,.svc,.cluster.local,demo.k8s.example.org,10.244.0.0/16,10.96.0.0/12,10.0.0.0/24,example.org",
        },
      },
    },
  ]);
});

test("a registry mirror whose URL has a path gets overridePath", () => {
  const mirrors = ["https://mirror.example.org", "https://harbor.example.org/v2/hub"];
  expect(buildPatches({ registries: { "docker.io": { mirrors, fallback: false }, "registry.k8s.io": {} } })).toEqual([
    {
      apiVersion: "v1alpha1",
      kind: "RegistryMirrorConfig",
      name: "docker.io",
      endpoints: [{ url: mirrors[0] }, { url: mirrors[1], overridePath: true }],
      skipFallback: true,
    },
  ]);
});

test("kubernetes.oidc becomes API server arguments on control planes only", () => {
  const kubernetes = { oidc: { issuerUrl: "https://login.example.org", clientId: "k8s", groupsClaim: "groups" } };
  const extraArgs = {
    "oidc-issuer-url": "https://login.example.org",
    "oidc-client-id": "k8s",
    "oidc-groups-claim": "groups",
  };
  expect(buildRolePatches(resolveTestConfig({ kubernetes }), "controlplane")).toContainEqual({
    cluster: { apiServer: { extraArgs } },
  });
  expect(JSON.stringify(buildRolePatches(resolveTestConfig({ kubernetes }), "worker"))).not.toContain("oidc");
});

test("the system patches of the full cluster file fit the Talos schema", () => {
  const all = buildSystemPatches(loadConfigAt("__tests__/fixtures/full.yaml"));
  expect(all.length).toBeGreaterThan(4);
  const kindOf = (document: unknown) =>
    isMapping(document) && typeof document["kind"] === "string" ? document["kind"] : "";
  expect(all.flatMap((document) => [...findDecodeProblems(document, kindOf(document))])).toEqual([]);
});
