/** Common keys of the control plane and the pools of workers, and the nodes that result from them. */
import { z } from "zod";
import type { KeyPath } from "../../../runtime/common/json";
import { formatNodeName } from "../names";
import { cidr, dnsLabel, ipv4 } from "../primitives";
import type { ResolvedPatch, WrittenPatch } from "../reader/patches";
import type { Context } from "../section";
import { freeText, freeTexts, openStackName, propertyName, propertyValue } from "../texts";
import { poolImage, type ResolvedPoolImage } from "./image";
import { patchList, type ResolvedPatches } from "./patches";

/** Root disk on a Cinder volume instead of the flavor's local disk. */
const createRootVolumeSchema = (image: string, id: string) =>
  z
    .strictObject({
      sizeGiB: z.int().min(10, `must be at least 10: ${image} and what is written need that much`).meta({
        description: "Size in GiB. On nodes, the EPHEMERAL partition gets the space that the image does not need.",
      }),
      type: openStackName.optional().meta({ description: "Volume type. Default: the cloud's default volume type." }),
    })
    .meta({
      id,
      description: "Root disk as a volume instead of the flavor's local disk.",
    });

/** Root disk of a node. */
export const rootVolume = createRootVolumeSchema("the Talos image", "RootVolume");

/** Root disk of the load balancer. */
export const loadBalancerVolume = createRootVolumeSchema("its image", "LoadBalancerVolume");

/** Root disk on a Cinder volume; undefined for the flavor's local disk. */
export type RootVolume = z.output<typeof rootVolume> | undefined;

const dataVolume = z
  .strictObject({
    name: dnsLabel.meta({ description: "Name of the volume on the node, and part of its name in Cinder." }),
    sizeGiB: z.int().min(1).meta({ description: "Size in GiB." }),
    type: openStackName.optional().meta({
      description: "Type of new volumes. Default: the cloud's default volume type.",
    }),
    zone: openStackName.optional().meta({
      description:
        "Availability zone of new volumes, if Cinder has other zones than Nova, for example nova. Default: the zone of the node.",
    }),
    filesystem: z.enum(["xfs", "ext4"]).optional().meta({
      description:
        "Filesystem that Talos creates on an empty volume and mounts at /var/mnt/<name>. Default: none, for pods or a storage system that use the disk itself.",
    }),
    keep: z.boolean().default(true).meta({
      description:
        "Keep the volume and its data when it, its node or its pool is removed from this file, or the cluster is destroyed.",
    }),
  })
  .meta({ id: "DataVolume", description: "A data volume of each node; it outlives the server." });

const additionalNetwork = z
  .strictObject({
    name: dnsLabel.meta({ description: "Name of the network on the node; the port is called <node>-<name>." }),
    network: openStackName.optional().meta({
      description: "Existing network, by name or ID. Default: the network with this name.",
    }),
    subnet: openStackName.optional().meta({
      description: "Subnet for new ports, by name or ID. Default: Neutron's choice.",
    }),
    portSecurity: z
      .union([z.boolean(), z.literal("of-network")], "must be true, false or of-network")
      .default(true)
      .meta({
        description:
          "true applies the nodes' security groups. false lets all traffic pass, which only the owner of the network may set. of-network makes ports without groups, for a network without port security.",
      }),
    vnicType: z.enum(["normal", "direct", "macvtap"]).default("normal").meta({
      description: "Type of the port: direct and macvtap are SR-IOV, which the hosts of the flavor must support.",
    }),
  })
  .meta({ id: "FurtherNetwork", description: "An additional network, with a port for each node." });

const taint = z
  .strictObject({
    key: freeText.meta({ description: "Key, for example example.org/gpu." }),
    value: freeText.default("").meta({ description: "Value." }),
    effect: z
      .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
      .meta({ description: "Effect on pods without a toleration." }),
  })
  .meta({ id: "Taint", description: "A Kubernetes taint." });

/** Keys of every pool. */
export const machine = {
  flavor: openStackName.meta({ description: "Flavor, by name or ID; a flavor without a disk needs rootVolume." }),
  image: poolImage.optional(),
  rootVolume: rootVolume.optional(),
  zones: z.array(openStackName).default([]).meta({
    description: "Availability zones, over which the nodes are distributed in turn; empty for Nova's choice.",
  }),
  metadata: z.record(propertyName, propertyValue).default({}).meta({
    description: "Additional metadata of the servers in Nova, besides cluster and pool.",
  }),
  volumes: z.array(dataVolume).default([]).meta({ description: "Data volumes of each node." }),
  labels: freeTexts.default({}).meta({ description: "Labels of the Kubernetes nodes." }),
  annotations: freeTexts.default({}).meta({ description: "Annotations of the Kubernetes nodes." }),
  taints: z.array(taint).default([]).meta({
    description: "Taints, which a node gets when it joins; control planes also keep their own.",
  }),
  securityGroups: z.array(openStackName).default([]).meta({
    description: "Additional security groups of the nodes, which must exist, by name or ID.",
  }),
  addressPairs: z.array(cidr).optional().meta({
    description:
      "Allowed address pairs of the nodes' ports: networks with additional addresses that the nodes use, for example for MetalLB or for pods without a tunnel; /32 for one address. Default: pairs on the ports stay unchanged.",
  }),
  networks: z.array(additionalNetwork).default([]).meta({
    description:
      "Additional existing networks of the nodes, for example for storage. Running nodes get them with their next server.",
  }),
  addresses: z.record(z.string(), ipv4).default({}).meta({
    description:
      "Fixed addresses of nodes, for example { demo-general-1: 10.0.0.21 }, which only the owner of the network may set. Other nodes get Neutron's choice.",
  }),
  patches: patchList.meta({
    description: "Patches for these nodes, merged after those for all nodes and for the role.",
  }),
  without: z.array(dnsLabel).default([]).meta({
    description:
      "Names to skip, for example demo-general-1, so that one node can be removed while the others keep their names. count is still the number of nodes.",
  }),
  replace: z.record(z.string(), z.int().min(1)).default({}).meta({
    description:
      "Nodes to replace, one at a time: a new number gives a node a new server, for example { demo-general-1: 1 }, or { all: 1 } for the pool. Removing a line changes nothing.",
  }),
};

