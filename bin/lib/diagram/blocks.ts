/** Blocks that are placed below and beside each other; their height follows from their width. */
import { isIpv6 } from "../../../constructs/config/ip";
import type { GroupName } from "../../../constructs/openstack/firewall/rules";
import { GROUP_LABELS } from "../cluster/open-ports";
import { type Change, type Diagram, type Group, type Machine, type Traffic } from "./diagram";
import { GAP, measureText, type Span, toFactSpans, toSignedSpan, wrapSpans } from "./text";

/** Kind of a box, which determines its colours. */
export type BoxStyle = "outside" | "network" | "balancer" | "control-plane" | "worker" | "zone" | "machine";

/** A box; arrows need its name. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly style: BoxStyle;
  readonly name?: string | undefined;
  readonly change?: Change | undefined;
}

/** A line of text; `y` is its baseline. */
export interface Line {
  readonly x: number;
  readonly y: number;
  readonly size: number;
  readonly spans: readonly Span[];
}

/** Boxes and lines, in pixels from the upper left corner. */
export interface Part {
  readonly height: number;
  readonly boxes: readonly Box[];
  readonly lines: readonly Line[];
}

/** A part of the picture, laid out for a given width. */
export type Block = (width: number) => Part;

/** Boxes and lines of a part, moved to the right and down. */
export const translate = ({ boxes, lines }: Part, x: number, y: number): Omit<Part, "height"> => ({
  boxes: boxes.map((box) => ({ ...box, x: box.x + x, y: box.y + y })),
  lines: lines.map((line) => ({ ...line, x: line.x + x, y: line.y + y })),
});

const combine = (height: number, parts: readonly Omit<Part, "height">[]): Part => ({
  height,
  boxes: parts.flatMap(({ boxes }) => boxes),
  lines: parts.flatMap(({ lines }) => lines),
});

/** Blocks one below the other. */
export const layOutColumn =
  (gap: number, ...blocks: readonly Block[]): Block =>
  (width) => {
    let y = 0;
    const parts = blocks.map((block) => {
      const part = block(width);
      const placed = translate(part, 0, y);
      y += part.height + gap;
      return placed;
    });
    return combine(Math.max(0, y - gap), parts);
  };

/** Stretches the outermost box of a part to the height of its neighbours. */
const stretch = ({ height, boxes, lines }: Part, targetHeight: number): Part => ({
  height: targetHeight,
  boxes: boxes.map((box) => (box.y === 0 && box.height === height ? { ...box, height: targetHeight } : box)),
  lines,
});

/** Rows with a given number of blocks of equal width. */
export const layOutGrid = (columns: number, gap: number, blocks: readonly Block[]): Block => {
  const layOutRow =
    (cells: readonly Block[]): Block =>
    (width) => {
      const each = (width - gap * (columns - 1)) / columns;
      const parts = cells.map((cell) => cell(each));
      const height = Math.max(...parts.map((part) => part.height));
      return combine(
        height,
        parts.map((part, i) => translate(stretch(part, height), i * (each + gap), 0)),
      );
    };
  const rows = Array.from({ length: Math.ceil(blocks.length / columns) }, (_, i) =>
    layOutRow(blocks.slice(i * columns, (i + 1) * columns)),
  );
  return layOutColumn(gap, ...rows);
};

/** A block with empty space beside it. */
export const inset =
  (left: number, right: number, block: Block): Block =>
  (width) => {
    const part = block(width - left - right);
    return { height: part.height, ...translate(part, left, 0) };
  };

/** Text with line breaks where needed. */
export const layOutText =
  (spans: readonly Span[], size = 13): Block =>
  (width) => {
    const lines = wrapSpans(spans, size, width);
    const lineHeight = Math.round(size * 1.4);
    return {
      height: lines.length * lineHeight,
      boxes: [],
      lines: lines.map((line, i) => ({ x: 0, y: i * lineHeight + size, size, spans: line })),
    };
  };

/** A block in a box. */
export const wrapInBox =
  (box: Pick<Box, "style" | "name" | "change">, padding: number, block: Block): Block =>
  (width) => {
    const part = block(width - 2 * padding);
    const height = part.height + 2 * padding;
    const { boxes, lines } = translate(part, padding, padding);
    return { height, boxes: [{ x: 0, y: 0, width, height, ...box }, ...boxes], lines };
  };

/** Two blocks beside each other, the first with a given width. */
const layOutSideBySide =
  (first: number, left: Block, right: Block): Block =>
  (width) => {
    const parts = [left(first - 8), right(width - first)] as const;
    return combine(Math.max(parts[0].height, parts[1].height), [parts[0], translate(parts[1], first, 0)]);
  };

/** Names of the boxes with outside networks; pools cannot have these names. */
export const OUTSIDE = { front: "clients of the front", direct: "clients of nodes" } as const;

/** Group that clients connect to: the load balancer, or the control plane if there is none. */
export const getFrontGroup = ({ loadBalancers }: Diagram): GroupName =>
  loadBalancers.length > 0 ? "load-balancer" : "control-plane";

