import { formatKubernetesImages, buildUpgradeImageArgs } from "../../constructs/machine/kubernetes-images";
import { resolveTestConfig } from "../support/synth";

const images = { kubelet: "registry.example.org/kubelet", apiServer: "registry.example.org/kube-apiserver" };
const cluster = resolveTestConfig({ kubernetes: { images } });

test("a worker gets only the custom kubelet image, and a control plane gets all custom images", () => {
  expect(formatKubernetesImages(cluster, "worker")).toEqual([
    { component: "kubelet", image: "registry.example.org/kubelet" },
  ]);
  expect(formatKubernetesImages(cluster, "controlplane")).toEqual([
    { component: "kubelet", image: "registry.example.org/kubelet" },
    { component: "apiServer", image: "registry.example.org/kube-apiserver" },
  ]);
});

// https://github.com/siderolabs/talos/blob/v1.14.1/cmd/talosctl/cmd/talos/upgrade-k8s.go
test("a Kubernetes upgrade gets the custom images as options", () => {
  expect(buildUpgradeImageArgs(cluster)).toEqual([
    "--kubelet-image",
    images.kubelet,
    "--apiserver-image",
    images.apiServer,
  ]);
});

test("no image is overridden when the cluster file has no kubernetes.images", () => {
  expect([
    formatKubernetesImages(resolveTestConfig(), "controlplane"),
    buildUpgradeImageArgs(resolveTestConfig()),
  ]).toEqual([[], []]);
});
