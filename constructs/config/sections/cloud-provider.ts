/** What Kubernetes creates in the cloud: load balancers for Services, and volumes for claims. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { formatServiceAddressName } from "../names";
import { DNS_NAME, listDefinedKeys } from "../primitives";
import { type Context, section, type SectionRule } from "../section";
import { openStackName, path as pathText, UUID } from "../texts";
import type { ResolvedLoadBalancer } from "./load-balancer";
import type { ResolvedNetwork } from "./network";

/** Context with sections whose values are defaults here. */
export interface CloudProviderContext extends Context {
  readonly network: ResolvedNetwork;
  readonly loadBalancer: ResolvedLoadBalancer;
}

const credentialsFile = pathText.optional().meta({
  description:
    "clouds.yaml with one entry, which has an application credential; read by the apply only. Default: a new one with few rights.",
});

const loadBalancers = z
  .strictObject({
    kind: z.enum(["octavia", "cilium"]).default("octavia").meta({
      description:
        "octavia creates a load balancer for each Service; with cilium workers answer for reserved addresses, where the cloud has no Octavia.",
    }),
    addresses: z.int().min(0).max(20).optional().meta({
      description:
        "Only with cilium: number of addresses for Services, each with a floating IP if there is a floatingIpPool. Apply 0 before you remove this section. Default: 1.",
    }),
    floatingIpPool: openStackName.optional().meta({
      description:
        "External network for floating IPs, by name or ID. Default: that of loadBalancer, or of network.create; otherwise addresses of the nodes' network.",
    }),
    floatingSubnet: openStackName.optional().meta({
      description: "Subnet of floatingIpPool, by name or ID. Default: Neutron's choice.",
    }),
    provider: z.enum(["amphora", "ovn"]).optional().meta({
      description:
        "Driver of Octavia. With ovn, access.nodePorts has to list the clients. Default: that of loadBalancer, or amphora.",
    }),
    flavor: z.string().regex(UUID, "must be an ID from openstack loadbalancer flavor list").optional().meta({
      description: "ID of an Octavia flavor, not one of Nova. Default: the cloud's.",
    }),
    zone: openStackName.optional().meta({ description: "Availability zone of Octavia. Default: the cloud's." }),
    credentialsFile,
  })
  .meta({ id: "ServiceLoadBalancers", description: "Addresses for Services of type LoadBalancer." });

const storageClass = z
  .strictObject({
    type: openStackName.optional().meta({ description: "Volume type, by name or ID. Default: the cloud's." }),
    default: z.boolean().optional().meta({
      description: "Use it for claims that name no StorageClass. Default: true for the only one.",
    }),
    reclaimPolicy: z.enum(["Delete", "Retain"]).default("Delete").meta({
      description: "What happens to a volume when its claim is deleted.",
    }),
    filesystem: z.enum(["ext4", "xfs"]).default("ext4").meta({ description: "File system of new volumes." }),
    zone: openStackName.optional().meta({
      description: "Availability zone in Cinder. Default: that of the node if Cinder has it too, or the cloud's.",
    }),
    nodeZones: z.array(openStackName).min(1).optional().meta({
      description:
        "Zones in Nova whose nodes can attach these volumes, where Cinder calls them differently. Default: see zone.",
    }),
  })
  .meta({ id: "StorageClass", description: "A StorageClass, whose volumes can grow." });

const volumes = z
  .strictObject({
    classes: z
      .record(z.string(), storageClass)
      .default({ cinder: { reclaimPolicy: "Delete", filesystem: "ext4" } })
      .meta({
        description: "StorageClasses, by name.",
        default: { cinder: {} },
      }),
    maxPerNode: z.int().min(1).max(256).default(20).meta({
      description:
        "Volumes for claims that a node can attach. With virtio-blk a server has up to 26 disks, with those of the node itself.",
    }),
    snapshotController: z.boolean().default(true).meta({
      description: "Install the snapshot controller; false if another storage driver brings it.",
    }),
    credentialsFile,
  })
  .meta({ id: "ClaimedVolumes", description: "Cinder volumes for claims, with snapshots." });

const schema = z
  .strictObject({
    loadBalancers: loadBalancers.optional(),
    volumes: volumes.optional(),
    renewal: z.int().min(0).default(0).meta({
      description: "Any other number than before gives the cluster new application credentials.",
    }),
  })
  .prefault({})
  .meta({
    id: "CloudProvider",
    description: "Load balancers and volumes that Kubernetes creates in the cloud. Default: none.",
  });
type Written = z.output<typeof schema>;

