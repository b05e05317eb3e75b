import { applicationCredentials, type Consumer } from "../../../steps/openstack/application-credentials";
import type { OpenStack } from "../../../steps/openstack/client";
import { adminRoleOf, grantableRoles, UnfitCredential } from "../../../steps/openstack/consumers";
import { tryCredentialsFile } from "../../../steps/openstack/credentials-file";
import { livingClusters, NOWHERE, takenBalancers } from "../../../steps/openstack/ownership";
import { isDenied, unlessDenied } from "../../../steps/openstack/refusal";
import { some } from "../cli/format";
import { type Trouble, verdict } from "../cluster/trouble";
import type { CheckContext, CloudCheck } from "./check";

const PARTS = [
  {
    key: "loadBalancers",
    consumer: "cloud-controller",
    service: "load-balancer",
    name: "Octavia",
    what: "load balancers",
  },
  { key: "volumes", consumer: "cinder-csi", service: "volumev3", name: "Cinder", what: "volumes" },
] as const;

/** Checks that the cloud has what `cloudProvider` needs, that its programs can get credentials, and that the cluster's name is free. */
export const cloudProviderCheck: CloudCheck = {
  name: "Kubernetes",
  needed: ({ config: { cloudProvider } }) => (cloudProvider.loadBalancers ?? cloudProvider.volumes) !== undefined,
  ask: async (context, cloud) => {
    const parts = PARTS.filter(({ key }) => context.config.cloudProvider[key] !== undefined);
    const troubles = await Promise.all(parts.map((part) => troublesOf(part, context, cloud).catch(asTrouble)));
    return verdict(troubles.flat(), `can create ${parts.map(({ what }) => what).join(" and ")}`);
  },
};

function asTrouble(error: unknown): readonly Trouble[] {
  if (error instanceof UnfitCredential) return [{ text: error.text, remedy: error.remedy }];
  throw error;
}

async function troublesOf(
  { key, consumer, service, name }: (typeof PARTS)[number],
  context: CheckContext,
  cloud: OpenStack,
): Promise<readonly Trouble[]> {
  if (!cloud.has(service)) {
    const instead = key === "loadBalancers" ? ", or use kind: cilium, after docs/cloud-provider.md" : "";
    return [
      { text: `the cloud has no ${name}`, remedy: `remove cloudProvider.${key} from the cluster file${instead}` },
    ];
  }
  const file = context.config.cloudProvider[key]?.credentialsFile;
  if (file === undefined && !cloud.makesCredentials) {
    const remedy = `log in with a password, or set cloudProvider.${key}.credentialsFile`;
    return [{ text: "this login is an application credential, which must not create others", remedy }];
  }
  if (file === undefined) grantableRoles(cloud, consumer);
  const login = file === undefined ? cloud : (await tryCredentialsFile(cloud, consumer, file)).login;
  return [
    ...(await administrators(cloud, context.config.name, consumer)),
    ...(key === "loadBalancers" ? await namesakes(login, context) : []),
  ];
}

/** Earlier releases could give a program all roles of the login, and an apply looks at them only when `cloudProvider` changes. */
async function administrators(cloud: OpenStack, cluster: string, consumer: Consumer): Promise<readonly Trouble[]> {
  const made = await unlessDenied(applicationCredentials(cloud, cluster, [consumer]));
  return made.flatMap(({ name, roles = [] }) => {
    const admin = adminRoleOf(roles);
    const remedy = "write another number into cloudProvider.renewal, and apply";
    return admin === undefined ? [] : [{ text: `the application credential ${name} has the role ${admin}`, remedy }];
  });
}

async function namesakes(cloud: OpenStack, { config: { name }, state }: CheckContext): Promise<readonly Trouble[]> {
  const [footprint = NOWHERE] = state === undefined ? [] : await livingClusters(cloud, name);
  try {
    const taken = await takenBalancers(cloud, name, footprint);
    if (taken.length === 0) return [];
    return [
      {
        text: `load balancers of another cluster have the name ${name}, and the cloud controller would take them over: ${some(taken)}`,
        remedy: "give a new cluster another name, or delete them if their cluster is gone",
      },
    ];
  } catch (error) {
    if (!isDenied(error)) throw error;
    return [{ text: error.message, remedy: "ask the cloud's operator for the role load-balancer_member" }];
  }
}
