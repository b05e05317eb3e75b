import type { Plan, ResourceChange } from "../../../constructs/review/plan";
import { formatTable } from "../cli/format";

/** Resources that are listed by name, since they hold data or an address. */
const KINDS: Readonly<Record<string, string>> = {
  openstack_compute_instance_v2: "servers",
  openstack_blockstorage_volume_v3: "volumes",
  openstack_images_image_v2: "images",
  openstack_lb_loadbalancer_v2: "load balancers",
  openstack_networking_floatingip_v2: "floating IPs",
  openstack_networking_network_v2: "networks",
  openstack_dns_recordset_v2: "DNS records",
};

function getName({ address, change }: ResourceChange): string {
  const before = change.before as { readonly name?: string; readonly address?: string } | null | undefined;
  return before?.name ?? before?.address ?? address;
}

/** What a destroy deletes in the cloud, and what it keeps there. */
export function formatDestroyReview(
  cluster: string,
  { resource_changes: changes = [] }: Plan,
  keepsClaims: boolean,
): string {
  const rows = (
    [
      ["delete", "deleted"],
      ["forget", "kept"],
    ] as const
  ).flatMap(([action, outcome]) => {
    const selected = changes.filter(
      ({ type, change }) => type.startsWith("openstack_") && change.actions.includes(action),
    );
    const others = selected.filter(({ type }) => !Object.hasOwn(KINDS, type)).length;
    return [
      ...Object.entries(KINDS).flatMap(([type, kind]) => {
        const names = selected.filter((change) => change.type === type).map(getName);
        return names.length === 0 ? [] : [[outcome, kind, names.join(", ")]];
      }),
      ...(others === 0 ? [] : [[outcome, "others", `${others}, such as ports and security groups`]]),
    ];
  });
  const cleansUp = changes.some(
    ({ address, change }) => address === "terraform_data.made_by_kubernetes" && change.actions.includes("delete"),
  );
  const byKubernetes = [
    ["deleted", "made by Kubernetes", "load balancers of Services"],
    [keepsClaims ? "kept" : "deleted", "made by Kubernetes", "volumes of claims, and their snapshots"],
  ];
  const all = [...rows, ...(cleansUp ? byKubernetes : [])].sort(([a = ""], [b = ""]) => a.localeCompare(b));
  return `${cluster}: what a destroy does\n\n${formatTable(all)}`;
}
