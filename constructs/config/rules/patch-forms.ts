/**
 * Documents of Talos 1.14 that replace keys of the main document, in terms of those keys.
 *
 * Talos refuses both forms together, and machine configs have the keys, since they use the version contract of 1.13. See
 * `V1Alpha1ConflictValidate` and v1alpha1_k8s_bridge.go in https://github.com/siderolabs/talos/tree/v1.14.1/pkg/machinery/config/types
 */
import { getValueAt, isMapping, type KeyPath, updateAt } from "../../../runtime/common/json";
import { isLabelValue, isQualifiedName } from "../kubernetes-names";

/** Content of a document. */
export type Content = Readonly<Record<string, unknown>>;

/** Place in the main document, with its value. */
type Setting = readonly [place: string | KeyPath, value: unknown];

/** A key's place in the main document; or its settings there; or why the main document cannot express it. */
type Move =
  string | ((value: unknown, isForControlPlanes: boolean) => readonly Setting[] | { readonly refused: string });

interface Form {
  /** Key of the main document that Talos refuses the document with. */
  readonly replaces: string;
  /** Keys of the document. Without them, the document is an item of the list `replaces`. */
  readonly keys?: Readonly<Record<string, Move>>;
  /** Value that the presence of the document implies. */
  readonly present?: Setting;
  /** Value that its deletion implies; by default, `replaces` is deleted. */
  readonly deleted?: Setting;
  /** True if workers ignore it. */
  readonly isForControlPlanes?: boolean;
  /** True if Talos also gets the document itself. */
  readonly stays?: boolean;
}

const DELETE = { $patch: "delete" };

/** True for `$patch: delete`. */
export const isDeletion = (value: unknown): boolean => getValueAt(value, ["$patch"]) === "delete";

/** Talos' decoder also accepts the booleans of YAML 1.1. */
export const isTrue = (value: unknown): boolean => /^(true|yes|on|y)$/i.test(String(value));

const mapKeysUnder = (place: string, ...keys: readonly string[]) =>
  Object.fromEntries(keys.map((key) => [key, `${place}.${key}`]));

const moveNegated =
  (place: string): Move =>
  (value) => [[place, isDeletion(value) ? false : !isTrue(value)]];

/** A key that the main document lacks; its default, or an empty mapping, needs none. */
const refuseUnlessDefault =
  (advice: string, ...defaults: readonly unknown[]): Move =>
  (value) =>
    defaults.includes(value) || isDeletion(value) || JSON.stringify(value) === "{}" ? [] : { refused: advice };

const NO_KEY = "has no equivalent in the machine configs of this program, which have the form of Talos 1.13; remove it";
const POD = ["image", "extraArgs", "env", "resources"];
/** Key of the label and the taint of control planes. */
export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
const CNI = "cluster.network.cni";
const API_ACCESS = "machine.features.kubernetesTalosAPIAccess";
/** Arguments of the API server in the main document. */
export const API_ARGUMENTS: KeyPath = ["cluster", "apiServer", "extraArgs"];
/** File in which the API server finds a KubeAuthenticationConfig. */
export const AUTHENTICATION_FILE = "/system/config/kubernetes/kube-apiserver/authentication-config.yaml";

/** True for a configuration of authentication that the API server refuses beside --anonymous-auth. */
export const setsAnonymous = (configuration: unknown): boolean =>
  isMapping(getValueAt(configuration, ["anonymous"])) && !isDeletion(getValueAt(configuration, ["anonymous"]));

/** Entries of a document's `taints`, without that of control planes, which follows from a key of the main document. */
export const listTaintEntries = (taints: unknown): readonly { readonly key: string; readonly text: unknown }[] =>
  Object.entries(isMapping(taints) && !isDeletion(taints) ? taints : {})
    .filter(([key]) => key !== CONTROL_PLANE)
    .map(([key, text]) => ({ key, text }));

