/** Access to the cloud, and its limits; credentials come from the environment only. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { section, type SectionRule } from "../section";
import { baseUrl, openStackName, tag } from "../texts";

/** Names that the provider uses for the APIs with a configurable address. */
const SERVICES = {
  compute: "compute",
  network: "network",
  image: "image",
  volume: "volumev3",
  dns: "dns",
  loadBalancer: "load-balancer",
} as const;
type Service = keyof typeof SERVICES;

const address = baseUrl
  .regex(/\/v\d[^/]*(\/|$)/, "must include the version of the API, for example https://network.example.org/v2.0")
  .optional();

const provider = z
  .strictObject({
    maxRetries: z.int().min(0).max(100).default(5).meta({
      description: "Retries of a request that the cloud rejects with 429 or does not answer.",
    }),
    endpoints: z
      .strictObject({
        compute: address.meta({ description: "Nova." }),
        network: address.meta({ description: "Neutron." }),
        image: address.meta({ description: "Glance." }),
        volume: address.meta({ description: "Cinder." }),
        dns: address.meta({ description: "Designate." }),
        loadBalancer: address.meta({ description: "Octavia." }),
      })
      .prefault({})
      .meta({
        id: "Endpoints",
        description: "URLs of APIs, with their versions, where the catalogue is wrong. Default: from the catalogue.",
      }),
  })
  .prefault({})
  .meta({ id: "OpenStackProvider", description: "Settings of OpenTofu's provider." });

const schema = z
  .strictObject({
    cloud: openStackName
      .optional()
      .meta({ description: "Entry of clouds.yaml. Default: OS_CLOUD, or the OS_* variables." }),
    region: openStackName.optional().meta({ description: "Region. Default: from the credentials." }),
    project: openStackName.optional().meta({
      description: "Project that the credentials must belong to, by name or ID. Default: that of the first apply.",
    }),
    keystoneRegion: openStackName.optional().meta({
      description: "Region of Keystone, if the catalogue lists it in another one. Default: region.",
    }),
    forceDelete: z.boolean().optional().meta({
      description:
        "Delete servers at once where Nova would keep them for a while, with the port that the node's next server needs; false for clouds that allow it to administrators only. Default: true for new servers; existing ones keep their value.",
    }),
    detachPorts: z.boolean().default(false).meta({
      description:
        "Detach ports before a server is deleted, for clouds that would delete them too, so that the node keeps its address. With it, a server on a dead hypervisor cannot be deleted.",
    }),
    keepPersistentVolumes: z.boolean().default(true).meta({
      description:
        "Keep the volumes of Kubernetes' claims, and their snapshots, when the cluster is destroyed. The destroy lists them.",
    }),
    serverGroupSize: z.int().min(1).default(5).meta({
      description: "Largest server group that the cloud accepts; larger pools get several groups.",
    }),
    tags: z
      .union([z.array(tag), z.literal(false)], "must be a list of tags, or false")
      .default([])
      .meta({
        description: "Additional tags for all resources that support them; false for clouds without tags.",
      }),
    provider,
  })
  .prefault({})
  .meta({ id: "OpenStack", description: "Access to the cloud, and its limits." });
type Written = z.output<typeof schema>;

/** Settings of the cluster; access to the cloud belongs to the stack. */
const resolve = ({
  project,
  keystoneRegion,
  forceDelete,
  detachPorts,
  keepPersistentVolumes,
  serverGroupSize,
  tags,
}: Written) => ({
  project,
  keystoneRegion,
  forceDelete,
  detachPorts,
  keepPersistentVolumes,
  serverGroupSize,
  tags,
});

type ResolvedOpenStack = Immutable<ReturnType<typeof resolve>>;

/** Access of a stack to the cloud; undefined values come from the environment of the apply. */
export const resolveCloudAccess = ({ cloud, region, provider: { maxRetries, endpoints } }: Written) => ({
  cloud,
  region,
  maxRetries,
  /** Addresses of APIs, by their types in the service catalogue; each ends with a slash. */
  endpoints: Object.fromEntries(
    Object.entries(endpoints).map(([service, url]) => [SERVICES[service as Service], url.replace(/\/*$/, "/")]),
  ),
});

/** Maximum number of tags in the file: Nova and Neutron accept 50, of which one is the cluster's. */
const MAX_TAGS = 49;

const openstackTags: SectionRule<unknown, ResolvedOpenStack> = {
  id: "openstack-tags",
  *check({ tags }) {
    if (tags === false) return;
    if (tags.length > MAX_TAGS) {
      yield {
        path: ["tags"],
        message: `Nova accepts ${MAX_TAGS + 1} tags, of which one is the cluster's; got ${tags.length}; use at most ${MAX_TAGS}`,
      };
    }
    for (const [i, tag] of tags.entries()) {
      const path = ["tags", i];
      if (/[,/]/.test(tag)) {
        yield { path, message: `Nova allows neither comma nor slash in tags; got ${JSON.stringify(tag)}` };
      }
      if (tags.indexOf(tag) < i) yield { path, message: `${JSON.stringify(tag)} is given twice; remove one of them` };
    }
  },
};

/** Access to the cloud, and its limits. */
export const openstack = section({ schema, resolve, rules: [openstackTags] });
