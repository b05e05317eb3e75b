import { listOwnAddresses } from "../../constructs/machine/node-input";

const nodeIP = { machine: { kubelet: { nodeIP: { validSubnets: ["10.200.0.0/24"] } } } };

test("the kubelet gets the node's own address, and so does etcd on a control plane", () => {
  expect(listOwnAddresses("worker", "10.0.0.20", [])).toEqual([{ component: "kubelet", address: "10.0.0.20" }]);
  expect(listOwnAddresses("controlplane", "10.0.0.10", [])).toEqual([
    { component: "kubelet", address: "10.0.0.10" },
    { component: "etcd", address: "10.0.0.10" },
  ]);
});

// Talos appends to these lists: a node would get a second address to choose from.
test("a nodeIP or an etcd subnet set by a patch wins over the port's address", () => {
  expect(listOwnAddresses("worker", "10.0.0.20", [nodeIP])).toEqual([]);
  expect(listOwnAddresses("controlplane", "10.0.0.10", [nodeIP])).toEqual([
    { component: "etcd", address: "10.0.0.10" },
  ]);
  const later = { apiVersion: "v1alpha1", kind: "KubeNodeConfig", nodeIP: { validSubnets: ["10.200.0.0/24"] } };
  expect(listOwnAddresses("worker", "10.0.0.20", [later])).toEqual([]);
  const etcd = ["advertisedSubnets", "subnet"].map((key) => ({ cluster: { etcd: { [key]: ["10.200.0.0/24"] } } }));
  expect(etcd.map((patch) => listOwnAddresses("controlplane", "10.0.0.10", [patch]))).toEqual([
    [{ component: "kubelet", address: "10.0.0.10" }],
    [{ component: "kubelet", address: "10.0.0.10" }],
  ]);
});
