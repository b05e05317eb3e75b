/** Values in patches with which a node cannot work, given the rest of the cluster file. */
import { getValueAt, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import type { MachineType } from "../sections/pool";
import { isDeletion, isPrefix } from "./patch-forms";
import { deletes, takesEffect } from "./patch-order";
import { createViolation, definePatchRule, findDirectives, listPatchDocuments } from "./patches";

type Sections = Pick<ResolvedClusterConfig, "cni" | "talos" | "backup">;

interface Limit {
  /** Kind of the document; the main one has none. */
  readonly kind?: string;
  readonly path: KeyPath;
  /** Type of the nodes that read the key; without one, all do. */
  readonly only?: MachineType;
  readonly isWrong: (value: unknown, config: Sections) => boolean;
  /** True if deleting the key, or a mapping above it, is wrong too. */
  readonly isNeeded?: boolean;
  /** Condition for the limit; without one it always applies. */
  readonly when?: (config: Sections) => boolean;
  readonly message: string | ((config: Sections) => string);
}

const equals =
  (wrong: unknown) =>
  (value: unknown): boolean =>
    value === wrong;

/** Default port of KubePrism, which the shipped values of Cilium name. */
export const KUBE_PRISM = 7445;

/** Port at which Cilium expects the Kubernetes API. */
export const getCiliumPort = ({ cni }: Pick<Sections, "cni">): number =>
  Number(cni.cilium.values["k8sServicePort"] ?? KUBE_PRISM);

/** True if the values that Cilium gets lead to a port of its node, other than that of the API server itself. */
export function usesKubePrism(config: Pick<Sections, "cni">): boolean {
  const { kind, cilium } = config.cni;
  const { k8sServiceHost: host = "localhost" } = cilium.values;
  const isLocal = host === "localhost" || host === "127.0.0.1";
  return kind === "cilium" && cilium.install && isLocal && getCiliumPort(config) !== 6443;
}

const isDiscoveryDisabled = ({ talos }: Sections) => !talos.discovery;
const hasEtcdBackup = ({ backup }: Pick<Sections, "backup">) => backup.etcd !== undefined;
const API_ACCESS = ["machine", "features", "kubernetesTalosAPIAccess"];
const BACKUP = "the backup gets its snapshots from the Talos API; remove it, or backup.etcd";

const NO_DISCOVERY = "KubeSpan finds its peers by discovery, which talos.discovery disables; remove one of them";

const LIMITS: readonly Limit[] = [
  ...["controllerManager", "scheduler"].map((component): Limit => ({
    path: ["machine", "controlPlane", component, "disabled"],
    only: "controlplane",
    isWrong: equals(true),
    message: "every control plane must run it, and the apply waits until it does; remove it",
  })),
  {
    path: ["machine", "kubelet", "skipNodeRegistration"],
    isWrong: equals(true),
    message: "the node would never join Kubernetes, and the apply waits until it does; remove it",
  },
  {
    path: ["machine", "features", "kubePrism", "enabled"],
    isWrong: equals(false),
    isNeeded: true,
    when: usesKubePrism,
    message:
      "Cilium reaches the Kubernetes API through KubePrism; remove it, or install Cilium yourself with cni.cilium.install: false",
  },
  {
    path: ["machine", "features", "kubePrism", "port"],
    isWrong: (port, config) => port !== getCiliumPort(config),
    when: usesKubePrism,
    message: (config) =>
      `must be ${getCiliumPort(config)}, where Cilium expects the Kubernetes API; use the same port here and in cni.cilium.values.k8sServicePort`,
  },
  {
    path: [...API_ACCESS, "enabled"],
    only: "controlplane",
    isWrong: equals(false),
    isNeeded: true,
    when: hasEtcdBackup,
    message: BACKUP,
  },
  {
    path: ["machine", "network", "kubespan", "enabled"],
    isWrong: equals(true),
    when: isDiscoveryDisabled,
    message: NO_DISCOVERY,
  },
  {
    kind: "KubeSpanConfig",
    path: ["enabled"],
    isWrong: equals(true),
    when: isDiscoveryDisabled,
    message: NO_DISCOVERY,
  },
];

/** Refuses the values of `LIMITS`, unless no node gets them. */
export const patchValue = definePatchRule("patch-value", function* (document, config) {
  for (const { kind, path, only, isWrong, isNeeded = false, when = () => true, message } of LIMITS) {
    if (document.content["kind"] !== kind) continue;
    const value = getValueAt(document.content, path);
    const isDeleted = deletes(document, path);
    const isBroken = isDeleted ? isNeeded : value !== undefined && value !== null && isWrong(value, config);
    if (isBroken && when(config) && takesEffect(document, path, config, only)) {
      const [deletion = path] = [...findDirectives(document)].filter((one) => isPrefix(one, path));
      yield createViolation(
        document,
        isDeleted ? [...deletion, "$patch"] : path,
        typeof message === "string" ? message : message(config),
      );
    }
  }
});

/** Warnings about patches that do not restrict the pods' access to the Talos API: Talos appends them to the shipped list. */
export function listPodAccessWarnings(config: ResolvedClusterConfig): readonly string[] {
  const accessSettings = listPatchDocuments(config).map(({ patch, content }) => ({
    patch,
    value: getValueAt(content, API_ACCESS),
  }));
  // An earlier patch can delete the shipped list. With a backup the access cannot be restricted.
  const isDeleted = accessSettings.some(({ value }) => isDeletion(value));
  if (isDeleted || hasEtcdBackup(config)) return [];
  return accessSettings
    .filter(({ value }) => {
      const namespaces = getValueAt(value, ["allowedKubernetesNamespaces"]);
      return Array.isArray(namespaces) && !namespaces.includes("kube-system");
    })
    .map(
      ({ patch }) =>
        `${patch.source}: pods of kube-system keep their access to the Talos API, since Talos appends to lists; to allow only these namespaces, delete kubernetesTalosAPIAccess with $patch in an earlier patch`,
    );
}
