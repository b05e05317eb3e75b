import type { Action, PlannedChange } from "./changes";

/** Descriptions of changes by resource address; the patterns also match in your own stack. */
const RESOURCES: readonly (readonly [RegExp, Readonly<Partial<Record<Action, string>>>])[] = [
  [
    /^null_resource\.(cloud_provider|.*_cloud-provider_[0-9A-F]{8})$/,
    {
      create: "what creates them is installed in the cluster",
      replace: "what creates them is updated in the cluster; existing ones stay",
      destroy: "what creates them stays in the cluster, and is yours from now on: docs/cloud-provider.md#hand-over",
    },
  ],
  [
    /^null_resource\.(address_pools|.*_address-pools_[0-9A-F]{8})$/,
    {
      create: "Cilium gets addresses for Services",
      replace: "Cilium gets other addresses for Services",
      destroy:
        "Services and the ports of workers keep addresses that this apply gives up: first apply cloudProvider.loadBalancers.addresses: 0",
    },
  ],
];

/** What a plan does to load balancers and volumes of Kubernetes; nothing if it destroys the cluster too. */
export const describeCloudProviderChanges = (changes: readonly PlannedChange[]): readonly string[] =>
  changes
    .filter(({ action, left }) => action !== "destroy" || left)
    .flatMap(({ address, action }) => RESOURCES.find(([name]) => name.test(address))?.[1][action] ?? []);
