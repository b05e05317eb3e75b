/**
 * Individual constructs without a `TalosCluster`: `node --import tsx examples/parts.ts`.
 *
 * Servers, a load balancer and a DNS name for machine configs from another tool, such as talhelper or your own
 * pipeline: `configs/edge-0.yaml` and so on. After the apply, run `talosctl bootstrap` yourself.
 */
import { App, LocalBackend, TerraformStack } from "cdktf";
import { DataOpenstackImagesImageV2 } from "@cdktf/provider-openstack/data-openstack-images-image-v2";
import {
  CreatedNetwork,
  DnsName,
  LoadBalancer,
  NodePool,
  NullProvider,
  OpenstackProvider,
  SecurityGroups,
  userDataFile,
} from "../constructs";

const app = new App();
const stack = new TerraformStack(app, "parts");
new LocalBackend(stack, { path: "../../../terraform.parts.tfstate" });
new OpenstackProvider(stack, "openstack");
new NullProvider(stack, "null");

const name = "edge";
const admins = ["192.0.2.0/24"];
const access = { kubernetesApi: admins, talosApi: admins, ssh: admins, ingress: [] };

const network = new CreatedNetwork(stack, "network", { name, cidr: "10.30.0.0/24", externalNetwork: "public" });
const groups = new SecurityGroups(stack, "groups", { name, access, cni: "cilium", loadBalancer: "security-group" });
const balancer = new LoadBalancer(stack, "balancer", {
  name,
  network,
  securityGroupIds: groups.loadBalancer,
  loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops", floatingIpPool: "public" },
  access,
});
new DnsName(stack, "name", {
  name: "edge.example.org",
  addresses: balancer.endpoint.addresses,
  dns: { kind: "designate" },
});

const image = new DataOpenstackImagesImageV2(stack, "image", { name: "talos", mostRecent: true });
const pool = new NodePool(stack, "control-plane", {
  cluster: name,
  name: "control-plane",
  machineType: "controlplane",
  nodes: [0, 1, 2].map((index) => ({ index, name: `${name}-${index}` })),
  flavor: "m1.large",
  image: { imageId: image.id },
  network,
  securityGroupIds: groups.controlPlane,
  userData: (node) => userDataFile(stack, `configs/${node}.yaml`),
});
balancer.serve({ controlPlanes: pool.nodes });

app.synth();
