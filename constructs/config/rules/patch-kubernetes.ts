/** Rules about Kubernetes in patches: images, arguments, feature gates and kubelets. */
import { isMapping, type KeyPath } from "../../../runtime/common/json";
import type { ResolvedClusterConfig } from "../cluster";
import { checkNodeRestriction } from "../kubernetes-names";
import { findGateFate, isNewerThan, toMinorVersion } from "../releases";
import { isTrue } from "./patch-forms";
import { type Patched, reachesComponent } from "./patch-order";
import { createViolation, definePatchRule, getPatchValue, listPatchDocuments, type PatchDocument } from "./patches";
import type { Rule } from "./rule";

/** Components whose images a patch can set. Their tags are versions, which belong in kubernetes.version. */
const COMPONENTS = ["kubelet", "apiServer", "controllerManager", "scheduler", "proxy"] as const;

/** Images in a document, with their versions. */
const listComponentImages = (document: PatchDocument) =>
  COMPONENTS.flatMap((component) => {
    const path = [component === "kubelet" ? "machine" : "cluster", component, "image"];
    const image = getPatchValue(document, path);
    if (typeof image !== "string") return [];
    // As Talos reads it: registry.example.org:5000/kubelet:v1.36.3@sha256:…
    const [, name = "", version] = /^(.*?)(?::(v[^:@/]+))?(?:@.*)?$/.exec(image) ?? [];
    return [{ component, path, name, version }];
  });

const formatImageAdvice = ({ component, name }: { component: string; name: string }): string =>
  `use kubernetes.images.${component}: ${name} instead`;

const patchImage = definePatchRule("patch-image", function* (document, config) {
  const { kubernetes } = config;
  for (const image of listComponentImages(document)) {
    const { path, component, version } = image;
    if (kubernetes.images[component] !== undefined) {
      yield createViolation(
        document,
        path,
        `is also set by kubernetes.images.${component} of the cluster file; remove it here`,
      );
    } else if (component === "proxy" || !reachesComponent(document, path, config)) {
      // Talos does not look at the tag of kube-proxy.
      continue;
    } else if (version === undefined) {
      yield createViolation(document, path, `has no version, which Talos requires; ${formatImageAdvice(image)}`);
    } else if (component !== "kubelet" && toMinorVersion(version) !== toMinorVersion(kubernetes.upgradeTo ?? version)) {
      // Kubernetes supports older kubelets and other patch releases, but no downgrade of its control plane.
      yield createViolation(
        document,
        path,
        `sets version ${version}, but kubernetes.version is ${kubernetes.version}: every change of a node would undo the upgrade; ${formatImageAdvice(image)}`,
      );
    }
  }
});

/** Warnings about images that the next upgrade would replace with Talos' defaults. */
export const listImageWarnings = (config: ResolvedClusterConfig): readonly string[] =>
  listPatchDocuments(config).flatMap((document) =>
    listComponentImages(document).map(
      (image) =>
        `${document.patch.source}: ${image.path.join(".")} sets ${image.version === undefined ? "an image" : `version ${image.version}`} in addition to kubernetes.version, and upgrades would use other images; ${formatImageAdvice(image)}`,
    ),
  );

/** Warnings about nodes that would wait for a cloud controller which is not the one of `cloudProvider`. */
export const listInitializationWarnings = (config: ResolvedClusterConfig): readonly string[] =>
  config.cloudProvider.loadBalancers === undefined
    ? []
    : listPatchDocuments(config)
        .filter((document) => getPatchValue(document, ["cluster", "externalCloudProvider", "enabled"]) === true)
        .map(
          ({ patch }) =>
            `${patch.source}: cluster.externalCloudProvider lets no pods on new nodes until a cloud controller initializes them, which that of cloudProvider.loadBalancers does not; remove it, unless another one does`,
        );

const ETCD: KeyPath = ["cluster", "etcd"];

/**
 * Arguments that Talos refuses in a config: the component never starts, and only the node's log has the reason.
 *
 * https://github.com/siderolabs/talos/tree/v1.14.1/internal/app/machined/pkg: controllers/k8s, system/services/etcd.go
 */
const DENIED: readonly (readonly [component: KeyPath, denied: string, since?: string])[] = [
  [
    ["machine", "kubelet"],
    "bootstrap-kubeconfig kubeconfig container-runtime container-runtime-endpoint config cert-dir",
  ],
  [
    ["cluster", "apiServer"],
    "etcd-servers client-ca-file requestheader-client-ca-file proxy-client-cert-file proxy-client-key-file encryption-provider-config etcd-cafile etcd-certfile etcd-keyfile kubelet-client-certificate kubelet-client-key service-account-key-file service-account-signing-key-file tls-cert-file tls-private-key-file authorization-config",
  ],
  [
    ["cluster", "controllerManager"],
    "cluster-signing-cert-file cluster-signing-key-file authentication-kubeconfig authorization-kubeconfig root-ca-file service-account-private-key-file",
  ],
  [["cluster", "apiServer"], "tls-min-version", "1.14"],
  [["cluster", "scheduler"], "kubeconfig authentication-kubeconfig authorization-kubeconfig config"],
  [["cluster", "proxy"], "kubeconfig"],
  [
    ETCD,
    "name auto-tls peer-auto-tls data-dir listen-peer-urls listen-client-urls client-cert-auth cert-file key-file trusted-ca-file peer-client-cert-auth peer-cert-file peer-key-file peer-trusted-ca-file",
  ],
  [ETCD, "listen-client-http-urls feature-gates watch-progress-notify-interval tls-min-version", "1.14"],
];

