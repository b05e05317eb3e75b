/**
 * A cluster with your own bastion host for access to its nodes: `node --import tsx examples/bastion.ts`.
 *
 * The bastion is in the cluster's network, and a security group rule allows it to use the Talos API of every node.
 */
import { App, LocalBackend, TerraformOutput, TerraformStack } from "cdktf";
import { ComputeInstanceV2 } from "@cdktf/provider-openstack/compute-instance-v2";
import { NetworkingPortV2 } from "@cdktf/provider-openstack/networking-port-v2";
import { NetworkingSecgroupRuleV2 } from "@cdktf/provider-openstack/networking-secgroup-rule-v2";
import { NetworkingSecgroupV2 } from "@cdktf/provider-openstack/networking-secgroup-v2";
import { NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

const app = new App();
const stack = new TerraformStack(app, "bastion");
new LocalBackend(stack, { path: "../../../terraform.bastion.tfstate" });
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

const group = new NetworkingSecgroupV2(stack, "bastion-group", { name: "bastion" });
new NetworkingSecgroupRuleV2(stack, "ssh", {
  securityGroupId: group.id,
  direction: "ingress",
  ethertype: "IPv4",
  protocol: "tcp",
  portRangeMin: 22,
  portRangeMax: 22,
  remoteIpPrefix: "192.0.2.0/24",
});
const [nodes = ""] = cluster.securityGroups.worker; // the security group of all nodes
new NetworkingSecgroupRuleV2(stack, "talos-from-bastion", {
  securityGroupId: nodes,
  direction: "ingress",
  ethertype: "IPv4",
  protocol: "tcp",
  portRangeMin: 50000,
  portRangeMax: 50000,
  remoteGroupId: group.id,
});

const port = new NetworkingPortV2(stack, "bastion-port", {
  name: "bastion",
  networkId: cluster.network.networkId,
  securityGroupIds: [group.id],
  dependsOn: [...cluster.network.subnets],
});
new ComputeInstanceV2(stack, "bastion", {
  name: "bastion",
  flavorName: "m1.small",
  imageName: "debian-12",
  keyPair: "ops",
  network: [{ port: port.id }],
  dependsOn: [...cluster.network.ready],
});
new TerraformOutput(stack, "bastion-address", { value: port.allFixedIps });

app.synth();
