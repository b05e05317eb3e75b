import type { ClusterFile, ResolvedFile } from "../../constructs/config/cluster";
import { good } from "../config/good";
import { loadFileAt, buildFile } from "./synth";

type Pool = NonNullable<ClusterFile["workers"]>[string];

/** A pool of two workers, with these keys changed. */
export const buildPool = (changes: Partial<Pool> = {}): Pool => ({ count: 2, flavor: "m1.large", ...changes });

type Haproxy = Extract<ClusterFile["loadBalancer"], { flavor: string }>;

/** The least HAProxy, with these keys changed. */
export const loadBalancer = (changes: Partial<Haproxy>): Haproxy => ({
  flavor: "m1.small",
  image: "debian-12",
  keyPair: "demo",
  ...changes,
});

const ID = "3d6a0000-0000-4000-8000-000000000000";

const CHANGES: Readonly<Record<string, Partial<ClusterFile>>> = {
  "an existing network by name": { network: { name: "nodes", cidr: "10.0.0.0/24" } },
  "an existing network by id": { network: { id: ID } },
  "a created network with name servers": {
    network: { create: { externalNetwork: "public", dnsServers: ["192.0.2.53"], mtu: 1400 } },
  },
  "one subnet of an existing network": { network: { name: "nodes", subnet: "lan" } },
  "everything by its ID": {
    network: { create: { externalNetwork: ID, router: ID } },
    loadBalancer: loadBalancer({ flavor: ID, network: ID, floatingIpPool: ID }),
    workers: { general: buildPool({ flavor: ID, securityGroups: [ID] }) },
  },
  "nodes with fixed addresses": {
    network: { create: { externalNetwork: "public" } },
    workers: { general: buildPool({ addresses: { "demo-general-1": "10.0.0.21" } }) },
  },
  "nodes with fixed addresses in an existing network": {
    network: { name: "nodes", subnet: "lan" },
    controlPlane: { ...good.controlPlane, addresses: { "demo-control-plane-0": "10.20.0.21" } },
  },
  "nodes in several networks": {
    controlPlane: { ...good.controlPlane, networks: [{ name: "backup", subnet: "lan" }] },
    workers: {
      general: buildPool({
        securityGroups: ["ceph"],
        networks: [{ name: "ceph", network: ID, portSecurity: "of-network", vnicType: "direct" }, { name: "backup" }],
      }),
    },
  },
  "node ports and custom rules": {
    access: { ...good.access, nodePorts: ["192.0.2.0/24"], rules: [{ to: "workers", protocol: 112 }] },
  },
  "addresses of Services by Cilium": {
    network: { create: { externalNetwork: "public" } },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
    cloudProvider: { loadBalancers: { kind: "cilium", addresses: 2 } },
  },
  "a cloud without tags": { openstack: { tags: false } },
  "a floating IP on an existing network": { loadBalancer: loadBalancer({ floatingIpPool: "public" }) },
  "a load balancer on a network of its own": { loadBalancer: loadBalancer({ network: "front" }) },
  "a load balancer that boots from a volume, behind a bastion": {
    loadBalancer: loadBalancer({
      rootVolume: { sizeGiB: 20, type: "fast" },
      zone: "az1",
      packages: false,
      sshPrivateKeyFile: "keys/ops",
      bastion: { host: "jump.example.org" },
    }),
  },
  "load balancers that share an address": { loadBalancer: loadBalancer({ count: 3, floatingIpPool: "public" }) },
  "load balancers with an address each": { loadBalancer: loadBalancer({ count: 2, virtualAddress: false }) },
  "load balancers with IPv6": {
    loadBalancer: loadBalancer({ count: 2, virtualAddress: false, ipv6: true, ingress: { pool: "general" } }),
    access: { kubernetesApi: ["2001:db8:1::/48"], talosApi: ["198.51.100.0/24", "2001:db8:1::/48"], ingress: ["::/0"] },
    dns: { kind: "designate", wildcard: "apps" },
  },
  "a load balancer of an image by id": {
    loadBalancer: loadBalancer({ image: "5f1c2d3e-0000-4000-8000-0123456789ab" }),
  },
  "Octavia with ingress": {
    network: { name: "nodes", cidr: "10.0.0.0/24" },
    loadBalancer: {
      kind: "octavia",
      flavor: "5f1c0000-0000-4000-8000-000000000000",
      zone: "az1",
      floatingIpPool: "public",
      ingress: { pool: "general", proxyProtocol: true, idleSeconds: 60 },
    },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
  },
  "Octavia of OVN, in a created network": {
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { kind: "octavia", provider: "ovn" },
  },
  "an existing floating IP": { loadBalancer: loadBalancer({ floatingIp: "203.0.113.7" }) },
  "a single node without a load balancer": {
    loadBalancer: { kind: "none" },
    controlPlane: { ...good.controlPlane, count: 1, schedulable: true },
  },
  "control planes that share an address": {
    network: { name: "nodes", subnet: "lan" },
    loadBalancer: { kind: "none", virtualAddress: true, floatingIpPool: "public" },
    controlPlane: { ...good.controlPlane, addressPairs: ["192.0.2.100/32"], networks: [{ name: "backup" }] },
    dns: { kind: "none" },
    domain: undefined,
  },
  "a single node behind a floating IP, without a name": {
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { kind: "none" },
    controlPlane: { ...good.controlPlane, count: 1, schedulable: true },
    dns: { kind: "none" },
    domain: undefined,
  },
  "an external load balancer": {
    loadBalancer: { kind: "external", addresses: ["192.0.2.20", "192.0.2.21"], sources: ["10.9.0.0/24"] },
  },
  "ingress behind an external load balancer": {
    loadBalancer: {
      kind: "external",
      addresses: ["192.0.2.20"],
      nodeAddress: "10.9.0.20",
      sources: ["10.9.0.0/24"],
      ingress: { pool: "general" },
    },
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
  },
  "ingress with a wildcard record": {
    loadBalancer: loadBalancer({ ingress: { pool: "general" } }),
    access: { ...good.access, ingress: ["0.0.0.0/0"] },
    dns: { kind: "designate", wildcard: "apps" },
  },
  "nodes that boot from volumes": {
    controlPlane: { ...good.controlPlane, rootVolume: { sizeGiB: 20 } },
    workers: { general: buildPool({ rootVolume: { sizeGiB: 50, type: "fast" } }) },
  },
  "zones, volumes and no server groups": {
    controlPlane: { ...good.controlPlane, zones: ["az1", "az2"], serverGroupPolicy: "none" },
    workers: { general: buildPool({ zones: ["az2"], volumes: [{ name: "data", sizeGiB: 10, type: "fast" }] }) },
  },
  "labels, taints and annotations": {
    workers: {
      general: buildPool({
        labels: { "example.org/disk": "fast" },
        annotations: { "example.org/owner": "${team}" },
        taints: [{ key: "example.org/gpu", effect: "NoSchedule" }],
      }),
    },
  },
  "more nodes than a server group holds": { workers: { general: buildPool({ count: 12 }) } },
  "an empty pool": { workers: { general: buildPool({ count: 0 }) } },
  "a Designate record": { dns: { kind: "designate" } },
  "a record by nsupdate": { dns: { kind: "rfc2136", server: "192.0.2.53", keyFile: "keys/tsig.key" } },
  "an external record": { dns: { kind: "external" } },
  "no name": { dns: { kind: "none" }, domain: undefined },
  "an image by id": { image: { id: "5f1c0000-0000-4000-8000-000000000000" } },
  "an image by name": { image: { name: "talos-v1.13.9" } },
  "an image from a file": { image: { file: "talos.raw", properties: { hw_qemu_guest_agent: "yes" } } },
  "an image with extensions": { image: { schematic: { extensions: ["siderolabs/qemu-guest-agent"] } } },
  "an image of another format": { image: { format: "qcow2" } },
  "Flannel instead of Cilium": { cni: { kind: "flannel" } },
  "no pod network": { cni: { kind: "none" } },
  "no config drive": { talos: { configDrive: false }, manifests: { metricsServer: false } },
  "state in S3": { state: { kind: "s3", endpoint: "https://s3.example.org", bucket: "states" } },
  "a cloud, a region and tags": { openstack: { cloud: "example", region: "site-1", tags: ["team-a"] } },
};

/** Clusters that use every branch of the constructs at least once, by what is special about them. */
export const CLUSTERS: readonly (readonly [string, () => ResolvedFile])[] = [
  ["the shipped file", () => loadFileAt("cluster.yaml")],
  ["the minimal file", () => loadFileAt("__tests__/fixtures/minimal.yaml")],
  ["the file with every key", () => loadFileAt("__tests__/fixtures/full.yaml")],
  ...Object.entries(CHANGES).map(
    ([name, changes]) => [name, () => buildFile({ workers: { general: buildPool() }, ...changes })] as const,
  ),
];

/** Text of letters and digits that hardly compresses, the same each time. */
export function generateIncompressible(length: number): string {
  let [text, state] = ["", 1];
  while (text.length < length) {
    state = (state * 48271) % 2147483647;
    text += state.toString(36);
  }
  return text.slice(0, length);
}
