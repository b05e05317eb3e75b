/** What a cluster can use besides servers: volumes and load balancers for Kubernetes, and an S3 store for the state. */
import { isIpv4 } from "../../../constructs/config/ip";
import { toInlineYaml } from "../cluster/edited-text";
import { type Choice, createChoice, findNetwork, isExternal } from "./choices";
import { hasCloud, type Offer } from "./offer";

/** The answers that these parts depend on. */
interface ServiceAnswers {
  readonly name: string;
  readonly network: string;
  readonly workers: string;
  readonly "load-balancer": string;
  readonly volumes: string;
  readonly "service-load-balancers": string;
  readonly state: string;
  readonly bucket: string;
}

/** Why a cluster cannot have a part of `cloudProvider`; undefined if nothing is known against it. */
type FindObstacle = (offer: Offer, answers: ServiceAnswers) => string | undefined;

/** Why a cluster cannot have volumes of Cinder. */
export const findVolumeObstacle: FindObstacle = ({ volumeZones, credentialObstacle }) =>
  volumeZones?.length === 0 ? "the cloud has no Cinder" : credentialObstacle;

/** Why a cluster cannot have load balancers of Octavia for its Services. */
export const findBalancerObstacle: FindObstacle = (offer, { network, workers }) => {
  const found = findNetwork(network, offer);
  if (offer.balancers?.length === 0) return "the cloud has no Octavia";
  if (workers === "0") return "they forward to workers, and the cluster has none";
  if (found !== undefined && !isExternal(found) && found.cidrs.length > 1)
    return `${network} has several subnets; set network.subnet, network.cidr and cloudProvider in the file afterwards`;
  return offer.credentialObstacle;
};

/** "no" comes first: neither Enter nor --yes may put credentials into a cluster. */
const YES_OR_NO = [
  createChoice("no", "you can add cloudProvider to the file later"),
  createChoice("yes", "the apply puts an application credential of this project into the cluster"),
];

/** Choices and validation of the question about a part of `cloudProvider`, which is asked if the cloud has listed its service. */
export const defineCloudProviderQuestion = (service: keyof Offer, findObstacle: FindObstacle) => ({
  takes: "no, or yes, which puts an application credential into the cluster",
  choices: (offer: Offer, answers: ServiceAnswers): readonly Choice[] =>
    offer[service] === undefined || findObstacle(offer, answers) !== undefined ? [] : YES_OR_NO,
  validate: (reply: string, offer: Offer, answers: ServiceAnswers): readonly string[] => {
    if (reply === "yes") return [findObstacle(offer, answers) ?? []].flat();
    return ["", "no"].includes(reply) ? [] : [`must be yes or no; got ${reply}`];
  },
});

/** Answer for a state in a file. */
export const LOCAL_STATE = "local";

/** True if the answer is a store. */
export const hasStateStore = ({ state }: Pick<ServiceAnswers, "state">): boolean =>
  state !== "" && state !== LOCAL_STATE;

/** Places for the state; without a cloud, the question is not asked. */
export const listStateChoices = (offer: Offer): readonly Choice[] =>
  hasCloud(offer)
    ? [
        createChoice(LOCAL_STATE, "a file on this machine; for a team or a pipeline, enter the URL of an S3 store"),
        ...(offer.objectStore === undefined
          ? []
          : [createChoice(offer.objectStore, "the cloud's object store, if it serves S3 at this URL")]),
      ]
    : [];

/** Default name of the state's bucket. */
export const proposeBucket = ({ name }: Pick<ServiceAnswers, "name">): string => `${name}-state`;

/** True if Octavia has only the provider ovn. */
export const hasOnlyOvn = ({ balancers = [] }: Offer): boolean =>
  balancers.length > 0 && !balancers.includes("amphora");

/** Lines of `access` for the provider ovn, which keeps the addresses of clients. */
export const renderNodePorts = (
  answers: ServiceAnswers,
  offer: Offer,
  clients: readonly string[],
): readonly string[] =>
  hasOnlyOvn(offer) && findBalancerObstacle(offer, answers) === undefined
    ? [
        `  ${answers["service-load-balancers"] === "yes" ? "" : "# "}nodePorts: [${clients.filter(isIpv4).map(toInlineYaml).join(", ")}] # clients of cloudProvider.loadBalancers`,
      ]
    : [];

/** The section `cloudProvider`; parts that the cloud may have, but that were not chosen, are comments. */
export function renderCloudProvider(answers: ServiceAnswers, offer: Offer, root: string): readonly string[] {
  // The provider of the APIs' load balancer is the default.
  const provider = hasOnlyOvn(offer) && answers["load-balancer"] !== "octavia" ? "{ provider: ovn }" : "{}";
  const parts = [
    { line: "volumes: {} # Cinder, for PersistentVolumeClaims", answer: answers.volumes, has: offer.volumeZones },
    {
      line: `loadBalancers: ${provider} # Octavia, for Services of type LoadBalancer`,
      answer: answers["service-load-balancers"],
      has: offer.balancers,
    },
  ].filter(({ has }) => has?.length !== 0);
  if (parts.length === 0) return [];
  const about = `# Each part of cloudProvider puts an application credential into the cluster: ${root}/docs/cloud-provider.md`;
  return parts.some(({ answer }) => answer === "yes")
    ? [about, "cloudProvider:", ...parts.map(({ line, answer }) => `  ${answer === "yes" ? "" : "# "}${line}`)]
    : [about, "# cloudProvider:", ...parts.map(({ line }) => `#   ${line}`)];
}

/** The section `state`; a comment with its keys for a local state. */
export function renderState(answers: ServiceAnswers, { objectStore }: Offer, root: string): readonly string[] {
  const isChosen = hasStateStore(answers);
  const endpoint = isChosen ? answers.state : (objectStore ?? "https://s3.example.org");
  // Unlike other stores, AWS refuses requests that are signed for another region.
  const region = /\.([a-z]{2}(?:-[a-z]+)+-\d+)\.amazonaws\.com/.exec(endpoint)?.[1];
  const lines = [
    "state:",
    "  kind: s3",
    `  endpoint: ${toInlineYaml(endpoint)}`,
    ...(region === undefined ? [] : [`  region: ${region}`]),
    `  bucket: ${toInlineYaml(answers.bucket || proposeBucket(answers))}`,
  ];
  return isChosen
    ? [`# The keys of the store come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: ${root}/docs/state.md`, ...lines]
    : [
        `# The state is a file on this machine. A team or a pipeline needs it in S3: ${root}/docs/state.md`,
        ...lines.map((line) => `# ${line}`),
      ];
}
