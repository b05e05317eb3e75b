/** Values in patches with which a node cannot work, given the rest of the cluster file. */
import { type KeyPath, valueAt } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import type { MachineType } from "../sections/pool";
import { isPrefix } from "./patch-forms";
import { deletes, takesEffect } from "./patch-order";
import { at, directives, patchDocuments, patchRule } from "./patches";

const VALUE_SECTIONS = ["cni", "talos", "backup"] as const;
type Sections = Pick<ResolvedClusterConfig, (typeof VALUE_SECTIONS)[number]>;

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

const is =
  (wrong: unknown) =>
  (value: unknown): boolean =>
    value === wrong;

/** Default port of KubePrism, which the shipped values of Cilium name. */
export const KUBE_PRISM = 7445;

/** Port at which Cilium expects the Kubernetes API. */
export const ciliumPort = ({ cni }: Pick<Sections, "cni">): number =>
  Number(cni.cilium.values["k8sServicePort"] ?? KUBE_PRISM);

/** True if the values that Cilium gets lead to a port of its node, other than that of the API server itself. */
export function usesKubePrism(config: Pick<Sections, "cni">): boolean {
  const { kind, cilium } = config.cni;
  const { k8sServiceHost: host = "localhost" } = cilium.values;
  const isLocal = host === "localhost" || host === "127.0.0.1";
  return kind === "cilium" && cilium.install && isLocal && ciliumPort(config) !== 6443;
}

const withoutDiscovery = ({ talos }: Sections) => !talos.discovery;
const backsUp = ({ backup }: Pick<Sections, "backup">) => backup.etcd !== undefined;
const API_ACCESS = ["machine", "features", "kubernetesTalosAPIAccess"];
const BACKUP = "the backup gets its snapshots from the Talos API; remove it, or backup.etcd";

const NO_DISCOVERY = "KubeSpan finds its peers by discovery, which talos.discovery disables; remove one of them";
const STATIC_POD = "every control plane must run it, and the apply waits until it does; remove it";

const LIMITS: readonly Limit[] = [
  {
    path: ["machine", "controlPlane", "controllerManager", "disabled"],
    only: "controlplane",
    isWrong: is(true),
    message: STATIC_POD,
  },
  {
    path: ["machine", "controlPlane", "scheduler", "disabled"],
    only: "controlplane",
    isWrong: is(true),
    message: STATIC_POD,
  },
  {
    path: ["machine", "kubelet", "skipNodeRegistration"],
    isWrong: is(true),
    message: "the node would never join Kubernetes, and the apply waits until it does; remove it",
  },
  {
    path: ["machine", "features", "kubePrism", "enabled"],
    isWrong: is(false),
    isNeeded: true,
    when: usesKubePrism,
    message:
      "Cilium reaches the Kubernetes API through KubePrism; remove it, or install Cilium yourself with cni.cilium.install: false",
  },
  {
    path: ["machine", "features", "kubePrism", "port"],
    isWrong: (port, config) => port !== ciliumPort(config),
    when: usesKubePrism,
    message: (config) =>
      `must be ${ciliumPort(config)}, where Cilium expects the Kubernetes API; use the same port here and in cni.cilium.values.k8sServicePort`,
  },
  {
    path: [...API_ACCESS, "enabled"],
    only: "controlplane",
    isWrong: is(false),
    isNeeded: true,
    when: backsUp,
    message: BACKUP,
  },
  {
    path: ["machine", "network", "kubespan", "enabled"],
    isWrong: is(true),
    when: withoutDiscovery,
    message: NO_DISCOVERY,
  },
  { kind: "KubeSpanConfig", path: ["enabled"], isWrong: is(true), when: withoutDiscovery, message: NO_DISCOVERY },
];

/** Refuses the values of `LIMITS`, unless no node gets them. */
export const patchValue = patchRule(
  "patch-value",
  function* (document, config) {
    for (const { kind, path, only, isWrong, isNeeded = false, when = () => true, message } of LIMITS) {
      if (document.content["kind"] !== kind) continue;
      const value = valueAt(document.content, path);
      const isDeleted = deletes(document, path);
      const isBroken = isDeleted ? isNeeded : value !== undefined && value !== null && isWrong(value, config);
      if (isBroken && when(config) && takesEffect(document, path, config, only)) {
        const [deletion = path] = [...directives(document.content)]
          .map((one) => one.path)
          .filter((one) => isPrefix(one, path));
        yield at(
          document,
          isDeleted ? [...deletion, "$patch"] : path,
          typeof message === "string" ? message : message(config),
        );
      }
    }
  },
  VALUE_SECTIONS,
);

/** Warnings about patches that do not restrict the pods' access to the Talos API: Talos appends them to the shipped list. */
export function accessOfPods(config: ResolvedClusterConfig): readonly string[] {
  const said = patchDocuments(config).map(({ patch, content }) => ({ patch, value: valueAt(content, API_ACCESS) }));
  // An earlier patch can delete the shipped list. With a backup the access cannot be restricted.
  const isDeleted = said.some(({ value }) => valueAt(value, ["$patch"]) === "delete");
  if (isDeleted || backsUp(config)) return [];
  return said
    .filter(({ value }) => {
      const namespaces = valueAt(value, ["allowedKubernetesNamespaces"]);
      return Array.isArray(namespaces) && !namespaces.includes("kube-system");
    })
    .map(
      ({ patch }) =>
        `${patch.source}: pods of kube-system keep their access to the Talos API, since Talos appends to lists; to allow only these namespaces, delete kubernetesTalosAPIAccess with $patch in an earlier patch`,
    );
}
