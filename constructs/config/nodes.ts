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
export const listPools = ({ controlPlane, workers }: Pools): readonly ResolvedPool[] => [controlPlane, ...workers];

/** Every node: control planes first, then the workers by pool. */
export const listNodes = (pools: Pools): readonly ResolvedNode[] => listPools(pools).flatMap(({ nodes }) => nodes);

/** Zones that pools name, with or without nodes; an empty text stands for a pool that leaves the choice to Nova. */
export const listPoolZones = (pools: Pools): readonly string[] => [
  ...new Set(listPools(pools).flatMap(({ zones }) => (zones.length === 0 ? "" : zones.map(stripHost)))),
];

/** Nova also takes `zone:host`. */
export const stripHost = (zone: string): string => zone.replace(/:.*/, "");

/** Number of nodes. */
export const countNodes = (pools: Pools): number => listNodes(pools).length;

/** Names of all nodes, in the order of `listNodes`. */
export const listNodeNames = (pools: Pools): readonly string[] => listNodes(pools).map(({ name }) => name);

/** Fixed addresses of nodes in the cluster file. */
export const listFixedAddresses = (pools: Pools): readonly string[] =>
  listNodes(pools).flatMap(({ address }) => address ?? []);

/** Boot image of a pool's nodes. */
export const getPoolImage = ({ image }: ResolvedPool, config: { readonly image: ResolvedImage }): ResolvedImage =>
  image ?? config.image;

/** Path of a pool in the cluster file. */
export const getPoolPath = ({ name, machineType }: ResolvedPool): KeyPath =>
  machineType === "controlplane" ? ["controlPlane"] : ["workers", name];