function resolve({ loadBalancers: balancers, volumes: disks, renewal }: Written, context: CloudProviderContext) {
  const { loadBalancer, network, path } = context;
  const resolveFile = (name: string | undefined) => name && path(name);
  const apiPool = "floatingIpPool" in loadBalancer ? loadBalancer.floatingIpPool : undefined;
  const networkPool = network.kind === "create" ? network.externalNetwork : undefined;
  const isOvn = loadBalancer.kind === "octavia" && loadBalancer.provider === "ovn";
  const classes = Object.entries(disks?.classes ?? {});
  const { kind, addresses = 1, ...rest }: Partial<NonNullable<typeof balancers>> = balancers ?? {};
  return {
    renewal,
    /** Load balancers of Octavia. */
    loadBalancers:
      kind === "octavia"
        ? {
            ...rest,
            floatingIpPool: rest.floatingIpPool ?? apiPool ?? networkPool,
            provider: rest.provider ?? (isOvn ? ("ovn" as const) : ("amphora" as const)),
            credentialsFile: resolveFile(rest.credentialsFile),
            /** Networks from which they connect to the nodes: the nodes' own, or none if the file has no address range for it. */
            sources: network.cidr === undefined ? [] : [network.cidr],
          }
        : undefined,
    /** Addresses that Cilium gives to Services. */
    serviceAddresses:
      kind === "cilium"
        ? {
            /** Names of their ports. */
            names: Array.from({ length: addresses }, (_, index) => formatServiceAddressName(context.name, index)),
            // A router passes on floating IPs of its own external network only.
            floatingIpPool: rest.floatingIpPool ?? networkPool ?? apiPool,
          }
        : undefined,
    volumes: disks && {
      ...disks,
      classes: classes
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, one]) => ({ ...one, name, default: one.default ?? classes.length === 1 })),
      credentialsFile: resolveFile(disks.credentialsFile),
    },
  };
}

type ResolvedCloudProvider = Immutable<ReturnType<typeof resolve>>;

type CloudProviderRule = SectionRule<Written, ResolvedCloudProvider>;

const storageClasses: CloudProviderRule = {
  id: "storage-classes",
  *check({ volumes: disks }) {
    const all = disks?.classes ?? [];
    const defaults = all.filter((one) => one.default);
    const isPaired = all.some(({ nodeZones }) => nodeZones !== undefined);
    for (const { name, zone } of all) {
      const path = ["volumes", "classes", name];
      if (!DNS_NAME.test(name)) {
        yield {
          path,
          message: `names of StorageClasses must be lower-case DNS names; got ${JSON.stringify(name)}; rename it`,
        };
      } else if (name === defaults[1]?.name) {
        yield {
          path: [...path, "default"],
          message: `only one StorageClass can be the default one; got ${defaults.map((one) => one.name).join(" and ")}; remove one default`,
        };
      } else if (isPaired && zone === undefined) {
        yield {
          path,
          message: "needs a zone, since another StorageClass has nodeZones: add the zone's name in Cinder",
        };
      }
    }
  },
};

/** The provider ovn has neither flavors nor zones: https://docs.openstack.org/ovn-octavia-provider/latest/admin/driver.html */
const ovnLoadBalancers: CloudProviderRule = {
  id: "cloud-provider-ovn",
  *check({ loadBalancers: balancers }) {
    if (balancers?.provider !== "ovn") return;
    for (const key of ["flavor", "zone"] as const) {
      if (balancers[key] === undefined) continue;
      yield {
        path: ["loadBalancers", key],
        message: `the provider ovn uses no machines, so it has none; got ${JSON.stringify(balancers[key])}; remove it, or use provider: amphora`,
      };
    }
  },
};

/** Keys of a single kind. */
const OCTAVIA_KEYS = ["floatingSubnet", "provider", "flavor", "zone", "credentialsFile"] as const;
const CILIUM_KEYS = ["addresses"] as const;

const loadBalancerKind: CloudProviderRule = {
  id: "cloud-provider-kind",
  *check(_, { loadBalancers: balancers }) {
    if (balancers === undefined) return;
    const [others, kind] = balancers.kind === "cilium" ? [OCTAVIA_KEYS, "octavia"] : [CILIUM_KEYS, "cilium"];
    for (const key of listDefinedKeys(balancers, others)) {
      yield { path: ["loadBalancers", key], message: `is for kind: ${kind}; got kind: ${balancers.kind}; remove it` };
    }
  },
};

/** What Kubernetes creates in the cloud. */
export const cloudProvider = section({
  schema,
  resolve,
  rules: [storageClasses, ovnLoadBalancers, loadBalancerKind],
  *warnings({ loadBalancers: balancers }) {
    if (balancers?.provider !== "ovn") return;
    yield {
      path: ["loadBalancers"],
      message:
        "the provider ovn ignores loadBalancerSourceRanges, so every Service is open to all networks of access.nodePorts; list only those that may use all Services, or use provider: amphora",
    };
  },
});