/** Parts of a taint that is written as EFFECT or VALUE:EFFECT. */
export function parseTaint(text: unknown): { readonly value: string; readonly effect: string } {
  const [effect = "", ...value] = String(text).split(":").reverse();
  return { value: value.reverse().join(":"), effect };
}

/** The other taints are merged for each node: see `mergeTaints`. */
const moveTaints: Move = (written, isForControlPlanes) => {
  for (const { key, text } of listTaintEntries(written).filter((one) => !isDeletion(one.text))) {
    const { value, effect } = parseTaint(text);
    if (isQualifiedName(key) && isLabelValue(value) && /^(NoExecute|(Prefer)?NoSchedule)$/.test(effect)) continue;
    return {
      refused: `each taint must be EFFECT or VALUE:EFFECT, with NoSchedule, PreferNoSchedule or NoExecute, and a key and value as for a label; correct ${key}`,
    };
  }
  const own = isDeletion(written) ? written : getValueAt(written, [CONTROL_PLANE]);
  return isForControlPlanes && own !== undefined ? [["cluster.allowSchedulingOnControlPlanes", isDeletion(own)]] : [];
};

const createStaticPodForm = (name: string, more: Form["keys"] = {}): Form => ({
  replaces: `cluster.${name}`,
  keys: {
    ...mapKeysUnder(`cluster.${name}`, ...POD),
    enabled: moveNegated(`machine.controlPlane.${name}.disabled`),
    ...more,
  },
  deleted: [`machine.controlPlane.${name}.disabled`, true],
  isForControlPlanes: true,
});

const createSingleKeyForm = (replaces: string, key: string, isForControlPlanes = true): Form => ({
  replaces,
  keys: { [key]: replaces },
  isForControlPlanes,
});

