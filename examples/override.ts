/**
 * A cluster with resource arguments that no config key or construct exposes: `node --import tsx examples/override.ts`.
 *
 * An aspect visits every resource of the cluster; `addOverride` takes OpenTofu's argument names. You maintain your overrides:
 * this project does not test them, and a later release may create the resource differently.
 */
import { App, Aspects, LocalBackend, TerraformStack } from "cdktf";
import { ComputeInstanceV2 } from "@cdktf/provider-openstack/compute-instance-v2";
import { NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

const app = new App();
const stack = new TerraformStack(app, "override");
new LocalBackend(stack, { path: "../../../terraform.override.tfstate" });
new OpenstackProvider(stack, "openstack");
new NullProvider(stack, "null");

const cluster = new TalosCluster(stack, "demo", {
  config: parseConfig({
    name: "demo",
    domain: "k8s.example.org",
    talos: { version: "v1.14.1" },
    kubernetes: { version: "v1.37.3" },
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops" },
    dns: { kind: "external" },
    access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"] },
    controlPlane: { flavor: "m1.large" },
  }),
});

Aspects.of(cluster).add({
  visit(node) {
    if (node instanceof ComputeInstanceV2) node.addOverride("timeouts.create", "60m"); // for bare-metal servers
  },
});

app.synth();