/** Key of `replace` for all nodes of the pool, which no node can have as its name. */
export const EVERY_NODE = "all";

const policy = z
  .enum(["anti-affinity", "soft-anti-affinity", "affinity", "soft-affinity", "none"])
  .meta({ description: "Policy of the server groups; none for no group." });

/** Policy for servers that must not share a host. */
export const serverGroupPolicy = policy.default("anti-affinity");

/** Policy for pools that may have more servers than the cloud has hosts. Existing groups keep their policy. */
export const softGroupPolicy = policy.default("soft-anti-affinity");

/** Role of a node, as in `machine.type`. */
export type MachineType = "controlplane" | "worker";

/** Node with its names and settings. */
export interface ResolvedNode {
  /** `<cluster>-<pool>-<index>`: name of the server, the port, the machine config and the Kubernetes node. */
  readonly name: string;
  /** `control-plane`, or the key of the pool in the file. */
  readonly pool: string;
  readonly machineType: MachineType;
  /** Index in the pool, from 0. */
  readonly index: number;
  /** Availability zone; undefined leaves the choice to Nova. */
  readonly zone: string | undefined;
  /** Fixed address; undefined leaves the choice to Neutron. */
  readonly address: string | undefined;
  /** Index of its server group in the pool, from 0. */
  readonly group: number;
  /** Patches for this node only. */
  readonly patches: readonly ResolvedPatch[];
  /** Numbers in `replace` for its pool and for itself. A changed number means a new server. */
  readonly generation: { readonly pool?: number; readonly node?: number };
}

/** Context with the size of server groups, patches for single nodes, and images of pools. */
export interface PoolContext extends Context {
  readonly openstack: { readonly serverGroupSize: number };
  readonly patchesOfNodes: ResolvedPatches["nodes"];
  /** Resolves the image of a pool from its settings and its name. */
  readonly resolveImage: (own: z.output<typeof poolImage> | undefined, pool: string) => ResolvedPoolImage;
}

/** Keys that determine the nodes of a pool. */
interface WrittenPool {
  readonly count: number;
  readonly image?: z.output<typeof poolImage> | undefined;
  readonly zones: readonly string[];
  readonly addresses: Readonly<Record<string, string>>;
  readonly patches: readonly WrittenPatch[];
  readonly without: readonly string[];
  readonly replace: Readonly<Record<string, number>>;
}

/** Pool with its nodes; all other keys stay as written. */
export function resolvePool<W extends WrittenPool>(
  { count, image, zones, addresses, patches, without, replace, ...rest }: W,
  identity: { readonly name: string; readonly machineType: MachineType; readonly place: KeyPath },
  context: PoolContext,
) {
  const { name: pool, machineType, place } = identity;
  const poolGeneration = replace[EVERY_NODE];
  const resolveNode = (index: number): ResolvedNode => {
    const name = formatNodeName(context.name, pool, index);
    const own = replace[name];
    return {
      name,
      pool,
      machineType,
      index,
      zone: zones[index % zones.length],
      address: addresses[name],
      group: Math.floor(index / context.openstack.serverGroupSize),
      patches: context.patchesOfNodes[name] ?? [],
      generation: {
        ...(poolGeneration === undefined ? {} : { pool: poolGeneration }),
        ...(own === undefined ? {} : { node: own }),
      },
    };
  };
  // Indexes are never reused: those of removed nodes stay free.
  const numbers = Array.from({ length: count + without.length }, (_, index) => index)
    .filter((index) => !without.includes(formatNodeName(context.name, pool, index)))
    .slice(0, count);
  return {
    ...rest,
    /** `control-plane`, or the key of the pool in the file. */
    name: pool,
    machineType,
    /** Zones as written, including those that have no node yet. */
    zones,
    /** Undefined for the image of the cluster. */
    image: context.resolveImage(image, pool),
    /** Patches for this pool only. */
    patches: context.patches(patches, [...place, "patches"]),
    nodes: numbers.map(resolveNode),
  };
}
