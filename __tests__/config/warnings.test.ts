import { configWarnings, stackWarnings } from "../../constructs/config/warnings";
import { parseFile } from "../../constructs/load";
import type { ClusterFile } from "../../constructs/config/cluster";
import { good } from "./good";

const pools: ClusterFile = { ...good, workers: { general: { count: 1, flavor: "m1.large" } } };
const controlPlane = good.controlPlane;
const talos = { apiVersion: "v1alpha1" };
const gates = { machine: { kubelet: { extraConfig: { featureGates: { UserNamespacesSupport: true } } } } };

const access = { machine: { features: { kubernetesTalosAPIAccess: { allowedKubernetesNamespaces: ["ops"] } } } };

function listWarnings(file: ClusterFile): readonly string[] {
  const { config, settings } = parseFile(file);
  return [...configWarnings(config), ...stackWarnings(settings)];
}

test("an ordinary cluster has no warnings", () => {
  expect(listWarnings(pools)).toEqual([]);
});

test("synth warns that the ovn provider ignores the source ranges of Services", () => {
  const access = { ...good.access, nodePorts: ["10.9.0.0/16"] };
  expect(listWarnings({ ...pools, access, cloudProvider: { loadBalancers: { provider: "ovn" } } })).toContainEqual(
    expect.stringMatching(/^cloudProvider\.loadBalancers: the provider ovn ignores loadBalancerSourceRanges/),
  );
});

test("synth warns about externalCloudProvider if the shipped cloud controller does not initialize nodes", () => {
  const patches = { global: [{ cluster: { externalCloudProvider: { enabled: true } } }] };
  const network = { name: "nodes", cidr: "10.0.0.0/24" };
  expect(listWarnings({ ...pools, network, patches })).toEqual([]);
  expect(listWarnings({ ...pools, network, patches, cloudProvider: { loadBalancers: {} } })).toEqual([
    expect.stringMatching(/^patches\.global\[0\]: cluster\.externalCloudProvider lets no pods on new nodes until/),
  ]);
});

test("synth warns if all name servers are inside the cluster itself", () => {
  const network = (...dnsServers: readonly string[]) => ({ create: { externalNetwork: "public", dnsServers } });
  expect(listWarnings({ ...pools, network: network("10.96.0.10", "192.0.2.53") })).toEqual([]);
  expect(listWarnings({ ...pools, network: network("10.96.0.10") })).toEqual([
    expect.stringMatching(/^network\.create\.dnsServers: 10\.96\.0\.10 only answers once the cluster runs/),
  ]);
});

test("synth warns about Cilium values with dotted keys, as written for helm --set", () => {
  const cilium = { values: { "hubble.relay.enabled": true, podAnnotations: { "example.org/a": "b" } } };
  expect(listWarnings({ ...pools, cni: { cilium } })).toEqual([
    'cni.cilium.values["hubble.relay.enabled"]: has no effect, since dots separate keys only in helm --set; write hubble: { relay: { enabled: … } }',
  ]);
});

test("synth warns if Cilium leaves Services to a kube-proxy that is not installed", () => {
  const cni = { cilium: { values: { kubeProxyReplacement: false } } };
  const patches = { controlPlane: [{ cluster: { proxy: { disabled: false } } }] };
  const hybrid = { cilium: { values: { kubeProxyReplacement: false, nodePort: { enabled: true } } } };
  expect(listWarnings({ ...pools, cni, patches })).toEqual([]);
  expect(listWarnings({ ...pools, cni: hybrid })).toEqual([]);
  expect(listWarnings({ ...pools, cni })).toEqual([
    expect.stringMatching(/^cni\.cilium\.values\.kubeProxyReplacement: with false, node ports do not work, /),
  ]);
});

test.each([
  ["a registry's password", { machine: { registries: { config: { r: { auth: { username: "u", password: "p" } } } } } }],
  [
    "a passphrase of a volume",
    { ...talos, kind: "VolumeConfig", encryption: { keys: [{ static: { passphrase: "p" } }] } },
  ],
  ["a WireGuard key", { machine: { network: { interfaces: [{ wireguard: { privateKey: "k" } }] } } }],
  ["a proxy's password", { machine: { env: { https_proxy: "http://user:secret@proxy.example.org:3128" } } }],
  [
    "a key of an extension",
    { ...talos, kind: "ExtensionServiceConfig", name: "tailscale", environment: ["TS_AUTHKEY=tskey-1"] },
  ],
  ["a private key in a file", { machine: { files: [{ path: "/var/k", content: "-----BEGIN PRIVATE KEY-----" }] } }],
])("synth warns about %s in a patch, without printing it", (_name, patch) => {
  const [warning, ...more] = listWarnings({ ...pools, patches: { global: [patch] } });
  expect(warning).toMatch(/^patches\.global\[0\]: [\w[\].]+ looks like a secret, .*patches\.secret/);
  expect(more).toEqual([]);
});

test("a certificate or a URL without a password in a patch gets no warning", () => {
  const patch = {
    machine: {
      files: [{ path: "/var/ca.crt", content: "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t" }],
      env: { https_proxy: "http://proxy.example.org:3128" },
      registries: { mirrors: { "docker.io": { endpoints: ["https://mirror.example.org"] } } },
    },
  };
  expect(listWarnings({ ...pools, patches: { global: [patch] } })).toEqual([]);
});

test("narrowing Talos API access gets no warning if an earlier patch deletes the default", () => {
  const none = { machine: { features: { kubernetesTalosAPIAccess: { $patch: "delete" } } } };
  expect(listWarnings({ ...pools, patches: { controlPlane: [none, access] } })).toEqual([]);
});

test("metadataService: open gets no warning if pods cannot read keys from it", () => {
  expect(listWarnings({ ...pools, talos: { metadataService: "open" } })).toEqual([]);
});

