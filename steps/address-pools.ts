import { type AddressPool, buildAddressPool, POOLS, type ServiceAddress } from "../runtime/cluster/address-pools";
import { applyObjects } from "../runtime/cluster/apply";
import { Cluster, type ClusterInput } from "../runtime/cluster/cluster";
import {
  refuseCloudController,
  refuseForeignCloudController,
  refuseServedServices,
} from "../runtime/cluster/other-controllers";
import type { Json } from "../runtime/common/json";
import { isOwned, OWNED } from "../runtime/common/labels";
import { log } from "../runtime/log";
import { Failure, unwrap } from "../runtime/result";
import { listOrFail, waitFor } from "../runtime/wait";

export interface AddressPoolsInput extends ClusterInput {
  readonly addresses: readonly ServiceAddress[];
  readonly timeoutSeconds: number;
}

const POLICY = "ciliuml2announcementpolicy.cilium.io";

const createNameConflictError = (kind: string, name: string): Failure =>
  new Failure(
    `the cluster already has ${kind}/${name}, which cloudProvider.loadBalancers would overwrite: create it again with another name, delete this one, then apply again`,
  );

/** Lets workers answer for the addresses of Services; the ports of control planes may not use these. */
const ANNOUNCEMENT = {
  apiVersion: "cilium.io/v2alpha1",
  kind: "CiliumL2AnnouncementPolicy",
  metadata: { name: "service-addresses", labels: OWNED },
  spec: {
    loadBalancerIPs: true,
    nodeSelector: { matchExpressions: [{ key: "node-role.kubernetes.io/control-plane", operator: "DoesNotExist" }] },
  },
} satisfies Json;

/**
 * Gives Cilium the addresses of the cluster file, and takes back those that it no longer has: they may soon belong to other machines.
 * Each has its own pool, so that Services keep theirs when another one changes.
 */
export async function applyAddressPools({ addresses, timeoutSeconds, ...input }: AddressPoolsInput): Promise<void> {
  const cluster = await Cluster.open(input);
  await cluster.requireKubeconfig(120);
  if (addresses.length > 0) await refuseCloudController(cluster);
  const { kubernetes } = cluster;
  const present = unwrap(
    await waitFor(timeoutSeconds, "Cilium to know address pools", () => kubernetes.list<AddressPool>([POOLS])),
    (reason) =>
      `the address pools of Cilium cannot be listed: ${reason}. See whether its pods run, then apply again; timeouts.nodesReady sets the timeout`,
  );
  const own = present.filter(({ metadata }) => isOwned(metadata.labels));
  const policy = await listOrFail("the announcements of Cilium", () =>
    kubernetes.find([POLICY, ANNOUNCEMENT.metadata.name]),
  );
  const isPolicyForeign = policy !== undefined && !isOwned(policy.metadata.labels);
  if (addresses.length > 0) {
    const taken = present.find((one) => !own.includes(one) && addresses.some(({ name }) => name === one.metadata.name));
    if (taken !== undefined) throw createNameConflictError(POOLS, taken.metadata.name);
    if (isPolicyForeign) throw createNameConflictError(POLICY, policy.metadata.name);
  }
  if (addresses.length > 0 && own.length === 0) {
    await refuseForeignCloudController(cluster);
    await refuseServedServices(cluster, "cilium", present);
  }
  const gone = own.map(({ metadata }) => metadata.name).filter((name) => !addresses.some((one) => one.name === name));
  const remove = async (kind: string, ...names: readonly string[]) => {
    unwrap(
      await waitFor(60, "address pools to be deleted", () =>
        kubernetes.do(["delete", kind, ...names, "--ignore-not-found"]),
      ),
      (reason) => `${names.join(", ")} cannot be deleted: ${reason}. Apply again`,
    );
  };
  const desired = [ANNOUNCEMENT, ...addresses.map((one) => buildAddressPool(one, OWNED))];
  if (addresses.length > 0) await applyObjects(cluster, "the address pools", desired);
  else if (!isPolicyForeign) await remove(POLICY, ANNOUNCEMENT.metadata.name);
  if (gone.length === 0) return;
  await remove(POOLS, ...gone);
  log.info(`Services no longer have the addresses of ${gone.join(", ")}`);
}
