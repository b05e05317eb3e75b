import {
  type Block,
  type Box,
  buildGroupBlock,
  buildInsideBlock,
  buildOutsideBlocks,
  getFrontGroup,
  inset,
  layOutColumn,
  layOutGrid,
  layOutText,
  listDirectTraffic,
  OUTSIDE,
  type Part,
  translate,
  wrapInBox,
} from "./blocks";
import type { Diagram, Group } from "./diagram";
import { GAP, type Span, toFactSpans, toSignedSpan } from "./text";

/** Points of a line that ends with an arrowhead. */
export type Arrow = readonly (readonly [x: number, y: number])[];

/** Width of the space for arrows that pass by groups. */
const GUTTER = 20;
/** Distance of an arrow from the left side of the box that it leaves, and from the top of the box that it enters from the side. */
const OFFSET = 20;

/** Arrows between boxes: on the left side from group to group, on the right side directly to nodes. */
function buildArrows(diagram: Diagram, boxes: readonly Box[]): readonly Arrow[] {
  const find = (name: string) => boxes.filter((box) => box.name === name);
  const pools = diagram.pools.map(({ key }) => key);
  const [controlPlane = "", ...workers] = pools;
  const balancer = find("load balancer");
  const front = getFrontGroup(diagram) === "load-balancer" ? balancer : find(controlPlane);
  const reached = new Set(
    listDirectTraffic(diagram).flatMap(({ to }) =>
      to === "nodes" ? pools : to === "workers" ? workers : [controlPlane],
    ),
  );
  return [
    ...connect(find(OUTSIDE.front), front, routeDown),
    ...connect(balancer, find(controlPlane), routeDown),
    ...connect(balancer, find(diagram.ingressPool ?? ""), routeLeft),
    ...[...reached].flatMap((name) => connect(find(OUTSIDE.direct), find(name), routeRight)),
  ];
}

const connect = (from: readonly Box[], to: readonly Box[], route: (from: Box, to: Box) => Arrow): readonly Arrow[] =>
  from.flatMap((one) => to.map((other) => route(one, other)));

const routeDown = (from: Box, to: Box): Arrow => [
  [to.x + OFFSET, from.y + from.height],
  [to.x + OFFSET, to.y],
];

const routeLeft = (from: Box, to: Box): Arrow => [
  [from.x, from.y + from.height / 2],
  [from.x - GUTTER / 2, from.y + from.height / 2],
  [from.x - GUTTER / 2, to.y + OFFSET],
  [to.x, to.y + OFFSET],
];

const routeRight = (from: Box, to: Box): Arrow => {
  const x = to.x + to.width + GUTTER / 2;
  return [
    [x, from.y + from.height],
    [x, to.y + OFFSET],
    [to.x + to.width, to.y + OFFSET],
  ];
};

/** Width of a picture in pixels, chosen for a README on a forge. */
const WIDTH = 900;
const MARGIN = 20;
const FRAME = 12;
/** Text beside an arrow from group to group. */
const BESIDE_ARROW = 36;

/** A picture, in pixels. */
export interface Drawing extends Part {
  readonly width: number;
  readonly arrows: readonly Arrow[];
}

/** Lays a diagram out. */
export function layOutDiagram(diagram: Diagram): Drawing {
  const content = buildContent(diagram)(WIDTH - 2 * MARGIN);
  const { boxes, lines } = translate(content, MARGIN, MARGIN);
  return { width: WIDTH, height: content.height + 2 * MARGIN, boxes, lines, arrows: buildArrows(diagram, boxes) };
}

function buildContent(diagram: Diagram): Block {
  const left = diagram.ingressPool === undefined ? 0 : GUTTER;
  const right = listDirectTraffic(diagram).length === 0 ? 0 : GUTTER;
  const addGutters = (block: Block) => inset(left, right, block);
  const outside = buildOutsideBlocks(diagram);
  const zones = listZones(diagram);
  // In a difference, colours mark changes only.
  const buildGroup = (group: Group, style: Box["style"]) =>
    buildGroupBlock(group, diagram.isDifference ? "outside" : style, zones);
  const balancers = diagram.loadBalancers.map((group) =>
    addGutters(layOutColumn(10, buildGroup(group, "balancer"), indentPastArrow(toForwardedSpans(diagram)))),
  );
  return layOutColumn(
    18,
    buildHeading(diagram),
    inset(FRAME + left, FRAME, layOutGrid(outside.length, 12, outside)),
    ...(diagram.isInside ? [] : balancers.map((block) => inset(FRAME, FRAME, block))),
    wrapInBox(
      { style: "network" },
      FRAME,
      layOutColumn(
        10,
        addGutters(indentPastArrow([toSignedSpan("network", "strong"), GAP, ...toFactSpans(diagram.network)])),
        ...(diagram.isInside ? balancers : []),
        ...diagram.pools.map((pool, i) => addGutters(buildGroup(pool, i === 0 ? "control-plane" : "worker"))),
      ),
    ),
    inset(FRAME, FRAME, buildInsideBlock(diagram)),
    ...(diagram.isDifference ? [inset(FRAME, FRAME, layOutText(LEGEND))] : []),
  );
}

const LEGEND = (["added", "removed", "changed"] as const).flatMap((change) => [
  toSignedSpan(change, "strong", change),
  GAP,
]);

const indentPastArrow = (spans: readonly Span[]): Block => inset(BESIDE_ARROW, 0, layOutText(spans));

const buildHeading = ({ name, facts }: Diagram): Block =>
  layOutColumn(4, layOutText(toFactSpans([name], "strong"), 22), layOutText(toFactSpans(facts), 14));

/** Ports that the load balancer forwards to control planes. */
const toForwardedSpans = ({ traffic }: Diagram): readonly Span[] =>
  toFactSpans(traffic.find(({ from, to }) => from === "load-balancer" && to === "control-plane")?.ports ?? []);

/** Every zone of the cluster, so that its columns stand below each other. */
const listZones = ({ loadBalancers, pools }: Diagram): readonly string[] => [
  ...new Set([...loadBalancers, ...pools].flatMap(({ machines }) => machines.flatMap(({ zone }) => zone ?? []))),
];