/** Forms by the kind of their document. */
export const FORMS: ReadonlyMap<unknown, Form> = new Map<unknown, Form>(
  Object.entries<Form>({
    DiscoveryIdentityConfig: {
      replaces: "cluster.id",
      keys: { clusterID: "cluster.id", clusterSecret: "cluster.secret" },
    },
    KubeAPIServerCAConfig: {
      replaces: "cluster.ca",
      keys: {
        issuingCA: "cluster.ca",
        acceptedCAs: (pems) => [
          ["cluster.acceptedCAs", [pems].flat().map((pem) => ({ crt: Buffer.from(String(pem)).toString("base64") }))],
        ],
      },
    },
    KubeAPIServerConfig: {
      replaces: "cluster.apiServer",
      keys: {
        ...mapKeysUnder("cluster.apiServer", ...POD),
        apiPort: "cluster.controlPlane.localAPIServerPort",
        certExtraSANs: "cluster.apiServer.certSANs",
        startupProbes: refuseUnlessDefault(NO_KEY, false),
      },
      deleted: ["cluster.controlPlane.localAPIServerPort", DELETE],
      isForControlPlanes: true,
    },
    KubeAdmissionControlConfig: { replaces: "cluster.apiServer.admissionControl", isForControlPlanes: true },
    KubeAggregatorCAConfig: createSingleKeyForm("cluster.aggregatorCA", "issuingCA"),
    KubeAuditPolicyConfig: createSingleKeyForm("cluster.apiServer.auditPolicy", "configuration"),
    // Talos writes its file, but sets these arguments only with a KubeAPIServerConfig; an empty list removes an argument.
    KubeAuthenticationConfig: {
      replaces: "cluster.apiServer",
      keys: {
        configuration: (value) => [[[...API_ARGUMENTS, "anonymous-auth"], setsAnonymous(value) ? [] : "false"]],
      },
      present: [[...API_ARGUMENTS, "authentication-config"], AUTHENTICATION_FILE],
      deleted: [API_ARGUMENTS, { "authentication-config": DELETE, "anonymous-auth": DELETE }],
      isForControlPlanes: true,
      stays: true,
    },
    KubeAuthorizerConfig: { replaces: "cluster.apiServer.authorizationConfig", isForControlPlanes: true },
    KubeClusterConfig: {
      replaces: "cluster.clusterName",
      keys: { clusterName: "cluster.clusterName", endpoint: "cluster.controlPlane.endpoint" },
    },
    KubeControllerManagerConfig: createStaticPodForm("controllerManager"),
    KubeCredentialProviderConfig: createSingleKeyForm(
      "machine.kubelet.credentialProviderConfig",
      "configuration",
      false,
    ),
    KubeEtcdEncryptionConfig: createSingleKeyForm("cluster.secretboxEncryptionSecret", "config"),
    KubeFlannelCNIConfig: {
      replaces: `${CNI}.flannel`,
      keys: {
        ...mapKeysUnder(`${CNI}.flannel`, "extraArgs", "kubeNetworkPoliciesEnabled"),
        backendType: refuseUnlessDefault(
          "must be vxlan, the only traffic of Flannel that the security groups allow; remove it",
          "vxlan",
        ),
        backendPort: refuseUnlessDefault("must be 4789, the port that the security groups allow; remove it", 4789),
      },
      present: [`${CNI}.name`, "flannel"],
      deleted: [`${CNI}.name`, "none"],
      isForControlPlanes: true,
    },
    KubeNetworkConfig: {
      replaces: "cluster.network",
      keys: {
        ...mapKeysUnder("cluster.network", "dnsDomain", "podSubnets", "serviceSubnets"),
        // 0 is Talos' default.
        nodeCIDRMaskSizeIPv4: (size) =>
          size === 0 ? [] : [["cluster.controllerManager.extraArgs.node-cidr-mask-size-ipv4", String(size)]],
        nodeCIDRMaskSizeIPv6: refuseUnlessDefault("has no effect, since pods have IPv4 only; remove it", 64, 0),
      },
    },
    KubeNodeConfig: {
      replaces: "machine.nodeLabels",
      keys: {
        ...mapKeysUnder("machine.kubelet", "skipNodeRegistration", "registerWithFQDN"),
        nodeIP: (value) => (JSON.stringify(value) === "{}" ? [] : [["machine.kubelet.nodeIP", value]]),
        labels: "machine.nodeLabels",
        annotations: "machine.nodeAnnotations",
        taints: moveTaints,
      },
    },
    KubePrismConfig: {
      replaces: "machine.features.kubePrism",
      keys: mapKeysUnder("machine.features.kubePrism", "port"),
      present: ["machine.features.kubePrism.enabled", true],
      deleted: ["machine.features.kubePrism.enabled", false],
    },
    KubeProxyConfig: {
      replaces: "cluster.proxy",
      keys: {
        ...mapKeysUnder("cluster.proxy", "image", "mode", "extraArgs"),
        enabled: moveNegated("cluster.proxy.disabled"),
        config: refuseUnlessDefault(
          "kube-proxy has no configuration file here; remove it, and use its flags in extraArgs",
        ),
      },
      deleted: ["cluster.proxy.disabled", true],
      isForControlPlanes: true,
    },
    KubeSchedulerConfig: createStaticPodForm("scheduler", mapKeysUnder("cluster.scheduler", "config")),
    KubeServiceAccountConfig: {
      replaces: "cluster.serviceAccount",
      keys: {
        "issuer.privateKey": "cluster.serviceAccount",
        "issuer.issuerURL": (url) =>
          ["service-account-issuer", "api-audiences"].map((name): Setting => [[...API_ARGUMENTS, name], url]),
        accepted: refuseUnlessDefault(
          "has no equivalent here; remove it, and list service-account-issuer or api-audiences in extraArgs of KubeAPIServerConfig",
        ),
      },
      isForControlPlanes: true,
    },
    KubeTalosAPIAccessConfig: {
      replaces: API_ACCESS,
      keys: mapKeysUnder(API_ACCESS, "allowedRoles", "allowedKubernetesNamespaces"),
      present: [`${API_ACCESS}.enabled`, true],
      isForControlPlanes: true,
    },
    KubeletConfig: {
      replaces: "machine.kubelet",
      keys: {
        ...mapKeysUnder("machine.kubelet", "image", "extraArgs", "clusterDNS", "defaultRuntimeSeccompProfileEnabled"),
        config: "machine.kubelet.extraConfig",
      },
      deleted: ["machine.kubelet.skipNodeRegistration", true],
    },
    ResolverConfig: createSingleKeyForm("machine.features.hostDNS", "hostDNS", false),
    UnattendedInstallConfig: {
      replaces: "machine.install",
      keys: Object.fromEntries(
        ["reboot", "installer", "provisioning"].map((key) => [
          key,
          refuseUnlessDefault(
            "has no effect, since servers boot from an installed image; remove the document, and see the key image",
          ),
        ]),
      ),
    },
  }),
);