/** Arguments that etcd 3.7 no longer has, the default of Talos 1.14: it exits immediately if it gets one. */
const REMOVED_ETCD_ARGUMENTS = /^(experimental-.*|discovery|discovery-proxy)$/;
const ETCD_3_7_TALOS = "1.14";

type WithKubernetes = Pick<ResolvedClusterConfig, "kubernetes">;

/** Argument that must agree with the load balancer, the firewall or other nodes. */
interface OwnedArgument {
  readonly path: KeyPath;
  readonly agrees: (value: string, document: PatchDocument, config: WithKubernetes) => boolean;
  readonly advice: string;
}

const OWNED: readonly OwnedArgument[] = [
  {
    path: ["machine", "kubelet", "extraArgs", "hostname-override"],
    agrees: (name, { node }) => name === "" || name === node?.name,
    advice: "nodes must have the names of their servers; remove it",
  },
  {
    path: ["cluster", "apiServer", "extraArgs", "secure-port"],
    agrees: (port) => port === "6443",
    advice: "must be 6443, which the load balancer and the firewall use; remove it",
  },
  {
    path: ["cluster", "apiServer", "extraArgs", "service-cluster-ip-range"],
    // Talos takes the addresses of the API and of DNS from the beginning of the range.
    agrees: (ranges, _, { kubernetes }) => ranges.split("/")[0] === kubernetes.serviceCidr.split("/")[0],
    advice: "must begin at the same address as kubernetes.serviceCidr; remove it",
  },
];

const RANGES = [
  ["apiServer", "service-cluster-ip-range", "serviceCidr"],
  ["controllerManager", "service-cluster-ip-range", "serviceCidr"],
  ["controllerManager", "cluster-cidr", "podCidr"],
] as const;

/** Warnings about ranges of addresses that only one component knows. */
export const listRangeWarnings = (config: ResolvedClusterConfig): readonly string[] =>
  listPatchDocuments(config).flatMap((document) =>
    RANGES.flatMap(([component, argument, key]) => {
      const path = ["cluster", component, "extraArgs", argument];
      const [ranges, expected] = [formatArgument(getPatchValue(document, path)), config.kubernetes[key]];
      if (ranges === undefined || ranges === expected || !reachesComponent(document, path, config)) return [];
      return [
        `${document.patch.source}: ${path.join(".")} is ${ranges}, but Talos and the firewall use ${expected} of kubernetes.${key}; remove it, unless the cluster needs both`,
      ];
    }),
  );

/** Value of an argument as the component gets it; undefined if there is none. */
const formatArgument = (value: unknown): string | undefined =>
  value === undefined || value === null ? undefined : [value].flat().map(String).join(",");

const patchArguments = definePatchRule("patch-arguments", function* (document, config) {
  const isBefore = (minor: string) => isNewerThan(minor, config.talos.version);
  // An older etcd still has them.
  const hasOwnEtcd = () =>
    listPatchDocuments(config).some((one) => getPatchValue(one, [...ETCD, "image"]) !== undefined);
  const isSet = (path: KeyPath) =>
    getPatchValue(document, path) !== undefined && reachesComponent(document, path, config);
  const listSetArguments = (component: KeyPath) =>
    Object.keys(Object(getPatchValue(document, [...component, "extraArgs"])) as object).filter((name) =>
      isSet([...component, "extraArgs", name]),
    );
  for (const [component, denied, since] of DENIED) {
    if (since !== undefined && isBefore(since)) continue;
    for (const argument of listSetArguments(component).filter((name) => denied.split(" ").includes(name))) {
      yield createViolation(
        document,
        [...component, "extraArgs", argument],
        "Talos sets this argument itself and refuses another value, so the component would never start; remove it",
      );
    }
  }
  for (const argument of isBefore(ETCD_3_7_TALOS) ? [] : listSetArguments(ETCD)) {
    if (!REMOVED_ETCD_ARGUMENTS.test(argument) || hasOwnEtcd()) continue;
    const stableName = argument.replace("experimental-", "");
    yield createViolation(
      document,
      [...ETCD, "extraArgs", argument],
      `etcd 3.7, which comes with Talos ${ETCD_3_7_TALOS}, does not start with this argument; remove it${stableName === argument ? "" : `, or see whether etcd has ${stableName} now`}`,
    );
  }
  for (const { path, agrees, advice } of OWNED) {
    if (isSet(path) && !agrees(formatArgument(getPatchValue(document, path)) ?? "", document, config))
      yield createViolation(document, path, advice);
  }
});

