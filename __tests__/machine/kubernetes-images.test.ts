import { kubernetesImages, upgradeImages } from "../../constructs/machine/kubernetes-images";
import { config } from "../support/synth";

const images = { kubelet: "registry.example.org/kubelet", apiServer: "registry.example.org/kube-apiserver" };
const cluster = config({ kubernetes: { images } });

test("a worker is told of the kubelet's image alone, a control plane of all", () => {
  expect(kubernetesImages(cluster, "worker")).toEqual([{ component: "kubelet", image: "registry.example.org/kubelet" }]);
  expect(kubernetesImages(cluster, "controlplane")).toEqual([{ component: "kubelet", image: "registry.example.org/kubelet" }, { component: "apiServer", image: "registry.example.org/kube-apiserver" }]);
});

// https://github.com/siderolabs/talos/blob/v1.14.1/cmd/talosctl/cmd/talos/upgrade-k8s.go
test("an upgrade is given the same images", () => {
  expect(upgradeImages(cluster)).toEqual(["--kubelet-image", images.kubelet, "--apiserver-image", images.apiServer]);
});

test("a file that names none leaves them to Talos", () => {
  expect([kubernetesImages(config(), "controlplane"), upgradeImages(config())]).toEqual([[], []]);
});
