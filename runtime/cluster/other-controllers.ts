/** Programs of others in a running cluster that do what `cloudProvider` would do, too. */
import { isOwned, OWNED_SELECTOR } from "../common/labels";
import { log } from "../log";
import { Failure } from "../result";
import { listOrFail } from "../wait";
import { type AddressPool, isInPools, POOLS } from "./address-pools";
import type { Cluster } from "./cluster";
import { listCustomObjects } from "./foreign-objects";
import { getObjectId, type KubernetesObject } from "./kubernetes";
import { SERVED, type Service } from "./service-balancers";
import { listWorkloadsByImage } from "./workloads";

/** Part of the name of the program's image, and the section of the cluster file, by namespace. */
export const PROGRAMS = {
  "cloud-controller": ["openstack-cloud-controller-manager", "loadBalancers"],
  "cinder-csi": ["cinder-csi-plugin", "volumes"],
} as const;

const listPrograms = ({ kubernetes }: Cluster, image: string) =>
  listOrFail("the programs of the cluster", () => listWorkloadsByImage(kubernetes, image));

/**
 * Refuses a second program of the same kind: both would create what one Service or claim asks for.
 *
 * @param own - the objects that the apply would install
 * @returns true if they are installed already
 */
export async function refuseSecondController(
  cluster: Cluster,
  program: keyof typeof PROGRAMS,
  own: readonly KubernetesObject[],
): Promise<boolean> {
  const [image, key] = PROGRAMS[program];
  const all = await listPrograms(cluster, image);
  const isOwn = (one: KubernetesObject) => own.some((desired) => getObjectId(desired) === getObjectId(one));
  const other = all.find((one) => !isOwn(one));
  if (other === undefined) return all.length > 0;
  const { name, namespace = "" } = other.metadata;
  throw new Failure(
    `the cluster already has a program for this, ${name} in namespace ${namespace}: remove it, which keeps its load balancers and volumes, or remove cloudProvider.${key} from the cluster file; then apply again`,
  );
}

/** Refuses to add a snapshot controller beside another one, whose definitions of resources it would overwrite, too. */
export async function refuseSecondSnapshotter(cluster: Cluster, own: readonly KubernetesObject[]): Promise<void> {
  const desired = own.find(
    ({ metadata }) => metadata.name === "snapshot-controller" && metadata.namespace !== undefined,
  );
  if (desired === undefined) return;
  const all = await listPrograms(cluster, "snapshot-controller");
  const [other] = all;
  if (other === undefined || all.some((one) => getObjectId(one) === getObjectId(desired))) return;
  throw new Failure(
    `the cluster already has a snapshot controller, ${getObjectId(other)}: set cloudProvider.volumes.snapshotController to false, then apply again`,
  );
}

const getForcedServices = (): readonly string[] => (process.env["FORCE_SERVICES"] ?? "").split(/\s+/);

const formatForceVariable = (names: readonly string[]): string =>
  `FORCE_SERVICES="${[...getForcedServices(), ...names].join(" ").trim()}"`;

/**
 * Refuses to take over Services of another program, whose clients know their addresses. FORCE_SERVICES names those that may change.
 *
 * The cloud controller keeps the load balancers that one of its kind has made. Cilium takes every address outside of its pools from
 * a Service without a class: `stripOrImportIngresses` in https://github.com/cilium/cilium/blob/main/operator/pkg/lbipam/lbipam.go
 */
export async function refuseServedServices(
  { kubernetes }: Cluster,
  newController: "cloud-controller" | "cilium",
  pools: readonly AddressPool[] = [],
): Promise<void> {
  const isCilium = newController === "cilium";
  const all = await listOrFail("the Services of the cluster", () =>
    kubernetes.list<Service>(["services", "--all-namespaces"]),
  );
  const services = all
    .filter(({ spec }) => spec.type === "LoadBalancer" && spec.loadBalancerClass === undefined)
    .filter(({ metadata }) => isCilium || metadata.annotations?.[SERVED] === undefined)
    .map((one) => {
      const [first] = one.status?.loadBalancer?.ingress ?? [];
      return { name: getObjectId(one), address: first?.ip ?? first?.hostname ?? "" };
    })
    .filter(({ address }) => !isInPools(pools, address));
  const served = services.filter(({ name, address }) => address !== "" && !getForcedServices().includes(name));
  if (served.length > 0) {
    const details = served.map(({ name, address }) => `${name} (${address})`).join(", ");
    const [who, how] = isCilium ? ["Cilium", ""] : ["the cloud controller", " which for Cilium is 'addresses: 0',"];
    throw new Failure(
      `another program has given addresses to Services, which ${who} would replace: ${details}. To keep them, remove cloudProvider.loadBalancers from the cluster file; to let them change, remove that program first,${how} then: ${formatForceVariable(served.map(({ name }) => name))} tofu apply`,
    );
  }
  const names = services.map(({ name }) => name).join(", ");
  if (names !== "") log.info(`these Services get ${isCilium ? "addresses" : "load balancers"} now: ${names}`);
}

/** Refuses to start the cloud controller while Cilium gives Services the addresses of an earlier apply. */
export async function refuseAddressPools(cluster: Cluster): Promise<void> {
  const pools = await listCustomObjects(cluster, "the address pools of Cilium", POOLS);
  if (!pools.some(({ metadata }) => isOwned(metadata.labels))) return;
  throw new Failure(
    `Cilium still gives Services the addresses of an earlier apply: run 'kubectl delete ${POOLS} --selector=${OWNED_SELECTOR}', then apply again`,
  );
}

/** Refuses to give addresses to Services while the cloud controller of an earlier apply does so, too. */
export async function refuseCloudController({ kubernetes }: Cluster): Promise<void> {
  const find = () => kubernetes.find(["deployment", "cloud-controller", "--namespace", "cloud-controller"]);
  if ((await listOrFail("the programs of the cluster", find)) === undefined) return;
  throw new Failure(
    "the cloud controller of an earlier apply still runs: set the type of its Services to ClusterIP, wait until their load balancers are deleted, run 'kubectl delete namespace cloud-controller', apply again, and set the type back",
  );
}

/** The same for a cloud controller of the operator's own. Only its Secret says whether it makes load balancers, so the operator may. */
export async function refuseForeignCloudController(cluster: Cluster): Promise<void> {
  const [image] = PROGRAMS["cloud-controller"];
  const all = await listPrograms(cluster, image);
  const other = all.map(getObjectId).find((name) => !getForcedServices().includes(name));
  if (other === undefined) return;
  throw new Failure(
    `the cloud controller ${other} would give addresses to the same Services as Cilium: remove it, or cloudProvider.loadBalancers from the cluster file, then apply again. If it makes no load balancers: ${formatForceVariable([other])} tofu apply`,
  );
}