/** Traffic from outside directly to other groups. */
export const listDirectTraffic = (diagram: Diagram): readonly Traffic[] =>
  diagram.traffic.filter(({ from, to }) => from === "outside" && to !== getFrontGroup(diagram));

/** Boxes for clients of the load balancer, and for networks that reach nodes directly. */
export function buildOutsideBlocks(diagram: Diagram): readonly Block[] {
  const front = getFrontGroup(diagram);
  const clients = diagram.traffic.filter(({ from, to }) => from === "outside" && to === front);
  const direct = listDirectTraffic(diagram);
  return [
    buildIngressBox(OUTSIDE.front, clients),
    ...(direct.length === 0 ? [] : [buildIngressBox(OUTSIDE.direct, direct)]),
  ];
}

const TITLES: Readonly<Record<GroupName, string>> = {
  "load-balancer": "The load balancer lets in",
  "control-plane": "Control planes let in",
  nodes: "All nodes let in",
  workers: "Workers let in",
};

/** IPv6 networks are long, and often differ at their ends only. */
const measureSenderColumn = (traffic: readonly Traffic[]): number =>
  Math.max(
    150,
    ...traffic.map(({ who, change }) => (isIpv6(who) ? measureText(toSignedSpan(who, "plain", change), 13) + 10 : 0)),
  );

function buildIngressBox(name: string, traffic: readonly Traffic[]): Block {
  const tables = [...new Set(traffic.map(({ to }) => to))].map((group) => {
    const rows = traffic.filter(({ to }) => to === group);
    return buildTable(TITLES[group], measureSenderColumn(traffic), rows);
  });
  return wrapInBox({ style: "outside", name }, 10, layOutColumn(8, ...tables));
}

/** Traffic within the cluster, except from the load balancer to nodes, which is shown by arrows. */
export const buildInsideBlock = ({ traffic }: Diagram): Block =>
  buildTable(
    "Inside the cluster",
    240,
    traffic
      .filter(({ from, to }) => from !== "outside" && (from !== "load-balancer" || to === from))
      .map((one) => ({ ...one, who: `${one.who} → ${GROUP_LABELS[one.to]}` })),
  );

/** Rows of senders and their ports; `width` is that of the first column. */
const buildTable = (title: string, width: number, rows: readonly Traffic[]): Block =>
  layOutColumn(
    4,
    layOutText([{ text: title, style: "strong" }], 14),
    ...rows.map(({ who, ports, change }) =>
      layOutSideBySide(width, layOutText([toSignedSpan(who, "plain", change)]), layOutText(toFactSpans(ports))),
    ),
  );

/** Servers, or zones, beside each other. */
const COLUMNS = 3;
/** Number of rows in which servers are drawn individually. */
const ROWS = { beside: 3, inZone: 6 };

/** A group, with a column for each zone of the cluster if it uses zones. */
export function buildGroupBlock(
  { key, facts, machines, change }: Group,
  style: BoxStyle,
  zones: readonly string[],
): Block {
  const buildGrid = (zone: string | undefined, columns: number, rows: number): readonly Block[] => {
    const here = machines.filter((machine) => machine.zone === zone);
    return here.length === 0
      ? []
      : [layOutGrid(columns, 8, collapseMachines(here, columns * rows).map(buildMachineBlock))];
  };
  const buildZoneBlock = (zone: string) =>
    wrapInBox({ style: "zone" }, 8, layOutColumn(6, layOutNote(zone), ...buildGrid(zone, 1, ROWS.inZone)));
  const title = layOutText([toSignedSpan(key, "strong", change), GAP, ...toFactSpans(facts)], 14);
  const byZone = machines.some(({ zone }) => zone !== undefined)
    ? [layOutGrid(Math.min(COLUMNS, Math.max(2, zones.length)), 8, zones.map(buildZoneBlock))]
    : [];
  const content = layOutColumn(8, title, ...byZone, ...buildGrid(undefined, COLUMNS, ROWS.beside));
  return wrapInBox({ style, name: key, change }, 10, content);
}

const layOutNote = (text: string): Block => layOutText([{ text, style: "muted" }]);

/** Shortens a long run of equal servers to the first ones and the last. */
function collapseMachines(machines: readonly Machine[], max: number): readonly Machine[] {
  const hidden = [undefined, "added", "removed", "changed"].flatMap((changeKind) => {
    const alike = machines.filter(({ change }) => change === changeKind);
    return alike.length > max ? [alike.slice(max - 2, -1)] : [];
  });
  return machines.flatMap((machine) => {
    const run = hidden.find((one) => one.includes(machine));
    if (run === undefined) return [machine];
    return machine === run[0] ? [{ ...machine, key: `… ${run.length} more …`, text: "", was: undefined }] : [];
  });
}

function buildMachineBlock({ key, text, was, change }: Machine): Block {
  const note = [text, ...(was === undefined ? [] : [`was ${was}`])].filter((part) => part !== "").join(", ");
  const name = layOutText([toSignedSpan(key, "plain", change)]);
  const content = layOutColumn(0, name, ...(note === "" ? [] : [layOutNote(note)]));
  return wrapInBox({ style: "machine", change }, 6, content);
}
