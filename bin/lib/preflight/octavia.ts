import { findMissingOffers } from "../../../runtime/openstack/octavia";
import { toOutcome } from "../cluster/checks";
import type { CloudCheck } from "./check";

/** Checks that Octavia has the provider, the flavor and the zone of the cluster file. */
export const octaviaCheck: CloudCheck = {
  name: "Octavia",
  isNeeded: ({ config }) => config.loadBalancer.kind === "octavia",
  run: async ({ config: { loadBalancer } }, cloud) =>
    loadBalancer.kind === "octavia"
      ? toOutcome(await findMissingOffers(cloud, ["loadBalancer"], loadBalancer), `provider ${loadBalancer.provider}`)
      : "",
};
