import { Failure } from "../../../runtime/result";
import {
  ANY_ZONE,
  type Choice,
  createChoice,
  listAccessChoices,
  listBalancerChoices,
  listDomainChoices,
  listFlavorChoices,
  listImageChoices,
  listKeyPairChoices,
  listNetworkChoices,
  listZoneChoices,
  NO_DOMAIN,
  validateAccess,
  validateChoice,
  validateFlavor,
  validateNetwork,
} from "./choices";
import type { Offer } from "./offer";
import { formatPreparations } from "./preparations";
import {
  defineCloudProviderQuestion,
  findBalancerObstacle,
  findVolumeObstacle,
  hasStateStore,
  listStateChoices,
  LOCAL_STATE,
  proposeBucket,
} from "./services";

/** Questions, each also an option of the command. */
export const NAMES = [
  "name",
  "network",
  "load-balancer",
  "image",
  "key-pair",
  "control-planes",
  "workers",
  "flavor",
  "zones",
  "domain",
  "access",
  "volumes",
  "service-load-balancers",
  "state",
  "bucket",
] as const;
type Name = (typeof NAMES)[number];

/** Answers to all questions, as entered; empty for questions that the cluster does not need. */
export type Answers = Readonly<Record<Name, string>>;

interface Question {
  readonly text: string;
  /**
   * Possible answers, for `--help`.
   *
   * @default - the text is enough
   */
  readonly takes?: string;
  /**
   * The cloud's list that contains every valid answer.
   *
   * @default - other answers than the proposed ones may be valid
   */
  readonly list?: keyof Offer;
  /** Proposed answers, the default first; none if earlier answers make the question unnecessary. */
  readonly choices: (offer: Offer, answers: Answers) => readonly Choice[];
  /**
   * Reasons why an answer cannot work, although the cluster file would be valid.
   *
   * @default - none
   */
  readonly validate?: (reply: string, offer: Offer, answers: Answers) => readonly string[];
}

const hasHaproxy = (answers: Answers) => answers["load-balancer"] === "haproxy";

/** The questions, in their order. */
export const QUESTIONS: Readonly<Record<Name, Question>> = {
  name: {
    text: "Name of the cluster, which cannot change later",
    choices: ({ name = "demo" }) => [createChoice(name)],
  },
  network: { text: "Network of the nodes", list: "networks", choices: listNetworkChoices, validate: validateNetwork },
  "load-balancer": {
    text: "Load balancer for the APIs",
    takes: "haproxy, octavia or none",
    list: "balancers",
    choices: listBalancerChoices,
  },
  image: {
    text: "Image of the load balancer, with cloud-init and apt",
    list: "images",
    choices: (offer, answers) => (hasHaproxy(answers) ? listImageChoices(offer) : []),
  },
  "key-pair": {
    text: "Key pair of the load balancer, whose private key the apply needs",
    list: "keyPairs",
    choices: (offer, answers) => (hasHaproxy(answers) ? listKeyPairChoices(offer) : []),
  },
  "control-planes": {
    text: "Number of control planes; with 3, the cluster survives the loss of one",
    choices: (_, answers) => (answers["load-balancer"] === "none" ? [] : [createChoice("3")]),
  },
  workers: { text: "Number of workers", choices: () => [createChoice("2")] },
  flavor: { text: "Flavor of the nodes", list: "flavors", choices: listFlavorChoices, validate: validateFlavor },
  zones: {
    text: "Availability zones of the nodes",
    takes: `separated by commas, or ${ANY_ZONE}`,
    choices: (offer, { flavor }) => listZoneChoices(offer, flavor),
  },
  domain: {
    text: "Domain of the cluster, which cannot change later",
    takes: `${NO_DOMAIN} if the API needs no DNS name`,
    choices: listDomainChoices,
  },
  access: {
    text: "Networks that may use the APIs, including yours",
    takes: "in CIDR notation or as single addresses, separated by commas",
    choices: listAccessChoices,
    validate: validateAccess,
  },
  volumes: {
    text: "Volumes of Cinder for PersistentVolumeClaims",
    ...defineCloudProviderQuestion("volumeZones", findVolumeObstacle),
  },
  "service-load-balancers": {
    text: "Load balancers of Octavia for Services",
    ...defineCloudProviderQuestion("balancers", findBalancerObstacle),
  },
  state: {
    text: "Place of OpenTofu's state",
    takes: `${LOCAL_STATE}, or the URL of an S3 store`,
    choices: listStateChoices,
    validate: (reply, _, answers) =>
      hasStateStore(answers) && !/^https?:/.test(reply)
        ? [`must be ${LOCAL_STATE}, or the URL of an S3 store such as https://s3.example.org; got ${reply}`]
        : [],
  },
  bucket: {
    text: "Bucket of the state",
    choices: (_, answers) => (hasStateStore(answers) ? [createChoice(proposeBucket(answers))] : []),
    validate: (reply, _, answers) =>
      reply === "" || hasStateStore(answers) ? [] : ["is for a state in S3; give the URL of its store with --state"],
  },
};

/** The given answers, and defaults for the others. */
export const applyDefaults = (provided: Partial<Answers>, offer: Offer): Answers =>
  NAMES.reduce<Answers>(
    (answers, name) => ({
      ...answers,
      [name]: provided[name] ?? QUESTIONS[name].choices(offer, answers)[0]?.value ?? "",
    }),
    Object.fromEntries(NAMES.map((name) => [name, ""])) as Answers,
  );

/**
 * Completes the answers with defaults, and prints what has to be done before the apply.
 *
 * @throws if the cluster file could not work
 */
export function complete(provided: Partial<Answers>, offer: Offer): Answers {
  const answers = applyDefaults(provided, offer);
  const problems = NAMES.flatMap((name) =>
    (QUESTIONS[name].validate?.(answers[name], offer, answers) ?? []).map((problem) => `--${name}: ${problem}`),
  );
  if (problems.length > 0)
    throw new Failure(`nothing is written, since the cluster could not work:\n${problems.join("\n")}`);
  const preparations = formatPreparations(answers, offer);
  if (preparations !== undefined) console.error(preparations);
  return answers;
}

/** True if other answers than the proposed ones may be valid. */
export const isOpen = (name: keyof Answers, offer: Offer): boolean => {
  const { list } = QUESTIONS[name];
  return list === undefined || offer[list] === undefined;
};

/** Errors for answers that are not in the cloud's lists. */
export const validateAnswersAgainstOffer = (provided: Partial<Answers>, offer: Offer): readonly string[] =>
  NAMES.flatMap((name) => {
    const [reply, choices] = [provided[name], QUESTIONS[name].choices(offer, applyDefaults(provided, offer))];
    return reply === undefined || isOpen(name, offer) || choices.length === 0
      ? []
      : validateChoice(choices, reply).map((problem) => `--${name}: ${problem}`);
  });
