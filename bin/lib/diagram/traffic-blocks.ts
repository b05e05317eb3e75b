/** Tables of the allowed traffic. */
import { isIpv6 } from "../../../constructs/config/ip";
import type { GroupName } from "../../../constructs/openstack/firewall/rules";
import { beside, type Block, boxed, column, paragraph } from "./block";
import type { Diagram } from "./diagram";
import { factSpans, signed } from "./spans";
import { textWidth } from "./text";
import { GROUP_WORDS, type Traffic } from "./traffic";

/** Names of the boxes with outside networks; pools cannot have these names. */
export const OUTSIDE = { front: "clients of the front", direct: "clients of nodes" } as const;

/** Group that clients connect to: the load balancer, or the control plane if there is none. */
export const frontOf = ({ loadBalancers }: Diagram): GroupName =>
  loadBalancers.length > 0 ? "load-balancer" : "control-plane";

/** Traffic from outside directly to other groups. */
export const directTraffic = (diagram: Diagram): readonly Traffic[] =>
  diagram.traffic.filter(({ from, to }) => from === "outside" && to !== frontOf(diagram));

/** Boxes for clients of the load balancer, and for networks that reach nodes directly. */
export function outsideBlocks(diagram: Diagram): readonly Block[] {
  const front = frontOf(diagram);
  const clients = diagram.traffic.filter(({ from, to }) => from === "outside" && to === front);
  const direct = directTraffic(diagram);
  return [letIn(OUTSIDE.front, clients), ...(direct.length === 0 ? [] : [letIn(OUTSIDE.direct, direct)])];
}

const TITLES: Readonly<Record<GroupName, string>> = {
  "load-balancer": "The load balancer lets in",
  "control-plane": "Control planes let in",
  nodes: "All nodes let in",
  workers: "Workers let in",
};

/** IPv6 networks are long, and often differ at their ends only. */
const senderWidth = (traffic: readonly Traffic[]): number =>
  Math.max(
    150,
    ...traffic.map(({ who, change }) => (isIpv6(who) ? textWidth(signed(who, "plain", change), 13) + 10 : 0)),
  );

const letIn = (name: string, traffic: readonly Traffic[]): Block =>
  boxed(
    { look: "outside", name },
    10,
    column(
      8,
      ...[...new Set(traffic.map(({ to }) => to))].map((group) =>
        table(
          TITLES[group],
          senderWidth(traffic),
          traffic.filter(({ to }) => to === group).map((one) => [one.who, one]),
        ),
      ),
    ),
  );

/** Traffic within the cluster, except from the load balancer to nodes, which is shown by arrows. */
export const insideBlock = ({ traffic }: Diagram): Block =>
  table(
    "Inside the cluster",
    240,
    traffic
      .filter(({ from, to }) => from !== "outside" && (from !== "load-balancer" || to === from))
      .map((one) => [`${one.who} → ${GROUP_WORDS[one.to]}`, one]),
  );

/** Rows of senders and their ports; `width` is that of the first column. */
const table = (title: string, width: number, rows: readonly (readonly [who: string, traffic: Traffic])[]): Block =>
  column(
    4,
    paragraph([{ text: title, look: "strong" }], 14),
    ...rows.map(([who, { ports, change }]) =>
      beside(width, paragraph([signed(who, "plain", change)]), paragraph(factSpans(ports))),
    ),
  );

/** Ports that the load balancer forwards to control planes. */
export const passedOn = ({ traffic }: Diagram): Block =>
  paragraph(factSpans(traffic.find(({ from, to }) => from === "load-balancer" && to === "control-plane")?.ports ?? []));
