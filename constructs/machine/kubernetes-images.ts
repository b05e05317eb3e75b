import type { NodeFacts } from "../../runtime/node/spec";
import type { ResolvedClusterConfig } from "../config/cluster";
import type { MachineType } from "../config/sections/pool";

type Images = Pick<ResolvedClusterConfig, "kubernetes">;

/** Options of `talosctl upgrade-k8s`, which otherwise returns to Talos' default images. */
const OPTIONS = {
  kubelet: "--kubelet-image",
  apiServer: "--apiserver-image",
  controllerManager: "--controller-manager-image",
  scheduler: "--scheduler-image",
  proxy: "--proxy-image",
} as const;

const COMPONENTS = Object.keys(OPTIONS) as readonly (keyof typeof OPTIONS)[];

const named = ({ kubernetes }: Images) =>
  COMPONENTS.flatMap((component) => {
    const image = kubernetes.images[component];
    return image === undefined ? [] : [{ component, image }];
  });

/** Kubernetes images of the cluster file for a role; workers run only the kubelet. */
export const kubernetesImages = (config: Images, machineType: MachineType): NodeFacts["images"] =>
  named(config).filter(({ component }) => machineType === "controlplane" || component === "kubelet");

/** The same images as arguments of `talosctl upgrade-k8s`. */
export const upgradeImages = (config: Images): readonly string[] =>
  named(config).flatMap(({ component, image }) => [OPTIONS[component], image]);
