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

const listConfiguredImages = ({ kubernetes }: Images) =>
  COMPONENTS.flatMap((component) => {
    const image = kubernetes.images[component];
    return image === undefined ? [] : [{ component, image }];
  });

/** Kubernetes images of the cluster file for a role; workers run only the kubelet. */
export const formatKubernetesImages = (config: Images, machineType: MachineType): NodeFacts["images"] =>
  listConfiguredImages(config).filter(({ component }) => machineType === "controlplane" || component === "kubelet");

/** The same images as arguments of `talosctl upgrade-k8s`. */
export const buildUpgradeImageArgs = (config: Images): readonly string[] =>
  listConfiguredImages(config).flatMap(({ component, image }) => [OPTIONS[component], image]);
