import { missingOffers } from "../../../runtime/openstack/octavia";
import { verdict } from "../cluster/trouble";
import type { CloudCheck } from "./check";

/** Checks that Octavia has the provider, the flavor and the zone of the cluster file. */
export const octaviaCheck: CloudCheck = {
  name: "Octavia",
  needed: ({ config }) => config.loadBalancer.kind === "octavia",
  ask: async ({ config: { loadBalancer } }, cloud) =>
    loadBalancer.kind === "octavia"
      ? verdict(await missingOffers(cloud, ["loadBalancer"], loadBalancer), `provider ${loadBalancer.provider}`)
      : "",
};
