import type { Plan } from "../../../constructs/review/plan";

/** Steps that run when their resource is deleted. Other resources of steps are deleted at once, to be created again. */
const DELETIONS: readonly (readonly [phase: string, addresses: RegExp])[] = [
  ["nodes leave", /^terraform_data\.(members|cluster_members_servers)/],
  ["what Kubernetes made", /^terraform_data\.made_by_kubernetes/],
  ["DNS", /^terraform_data\.cluster_dns/],
];

/** The first match counts. */
const PHASES: readonly (readonly [phase: string, addresses: RegExp])[] = [
  ["keys and patches", /\.talos_secrets$|\.cluster_patches/],
  ["image", /^openstack_images_|_image_schematic/],
  [
    "load balancer",
    /^openstack_lb_|^(?!openstack_networking).*\.cluster_load-balancer|\.(apply_haproxy_config|load_balancer)/,
  ],
  ["network", /^openstack_networking_/],
  ["DNS", /\.cluster_dns|\.a_records$/],
  ["machine configs", /\.cluster_configs_/],
  ["servers", /^openstack_(compute|blockstorage)_/],
  ["state saved", /\.cluster_checkpoint/],
  ["etcd and API", /\.talos_bootstrap$|\.access$/],
  ["nodes Ready", /\.nodes_ready$/],
  ["rollout", /\.rollout$|\.cluster_changed-nodes/],
  ["add-ons", /\.(etcd_backup|cloud_provider|address_pools)$/],
];

/** The phase in which a resource of `ClusterStack` is created, updated or deleted; undefined for mere bookkeeping. */
export function findPhase(address: string, action: string): string | undefined {
  if (!["create", "update", "delete"].includes(action)) return undefined;
  const table = action === "delete" && !address.startsWith("openstack_") ? DELETIONS : PHASES;
  return table.find(([, addresses]) => addresses.test(address))?.[0];
}

/** Number of operations in each phase of a plan; a replacement is two. */
export function countOperations({ resource_changes: changes = [] }: Plan): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { address, change } of changes) {
    for (const phase of change.actions.flatMap((action) => findPhase(address, action) ?? [])) {
      counts.set(phase, (counts.get(phase) ?? 0) + 1);
    }
  }
  return counts;
}

/** Names of the servers in a plan, by address. */
export const listServerNames = ({ resource_changes: changes = [] }: Plan): ReadonlyMap<string, string> =>
  new Map(
    changes
      .filter(({ type }) => type === "openstack_compute_instance_v2")
      .map(({ address, change }) => [address, ((change.after ?? change.before) as { name: string }).name]),
  );
