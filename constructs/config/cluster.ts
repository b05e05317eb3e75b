/** Schema and defaults of the cluster file, put together from its sections. */
import { z } from "zod";
import type { Immutable, KeyPath } from "../../runtime/common/json";
import type { ClusterFile } from "./cluster-file";
import { formatFqdn } from "./names";
import type { Context, Section } from "./section";
import { access } from "./sections/access";
import { backup } from "./sections/backup";
import { cloudProvider } from "./sections/cloud-provider";
import { cni } from "./sections/cni";
import { controlPlane } from "./sections/control-plane";
import { directories } from "./sections/directories";
import { dns } from "./sections/dns";
import { domain, name } from "./sections/identity";
import { image, resolvePoolImage } from "./sections/image";
import { kubernetes } from "./sections/kubernetes";
import { loadBalancer } from "./sections/load-balancer";
import { manifests } from "./sections/manifests";
import { network } from "./sections/network";
import { openstack, resolveCloudAccess } from "./sections/openstack";
import { patches } from "./sections/patches";
import type { PoolContext } from "./sections/pool";
import { protect } from "./sections/protect";
import { providers } from "./sections/providers";
import { registries } from "./sections/registries";
import { review } from "./sections/review";
import { state } from "./sections/state";
import { talos } from "./sections/talos";
import { timeouts } from "./sections/timeouts";
import { workers } from "./sections/workers";

/** Sections in the order of the reference page. */
export const SECTIONS = {
  name,
  domain,
  talos,
  kubernetes,
  image,
  network,
  loadBalancer,
  dns,
  access,
  controlPlane,
  workers,
  cni,
  registries,
  manifests,
  cloudProvider,
  patches,
  backup,
  state,
  directories,
  timeouts,
  protect,
  review,
  openstack,
  providers,
};
type Sections = typeof SECTIONS;

export type { ClusterFile };

/** A top-level key of the cluster file. */
export type SectionName = keyof Sections;

/** Section about the stack. */
type StackSection = "state" | "providers";

/** Section about the cluster. */
export type ClusterSection = Exclude<SectionName, StackSection>;

/** Keys of the stack; a cluster in your own stack has none of them. */
export const STACK_KEYS: readonly KeyPath[] = [
  ["state"],
  ["providers"],
  ["openstack", "cloud"],
  ["openstack", "region"],
  ["openstack", "provider"],
];

/** The schema of the file: the one source of its types, defaults, documentation and JSON Schema. */
export const fileSchema = z
  .strictObject({
    $schema: z.string().optional().meta({ description: "JSON Schema of this file, for editors." }),
    ...(Object.fromEntries(Object.entries(SECTIONS).map(([key, { schema }]) => [key, schema])) as {
      [K in SectionName]: Sections[K]["schema"];
    }),
  })
  .meta({
    title: "Talos cluster on OpenStack",
    description: "One file, one cluster. Relative paths start at its directory.",
  });

/** Input of the schema; a test keeps it equal to `ClusterFile`. */
export type SchemaInput = z.input<typeof fileSchema>;

/** A cluster file with every literal default applied, before its sections are resolved. */
export type WrittenFile = z.output<typeof fileSchema>;

/** Cluster in your own stack: a cluster file without the stack's keys. */
export type ClusterConfig = Omit<ClusterFile, "$schema" | "network" | "openstack" | StackSection> & {
  /** Optional, as is its source, if the construct gets a network. */
  readonly network?: ClusterFile["network"];
  readonly openstack?: Omit<NonNullable<ClusterFile["openstack"]>, "cloud" | "region" | "provider">;
};

/** File access for resolving sections. */
export type FileAccess = Pick<Context, "path" | "patches" | "text">;

const createContext = (file: WrittenFile, fileAccess: FileAccess): Context => ({
  ...fileAccess,
  name: file.name,
  domain: file.domain ?? "",
  fqdn: formatFqdn(file),
});

/** Resolves a cluster: applies defaults, reads patches and names nodes. Checks nothing. */
export function resolveCluster(file: WrittenFile, fileAccess: FileAccess) {
  const context = createContext(file, fileAccess);
  // Other sections depend on these.
  const talos = SECTIONS.talos.resolve(file.talos, context);
  const network = SECTIONS.network.resolve(file.network, context);
  const loadBalancer = SECTIONS.loadBalancer.resolve(file.loadBalancer, { ...context, network });
  const openstack = SECTIONS.openstack.resolve(file.openstack, context);
  const patches = SECTIONS.patches.resolve(file.patches, context);
  const poolContext: PoolContext = {
    ...context,
    openstack,
    patchesOfNodes: patches.nodes,
    resolveImage: (own, pool) => resolvePoolImage(file.image, own, pool, { ...context, talos }),
  };
  return {
    name: file.name,
    domain: file.domain,
    /** `<name>.<domain>`: the cluster's name in DNS; without a domain, its name alone. */
    fqdn: context.fqdn,
    talos,
    kubernetes: SECTIONS.kubernetes.resolve(file.kubernetes, context),
    image: SECTIONS.image.resolve(file.image, { ...context, talos }),
    network,
    loadBalancer,
    dns: SECTIONS.dns.resolve(file.dns, context),
    access: SECTIONS.access.resolve(file.access, context),
    controlPlane: SECTIONS.controlPlane.resolve(file.controlPlane, poolContext),
    workers: SECTIONS.workers.resolve(file.workers, poolContext),
    cni: SECTIONS.cni.resolve(file.cni, context),
    registries: SECTIONS.registries.resolve(file.registries, context),
    manifests: SECTIONS.manifests.resolve(file.manifests, context),
    cloudProvider: SECTIONS.cloudProvider.resolve(file.cloudProvider, { ...context, network, loadBalancer }),
    patches,
    backup: SECTIONS.backup.resolve(file.backup, context),
    directories: SECTIONS.directories.resolve(file.directories, context),
    timeouts: SECTIONS.timeouts.resolve(file.timeouts, context),
    protect: SECTIONS.protect.resolve(file.protect, { ...context, controlPlanes: file.controlPlane.count }),
    /** True if the file does not set `protect`, and has a single control plane: the cluster may still have several. */
    protectIfSeveral: file.protect === undefined && file.controlPlane.count === 1,
    review: SECTIONS.review.resolve(file.review, context),
    openstack,
  } satisfies Record<ClusterSection, unknown> & { fqdn: string; protectIfSeveral: boolean };
}

/** Resolved cluster, the only input of the constructs. */
export interface ResolvedClusterConfig extends Immutable<ReturnType<typeof resolveCluster>> {}

/** Resolves the stack's settings: state, providers and access to the cloud. */
export function resolveStack(file: WrittenFile, fileAccess: FileAccess) {
  const context = createContext(file, fileAccess);
  return {
    state: SECTIONS.state.resolve(file.state, context),
    providers: SECTIONS.providers.resolve(file.providers, context),
    ...resolveCloudAccess(file.openstack),
  } satisfies Record<StackSection, unknown>;
}

/** Settings of a stack, without those of its cluster. */
export interface StackSettings extends Immutable<ReturnType<typeof resolveStack>> {}

/** Resolved cluster file: the cluster and its stack. */
export interface ResolvedFile {
  readonly config: ResolvedClusterConfig;
  readonly settings: StackSettings;
  /**
   * Warnings about valid values that are probably mistakes, each with its key and a remedy.
   *
   * @default - none
   */
  readonly remarks?: readonly string[];
}

/** Every section with its key. */
export const ALL_SECTIONS = Object.entries(SECTIONS) as readonly (readonly [
  SectionName,
  Section<z.ZodType, unknown, never>,
])[];