const patchNodeLabels = definePatchRule("patch-node-labels", function* (document) {
  const labels = getPatchValue(document, ["machine", "nodeLabels"]);
  if (!isMapping(labels) || !document.machineTypes.includes("worker")) return;
  for (const [key, value] of Object.entries(labels)) {
    const message = isMapping(value) ? undefined : checkNodeRestriction(key);
    if (message !== undefined) yield createViolation(document, ["machine", "nodeLabels", key], message);
  }
});

const patchNodeTaints = definePatchRule("patch-node-taints", function* (document) {
  const path = ["machine", "nodeTaints"];
  if (!document.machineTypes.includes("worker") || getPatchValue(document, path) === undefined) return;
  yield createViolation(
    document,
    path,
    "Kubernetes refuses taints that a worker sets on itself after joining (NodeRestriction), and its labels and annotations with them; use workers.<pool>.taints, or move it to patches.controlPlane",
  );
});

const patchKubeletLabels = definePatchRule("patch-kubelet-labels", function* (document) {
  const path = ["machine", "kubelet", "extraArgs", "node-labels"];
  for (const pair of splitArgument(getPatchValue(document, path))) {
    const key = pair.split("=")[0] ?? "";
    if (checkNodeRestriction(key) !== undefined) {
      yield createViolation(
        document,
        path,
        `the kubelet exits on ${key}, an unknown label of kubernetes.io; remove it from node-labels`,
      );
    }
  }
});

/** Places of feature gates, as a mapping or as text of arguments. */
const GATES: readonly KeyPath[] = [
  ["machine", "kubelet", "extraConfig", "featureGates"],
  ["machine", "kubelet", "extraArgs", "feature-gates"],
  ["cluster", "apiServer", "extraArgs", "feature-gates"],
  ["cluster", "controllerManager", "extraArgs", "feature-gates"],
  ["cluster", "scheduler", "extraArgs", "feature-gates"],
];

const patchFeatureGates = definePatchRule("patch-feature-gates", function* (document, config) {
  const { version } = config.kubernetes;
  for (const { path, gate, on } of listGates(document)) {
    const known = findGateFate(gate, version);
    if (known === undefined || known.fate === `locked to ${on}`) continue;
    if ((known.fate !== "gone" && isEmulating(path, config)) || !reachesComponent(document, path, config)) continue;
    const message = `feature gate ${gate} is ${known.fate} since Kubernetes 1.${known.since}; Kubernetes ${version} would not start; remove it`;
    yield createViolation(document, path, message);
  }
});

/** True if the component of a key behaves like an older Kubernetes, in which a gate may not be locked yet. */
const isEmulating = (path: KeyPath, config: Patched): boolean =>
  listPatchDocuments(config).some(
    (one) => getPatchValue(one, [...path.slice(0, 2), "extraArgs", "emulated-version"]) !== undefined,
  );

/** Warnings about gates that still work but that a later Kubernetes version refuses. */
export const listGateWarnings = (config: ResolvedClusterConfig): readonly string[] => [
  ...new Set(
    listPatchDocuments(config).flatMap((document) =>
      listGates(document).flatMap(({ gate, on }) => {
        const known = findGateFate(gate, config.kubernetes.version);
        if (known?.fate !== `locked to ${on}`) return [];
        const { source } = document.patch;
        return [
          `${source}: feature gate ${gate} is always ${on ? "on" : "off"} since Kubernetes 1.${known.since}; remove it`,
        ];
      }),
    ),
  ),
];

interface Gate {
  readonly path: KeyPath;
  readonly gate: string;
  readonly on: boolean;
}

const listGates = (document: PatchDocument): readonly Gate[] =>
  GATES.flatMap((path): readonly Gate[] => {
    const value = getPatchValue(document, path);
    if (isMapping(value)) {
      return Object.entries(value).map(([gate, on]) => ({ path: [...path, gate], gate, on: isTrue(on) }));
    }
    return splitArgument(value).map((pair) => {
      const [gate = "", on = ""] = pair.split("=").map((part) => part.trim());
      // As Go reads a boolean.
      return { path, gate, on: /^(1|t|true)$/i.test(on) };
    });
  });

/** Items of an argument, which is a comma-separated text or a list of such texts. */
const splitArgument = (value: unknown): readonly string[] =>
  (Array.isArray(value) ? value : [value])
    .flatMap((item) => (typeof item === "string" ? item.split(",") : []))
    .map((item) => item.trim());

/** Rules about Kubernetes in patches. */
export const PATCH_KUBERNETES_RULES: readonly Rule[] = [
  patchImage,
  patchArguments,
  patchNodeLabels,
  patchNodeTaints,
  patchKubeletLabels,
  patchFeatureGates,
];
