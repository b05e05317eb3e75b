/**
 * A cluster in a network that a separately managed stack created: `node --import tsx examples/remote-network.ts`.
 *
 * The other stack has the outputs `network_id` and `subnet_id`; this one reads them from its state. It may be written in HCL.
 */
import { App, DataTerraformRemoteStateS3, S3Backend, TerraformStack } from "cdktf";
import { ExistingNetwork, NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

const bucket = { bucket: "tofu-states", region: "eu-central-1" };

const app = new App();
const stack = new TerraformStack(app, "remote-network");
new S3Backend(stack, { ...bucket, key: "clusters/demo.tfstate" });
new OpenstackProvider(stack, "openstack");
new NullProvider(stack, "null");

const platform = new DataTerraformRemoteStateS3(stack, "platform", { ...bucket, key: "platform.tfstate" });
const network = new ExistingNetwork(stack, "network", {
  networkId: platform.getString("network_id"),
  subnet: platform.getString("subnet_id"),
});

new TalosCluster(stack, "demo", {
  network,
  config: parseConfig({
    name: "demo",
    domain: "k8s.example.org",
    talos: { version: "v1.14.1" },
    kubernetes: { version: "v1.37.3" },
    network: { cidr: "10.20.0.0/16" }, // the subnet's range, which pods and services must not overlap
    loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops", floatingIpPool: "public" },
    dns: { kind: "external" },
    access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"] },
    controlPlane: { flavor: "m1.large" },
  }),
});

app.synth();