test.each<[string, Partial<ClusterFile>, RegExp | readonly RegExp[]]>([
  [
    "an installer that may be for another platform",
    { talos: { installer: "ghcr.io/siderolabs/installer" } },
    /^talos.installer: ghcr.io\/siderolabs\/installer is not called openstack-installer/,
  ],
  [
    "a Talos version newer than the known ones",
    { talos: { version: "v1.15.0" } },
    /^talos.version: v1.15.0 is newer than 1.14/,
  ],
  [
    "a Kubernetes version newer than the known ones",
    { talos: { version: "v1.14.1" }, kubernetes: { version: "v1.38.0" } },
    /^kubernetes.version: v1.38.0/,
  ],
  [
    "a feature gate that is always on",
    { patches: { global: [gates] } },
    /^patches.global\[0\]: feature gate UserNamespacesSupport/,
  ],
  [
    "a kubelet image that is pinned in a patch",
    {
      kubernetes: { version: "v1.36.3" },
      patches: { global: [{ machine: { kubelet: { image: "registry.example.org/kubelet:v1.36.3@sha256:abc" } } }] },
    },
    /^patches.global\[0\]: machine.kubelet.image .*; use kubernetes.images.kubelet: registry.example.org\/kubelet instead$/,
  ],
  [
    "a namespace list that a patch cannot shorten",
    { patches: { controlPlane: [access] } },
    /^patches.controlPlane\[0\]: pods of kube-system keep their access to the Talos API/,
  ],
  [
    "documentation networks",
    { access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["203.0.113.0/25"] } },
    /^access: /,
  ],
  ["a single control plane", { controlPlane: { ...controlPlane, count: 1 } }, /^controlPlane.count: one control plane/],
  [
    "control planes that may share a host",
    { controlPlane: { ...controlPlane, serverGroupPolicy: "none" } },
    /all control planes may be on one host/,
  ],
  ["a domain that has no effect", { dns: { kind: "none" } }, /^domain: has no effect on the API/],
  ["a cluster in which no node runs ordinary pods", { workers: {} }, /^workers: no node runs ordinary pods/],
  ["a state without locking", { state: { kind: "s3", bucket: "states", lockFile: false } }, /^state.lockFile: /],
  [
    "a state over http",
    { state: { kind: "s3", bucket: "states", endpoint: "http://s3.example.org" } },
    /^state.endpoint: /,
  ],
  [
    "an unpinned manifest",
    { manifests: { extra: ["https://example.org/main/a.yaml"] } },
    /^manifests.extra: .* not pinned/,
  ],
  [
    "pods that can read their node's machine config",
    { talos: { configDrive: false } },
    [
      /^talos.configDrive: the metadata service of Neutron 26\.0\.0 .*; ask the cloud for its version, or use the config drive$/,
      /^talos.metadataService: every pod can read the machine config of their node, .*; set talos.configDrive: true and set talos.metadataService: blocked, or/,
    ],
  ],
  [
    "an older Talos that cannot block the metadata service",
    { talos: { version: "v1.12.4" }, kubernetes: { version: "v1.35.0" } },
    /^talos.metadataService: .*; use Talos 1.13 or newer and set talos.metadataService: blocked, or block/,
  ],
  [
    "an open metadata service on a Talos that would refuse to block it",
    {
      talos: { version: "v1.12.4", metadataService: "open" },
      kubernetes: { version: "v1.35.0" },
      controlPlane: { ...controlPlane, schedulable: true },
    },
    /^talos.metadataService: .*; use Talos 1.13 or newer and set talos.metadataService: blocked, or block/,
  ],
  [
    "schedulable control planes with an open metadata service",
    { talos: { metadataService: "open" }, controlPlane: { ...controlPlane, schedulable: true } },
    /^talos.metadataService: every pod can read the machine config of a control plane, which contains all keys.*; set talos.metadataService: blocked, or/,
  ],
])("synth warns about %s", (_name, change, text) => {
  expect(listWarnings({ ...pools, ...change })).toEqual(
    [text].flat().map((one) => expect.stringMatching(one) as string),
  );
});

test("synth warns if no node can be a member of the load balancers of Services", () => {
  const label = "node.kubernetes.io/exclude-from-external-load-balancers";
  const file: ClusterFile = {
    ...good,
    network: { create: { externalNetwork: "public" } },
    cloudProvider: { loadBalancers: {} },
    controlPlane: { ...controlPlane, schedulable: true },
  };
  const listProviderWarnings = (changes: Partial<ClusterFile>) =>
    listWarnings({ ...file, ...changes }).filter((warning) => warning.startsWith("cloudProvider"));
  expect(listProviderWarnings({})).toEqual([expect.stringContaining("no node takes part in them")]);
  expect(
    listProviderWarnings({ controlPlane: { ...controlPlane, schedulable: true, labels: { [label]: "false" } } }),
  ).toEqual([]);
  expect(listProviderWarnings({ workers: { general: { count: 1, flavor: "m1.large" } } })).toEqual([]);
});

test("synth warns about Cilium load balancers without workers or without the shipped Cilium", () => {
  const file: ClusterFile = {
    ...pools,
    cloudProvider: { loadBalancers: { kind: "cilium" } },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
  };
  const listProviderWarnings = (changes: Partial<ClusterFile>) =>
    listWarnings({ ...file, ...changes }).filter((warning) => warning.startsWith("cloudProvider"));
  expect(listProviderWarnings({})).toEqual([]);
  expect(listProviderWarnings({ workers: {} })).toEqual([expect.stringContaining("only workers answer")]);
  expect(listProviderWarnings({ cni: { cilium: { install: false } } })).toEqual([
    expect.stringContaining("#without-octavia"),
  ]);
});
