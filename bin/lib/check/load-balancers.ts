import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { allPools } from "../../../constructs/config/nodes";
import { known, unknown } from "../../../steps/answer";
import { type AddressPool, floatingIpOf, POOLS } from "../../../steps/cluster/address-pools";
import type { KubernetesObject } from "../../../steps/cluster/kubernetes";
import { send } from "../../../steps/http";
import { messageOf } from "../../../steps/operator";
import { clock } from "../../../steps/wait";
import { attention, type CheckResult, told } from "../cluster/checks";
import { type TestNamespace, until } from "./namespace";
import { LABELS, PORT } from "./pods";

/** Seconds until a controller has begun to work on a Service, and until an address answers. */
const [BEGIN, ANSWER] = [30, 60];

/** Reason of Cilium: https://github.com/cilium/cilium/blob/v1.20.5/operator/pkg/lbipam/lbipam.go */
const ALL_IN_USE = "out_of_ips";

interface Service extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly finalizers?: readonly string[] };
  readonly status: {
    readonly conditions?: readonly { readonly reason?: string; readonly message?: string }[];
    readonly loadBalancer: { readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[] };
  };
}

/** Creates a Service of type LoadBalancer, and calls it from this machine. */
export async function checkLoadBalancers(
  namespace: TestNamespace,
  config: ResolvedClusterConfig,
  end: number,
): Promise<CheckResult> {
  const result = (status: "well" | "note" | "unknown", text: string) => told("load balancers", status, text);
  const trouble = (text: string, remedy: string) => attention("load balancers", [{ text, remedy }]);
  const spec = { type: "LoadBalancer", selector: LABELS, ports: [{ port: 80, targetPort: PORT }] };
  const created = await namespace.add([{ apiVersion: "v1", kind: "Service", metadata: { name: "public" }, spec }]);
  if (!created.known) return result("unknown", created.reason);
  const log = controllerLog(config);
  const begin = clock.now() + BEGIN;
  const given = await until(end, async () => {
    const found = await namespace.find<Service>("service", "public");
    if (!found.known || found.value === undefined) return found.known ? unknown("the Service was deleted") : found;
    const { metadata, status } = found.value;
    const [address] = status.loadBalancer.ingress ?? [];
    if (address !== undefined) return known(address.ip ?? address.hostname);
    const isFull = status.conditions?.some(({ reason }) => reason === ALL_IN_USE) === true;
    if (isFull && config.cloudProvider.loadBalancers === undefined) return known(ALL_IN_USE);
    const events = await namespace.events("service/public");
    if (!events.known) return events;
    // Each kind of controller leaves at least one of these.
    const isSeen = [...events.value, ...(status.conditions ?? []), ...(metadata.finalizers ?? [])].length > 0;
    if (isSeen) return unknown(status.conditions?.[0]?.message ?? "");
    if (log !== undefined) return unknown("no controller has begun to work on it");
    return clock.now() >= begin ? known(undefined) : unknown("");
  });
  if (!given.known) {
    const reason = (await namespace.warning("service/public")) ?? given.reason;
    if (reason === "") {
      const more = log === undefined ? "" : `, and ${log} shows what that does`;
      return result("unknown", `a Service has no address yet; --timeout gives its controller more time${more}`);
    }
    return trouble(
      `a Service gets no address: ${reason}`,
      log === undefined
        ? "read the log of its controller, for example OpenStack's cloud controller"
        : `apply cloudProvider.loadBalancers if it is new, or read the log of its controller: ${log}`,
    );
  }
  if (given.value === ALL_IN_USE) {
    return result(
      "note",
      "Services have every address, so none is left to try; raise cloudProvider.loadBalancers.addresses for more",
    );
  }
  const { value: inside } = given;
  if (inside === undefined) {
    return result(
      "note",
      "nothing gives Services an address; cloudProvider.loadBalancers does: docs/cloud-provider.md",
    );
  }
  const pools = reservesAddresses(config) ? await until(end, () => namespace.list<AddressPool>(POOLS)) : known([]);
  if (!pools.known) return result("unknown", pools.reason);
  const address = floatingIpOf(pools.value, inside) ?? inside;
  const answer = await until(clock.now() + ANSWER, async () => {
    try {
      const { status, text } = await send("GET", `http://${address}/`, {}, undefined, {}, 5);
      return text.includes(namespace.name) ? known(true) : unknown(`another server answers, with HTTP ${status}`);
    } catch (error) {
      return unknown(messageOf(error));
    }
  });
  if (answer.known) return result("well", `${address} answers this machine`);
  const keys = reservesAddresses(config)
    ? "access.ingress admits callers of ports 80 and 443, access.rules those of others"
    : "access.nodePorts admits load balancers such as Octavia's, access.rules callers of the nodes themselves";
  return admitsCallers(config)
    ? trouble(
        `${address} does not answer this machine: ${answer.reason}`,
        `see whether the cluster file lets it in: ${keys}`,
      )
    : result("note", `${address} does not answer this machine, as the cluster file lets nobody in: ${keys}`);
}

/** True if Services have addresses of the cluster file, which workers answer for. */
const reservesAddresses = ({ cloudProvider }: ResolvedClusterConfig): boolean =>
  cloudProvider.serviceAddresses !== undefined;

/** Command that prints the log of the controller; undefined if the cluster file gives Services no addresses. */
function controllerLog({ cloudProvider }: ResolvedClusterConfig): string | undefined {
  if (cloudProvider.loadBalancers !== undefined) return "kubectl -n cloud-controller logs -l app=cloud-controller";
  const hasAddresses = (cloudProvider.serviceAddresses?.names.length ?? 0) > 0;
  return hasAddresses ? "kubectl -n kube-system logs -l io.cilium/app=operator" : undefined;
}

/** True for amphorae with floating IPs: they take any caller, and the nodes admit them without another key. */
const isPublic = (balancers: ResolvedClusterConfig["cloudProvider"]["loadBalancers"]): boolean =>
  balancers?.provider === "amphora" && balancers.floatingIpPool !== undefined && balancers.sources.length > 0;

/** True if others than the nodes may use Services: `loadBalancer.ingress` admits them to two node ports only. */
const admitsCallers = (config: ResolvedClusterConfig): boolean =>
  isPublic(config.cloudProvider.loadBalancers) ||
  (reservesAddresses(config) && config.access.ingress.length > 0) ||
  config.access.nodePorts.length > 0 ||
  config.access.rules.some(({ from }) => from !== undefined) ||
  allPools(config).some(({ securityGroups }) => securityGroups.length > 0);
