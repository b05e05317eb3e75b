/** Nodes of a cluster and their pools. */
import type { KeyPath } from "../../runtime/common/json";
import type { ResolvedControlPlane } from "./sections/control-plane";
import type { ResolvedImage } from "./sections/image";
import type { ResolvedNode } from "./sections/pool";
import type { ResolvedWorkerPool } from "./sections/workers";

/** The control plane, or one pool of workers. */
export type ResolvedPool = Omit<ResolvedWorkerPool, "maxUnavailable"> & {
  /** Control planes only. */
  readonly etcdVolume?: ResolvedControlPlane["etcdVolume"];
  /** Workers only. */
  readonly maxUnavailable?: number;
};

/** Sections of the resolved config that list nodes. */
export interface Pools {
  readonly controlPlane: ResolvedControlPlane;
  readonly workers: readonly ResolvedPool[];
}

/** The control plane and the pools of workers. */
export const allPools = ({ controlPlane, workers }: Pools): readonly ResolvedPool[] => [controlPlane, ...workers];

/** Every node: control planes first, then the workers by pool. */
export const allNodes = (pools: Pools): readonly ResolvedNode[] => allPools(pools).flatMap(({ nodes }) => nodes);

/** Zones that pools name, with or without nodes; an empty text stands for a pool that leaves the choice to Nova. */
export const poolZones = (pools: Pools): readonly string[] => [
  ...new Set(allPools(pools).flatMap(({ zones }) => (zones.length === 0 ? "" : zones.map(withoutHost)))),
];

/** Nova also takes `zone:host`. */
export const withoutHost = (zone: string): string => zone.replace(/:.*/, "");

/** Number of nodes. */
export const nodeCount = (pools: Pools): number =>
  allPools(pools).reduce((count, { nodes }) => count + nodes.length, 0);

/** Names of all nodes, in the order of `listNodes`. */
export const nodeNames = (pools: Pools): readonly string[] => allNodes(pools).map(({ name }) => name);

/** Fixed addresses of nodes in the cluster file. */
export const fixedAddresses = (pools: Pools): readonly string[] =>
  allNodes(pools).flatMap(({ address }) => address ?? []);

/** Boot image of a pool's nodes. */
export const imageOf = ({ image }: ResolvedPool, config: { readonly image: ResolvedImage }): ResolvedImage =>
  image ?? config.image;

/** Path of a pool in the cluster file. */
export const poolPath = ({ name, machineType }: ResolvedPool): KeyPath =>
  machineType === "controlplane" ? ["controlPlane"] : ["workers", name];
