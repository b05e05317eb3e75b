/** Nodes that run etcd and the Kubernetes API. */
import { z } from "zod";
import type { Immutable } from "../../../runtime/common/json";
import { CONTROL_PLANE } from "../names";
import { section, type SectionRule } from "../section";
import { openStackName } from "../texts";
import { machine, type PoolContext, resolvePool, serverGroupPolicy } from "./pool";

const etcdVolume = z
  .strictObject({
    sizeGiB: z.int().min(2).meta({ description: "Size in GiB; it must differ from those of the data volumes." }),
    type: openStackName.optional().meta({ description: "Volume type. Default: the cloud's default volume type." }),
  })
  .meta({
    id: "EtcdVolume",
    description:
      "Separate volume for etcd, which is replaced with the server. It needs Talos 1.14; running nodes get it with their next server.",
  });

const schema = z
  .strictObject({
    count: z.int().min(1).max(9).default(3).meta({ description: "Number of nodes; it must be odd." }),
    ...machine,
    serverGroupPolicy,
    etcdVolume: etcdVolume.optional(),
    schedulable: z
      .boolean()
      .default(false)
      .meta({ description: "Let all pods run on control planes (allowSchedulingOnControlPlanes)." }),
  })
  .meta({ id: "ControlPlane", description: "The nodes that run etcd and the Kubernetes API." });
type Written = z.output<typeof schema>;

const resolve = (written: Written, context: PoolContext) =>
  resolvePool(written, { name: CONTROL_PLANE, machineType: "controlplane", place: ["controlPlane"] }, context);

/** The control plane, with its nodes. */
export type ResolvedControlPlane = Immutable<ReturnType<typeof resolve>>;

const controlPlaneCount: SectionRule<Written, unknown> = {
  id: "control-plane-count",
  *check(_, { count }) {
    if (count % 2 === 0) {
      yield {
        path: ["count"],
        message: `must be odd so that etcd keeps quorum; got ${count}; use 1, 3, 5, 7 or 9`,
      };
    }
  },
};

/** Policies that allow all control planes on one host. */
const SHARED_HOST: readonly string[] = ["affinity", "soft-affinity", "none"];

/** The control plane. */
export const controlPlane = section({
  schema,
  resolve,
  rules: [controlPlaneCount],
  *warnings({ nodes, serverGroupPolicy: policy }) {
    if (nodes.length === 1) {
      yield {
        path: ["count"],
        message: "one control plane is a single point of failure; use 3 in production",
      };
    } else if (SHARED_HOST.includes(policy)) {
      yield {
        path: ["serverGroupPolicy"],
        message: `with ${policy} all control planes may be on one host and fail with it; use anti-affinity`,
      };
    }
  },
});
