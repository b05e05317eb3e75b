/**
 * A cluster whose Services are open to one application only: `node --import tsx examples/extra-rule.ts`.
 *
 * `access.rules` in the config opens ports to networks. A rule in your stack can allow a security group instead, here
 * the group of an application outside Kubernetes.
 */
import { App, LocalBackend, TerraformStack } from "cdktf";
import { DataOpenstackNetworkingSecgroupV2 } from "@cdktf/provider-openstack/data-openstack-networking-secgroup-v2";
import { NetworkingSecgroupRuleV2 } from "@cdktf/provider-openstack/networking-secgroup-rule-v2";
import { NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

const app = new App();
const stack = new TerraformStack(app, "extra-rule");
new LocalBackend(stack, { path: "../../../terraform.extra-rule.tfstate" });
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
    workers: { general: { count: 2, flavor: "m1.large" } },
  }),
});

const shop = new DataOpenstackNetworkingSecgroupV2(stack, "shop", { name: "shop" });
const [nodes = ""] = cluster.securityGroups.worker; // the security group of all nodes
new NetworkingSecgroupRuleV2(stack, "node-ports-from-shop", {
  securityGroupId: nodes,
  description: "node ports, from the shop",
  direction: "ingress",
  ethertype: "IPv4",
  protocol: "tcp",
  portRangeMin: 30000,
  portRangeMax: 32767,
  remoteGroupId: shop.id,
});

app.synth();