/** A document in terms of the main one. */
export interface Translation {
  /** Key of the main document that Talos refuses the document with. */
  readonly replaces: KeyPath;
  readonly main: Content;
  /** The part that stays a document of its own, if there is one. */
  readonly rest: readonly Content[];
  /** Keys that the main document cannot express, with the advice. */
  readonly refused: readonly (readonly [path: KeyPath, message: string])[];
  /** Path in the document as it is written, for a path in `main`. */
  readonly toWrittenPath: (path: KeyPath) => KeyPath;
}

const toKeyPath = (place: string | KeyPath): KeyPath => (typeof place === "string" ? place.split(".") : place);

/** True if the second path begins with the first. */
export const isPrefix = (path: KeyPath, of: KeyPath): boolean => path.every((key, i) => key === of[i]);

/** A document in terms of the main one; undefined if Talos accepts it beside that. */
export function translate(content: Content, isForControlPlanes: boolean): Translation | undefined {
  const { kind, apiVersion, ...body } = content;
  const form = FORMS.get(kind);
  const isResolver = kind === "ResolverConfig";
  if (form === undefined || (isResolver && !isMapping(body["hostDNS"]))) return undefined;
  const { keys, replaces, present, stays = false, deleted = [replaces, DELETE] } = form;
  const moved: (readonly [from: KeyPath, ...Setting])[] = [];
  const refused: (readonly [KeyPath, string])[] = [];
  const rest: Record<string, unknown> = {};
  const move = (from: KeyPath, value: unknown): void => {
    const name = from.join(".");
    const mapping = keys !== undefined && Object.hasOwn(keys, name) ? keys[name] : undefined;
    if (value === null) return;
    if (typeof mapping === "string") moved.push([from, mapping, value]);
    else if (mapping !== undefined) {
      const result = mapping(value, isForControlPlanes);
      if ("refused" in result) refused.push([from, result.refused]);
      else moved.push(...result.map((setting) => [from, ...setting] as const));
    } else if (isResolver) rest[name] = value;
    else if (isMapping(value) && Object.keys(keys ?? {}).some((key) => key.startsWith(`${name}.`))) {
      for (const [key, inner] of Object.entries(value)) move([...from, key], inner);
    } else refused.push([from, NO_KEY]);
  };
  if (keys === undefined) moved.push([[], replaces, [body]]);
  else if (isDeletion(body)) moved.push([["$patch"], ...deleted]);
  else {
    if (present !== undefined) moved.push([["kind"], ...present]);
    for (const [key, value] of Object.entries(body)) move([key], value);
  }
  return {
    replaces: toKeyPath(replaces),
    main: moved.reduce<unknown>((main, [, to, value]) => updateAt(main, toKeyPath(to), () => value), {}) as Content,
    rest: stays ? [content] : Object.keys(rest).length === 0 ? [] : [{ apiVersion, kind, ...rest }],
    refused,
    toWrittenPath: (path) => {
      const [from = [], to = []] = moved.find(([, place]) => isPrefix(toKeyPath(place), path)) ?? [];
      const inner = path.slice(toKeyPath(to).length + (keys === undefined ? 1 : 0));
      return to.length === 0 || from[0] === "$patch" ? from : [...from, ...inner];
    },
  };
}
