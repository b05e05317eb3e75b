import { Resource } from "@cdktf/provider-null/lib/resource";
import { TalosBootstrap } from "../../constructs/talos/talos-bootstrap";
import { createClusterApi, createTestNode } from "../support/api";
import { getStepInput, getLocalExec, findOnly, synth } from "../support/synth";

const synthBootstrap = () => {
  const json = synth((stack) => {
    new TalosBootstrap(stack, "bootstrap", {
      api: createClusterApi(stack, [createTestNode("control-plane"), createTestNode("general")]),
      firstServerId: "${openstack_compute_instance_v2.first.id}",
      loadBalancerAddress: "192.0.2.10",
      talosconfigPath: "talosconfig/talosconfig",
      timeouts: { talosApi: 1, kubernetesApi: 2 },
      dependsOn: [new Resource(stack, "dns"), new Resource(stack, "servers")],
    });
  });
  return { json, body: findOnly(json, "null_resource", "bootstrap") };
};

test("the bootstrap depends on the given resources", () => {
  expect(synthBootstrap().body["depends_on"]).toEqual(["null_resource.dns", "null_resource.servers"]);
});

// Another load balancer, version or number of control planes is no reason to bootstrap a second etcd.
test("the bootstrap's only trigger is the cluster's name", () => {
  expect(synthBootstrap().body["triggers"]).toEqual({ cluster: "demo" });
});

// While another control plane is a member of etcd, the step bootstraps nothing.
test("the bootstrap runs again when the first control plane's server is replaced", () => {
  expect(synthBootstrap().body["lifecycle"]).toEqual({
    replace_triggered_by: ["openstack_compute_instance_v2.first.id"],
  });
});

test("the bootstrap step gets the talosconfig path and the load balancer's address", () => {
  expect(getStepInput(synthBootstrap().body, "bootstrap")).toMatchObject({
    talosconfig: "talosconfig/talosconfig",
    loadBalancer: "192.0.2.10",
  });
});

test("the bootstrap step gets timeouts for the Talos API and the Kubernetes API", () => {
  expect(getStepInput(synthBootstrap().body, "bootstrap")).toMatchObject({
    talosApiSeconds: 1,
    kubernetesApiSeconds: 2,
  });
});

test("the bootstrap has no destroy-time step, so a destroy needs no reachable cluster", () => {
  expect(getLocalExec(synthBootstrap().body).when).toBeUndefined();
});
