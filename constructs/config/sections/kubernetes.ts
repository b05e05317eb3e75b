/** Kubernetes settings of the nodes. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { getPrefixLength } from "../ip";
import { addVPrefix, cidr, createVersionSchema, MAJOR_ONE } from "../primitives";
import { DEFAULT_VERSIONS, NEW_CLUSTERS } from "../releases";
import { section, type SectionRule } from "../section";
import { ESCAPED, httpUrl, imageRepository } from "../texts";

const claim = z.string().min(1).register(ESCAPED, { by: "renderJson" });

const oidc = z
  .strictObject({
    issuerUrl: httpUrl.regex(/^https:/i, "must be https, as Kubernetes requires").meta({
      description: "URL of the issuer, as in its tokens.",
    }),
    clientId: claim.meta({ description: "Client ID that the tokens are issued for." }),
    usernameClaim: claim.optional().meta({ description: "Claim with the user's name. Default: sub." }),
    usernamePrefix: claim.optional().meta({
      description: 'Prefix of user names in Kubernetes; "-" for none. Default: the issuer; none for the claim email.',
    }),
    groupsClaim: claim.optional().meta({ description: "Claim with the user's groups. Default: none." }),
    groupsPrefix: claim.optional().meta({ description: "Prefix of groups in Kubernetes. Default: none." }),
  })
  .meta({ id: "Oidc", description: "OpenID Connect issuer whose tokens the Kubernetes API accepts." });

const createImageSchema = (what: string, defaultImage: string) =>
  imageRepository.optional().meta({ description: `Image of ${what}. Default: ${defaultImage}.` });

// Names as in Talos' machine config.
const images = z
  .strictObject({
    kubelet: createImageSchema("the kubelet", "ghcr.io/siderolabs/kubelet"),
    apiServer: createImageSchema("the API server", "registry.k8s.io/kube-apiserver"),
    controllerManager: createImageSchema("the controller manager", "registry.k8s.io/kube-controller-manager"),
    scheduler: createImageSchema("the scheduler", "registry.k8s.io/kube-scheduler"),
    proxy: createImageSchema("kube-proxy", "registry.k8s.io/kube-proxy"),
  })
  .default({})
  .meta({
    id: "KubernetesImages",
    description:
      "Images of Kubernetes, without tags. To mirror registries, use `registries`. Default: ghcr.io/siderolabs/kubelet, and registry.k8s.io/kube-apiserver, kube-controller-manager, kube-scheduler and kube-proxy.",
  });

const schema = z
  .strictObject({
    // No default in the schema, for the same reason as with Talos.
    version: createVersionSchema(NEW_CLUSTERS.kubernetes, MAJOR_ONE).optional().meta({
      default: DEFAULT_VERSIONS.kubernetes,
      description:
        "Kubernetes version. A running cluster is upgraded to the version that you write here. Name one for every new cluster, as with Talos.",
    }),
    images,
    oidc: oidc.optional(),
    podCidr: cidr.default("10.244.0.0/16").meta({ description: "Network of the pods." }),
    serviceCidr: cidr.default("10.96.0.0/12").meta({ description: "Network of the services." }),
  })
  .prefault({})
  .meta({ id: "Kubernetes", description: "Kubernetes on the nodes." });

function resolve(written: z.output<typeof schema>) {
  const resolved = addVPrefix(written.version ?? DEFAULT_VERSIONS.kubernetes);
  return {
    ...written,
    /** With a leading "v". */
    version: resolved,
    /** Version that a running cluster is upgraded to; undefined if the file has none. */
    upgradeTo: written.version === undefined ? undefined : resolved,
    /** Arguments of the API server. */
    oidcFlags: buildOidcFlags(written.oidc),
  };
}

/** https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-flags */
function buildOidcFlags(written: z.output<typeof oidc> | undefined): Readonly<Record<string, string>> {
  const { issuerUrl, clientId, usernameClaim, usernamePrefix, groupsClaim, groupsPrefix } = written ?? {};
  const flags = {
    "oidc-issuer-url": issuerUrl,
    "oidc-client-id": clientId,
    "oidc-username-claim": usernameClaim,
    "oidc-username-prefix": usernamePrefix,
    "oidc-groups-claim": groupsClaim,
    "oidc-groups-prefix": groupsPrefix,
  };
  return Object.fromEntries(
    Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, value] as const])),
  );
}

type ResolvedKubernetes = Immutable<ReturnType<typeof resolve>>;

const serviceCidrSize: SectionRule<unknown, ResolvedKubernetes> = {
  id: "service-cidr-size",
  *check({ serviceCidr }) {
    // kube-apiserver refuses more than 20 bits; the cluster's DNS service is the tenth address.
    if (getPrefixLength(serviceCidr) < 12 || getPrefixLength(serviceCidr) > 28) {
      yield { path: ["serviceCidr"], message: `must be from /12 to /28; got ${serviceCidr}; use for example /16` };
    }
  },
};

/** Kubernetes settings of the nodes. */
export const kubernetes = section({ schema, resolve, rules: [serviceCidrSize] });
