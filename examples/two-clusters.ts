/**
 * Two clusters in your own stack: `node --import tsx examples/two-clusters.ts`.
 *
 * `TalosCluster` creates no provider, backend, variable or output; add them yourself.
 */
import { App, LocalBackend, TerraformOutput, TerraformStack } from "cdktf";
import { type ClusterConfig, NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

/** Settings shared by both clusters, with the keys of cluster.yaml. */
const common = {
  domain: "k8s.example.org",
  talos: { version: "v1.14.1" },
  kubernetes: { version: "v1.37.3" },
  network: { create: { externalNetwork: "public" } },
  loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops" },
  dns: { kind: "designate", zone: "example.org" },
  access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"] },
  controlPlane: { flavor: "m1.large" },
} as const satisfies Partial<ClusterConfig>;

const app = new App();
const stack = new TerraformStack(app, "two-clusters");
new LocalBackend(stack, { path: "../../../terraform.two-clusters.tfstate" });
new OpenstackProvider(stack, "openstack");
new NullProvider(stack, "null");

for (const [name, count] of Object.entries({ blue: 1, green: 2 })) {
  const config = parseConfig({ ...common, name, workers: { general: { count, flavor: common.controlPlane.flavor } } });
  const cluster = new TalosCluster(stack, name, { config });
  new TerraformOutput(stack, `${name}-nodes`, {
    value: Object.fromEntries(cluster.nodes.map((node) => [node.name, node.address])),
  });
}

app.synth();
