/**
 * Clusters from a table, each with its own stack and state: `node --import tsx examples/fleet.ts`.
 *
 * Each row overrides the common settings, with the keys of a cluster file. Each cluster is applied separately.
 */
import { App } from "cdktf";
import { type ClusterFile, ClusterStack, parseFile } from "../constructs";

/** Settings shared by all clusters. */
const common = {
  domain: "k8s.example.org",
  talos: { version: "v1.14.1" },
  kubernetes: { version: "v1.37.3" },
  network: { create: { externalNetwork: "public" } },
  loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops" },
  dns: { kind: "designate", zone: "example.org" },
  access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"] },
  controlPlane: { flavor: "m1.large" },
} as const satisfies Partial<ClusterFile>;

const table: Readonly<Record<string, Partial<ClusterFile>>> = {
  staging: { openstack: { region: "west" }, controlPlane: { flavor: "m1.medium", count: 1 } },
  west: { openstack: { region: "west" }, workers: { general: { count: 5, flavor: "m1.large" } } },
  east: { openstack: { region: "east" }, workers: { general: { count: 8, flavor: "m1.large" } } },
};

const app = new App();
for (const [name, own] of Object.entries(table)) {
  new ClusterStack(app, name, parseFile({ ...common, ...own, name }, { source: name }));
}
app.synth();
