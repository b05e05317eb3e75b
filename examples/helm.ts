/**
 * A cluster with Helm charts: `node --import tsx examples/helm.ts`.
 *
 * The Helm provider needs a running cluster to plan, so there are two stacks: apply `helm`, then `helm-charts`. The second
 * reads the load balancer's address from the state of the first automatically.
 */
import { App, LocalBackend, TerraformLocal, TerraformStack } from "cdktf";
import { NullProvider, OpenstackProvider, parseConfig, TalosCluster } from "../constructs";

const app = new App();
const stack = new TerraformStack(app, "helm");
new LocalBackend(stack, { path: "../../../terraform.helm.tfstate" });
new OpenstackProvider(stack, "openstack");
new NullProvider(stack, "null");

const ingress = { pool: "general", httpNodePort: 30080, httpsNodePort: 30443 };
const cluster = new TalosCluster(stack, "demo", {
  config: parseConfig({
    name: "demo",
    domain: "k8s.example.org",
    talos: { version: "v1.14.1" },
    kubernetes: { version: "v1.37.3" },
    network: { create: { externalNetwork: "public" } },
    loadBalancer: { flavor: "m1.small", image: "debian-12", keyPair: "ops", ingress },
    dns: { kind: "external" },
    access: { kubernetesApi: ["192.0.2.0/24"], talosApi: ["192.0.2.0/24"], ingress: ["0.0.0.0/0"] },
    controlPlane: { flavor: "m1.large" },
    workers: { general: { count: 2, flavor: "m1.large" } },
  }),
});

const charts = new TerraformStack(app, "helm-charts");
new LocalBackend(charts, { path: "../../../terraform.helm-charts.tfstate" });
const address = new TerraformLocal(charts, "address", cluster.endpoint.addresses[0]);
// Overrides work like HCL and need no bindings. For classes of a provider, see "The cdktf CLI" in docs/compose.md.
charts.addOverride("terraform.required_providers.helm", { source: "hashicorp/helm", version: "~> 3.0" });
charts.addOverride("provider.helm", { kubernetes: { config_path: cluster.kubeconfigPath } });
charts.addOverride("resource.helm_release.traefik", {
  name: "traefik",
  namespace: "traefik",
  create_namespace: true,
  repository: "https://traefik.github.io/charts",
  chart: "traefik",
  version: "37.3.0",
  set: [
    { name: "service.type", value: "NodePort" },
    { name: "ports.web.nodePort", value: String(ingress.httpNodePort) },
    { name: "ports.websecure.nodePort", value: String(ingress.httpsNodePort) },
    // The address that Ingresses publish in their status.
    { name: "providers.kubernetesIngress.publishedService.enabled", value: "false" },
    { name: "additionalArguments[0]", value: `--providers.kubernetesingress.ingressendpoint.ip=${address.asString}` },
  ],
});

app.synth();
