import type { ResolvedClusterConfig } from "../../../constructs/config/cluster";
import { isWithin } from "../../../constructs/config/ip";
import { allPools } from "../../../constructs/config/nodes";
import { type AddressPool, floatingIpOf, POOLS } from "../../../runtime/cluster/address-pools";
import type { KubernetesObject } from "../../../runtime/cluster/kubernetes";
import { send } from "../../../runtime/http";
import { type Answer, known, messageOf, unknown } from "../../../runtime/result";
import { clock } from "../../../runtime/wait";
import { some } from "../cli/format";
import { admittedTo } from "../cluster/admitted";
import { attention, type CheckResult, told } from "../cluster/checks";
import { type TestNamespace, until } from "./namespace";
import { LABELS, PORT } from "./pods";

/** Seconds until a controller has begun to work on a Service, and until an address answers. */
const [BEGIN, ANSWER] = [30, 60];

/** Reason of Cilium: https://github.com/cilium/cilium/blob/v1.20.5/operator/pkg/lbipam/lbipam.go */
const ALL_IN_USE = "out_of_ips";

/**
 * Annotations of the cloud controller. If a Service shows an address, nodes answer their pods for it, without the load balancer. So it
 * shows a name, and has the address here: https://github.com/kubernetes/cloud-provider-openstack/blob/v1.36.0/pkg/openstack/loadbalancer.go
 */
const [HOSTNAME, ADDRESS] = ["loadbalancer.openstack.org/hostname", "loadbalancer.openstack.org/load-balancer-address"];
const NO_NAME = "check.invalid";

interface Service extends KubernetesObject {
  readonly metadata: KubernetesObject["metadata"] & { readonly finalizers?: readonly string[] };
  readonly spec?: { readonly ports?: readonly { readonly nodePort?: number }[] };
  readonly status: {
    readonly conditions?: readonly { readonly reason?: string; readonly message?: string }[];
    readonly loadBalancer: { readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[] };
  };
}

/** Creates a Service of type LoadBalancer, and calls it from this machine; one of Octavia without a floating IP first from a pod. */
export async function checkLoadBalancers(
  namespace: TestNamespace,
  config: ResolvedClusterConfig,
  end: number,
): Promise<CheckResult> {
  const result = (status: "well" | "note" | "unknown", text: string) => told("load balancers", status, text);
  const trouble = (text: string, remedy: string) => attention("load balancers", [{ text, remedy }]);
  const spec = { type: "LoadBalancer", selector: LABELS, ports: [{ port: 80, targetPort: PORT }] };
  const { loadBalancers } = config.cloudProvider;
  const isInternal = loadBalancers !== undefined && loadBalancers.floatingIpPool === undefined;
  const named = { name: "public", ...(isInternal ? { annotations: { [HOSTNAME]: NO_NAME } } : {}) };
  const created = await namespace.add([{ apiVersion: "v1", kind: "Service", metadata: named, spec }]);
  if (!created.known) return result("unknown", created.reason);
  const log = controllerLog(config);
  const begin = clock.now() + BEGIN;
  let nodePort: number | undefined;
  const given = await until(end, async () => {
    const found = await namespace.find<Service>("service", "public");
    if (!found.known || found.value === undefined) return found.known ? unknown("the Service was deleted") : found;
    const { metadata, status } = found.value;
    const [address] = status.loadBalancer.ingress ?? [];
    nodePort = found.value.spec?.ports?.[0]?.nodePort;
    const shown = address?.hostname === NO_NAME ? metadata.annotations?.[ADDRESS] : (address?.ip ?? address?.hostname);
    if (shown !== undefined) return known(shown);
    const isFull = status.conditions?.some(({ reason }) => reason === ALL_IN_USE) === true;
    if (isFull && loadBalancers === undefined) return known(ALL_IN_USE);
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
    if (!isInternal) return fromHere(namespace, address);
    const ofPod = await fromPod(namespace, address);
    const ofMachine = ofPod.known ? ofPod : await fromHere(namespace, address);
    return ofMachine.known ? ofMachine : ofPod;
  });
  if (answer.known) return result("well", `${address} answers ${answer.value}`);
  const silent = `${address} does not answer ${isInternal ? "a pod" : "this machine"}`;
  const keys = reservesAddresses(config)
    ? "access.ingress admits callers of ports 80 and 443, access.rules those of others"
    : "access.nodePorts admits load balancers such as Octavia's, access.rules callers of the nodes themselves";
  // The nodes see these callers in their own network.
  const isLocal = loadBalancers?.provider === "amphora" || isInternal;
  const admitted = callersOf(config, nodePort, isLocal);
  if (isLocal && admitted.length > 0) {
    return trouble(
      `${silent}: ${answer.reason}`,
      `the firewall admits ${some(admitted)}; if that has the nodes' network, see 'openstack loadbalancer status show' for it, and ${log ?? ""}`,
    );
  }
  // Groups of the operator's own may admit anybody.
  if (isLocal || admitted.length > 0 || allPools(config).some(({ securityGroups }) => securityGroups.length > 0)) {
    const whom = admitted.length === 0 ? "nobody" : some(admitted);
    return trouble(
      `${silent}: ${answer.reason}`,
      `see whether the cluster file, which admits ${whom}, lets it in: ${keys}`,
    );
  }
  return result("note", `${silent}, as the cluster file lets nobody in: ${keys}`);
}

async function fromHere({ name }: TestNamespace, address: string): Promise<Answer<string>> {
  try {
    const { status, text } = await send("GET", `http://${address}/`, {}, undefined, {}, 5);
    return text.includes(name) ? known("this machine") : unknown(`another server answers, with HTTP ${status}`);
  } catch (error) {
    return unknown(messageOf(error));
  }
}

async function fromPod(namespace: TestNamespace, address: string): Promise<Answer<string>> {
  const script = 'busybox timeout 5 busybox wget -q -O - "http://$1/" 2>&1 | busybox tail -n 1';
  const said = await namespace.call(["exec", "daemonset/check", "--", "busybox", "sh", "-c", script, "sh", address]);
  if (!said.known) return said;
  return said.value.includes(namespace.name) ? known("a pod") : unknown(said.value.trim() || "no answer in 5 seconds");
}

/** Networks that the firewall admits where the connections of the Service arrive; that of the nodes counts only if callers are there. */
function callersOf(config: ResolvedClusterConfig, nodePort: number | undefined, isLocal: boolean): readonly string[] {
  const { loadBalancers } = config.cloudProvider;
  // A controller of the operator's own may use either port.
  const ports = reservesAddresses(config) ? [80] : loadBalancers === undefined ? [nodePort, 80] : [nodePort];
  const inside = isLocal ? [] : (loadBalancers?.sources ?? []);
  const admitted = new Set(ports.flatMap((port) => admittedTo(config, port)));
  return [...admitted].filter((cidr) => !inside.some((own) => isWithin(cidr, own)));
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
